/** The plain data that passes between the runs of `checkOperations` and the search that plans them. */
import type { StepRequest } from '../../sim/protocols/steps.ts'
import type { StoredRow } from '../script/service-provider.ts'
import type { Step } from '../script/step.ts'
import type { OperationOptions, OperationOutcome, OperationsSetup } from './types.ts'

/** Validated options, with their defaults. */
export interface Spec
  extends
    Pick<OperationsSetup<unknown>, 'services' | 'setup' | 'observe' | 'outcome'>,
    Required<Pick<OperationsSetup<unknown>, 'fakes' | 'ignore' | 'strict' | 'atLeastOnce' | 'known'>> {
  readonly operations: Readonly<Record<string, OperationOptions<unknown>>>
  readonly settleMs: number
}

/** One occurrence of a step. Messages of the sizes that it has in an idle system are polls, and are not counted. */
export interface Target {
  readonly step: string
  readonly occurrence: number
  readonly idleSizes?: readonly number[]
}

/** Something to try, starting from the state after `setup`. */
export interface Trial {
  /**
   * - `serial`: the operations run one after another, which defines the allowed outcomes.
   * - `race`: the second runs while the first is held at the target, or both arrive together.
   * - `retry`: one is called twice.
   * - `lose`, `stall`, `kill`: one meets that fault at the target.
   * - `leak`: it loses the target many times, which exhausts a pool that leaks.
   * - `restart`: the services restart without any operation, which shows what they write when they start.
   */
  readonly kind: 'serial' | 'race' | 'retry' | 'lose' | 'stall' | 'kill' | 'leak' | 'restart'
  readonly operations: readonly string[]
  readonly target?: Target | undefined
  /** The longest hold of a race, or the pause between serial operations. */
  readonly gapMs?: number
  /** The wait before the state is read. Default: `settle`. */
  readonly waitMs?: number | undefined
  /** Replaces `waitMs` for the call that follows a fault, which has nothing to recover from. */
  readonly laterWaitMs?: number | undefined
  /** Each call goes to the next replica, instead of the first. */
  readonly isSpread?: boolean
}

/** What has been learned about the data. */
export interface Masks {
  /** The columns and JSON paths whose values depend on the seed. */
  readonly random: readonly string[]
  /** The tables and columns whose differences are only warnings, each with the reason. */
  readonly bookkeeping: Readonly<Record<string, string>>
  /** The masked rows that a system adds when it is idle or restarts, each after its table and a space. */
  readonly idleRows: readonly string[]
  /** Tables that are compared although they expire, because an operation changes nothing else. */
  readonly essential: readonly string[]
}

/** How a world prepares for its trials. */
export interface Preparation {
  /** Idle time after `setup`. */
  readonly idleMs: number
  /** Idle time after each reset of the stores, if it must outlast caches. */
  readonly resetIdleMs?: number
  /** Replaces `settle`, if the data would expire within that. */
  readonly settleMs?: number | undefined
  /** Shifts the clock and the generated ids, to reveal the data that depends on them. */
  readonly isShifted?: boolean
}

/** What one run does. The stores are reset between its trials. */
export interface Experiment extends Preparation {
  readonly trials: readonly Trial[]
  /** Makes the run compare its only trial with these serial ones, and fail if they disagree. */
  readonly judge?: {
    readonly finding: string
    readonly seed: number
    readonly references: readonly Trial[]
    readonly masks: Masks
  }
}

export interface CallResult {
  readonly operation: string
  readonly outcome: OperationOutcome
  /** The status or the error message. */
  readonly text: string
  readonly body?: unknown
  readonly hangs?: boolean
  readonly durationMs: number
}

export interface TableChanges {
  readonly key: readonly string[]
  readonly removed: readonly StoredRow[]
  readonly added: readonly StoredRow[]
  /** True if rows with `expires: true` expire. */
  readonly canExpire?: boolean
}

/** The difference from the state after `setup`. */
export interface Changes {
  readonly tables: Readonly<Record<string, TableChanges>>
  /** The values in the changed rows that were already in the stores before the trial. */
  readonly oldValues: readonly string[]
  /** The wall clock after `setup`. */
  readonly startMs: number
}

export interface SeenStep
  extends Pick<Step, 'id' | 'kind' | 'from' | 'to'>, Pick<StepRequest, 'key' | 'effect' | 'tables' | 'expiresMs'> {
  readonly sizeBytes: number
  /** Since the trial began. */
  readonly atMs: number
}

export interface TrialResult {
  readonly trial: Trial
  readonly calls: readonly CallResult[]
  readonly changes: Changes
  /** The result of one more call after recovery from a fault. A trial without operations has only the later state. */
  readonly later?: { readonly call?: CallResult | undefined; readonly changes: Changes } | undefined
  /** Recorded in serial trials of at most one operation. */
  readonly steps: readonly SeenStep[]
  /** Undefined if the target was not reached. */
  readonly hit?: { readonly step: string; readonly source?: string | undefined } | undefined
  readonly crashes: readonly { readonly place: string; readonly text: string }[]
  readonly holdsLock: boolean
  /** Why a service has not come back. */
  readonly outage?: string | undefined
}

/** What a run reports. It may have stopped before its last trial. */
export interface ExperimentResult {
  readonly results: readonly TrialResult[]
  /** False if the run has failed before it could finish. */
  readonly isComplete: boolean
  readonly canReset: boolean
  /** The tables of all stores, and a hash of their rows after `setup`. */
  readonly tables: readonly string[]
  readonly digest: number
  /** The events that starting and `setup` took, as a measure of what a world costs. */
  readonly setupEvents: number
  readonly isConfirmed?: boolean
}

export function hasMissed({ trial, hit }: TrialResult): boolean {
  return trial.target !== undefined && hit === undefined
}

/** The multiset difference `items − others`. */
export function minus<Item>(
  items: readonly Item[],
  others: readonly Item[],
  keyOf: (item: Item) => string = JSON.stringify,
): Item[] {
  const counts = new Map<string, number>()
  for (const key of others.map((item) => keyOf(item))) counts.set(key, (counts.get(key) ?? 0) + 1)
  return items.filter((item) => {
    const key = keyOf(item)
    return counts.set(key, (counts.get(key) ?? 0) - 1).get(key)! < 0
  })
}

export function unique<Item>(items: Iterable<Item>): Item[] {
  return [...new Set(items)]
}

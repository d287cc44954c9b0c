/** The plain data that passes between the runs of `checkOperations` and the search that plans them. */
import type { UncountedReason } from '../../results/excuses.ts'
import type {
  BookkeepingColumn,
  Crash,
  LogTable,
  OperationFinding,
  ResetCost,
  TrialKind,
  ValueSource,
} from '../../results/operation-results.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import type { DataAccess } from '../../../stores/contract/data-access.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { Step } from '../../script/step.ts'
import type { OperationOutcome } from '../types.ts'
import type { Period } from './instants.ts'
import type { JournalStep } from './journal.ts'
import type { Excuses } from './masks.ts'
import type { Derivations } from './spec.ts'

/** A call without a response for this long hangs. It exceeds the timeouts of common clients and proxies. */
export const HANG_MS = 90_000
/** Exceeds timeouts of up to 30 s. */
export const STALL_MS = 40_000
/** Outlasts a job's first retries, but not the timeout of a client that waits for the replica. */
export const LAG_MS = 5000
/** A longer timer can outlast the wait after a trial without firing on time. */
export const LONG_TIMER_MS = 60_000
/** How often a fault is repeated to expose a leak. It exceeds the default pool size of pg, mysql2, Knex and Sequelize. */
export const LEAK_REPEATS = 12
/** Longer messages are cut, because an error may quote a whole page. */
export const MAX_MESSAGE_LENGTH = 200

/** One occurrence of a step. Messages of the sizes that it has in an idle system are polls, and are not counted. */
export interface Target {
  readonly step: string
  readonly occurrence: number
  readonly idleSizes?: readonly number[]
}

/** Something to try, starting from the state after `setup`. Tokens store it. */
export interface Trial {
  readonly kind: TrialKind
  /** Labels of `Spec.operations`. A fault without any is aimed at a job that `setup` has left pending. */
  readonly operations: readonly string[]
  readonly target?: Target | undefined
  /** In a race: the server executes the target, an autocommit statement, and only its commit is held. */
  readonly holdsCommit?: boolean
  /** The HTTP status that the caller gets instead of a reset, when a `lose` trial drops a request or a response. */
  readonly status?: number
  /**
   * The step at which a job begins that the call is timed against. The call follows it after `pauseMs`. Without a pause,
   * the job waits there until the call has ended or has reached its target.
   */
  readonly job?: Target | undefined
  /** The wait before the first call, in which background work runs. */
  readonly pauseMs?: number | undefined
  /** The longest hold of a step, or the pause between serial operations. */
  readonly gapMs?: number
  /** The wait before the state is read. Default: `settle`. */
  readonly waitMs?: number | undefined
  /** Replaces `waitMs` for the call that follows a fault, which has nothing to recover from. */
  readonly laterWaitMs?: number | undefined
  /** Each call goes to the next replica, instead of the first. */
  readonly isSpread?: boolean
  /** The replicas of its world start one after another, instead of together. */
  readonly startsInTurn?: boolean
  /** On a real clock: whether the calls of a serial trial see the same second. Otherwise that is left to chance. */
  readonly seconds?: 'same' | 'different'
}

/** How much a world differs from the usual one in each source of values. `variation.ts` defines the units. */
export type Variation = Readonly<Partial<Record<ValueSource, number>>>

/** How a world prepares for its trials. */
export interface Preparation {
  /** Idle time after `setup`. */
  readonly idleMs: number
  /** Idle time after each reset of the stores, if it must outlast caches. */
  readonly resetIdleMs?: number
  /** Replaces `settle`, if the data would expire within that. */
  readonly settleMs?: number | undefined
  readonly variation?: Variation | undefined
  /** The rounds of skipped time that follow each wait for `settle`. See `simulated/rounds.ts`. */
  readonly rounds?: number | undefined
  /** Limits the skips of those rounds. With 0, a round only waits. Without it, a trial finds its own limit. */
  readonly maxSkipMs?: number | undefined
  /** A job that cannot be simulated does not fail the run, if it takes skipped time to reach it. */
  readonly isSurvey?: boolean | undefined
  /** After `setup`, all replicas of a service but the first are stopped, except for a trial of the kind `replicas`. */
  readonly hasOneReplica?: boolean | undefined
}

/** The data whose values no request reads. */
export interface UnreadData {
  readonly logs: readonly LogTable[]
  /** Paths of columns. */
  readonly sortKeys: readonly string[]
  /** The columns that requests set before their own work. Tokens before version 0.6 have none. */
  readonly bookkeeping?: readonly BookkeepingColumn[]
  /** True if only later requests can confirm `bookkeeping`. */
  readonly isProvisional?: boolean
}

/** Makes a run compare its only trial with serial ones, and fail if they disagree. */
export interface Confirmation {
  /** The id of the expected finding. */
  readonly finding: string
  readonly seed: number
  readonly references: readonly Trial[]
  readonly excuses: Excuses
  /** Tokens before version 0.5 have neither of these. */
  readonly unread?: UnreadData
  /** How many earlier findings of the check have the same id. */
  readonly ordinal?: number
}

/** What one run does. The stores are reset between its trials. */
export interface Experiment extends Preparation {
  readonly trials: readonly Trial[]
  /** Serial trials that run last, to show that the world still behaves like a new one. */
  readonly checks?: readonly Trial[] | undefined
  /** The trials before which the programs restart too, by their index. */
  readonly restartsBefore?: 'all' | readonly number[] | undefined
  /** Whether to work around a rate limit, and to end the world when a login has expired. */
  readonly recovers?: boolean | undefined
  readonly derivations?: Derivations | undefined
  /** Asks for `WorldStart.rows`. */
  readonly reportsRows?: boolean | undefined
  readonly confirms?: Confirmation | undefined
}

/** The parts of an HTTP request that can be arguments. `body` is undefined unless it is JSON or a form. */
export interface RequestArguments {
  readonly path: readonly string[]
  readonly query: Readonly<Record<string, string>>
  readonly body?: unknown
}

export interface SentRequest {
  readonly method: string
  readonly arguments: RequestArguments
}

export interface CallResult {
  /** A label of `Spec.operations`. */
  readonly operation: string
  readonly outcome: OperationOutcome
  readonly status?: number | undefined
  /** The status or the error message. */
  readonly text: string
  readonly body?: unknown
  readonly hangs?: boolean
  /** True if it has sent cookies that an earlier, failed call has received. No serial call has those. */
  readonly hasNewCookies?: boolean
  readonly durationMs: number
}

export interface TableChanges {
  readonly key: readonly string[]
  readonly removed: readonly StoredRow[]
  readonly added: readonly StoredRow[]
  /** For a route of a provider: how many calls name only ids that no earlier call to that provider has sent or received. */
  readonly unrelatedCalls?: number
  /** True if rows with `expires: true` expire. */
  readonly canExpire?: boolean
  /** The longest remaining lifetime among them. */
  readonly lifetimeMs?: number | undefined
}

/** A call that seems to have no effect of its own, and is therefore no row of its table. */
export interface UncountedCall {
  readonly table: string
  readonly reason: UncountedReason
}

/** The difference from the state after `setup`. */
export interface Changes {
  readonly tables: Readonly<Record<string, TableChanges>>
  readonly uncountedCalls?: readonly UncountedCall[]
  /** The longer values in the changed rows and the responses that were already in the stores before the trial. */
  readonly oldValues: readonly string[]
  /** When the trial was active. */
  readonly period: Period
  /** The trial's period on the clocks of the stores, if the application had another clock. */
  readonly serverPeriod?: Period | undefined
  /** When the data that was there before the trial was written. */
  readonly setupPeriods: readonly Period[]
}

export interface SeenStep
  extends Pick<Step, 'id' | 'kind' | 'from' | 'to'>, Pick<StepRequest, 'key' | 'form' | 'expiresMs'>, DataAccess {
  /** True if a read replica answers it. `to` is then its primary, whose data it reads. */
  readonly isOnReplica?: boolean
  /** True if it begins an HTTP/1 message. */
  readonly isHttp?: boolean
  /** True if the process waits for it. Its response cannot be lost, and a hold begins after it. */
  readonly isSynchronous?: boolean
  /** Set for an autocommit statement whose commit can be held. See `StoreRequest`. */
  readonly autocommit?: { readonly usesSnapshot: boolean }
  /** Equal for the steps on one connection. */
  readonly connection: number
  readonly sizeBytes: number
  /** Since the trial began, including the time that was skipped. */
  readonly atMs: number
  /** How many rounds of skipped time had begun. */
  readonly round?: number
  /** The process that makes the request. */
  readonly replica?: string
}

/** The step at which a trial held a message or injected its fault. */
export interface Hit {
  readonly step: string
  /** The service that answers the step. */
  readonly service: string
  readonly source?: string | undefined
  /** True if the first call already had its response, so that the step belongs to background work. */
  readonly isAfterResponse: boolean
}

export interface LaterState {
  readonly call?: CallResult | undefined
  readonly changes: Changes
  /** True if the call had failed, and was repeated after the leases of the trial were made to expire. */
  readonly isAfterExpiry?: boolean
}

/** A call to a mock of the test suite. */
export interface MockStep {
  /** The id of the step, which differs between two mocks of one name. */
  readonly id: string
  /** The table under which the calls are compared, such as `mocks/charge`. */
  readonly table: string
  /** True if the mock returns a promise, which a fault can reject. */
  readonly canFail: boolean
  /**
   * What the real function would do outside the service, as far as the arguments and the result show. A call has `none`
   * if it only looks something up, has failed, repeats an idempotency key, or has been undone.
   */
  readonly effect: 'evident' | 'possible' | 'none'
  /** True if the call has succeeded, and only its shape suggests that it has no effect. */
  readonly isLookup?: boolean
  /** True if the mock is given an email address and no amount, so that it may only send a notice. */
  readonly hasRecipient?: boolean
}

export interface TrialResult {
  readonly trial: Trial
  readonly calls: readonly CallResult[]
  readonly changes: Changes
  /** The result of one more call after recovery from a fault. A trial without operations has only the later state. */
  readonly later?: LaterState | undefined
  /** The calls to mocks that may stand for a provider, until the state was read. */
  readonly mockSteps?: readonly MockStep[] | undefined
  /** Recorded in serial trials of at most one operation, as are `requests` and `setsCookie`. */
  readonly steps: readonly SeenStep[]
  readonly requests: readonly SentRequest[]
  readonly setsCookie: boolean
  /** Recorded if the trial has a world of its own. */
  readonly journal?: readonly JournalStep[] | undefined
  /** A hash of the order of all writes. */
  readonly order: number
  /** A hash of the order of all steps and their connections. */
  readonly interleaving: number
  /** Undefined if the target was not reached. */
  readonly hit?: Hit | undefined
  /** True if a hold had to end while the rival was still working, so that the race was not tried. */
  readonly hasTimedOut?: boolean
  /** In a race: the later steps at which a hold would give the same interleaving. */
  readonly covers?: readonly Target[]
  /** Whether any service wrote after the calls had ended. */
  readonly hasLateWrites: boolean
  /** The timers that were still pending when the state was read, with their whole delay. */
  readonly timers: readonly { readonly service: string; readonly delayMs: number; readonly count: number }[]
  /** In a survey, why Petrel had to stop a program. */
  readonly unsupported?: { readonly service: string; readonly reason: string } | undefined
  /** The stored schedules at whose times its rounds could not stop. */
  readonly unreadableSchedules?: readonly string[]
  /** The limit on skips with which its rounds have ended. */
  readonly maxSkipMs?: number | undefined
  readonly crashes: readonly Crash[]
  readonly holdsLock: boolean
  /** Why a service has not come back. */
  readonly outage?: string | undefined
}

/** Rows by the path of their table. */
export type StartRows = Readonly<Record<string, readonly StoredRow[]>>

/** What a world is like after `setup`. */
export interface WorldStart {
  readonly canReset: boolean
  /** A hash of the rows of all stores. */
  readonly digest: number
  /** Explains a difference in `digest`. Large tables may be left out. */
  readonly rows?: StartRows | undefined
  /** The events that starting and `setup` took, as a measure of what a world costs. */
  readonly setupEvents: number
  readonly setupRequests: readonly SentRequest[]
  /** The node ids of each service that has several. */
  readonly replicas: readonly (readonly string[])[]
}

/** What a run reports. It may have stopped before its last trial. */
export interface ExperimentResult {
  /** Undefined if `setup` failed under a variation. */
  readonly start: WorldStart | undefined
  readonly results: readonly TrialResult[]
  readonly checks: readonly TrialResult[]
  /** The rate limits and expired logins that the run has met. */
  readonly costs: readonly ResetCost[]
  /** What an experiment with `confirms` has found, and whether that is the expected finding. */
  readonly finding?: OperationFinding | undefined
  readonly isConfirmed?: boolean
}

export function serialTrial(...operations: readonly string[]): Trial {
  return { kind: 'serial', operations }
}

/** Stands for the operation in a trial that has none. */
export const BACKGROUND_WORK = 'background work'

export function isAboutPendingJob({ kind, operations }: Trial): boolean {
  return operations.length === 0 && kind !== 'serial' && kind !== 'restart'
}

/** The step after which the job that a call races with has done its part. */
export function lastJobStepOf({ kind, job, target }: Trial): Target | undefined {
  return kind === 'background' ? target : job
}

/** Waits for all of `settle`, instead of only as long as serial runs have needed. */
export function withFullWait(trial: Trial): Trial {
  return { ...trial, waitMs: undefined, laterWaitMs: undefined }
}

export function hasMissed({ trial, hit, hasTimedOut }: TrialResult): boolean {
  return trial.target !== undefined && (hit === undefined || hasTimedOut === true)
}

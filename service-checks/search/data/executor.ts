/**
 * The interface between the search and an executor, which carries out its trials. The search yields batches of
 * {@link ExperimentRequest}, and is resumed with an {@link ExperimentAnswer} for each. It knows nothing else of the
 * services, so an executor may be synchronous, asynchronous or spread over workers.
 */
import { type Capability, type OperationFinding, RACE_KINDS, type TrialKind } from '../../results/operation-results.ts'
import type { Origin } from './masks.ts'
import type { TableStates } from './serial-states.ts'
import type { Experiment, ExperimentResult, Trial, TrialResult } from './trial.ts'

export const CAPABILITIES: readonly Capability[] = [
  'kill',
  'skip time',
  'vary randomness',
  'fail steps',
  'hold commits',
  'answer errors',
]

/** What an executor states about itself. The search plans nothing else, and its result lists what is missing. */
export interface Executor {
  readonly capabilities: readonly Capability[]
  /** Recorded in confirmations, so that they can be replayed. */
  readonly seed: number
  /** True if it carries out `Trial.seconds`, because its calls take real time. */
  readonly hasRealClock?: boolean
  /** True if the user has asked only for faults. */
  readonly skipsRaces?: boolean
  /** Set if earlier searches have examined all operations. It spares twins wherever it explains all values. */
  readonly knownOrigins?: readonly Origin[] | undefined
  /** Gets what the serial runs of this search have shown, unless the operations keep state in memory. */
  keepOrigins?(origins: readonly Origin[]): void
}

export interface ExperimentRequest {
  readonly experiment: Experiment
  /** Set if the experiment has `confirms`. */
  readonly evidence?: Evidence | undefined
  /** How far the search is, for display. */
  readonly progress: string
  /** True if the search can do without the result when it is asked to stop. */
  readonly isSkippable: boolean
  /** True if it confirms a finding, and may be skipped only if that would overrun the time budget. */
  readonly isConfirming?: boolean
}

export type ExperimentAnswer =
  | { readonly status: 'done'; readonly result: ExperimentResult }
  | { readonly status: 'skipped' }
  /** Ends the search without a result. The executor reports the cause itself. */
  | { readonly status: 'failed' }

/** A search, or a part of one. */
export type Planning<Result> = Generator<readonly ExperimentRequest[], Result, readonly ExperimentAnswer[]>

/** What the other trials with the same cause add to a finding. */
export type GroupFacts = Pick<
  OperationFinding,
  'related' | 'hints' | 'isPossiblyHarmless' | 'known' | 'damage' | 'warningReasons' | 'guesses'
>

/** What a confirming run is given, so that it need not repeat the serial runs. */
export interface Evidence {
  readonly references: readonly TrialResult[]
  readonly origins: readonly Origin[]
  readonly facts?: GroupFacts
  /** All trials with the cause of the finding, and the tables that each has changed. */
  readonly causeTrials?: readonly { readonly trial: Trial; readonly tables: readonly string[] }[]
  readonly states?: TableStates
}

const NEEDED: Readonly<Partial<Record<TrialKind, Capability>>> = {
  kill: 'kill',
  restart: 'kill',
  // Only a restart brings back a pool that has been drained.
  leak: 'kill',
  stall: 'skip time',
  lose: 'fail steps',
}

export function canCarryOut({ capabilities, skipsRaces }: Executor, { kind, holdsCommit, status }: Trial): boolean {
  if (skipsRaces === true && RACE_KINDS.has(kind)) return false
  if (holdsCommit === true) return capabilities.includes('hold commits')
  if (status !== undefined) return capabilities.includes('answer errors')
  const needed = NEEDED[kind]
  return needed === undefined || capabilities.includes(needed)
}

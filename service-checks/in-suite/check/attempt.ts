/** The input and the result of an attempt, which checks one goal while its test waits. */
import type { Secrets } from '../../../reports/activity/secrets.ts'
import type { DroppedIndex } from '../../../stores/contract/statements.ts'
import type { OperationsResult } from '../../results/operation-results.ts'
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import type { SearchControl } from '../../../explore/scenario/directed-search.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { SentRequest } from '../../search/data/trial.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import type { Watcher } from '../hub/watcher.ts'
import type { ConfirmedFinding } from '../trials/executor.ts'
import type { KnownOrigins } from './known-origins.ts'
import type { SuiteRules } from './options.ts'
import type { StoreClockWaits } from './store-clock.ts'

export interface AttemptFinding extends Pick<ConfirmedFinding, 'finding' | 'routes' | 'obstacle'> {
  readonly callers?: ConfirmedFinding['callers']
  /** The test files that have sent the goal's requests, if all are known. */
  readonly testFiles?: readonly string[] | undefined
}

export interface CheckedAttempt {
  readonly status: 'checked'
  readonly spec: Pick<Spec, 'operations'>
  readonly result: OperationsResult
  /** The findings, including doubtful ones, which carry an obstacle. */
  readonly findings: readonly AttemptFinding[]
  /** Why the trials have not covered all that the original did. */
  readonly obstacles: readonly Obstacle[]
}

export type Attempt = (
  | CheckedAttempt
  | { readonly status: 'obstructed'; readonly obstacle: Obstacle }
  /** The goal was a guess (see `Goal.isGuess`), and there is no state in which all its requests succeed and write. */
  | { readonly status: 'not applicable'; readonly wasObstructed?: boolean }
) & {
  /** True if the rest of the test may have changed what the request does, so that a check at the request could do better. */
  readonly isTooLate?: boolean
  /** True if the attempt comes from the cache. */
  readonly isReused?: boolean
}

/** The time at which trials begin: that of the original request, or the present. */
export type Clock = 'original' | 'real'

/** What all attempts of a check share. */
export interface SharedKnowledge {
  /** By their JSON. */
  readonly droppedIndexes: Map<string, DroppedIndex>
  readonly rules: SuiteRules
  readonly secrets: Secrets
  readonly origins: KnownOrigins
  readonly storeClock: StoreClockWaits
  /** The clock under which each route has been checked. */
  readonly clocks: Map<string, Clock>
}

export interface AttemptOptions {
  readonly watcher: Watcher
  readonly knowledge: SharedKnowledge
  readonly control: SearchControl
  /** The writes of the test so far. Their bodies show which other fields an update may set. */
  readonly setupRequests: readonly SentRequest[]
  /** The latest requests of the process, including reads. */
  readonly recentRequests: readonly ObservedRequest[]
  /** True if the test has continued since the request. */
  readonly isPostponed: boolean
  readonly injectsFaults: boolean
  /** The time after which the goal gets no more faults, on the clock of `control`. Its races run even after that. */
  readonly faultsUntilMs: number
  /** The rest of the whole time budget. */
  readonly leftMs: number
  readonly onTrial: () => void
}

export const NOT_APPLICABLE: Attempt = { status: 'not applicable' }

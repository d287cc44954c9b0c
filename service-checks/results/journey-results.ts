/** What `checkJourneys` covers, as plain data. `service-checks/reports/journeys` turns it into sentences. */

/** The most likely reason why a request no longer gets its recorded status. */
export type MismatchCause =
  | { readonly kind: 'missing secret'; readonly name: string }
  | { readonly kind: 'missing value'; readonly reference: string }
  | { readonly kind: 'fixture'; readonly message: string }
  /** What a database said about a table or a column that it lacks. */
  | { readonly kind: 'schema'; readonly message: string }
  | { readonly kind: 'crash'; readonly message: string }
  /** What the simulation noted about a service during the request, such as a host that it could not find. */
  | { readonly kind: 'notice'; readonly message: string }
  | { readonly kind: 'stand-in'; readonly names: readonly string[] }
  | { readonly kind: 'unauthorized' | 'not found' | 'rate limit' | 'server error' | 'now accepted' | 'other' }

/** What a test may have given a request, and a replay cannot. */
export const TEST_AIDS = ['mocks', 'open transaction', 'embedded database'] as const
export type TestAid = (typeof TEST_AIDS)[number]

/** A journey that no longer replays, with the first request that differs. */
export interface BrokenJourney {
  readonly journey: string
  /** Counts from 1. */
  readonly position: number
  readonly route: string
  readonly recordedStatus: number
  readonly recordedRedirect: string | undefined
  /** The status or the error, and the beginning of the body. Undefined if the request could not be sent. */
  readonly response: string | undefined
  readonly cause: MismatchCause
  /** The columns of its fixture that have stand-ins, which may be the cause too. */
  readonly maskedColumns?: readonly string[] | undefined
  readonly recordedWith?: TestAid | undefined
}

/** Why a route that may write was not checked. */
export type UncheckedReason =
  | 'never succeeded'
  | 'does not replay'
  | 'fails alone'
  | 'no effect'
  | 'steps missed'
  | 'not finished'

/** What a check of journeys covered. A route is named like `POST /orders/:id/lines`. */
export interface JourneysResult {
  readonly journeys: number
  readonly requests: number
  /** The requests that got their recorded status again. */
  readonly replayed: number
  /** The states from which races and faults were tried. */
  readonly states: number
  /** The routes that the option `routes` has chosen. The others count as excluded. */
  readonly selected?: readonly string[] | undefined
  readonly checked: readonly string[]
  readonly unchecked: readonly { readonly route: string; readonly reason: UncheckedReason }[]
  /** The conflicting pairs that were not raced, and the kinds of write of a checked route that were not tried. */
  readonly leftOut: readonly { readonly routes: readonly string[]; readonly reason: UncheckedReason }[]
  /** The routes whose method may write, but that changed no data. They count as neither checked nor unchecked. */
  readonly unchanging: readonly string[]
  /** The read routes that write only what other reads write too, such as a session's last use. They are not checked. */
  readonly bookkeeping: readonly string[]
  /** True if requests were tried only in the states in which they were recorded, because the data cannot be reset. */
  readonly onlyRecordedStates: boolean
  readonly broken: readonly BrokenJourney[]
  /** The requests that crashed a service without a fault. */
  readonly crashes: readonly { readonly route: string; readonly journey: string; readonly message: string }[]
  /** The routes of the OpenAPI document that no journey has. Undefined without that option. */
  readonly unreached: readonly string[] | undefined
}

/** How Petrel has changed a recorded request. */
export type RequestVariation = 'second user' | 'second row' | 'swapped users' | 'reversed'

/** How to reach the state in which a finding shows. */
export interface FindingJourney {
  readonly journey: string
  readonly hasFixture: boolean
  /** The requests before the state, and those of the finding. `position` counts from 1. */
  readonly before: readonly { readonly route: string; readonly position: number }[]
  /** The requests that were then sent a second time, to make another user or row. */
  readonly repeated?: FindingJourney['before']
  readonly operations: readonly {
    readonly label: string
    readonly journey: string
    readonly position: number
    readonly variation?: RequestVariation
  }[]
}

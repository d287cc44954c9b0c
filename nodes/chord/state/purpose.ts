import type { Peer } from '../messages/identifiers.ts'

/** Why a request was sent, with the data needed to handle its reply or timeout. */
export type Purpose =
  | { readonly type: 'stabilize' }
  | { readonly type: 'adopt'; readonly reunites: boolean }
  | { readonly type: 'rectify'; readonly notifier: Peer }
  | { readonly type: 'lookup'; readonly lookup: number }
  | { readonly type: 'place'; readonly placement: number }
  | { readonly type: 'read'; readonly reading: number }
  | { readonly type: 'put' | 'get'; readonly client: string; readonly from: string; readonly serial: number }

/** Fires when a request must be resent or abandoned. */
export interface RetryTimer {
  readonly type: 'retry'
  readonly request: number
}

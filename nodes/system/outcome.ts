/**
 * How a call ends. `refused`: it is invalid, and would be again. `failed`: it had no effect, and may be repeated.
 * `unknown`: it may have had an effect, or may still have one.
 */
export type CallOutcome<Answer> =
  | { readonly outcome: 'ok'; readonly answer: Answer }
  | { readonly outcome: 'refused' | 'failed' | 'unknown'; readonly reason: string }

/** The HTTP status of each outcome without an answer. `httpClient` reads them back, so sweeps check their meaning. */
export const STATUS_OF_OUTCOME = { refused: 400, failed: 503, unknown: 504 } as const

/** The status of a request that has failed because the store is at its quota. */
export const STATUS_OF_FULL_STORE = 507

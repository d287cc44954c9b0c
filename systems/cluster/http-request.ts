import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Millis } from '../../sim/machine/machine.ts'

/** A paused node accepts connections but never responds. */
export const REQUEST_TIMEOUT_MS: Millis = 3_000

/** A node's HTTP response. */
export interface HttpReply {
  readonly status: number
  readonly body: unknown
}

/** Sends a GET, or a POST if `posted` is given (`'nothing'` for an empty body). Undefined if the request fails. */
export async function ask(
  fetchFrom: Fetch,
  url: string,
  path: string,
  posted?: object | 'nothing',
  timeoutMs = REQUEST_TIMEOUT_MS,
): Promise<HttpReply | undefined> {
  const body = posted === undefined || posted === 'nothing' ? {} : { body: JSON.stringify(posted) }
  try {
    const response = await fetchFrom(`${url}${path}`, {
      signal: AbortSignal.timeout(timeoutMs),
      ...(posted === undefined ? {} : { method: 'POST', ...body }),
    })
    return { status: response.status, body: await response.json() }
  } catch {
    return undefined
  }
}

import { FIXED_HEADERS } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import type { Message } from '../format/journey.ts'
import { type Destination, encodeMessage, inLowerCase } from './encode-message.ts'
import type { RequestSigner } from './types.ts'

/** Sends a request. It follows no redirect, because a journey has that as a request of its own. */
export async function send(destination: Destination, message: Message, sign?: RequestSigner): Promise<Response> {
  const { method } = message
  const { target, headers: own, body = null } = encodeMessage(destination, message)
  const added =
    sign && (await sign({ method, path: target, headers: own, body: Buffer.from(body ?? ''), now: destination.nowMs }))
  const { host, 'sec-fetch-mode': mode, ...headers } = { ...own, ...inLowerCase(added) }
  const options = { method, headers, body, redirect: 'manual' as const, [FIXED_HEADERS]: { host, mode } }
  return await fetch(destination.baseUrl + target, options)
}

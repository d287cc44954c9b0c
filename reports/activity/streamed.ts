import { httpDecoder } from '../../sim/protocols/http.ts'
import type { Connection } from './connections.ts'
import { type Part, payloadOf } from './exchange.ts'
import { decompress } from './http.ts'
import { groupsOf } from './step.ts'
import { concatBytes } from '../../sim/encoding/bytes.ts'

/**
 * Splits a response whose body was written over time, such as an event stream, into its head and a part for each later
 * write. As one step, it would show all its events at the time of the first.
 */
export function splitStreamed(connection: Connection, response: Part): readonly Part[] {
  const { from } = response
  const chunks = connection[from].sent.filter(({ end }) => end > response.start && end <= response.end)
  const writes = groupsOf(chunks, ({ at }) => at.atUs)
  if (writes.length < 2) return [response]
  const decoder = httpDecoder()
  const parts: Part[] = []
  let shownBytes = 0
  for (const write of writes) {
    const bytes = concatBytes(write.map((chunk) => chunk.bytes))
    const message = decoder.push(from, bytes)[0] ?? decoder.partial(from)
    const body = message?.type === 'response' ? decompress(message.body, message.headers) : undefined
    if (body === undefined) return [response]
    const payload = payloadOf(body.subarray(shownBytes), 'Message')
    shownBytes = body.length
    const { end } = write.at(-1)!
    const details = [...(payload.details ?? []), ...(response.details ?? []).slice(1)]
    if (parts.length === 0) parts.push({ ...response, ...payload, end, details })
    else parts.push({ from, start: end - bytes.length, end, title: 'stream', ...payload })
  }
  return parts
}

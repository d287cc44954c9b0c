// oxlint-disable typescript/no-explicit-any -- written as people write such programs
import { ask, has, isBuggy, nodes, self, serve } from './node.ts'

type Log = [offset: number, message: unknown][]

/** The first node stores all logs, and the others forward requests to it. */
const logs: Record<string, Log> = {}
const committed: Record<string, number> = {}
const passOn = (handler: (body: any) => any) => async (body: any) => {
  if (self === nodes[0] || has('local')) return handler(body)
  const { msg_id: _, ...request } = body
  const { in_reply_to: __, ...answer } = await ask(nodes[0]!, request, 1)
  return answer
}

serve({
  send: passOn(({ key, msg }) => {
    const log = (logs[key] ??= [])
    // The bug: the log length is used as the offset, although logs are truncated.
    const offset = isBuggy ? log.length : (log.at(-1)?.[0] ?? -1) + 1
    log.push([offset, msg])
    if (isBuggy && log.length > 20) log.shift()
    return { type: 'send_ok', offset }
  }),
  poll: passOn(({ offsets }) => ({
    type: 'poll_ok',
    msgs: Object.fromEntries(
      Object.entries(offsets as Record<string, number>).map(([key, from]) => [
        key,
        (logs[key] ?? []).filter(([offset]) => (has('exclusive') ? offset > from : offset >= from)).slice(0, 10),
      ]),
    ),
  })),
  commit_offsets: passOn(({ offsets }) => {
    Object.assign(committed, offsets)
    return { type: 'commit_offsets_ok' }
  }),
  list_committed_offsets: passOn(({ keys }) => ({
    type: 'list_committed_offsets_ok',
    offsets: Object.fromEntries(keys.map((key: string) => [key, committed[key]])),
  })),
})

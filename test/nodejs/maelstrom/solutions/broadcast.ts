import { ask, isBuggy, self, serve, type Body } from './node.ts'

const seen = new Set<number>()
let neighbours: string[] = []

function take(message: number, from: string): void {
  if (seen.has(message)) return
  seen.add(message)
  // The bug: a message lost in a partition is never resent.
  for (const one of neighbours) if (one !== from) void ask(one, { type: 'gossip', message }, isBuggy ? 1 : Infinity)
}

serve({
  topology: (body: Body) => {
    neighbours = body['topology'][self]
    return { type: 'topology_ok' }
  },
  broadcast: ({ message }, src) => {
    take(message, src)
    return { type: 'broadcast_ok' }
  },
  gossip: ({ message }, src) => {
    take(message, src)
    return { type: 'gossip_ok' }
  },
  read: () => ({ type: 'read_ok', messages: [...seen] }),
})

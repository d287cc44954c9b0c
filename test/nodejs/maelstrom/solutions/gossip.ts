import { ask, has, nodes, self, serve } from './node.ts'

/** Broadcast in batches through the first node. The first argument is the interval between batches in milliseconds. */
const seen = new Set<number>()
const unsent = new Map<string, number[]>()

function take(message: number, from: string): void {
  if (seen.has(message)) return
  if (has('keeps-last')) seen.clear()
  seen.add(message)
  if (has('one-hop') && nodes.includes(from)) return
  for (const peer of self === nodes[0] ? nodes.slice(1) : [nodes[0]!])
    if (peer !== from) unsent.set(peer, [...(unsent.get(peer) ?? []), message])
}

setInterval(() => {
  for (const [peer, messages] of unsent) void ask(peer, { type: 'gossip', messages })
  unsent.clear()
}, Number(process.argv[2]))

serve({
  topology: () => ({ type: 'topology_ok' }),
  broadcast: ({ message }, src) => {
    take(message, src)
    return { type: 'broadcast_ok' }
  },
  gossip: ({ messages }, src) => {
    for (const message of messages) take(message, src)
    return { type: 'gossip_ok' }
  },
  read: () => ({ type: 'read_ok', messages: [...seen] }),
})

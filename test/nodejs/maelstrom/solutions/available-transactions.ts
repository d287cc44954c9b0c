import { ask, has, nodes, self, serve } from './node.ts'

type Step = [action: 'r' | 'w', key: number, value: number | null]
type Write = [key: number, value: number | null, version: number]

/** Transactions run locally. Their writes are replicated later, and the highest Lamport timestamp wins. */
const store = new Map<number, Write>()
const unsent: Write[] = []
let clock = 0

function apply(write: Write): void {
  const [key, , version] = write
  clock = Math.max(clock, Math.floor(version / nodes.length))
  if (version >= (store.get(key)?.[2] ?? 0)) store.set(key, write)
}

async function replicate(): Promise<void> {
  const writes = unsent.splice(0)
  if (writes.length === 0) return
  await Promise.all(nodes.filter((node) => node !== self).map((node) => ask(node, { type: 'replicate', writes })))
}

setInterval(replicate, 100)

serve({
  txn: async ({ txn }) => {
    const version = ++clock * nodes.length + nodes.indexOf(self)
    const written = new Map<number, number | null>()
    for (const step of txn as Step[]) {
      const [action, key, value] = step
      if (action === 'r') step[2] = written.get(key) ?? store.get(key)?.[1] ?? (has('zero-default') ? 0 : null)
      else {
        written.set(key, value)
        apply([key, value, version])
        unsent.push([key, value, version])
        if (has('each-write')) await Promise.race([replicate(), new Promise((done) => setTimeout(done, 1))])
      }
    }
    if (has('synchronous')) await replicate()
    return { type: 'txn_ok', txn }
  },
  replicate: ({ writes }) => {
    for (const write of writes) apply(write)
    return { type: 'replicate_ok' }
  },
})

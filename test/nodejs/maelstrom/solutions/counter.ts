import { ask, isBuggy, self, serve } from './node.ts'

/** Reads from seq-kv may be stale, so only a compare-and-set confirms the current value. */
async function add(delta: number): Promise<number> {
  for (;;) {
    const { value = 0 } = await ask('seq-kv', { type: 'read', key: 'count' })
    const to = value + delta
    const set = isBuggy
      ? await ask('seq-kv', { type: 'write', key: 'count', value: to })
      : await ask('seq-kv', { type: 'cas', key: 'count', from: value, to, create_if_not_exists: true })
    if (set.type !== 'error') return to
  }
}

let reads = 0
serve({
  add: async ({ delta }) => {
    await add(delta)
    return { type: 'add_ok' }
  },
  read: async () => {
    // A write acts as a barrier: later reads cannot be older than it.
    await ask('seq-kv', { type: 'write', key: `barrier of ${self}`, value: ++reads })
    const { value = 0 } = await ask('seq-kv', { type: 'read', key: 'count' })
    return { type: 'read_ok', value }
  },
})

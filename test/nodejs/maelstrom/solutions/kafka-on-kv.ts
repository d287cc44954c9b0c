import { ask, has, serve } from './node.ts'

/** Each log is one value in a key-value service. */
const store = 'lin-kv'
const logOf = async (key: string): Promise<unknown[]> => (await ask(store, { type: 'read', key }))['value'] ?? []

serve({
  send: async ({ key, msg }) => {
    for (;;) {
      const from = await logOf(key)
      const to = [...from, msg]
      const { type } = has('blind-write')
        ? await ask(store, { type: 'write', key, value: to })
        : await ask(store, { type: 'cas', key, from, to, create_if_not_exists: true })
      if (type !== 'error') return { type: 'send_ok', offset: from.length }
    }
  },
  poll: async ({ offsets }) => {
    const msgs: Record<string, unknown> = {}
    for (const key in offsets) msgs[key] = [...(await logOf(key)).entries()].slice(offsets[key])
    return { type: 'poll_ok', msgs }
  },
  commit_offsets: async ({ offsets }) => {
    for (const key in offsets) await ask(store, { type: 'write', key: `commit ${key}`, value: offsets[key] })
    return { type: 'commit_offsets_ok' }
  },
  list_committed_offsets: async ({ keys }) => {
    const offsets: Record<string, unknown> = {}
    for (const key of keys) offsets[key] = (await ask(store, { type: 'read', key: `commit ${key}` }))['value']
    return { type: 'list_committed_offsets_ok', offsets }
  },
})

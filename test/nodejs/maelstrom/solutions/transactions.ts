// oxlint-disable typescript/no-explicit-any -- written as people write such programs
import { ask, isBuggy, serve } from './node.ts'

type Step = [action: 'r' | 'w' | 'append', key: number, value: any]
type Database = Record<string, any>

/** The whole database is one value, updated by compare-and-set. The bug is to overwrite it unconditionally. */
serve({
  txn: async ({ txn }) => {
    const { value: before = null } = await ask('lin-kv', { type: 'read', key: 'database' })
    const database: Database = { ...before }
    const done = (txn as Step[]).map(([action, key, value]): Step => {
      if (action === 'append') database[key] = [...(database[key] ?? []), value]
      if (action === 'w') database[key] = value
      return [action, key, action === 'r' ? (database[key] ?? null) : value]
    })
    const set = isBuggy
      ? await ask('lin-kv', { type: 'write', key: 'database', value: database })
      : await ask('lin-kv', { type: 'cas', key: 'database', from: before, to: database, create_if_not_exists: true }, 1)
    if (set.type === 'error') return { type: 'error', code: set['code'] === 0 ? 0 : 30, text: 'somebody was faster' }
    return { type: 'txn_ok', txn: done }
  },
})

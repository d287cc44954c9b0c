import { withoutIds } from '../../../sim/protocols/steps.ts'
import type { StoredRow, StoreQuery, StoreState } from '../../../services/script/service-provider.ts'

/** Collects what `body` returns for each key of every database, in one atomic step. */
const forEachKey = (body: string): string => `
  local function visit(db, key) ${body} end
  local all = {}
  for db in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
    redis.call('SELECT', db)
    for _, key in ipairs(redis.call('KEYS', '*')) do all[#all + 1] = visit(db, key) end
  end
  return all`

const READ = forEachKey(`
  local type = redis.call('TYPE', key).ok
  local read = ({ string = { 'MGET' }, list = { 'LRANGE', 0, -1 }, set = { 'SMEMBERS' }, hash = { 'HGETALL' },
    zset = { 'ZRANGE', 0, -1, 'WITHSCORES' }, stream = { 'XRANGE', '-', '+' } })[type]
  local items = read and redis.call(read[1], key, unpack(read, 2)) or { redis.sha1hex(redis.call('DUMP', key)) }
  return { db, key, type, redis.call('PTTL', key), items }`)
// Replies are decoded as UTF-8, so binary data travels as hex.
const DUMP = forEachKey(`
  local function hex(text) return (text:gsub('.', function(c) return string.format('%02x', c:byte()) end)) end
  return { db, hex(key), math.max(0, redis.call('PTTL', key)), hex(redis.call('DUMP', key)) }`)
const RESTORE = `
  redis.call('FLUSHALL', 'SYNC')
  for i = 1, #ARGV, 4 do
    redis.call('SELECT', ARGV[i])
    redis.call('RESTORE', ARGV[i + 1], ARGV[i + 2], ARGV[i + 3])
  end`

type Entry = readonly [db: string, key: string, type: string, ttlMs: number, items: readonly unknown[]]

function pairs(items: readonly unknown[]): [string, unknown][] {
  return items.flatMap((item, at): [string, unknown][] => (at % 2 === 0 ? [[String(item), items[at + 1]]] : []))
}

function rowsOf(type: string, items: readonly unknown[]): readonly StoredRow[] {
  if (type === 'hash') return [{ value: Object.fromEntries(pairs(items)) }]
  if (type === 'zset') return pairs(items).map(([value, score]) => ({ value, score }))
  return items.map((item) => ({
    value: type === 'stream' ? Object.fromEntries(pairs((item as string[][])[1]!)) : item,
  }))
}

/** Presents the keys that share a pattern, such as `cart:*`, as a table. Each item of a collection is a row. */
export function redisState(query: StoreQuery): StoreState {
  return {
    snapshot: async () => {
      const tables = new Map<string, { rows: StoredRow[]; key: string[]; expires: boolean; lifetimeMs: number }>()
      const entries = await query<Entry[]>('EVAL', [READ, 0])
      for (const [db, key, type, ttlMs, items] of entries.sort((a, b) => (a[1] < b[1] ? -1 : 1))) {
        const [name, expires] = [withoutIds(key), ttlMs >= 0]
        const table = tables.get(name) ?? { rows: [], key: ['key'], expires, lifetimeMs: 0 }
        table.lifetimeMs = Math.max(table.lifetimeMs, ttlMs)
        table.expires &&= expires
        for (const row of rowsOf(type, items))
          table.rows.push({ ...(db !== '0' && { db }), key, ...row, ...(expires && { expires }) })
        tables.set(name, table)
      }
      return { tables: Object.fromEntries(tables) }
    },
    save: async () => {
      const dumps = await query<[string, string, number, string][]>('EVAL', [DUMP, 0])
      const words = dumps.flatMap(([db, key, ttlMs, dump]) => [
        db,
        Buffer.from(key, 'hex'),
        ttlMs,
        Buffer.from(dump, 'hex'),
      ])
      return async () => void (await query('EVAL', [RESTORE, 0, ...words]))
    },
  }
}

/** Turns the keys of Redis into rows. */
import { isUtf8 } from 'node:buffer'
import type { StoredRow } from '../../contract/service-provider.ts'
import type { Entry } from '../data/table-copy.ts'
import { decoded } from './knowledge.ts'

/** The remaining lifetimes of the fields of a hash that have one. */
export type FieldTtls = readonly (readonly [field: string, ttlMs: number])[]

export type Found = readonly [
  db: string,
  key: string,
  type: string,
  ttlMs: number,
  dump: string,
  items: readonly unknown[],
  fieldTtls: FieldTtls,
]

/** The types whose contents Petrel can read. Of any other, it has only a dump, which may differ for equal contents. */
export const READABLE_TYPES: ReadonlySet<string> = new Set(['string', 'list', 'set', 'hash', 'zset', 'stream'])
/** Begins the exact form of a hash with fields that expire. Its dump would have the times at which they do. */
export const FIELDS_PREFIX = 'fields '
/** The header of a HyperLogLog caches its count, so even a read changes it. */
const HYPERLOGLOG_HEADER = /^HYLL[^]{12}/

function readable(item: unknown): unknown {
  if (Array.isArray(item)) return item.map(readable)
  if (typeof item !== 'string') return item
  const bytes = Buffer.from(item.replace(HYPERLOGLOG_HEADER, 'HYLL'), 'latin1')
  // As UTF-8, all invalid bytes would be equal, and so would most bitmaps.
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}

function pairs(items: readonly unknown[]): [string, unknown][] {
  return items.flatMap((item, at): [string, unknown][] => (at % 2 === 0 ? [[String(item), items[at + 1]]] : []))
}

function sortedPairs(items: readonly unknown[]): [string, unknown][] {
  return pairs(items).sort(([a], [b]) => (a < b ? -1 : 1))
}

/** A field that expires is a row of its own, so that the rules for keys that expire apply to it. */
function rowsOfHash(items: readonly unknown[], fieldTtls: FieldTtls): readonly StoredRow[] {
  const expiringNames = new Set(fieldTtls.map(([field]) => readable(field)))
  const fields = sortedPairs(items)
  const lasting = fields.filter(([name]) => !expiringNames.has(name))
  const expiring = fields.filter(([name]) => expiringNames.has(name))
  const rows = expiring.map((field) => ({ value: Object.fromEntries([field]), expires: true }))
  return lasting.length === 0 ? rows : [{ value: Object.fromEntries(lasting) }, ...rows]
}

function valuesOf(type: string, items: readonly unknown[], fieldTtls: FieldTtls): readonly StoredRow[] {
  if (type === 'hash') return rowsOfHash(items, fieldTtls)
  if (type === 'zset') return pairs(items).map(([value, score]) => ({ value, score }))
  return items.map((item) => ({
    value: type === 'stream' ? Object.fromEntries(pairs((item as string[][])[1]!)) : item,
  }))
}

export function entryOf([db, key, type, ttlMs, dump, items, fieldTtls]: Found): Entry {
  const id = `${db} ${key}`
  const expires = ttlMs >= 0
  const names = { ...(db !== '0' && { db }), key: decoded(key) }
  const values = valuesOf(type, items.map(readable), fieldTtls)
  const rows = values.map((row) => ({ ...names, ...row, ...(expires && { expires }) }))
  const shape = `${expires} ${id}`
  if (fieldTtls.length === 0) return { id, shape, exact: dump, rows }
  const hash = { fields: sortedPairs(items), expiring: fieldTtls.map(([field]) => field).sort() }
  return { id, shape, exact: FIELDS_PREFIX + JSON.stringify(hash), rows }
}

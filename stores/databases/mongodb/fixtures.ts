import { EJSON } from 'bson'
import type { StoredRow, StoreQuery } from '../../contract/service-provider.ts'
import { holdsData, ROWS_TO_READ, tablesOf } from '../data/fixtures.ts'
import type { FixtureFormat } from '../definition.ts'
import { listCollections } from './catalog.ts'
import { EXACT } from './codec.ts'
import { isDocument } from './filters.ts'

async function collectionsOf(query: StoreQuery): Promise<string[]> {
  const found = await listCollections(query)
  return found.filter(({ name, type }) => type === 'collection' && holdsData(name)).map(({ name }) => name)
}

/** Shortens canonical Extended JSON wherever that keeps the BSON type. */
function readable(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(readable)
  if (!isDocument(value)) return value
  const { $numberInt: integer, $numberDouble: double, $date: date } = value
  if (integer !== undefined) return Number(integer)
  if (Number.isFinite(Number(double)) && !Number.isInteger(Number(double))) return Number(double)
  const time = new Date(isDocument(date) ? Number(date['$numberLong']) : NaN)
  if (!Number.isNaN(time.getTime())) return { $date: time.toISOString() }
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, readable(item)]))
}

export const mongodbFixtures: FixtureFormat = {
  async dump(query) {
    const tables: [string, StoredRow[]][] = []
    for (const name of await collectionsOf(query)) {
      const documents = await query<StoredRow[]>(`find ${name}`, [{ limit: ROWS_TO_READ }, EXACT])
      tables.push([
        name,
        documents.map((document) => readable(EJSON.serialize(document, { relaxed: false })) as StoredRow),
      ])
    }
    return { tables: tablesOf(tables) }
  },

  async load(query, { tables }) {
    for (const name of await collectionsOf(query)) await query(`delete ${name}`, [{ deletes: [{ q: {}, limit: 0 }] }])
    for (const [name, rows] of Object.entries(tables)) {
      const documents = rows.map((row) => EJSON.deserialize(row, { relaxed: false }))
      if (documents.length > 0) await query(`insert ${name}`, [{ documents, bypassDocumentValidation: true }])
    }
  },
}

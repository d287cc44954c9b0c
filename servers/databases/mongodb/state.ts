import type { Document } from 'bson'
import type { StoredRow, StoreQuery, StoreSnapshot, StoreState } from '../../../services/script/service-provider.ts'
import { canonicalText, EXACT } from './codec.ts'

const SYSTEM_DATABASES = new Set(['admin', 'config', 'local'])
const IDLE_TRANSACTIONS = [
  { $currentOp: { allUsers: true, idleSessions: true } },
  { $match: { active: false, 'transaction.timeInactiveMicros': { $gt: 1_000_000 } } },
  { $project: { lsid: 1 } },
]

interface Collection {
  readonly $db: string
  readonly name: string
  readonly documents: Document[]
}

/** Ids and dates become strings, as in an HTTP response. */
function rowsOf(documents: readonly Document[]): StoredRow[] {
  const plain = (_: string, value: Document | null): unknown => {
    if (value?.['_bsontype'] !== 'Long') return value?.['$numberDecimal'] ?? value
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  }
  return JSON.parse(JSON.stringify(documents, plain)) as StoredRow[]
}

/** A secondary cannot be written to, so the data of a replica set is never restored in place. */
export function mongodbState(query: StoreQuery, database: string, isReplicated: boolean): StoreState {
  const read = async (): Promise<ReadonlyMap<string, Collection>> => {
    const { databases } = await query<{ databases: { name: string }[] }>('listDatabases', [
      { nameOnly: true, $db: 'admin' },
    ])
    const collections = new Map<string, Collection>()
    for (const { name: $db } of databases.filter(({ name }) => !SYSTEM_DATABASES.has(name))) {
      const listed = await query<{ name: string; type: string }[]>('listCollections', [{ nameOnly: true, $db }])
      const names = listed
        .flatMap(({ name, type }) => (type === 'view' || name.startsWith('system.') ? [] : name))
        .sort()
      // Sent together, so that they are answered at the same instant.
      const contents = await Promise.all(names.map((name) => query<Document[]>('find', [{ find: name, $db }, EXACT])))
      for (const [at, name] of names.entries())
        collections.set($db === database ? name : `${$db}.${name}`, { $db, name, documents: contents[at]! })
    }
    return collections
  }
  const snapshot = async (): Promise<StoreSnapshot> => ({
    tables: Object.fromEntries(
      Array.from(await read(), ([name, { documents }]) => [name, { rows: rowsOf(documents), key: ['_id'] }]),
    ),
    held: (await query<unknown[]>('aggregate', [{ pipeline: IDLE_TRANSACTIONS, $db: 'admin' }])).length,
  })
  const save = async (): Promise<() => Promise<void>> => {
    const saved = await read()
    return async () => {
      const current = await read()
      for (const [key, { $db, name }] of new Map([...saved, ...current])) {
        const [documents = [], found = []] = [saved.get(key)?.documents, current.get(key)?.documents]
        if (canonicalText(documents) === canonicalText(found)) continue
        await query('delete', [{ delete: name, deletes: [{ q: {}, limit: 0 }], $db }])
        if (documents.length > 0)
          await query('insert', [{ insert: name, documents, bypassDocumentValidation: true, $db }])
      }
    }
  }
  return isReplicated ? { snapshot } : { snapshot, save }
}

import { types } from 'node:util'
import { deserialize, type Document, Double, serialize } from 'bson'
import type { StoredRow, StoreQuery } from '../../contract/service-provider.ts'
import { type Ageing, ageTime } from '../data/ageing.ts'
import { MirroredState } from '../data/mirrored-state.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import type { UniqueKey } from '../sql/catalog.ts'
import { listCollections, typeOfCollection } from './catalog.ts'
import { EXACT } from './codec.ts'
import type { Collection, Knowledge } from './knowledge.ts'
import { type Oplog, SYSTEM_DATABASES, type Write } from './oplog.ts'

const IDLE_TRANSACTIONS = [
  { $currentOp: { allUsers: true, idleSessions: true } },
  { $match: { active: false, 'transaction.timeInactiveMicros': { $gt: 1_000_000 } } },
  { $project: { lsid: 1 } },
]
/** A reply of this size may have been cut off before a document that did not fit. */
const LARGE_REPLY_BYTES = 2 ** 20
/** Keeps a command below the limit of 16 MiB. */
const MAX_BATCH_BYTES = 2 ** 23
/** Measurements are small, so this many fit into one reply. */
const TIME_SERIES_PAGE = 5000
const DUPLICATE_KEY = 11_000

function packed(document: Document): string {
  return Buffer.from(serialize(document)).toString('latin1')
}

function unpacked(text: string): Document {
  return deserialize(Buffer.from(text, 'latin1'), { promoteValues: false, bsonRegExp: true })
}

/** Ids and dates become strings, as in an HTTP response. */
function rowOf(document: Document): StoredRow {
  const plain = (_: string, value: Document | null): unknown => {
    // JSON would make these equal to other values.
    if (types.isRegExp(value) || (typeof value === 'number' && !Number.isFinite(value))) return String(value)
    if (value?.['_bsontype'] === 'MinKey' || value?.['_bsontype'] === 'MaxKey') return value['_bsontype']
    if (value?.['_bsontype'] !== 'Long') return value?.['$numberDecimal'] ?? value
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  }
  return JSON.parse(JSON.stringify(document, plain)) as StoredRow
}

function ageFields(document: Document, ageing: Ageing): void {
  for (const [field, value] of Object.entries(document)) {
    if (field === '_id') continue
    if (value instanceof Date) document[field] = new Date(ageTime(value.getTime(), ageing))
    else if (value instanceof Double) document[field] = new Double(ageTime(value.value, ageing))
    else if (value?.constructor === Object) ageFields(value, ageing)
  }
}

function entryOf(document: Document): Entry {
  return { id: packed({ _id: document['_id'] }), exact: packed(document), rows: [rowOf(document)] }
}

/** A time series does not keep the order of fields. */
function withSortedFields(document: Document): Document {
  return Object.fromEntries(Object.entries(document).sort(([a], [b]) => (a < b ? -1 : 1)))
}

function uniqueKeyOf({ key, collation, partialFilterExpression }: Document): UniqueKey {
  const fields = Object.keys(key)
  const columns = collation === undefined ? fields.filter((field) => !field.includes('.')) : []
  return { columns, isComplete: columns.length === fields.length && partialFilterExpression === undefined }
}

function batchesOf(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const batches: Entry[][] = []
  let bytes = Infinity
  for (const entry of entries) {
    bytes += entry.exact.length + entry.id.length
    if (bytes > MAX_BATCH_BYTES) {
      batches.push([])
      bytes = entry.exact.length + entry.id.length
    }
    batches.at(-1)!.push(entry)
  }
  return batches
}

/** Without an oplog to follow or a list of the written collections, it reads everything each time. */
export class MongodbState extends MirroredState {
  private readonly knowledge: Knowledge
  private readonly query: StoreQuery
  private readonly oplog: Oplog | undefined
  private readonly written: Set<string> | undefined
  private collections = new Map<string, Collection>()

  constructor(knowledge: Knowledge, query: StoreQuery, oplog: Oplog | undefined, written?: Set<string>) {
    super()
    this.knowledge = knowledge
    this.query = query
    this.oplog = oplog
    this.written = written
  }

  protected override ageEntry(exact: string, ageing: Ageing): string {
    const document = unpacked(exact)
    ageFields(document, ageing)
    return packed(document)
  }

  protected async refresh(): Promise<number> {
    const writes = await this.oplog?.writes()
    await (writes === undefined ? this.readWritten() : this.readSome(writes))
    // The server does not say which database an idle transaction has used.
    if (this.knowledge.scope === 'database') return 0
    return (await this.query<unknown[]>('aggregate', [{ pipeline: IDLE_TRANSACTIONS, $db: 'admin' }])).length
  }

  protected async restore(): Promise<void> {
    for (const [table, copy] of this.copies) {
      if (!copy.isTouched) continue
      this.written?.add(table)
      await this.restoreCollection(this.collections.get(table)!, copy)
    }
  }

  private async databases(): Promise<readonly string[]> {
    if (this.knowledge.scope === 'database') return [this.knowledge.database]
    const { databases } = await this.query<{ databases: { name: string }[] }>('listDatabases', [
      { nameOnly: true, $db: 'admin' },
    ])
    return databases.map(({ name }) => name).filter((name) => !SYSTEM_DATABASES.has(name))
  }

  private async readWritten(): Promise<void> {
    const { written, collections } = this
    if (written === undefined || [...written].some((table) => collections.get(table)?.isView !== false))
      return await this.readAll()
    for (const table of written) this.copyOf(table).replace(await this.find(collections.get(table)!, {}))
  }

  private async readAll(): Promise<void> {
    const { query, knowledge } = this
    const listed = new Map<string, Collection>()
    for (const $db of await this.databases()) {
      const own = await listCollections(query, $db)
      const described = await Promise.all(own.map((description) => this.describe($db, description)))
      for (const collection of described) listed.set(knowledge.tableOf($db, collection.name), collection)
    }
    knowledge.collections = listed
    // A dropped collection stays known, so that its documents can be restored.
    this.collections = new Map([...this.collections, ...listed])
    const stored = [...listed].filter(([, { isView }]) => !isView)
    // Sent together, so that they are answered at the same instant.
    const contents = await Promise.all(stored.map(([, collection]) => this.find(collection, {})))
    for (const [at, [table]] of stored.entries())
      Object.assign(this.copyOf(table), { key: ['_id'] }).replace(contents[at]!)
    this.keepOnly(new Set(stored.map(([table]) => table)))
  }

  private async describe($db: string, { name, type, options }: Document): Promise<Collection> {
    const indexes =
      type === 'collection' ? await this.query<Document[]>('listIndexes', [{ listIndexes: name, $db }]) : []
    const uniqueKeys = indexes.filter(({ unique }) => unique).map(uniqueKeyOf)
    return {
      $db,
      name,
      type: typeOfCollection({ type, options }),
      isView: type === 'view',
      hasCollation: options.collation !== undefined,
      uniqueKeys,
    }
  }

  private async readSome(writes: readonly Write[]): Promise<void> {
    const idsByTable = new Map<string, Map<string, unknown>>()
    for (const { $db, collection, id } of writes) {
      const table = this.knowledge.tableOf($db, collection)
      idsByTable.set(table, (idsByTable.get(table) ?? new Map()).set(packed({ _id: id }), id))
    }
    await Promise.all(
      Array.from(idsByTable, async ([table, ids]) => {
        const found = await this.find(this.collections.get(table)!, { _id: { $in: [...ids.values()] } })
        this.copyOf(table).update(ids.keys(), found)
      }),
    )
  }

  /** The server runs a `find` on a time series as an aggregation, which cannot be limited to one batch. */
  private async findMeasurements($db: string, name: string, filter: Document): Promise<readonly Entry[]> {
    const entries: Entry[] = []
    for (let skip = 0; skip === entries.length; skip += TIME_SERIES_PAGE) {
      const command = { find: name, $db, filter, skip, limit: TIME_SERIES_PAGE }
      const page = await this.query<Document[]>('find', [command, EXACT])
      for (const measurement of page) entries.push(entryOf(withSortedFields(measurement)))
    }
    return entries
  }

  private async find({ $db, name, type }: Collection, filter: Document): Promise<readonly Entry[]> {
    if (type === 'timeseries') return await this.findMeasurements($db, name, filter)
    const entries: Entry[] = []
    for (let isLarge = true; isLarge;) {
      const command = { find: name, $db, filter, skip: entries.length, singleBatch: true }
      const batch = (await this.query<Document[]>('find', [command, EXACT])).map(entryOf)
      isLarge = batch.reduce((bytes, { exact }) => bytes + exact.length, 0) > LARGE_REPLY_BYTES
      for (const entry of batch) entries.push(entry)
    }
    return entries
  }

  private async restoreCollection({ $db, name, type }: Collection, copy: TableCopy): Promise<void> {
    const { added, removed, refill } = copy
    const send = async (
      command: string,
      list: string,
      entries: readonly Entry[],
      itemOf: (entry: Entry) => Document,
    ) => {
      const unchecked = command === 'delete' ? {} : { bypassDocumentValidation: true }
      for (const batch of batchesOf(entries))
        await this.query(command, [{ [command]: name, $db, [list]: batch.map(itemOf), ...unchecked }])
    }
    const remove = (entries: readonly Entry[]) =>
      send('delete', 'deletes', entries, ({ id }) => ({ q: unpacked(id), limit: 1 }))
    const insert = (entries: readonly Entry[]) => send('insert', 'documents', entries, ({ exact }) => unpacked(exact))
    const [addedIds, removedIds] = [new Set(added.map(({ id }) => id)), new Set(removed.map(({ id }) => id))]
    const deleted = removed.filter(({ id }) => !addedIds.has(id))
    // An update keeps the place of a document, so only a deletion changes the order. A measurement cannot be replaced.
    if (type === 'timeseries' || (refill !== undefined && deleted.length > 0)) {
      const unchanged = [...copy.entries.values()].filter(({ id }) => !addedIds.has(id))
      await this.query('delete', [{ delete: name, $db, deletes: [{ q: {}, limit: 0 }] }])
      return await insert(refill ?? [...unchanged, ...removed])
    }
    await remove(added.filter(({ id }) => !removedIds.has(id)))
    const updated = removed.filter(({ id }) => addedIds.has(id))
    try {
      await send('update', 'updates', updated, ({ id, exact }) => ({ q: unpacked(id), u: unpacked(exact) }))
    } catch (error) {
      // Documents have swapped the values of a unique index.
      if ((error as { code?: number }).code !== DUPLICATE_KEY) throw error
      await remove(updated)
      await insert(updated)
    }
    await insert(deleted)
  }
}

/** A copy of a suite's database, on the same server. */
import type { Document } from 'bson'
import { Obstructed } from '../../../contract/obstacle.ts'
import type { ChangeTracker, StoreQuery } from '../../../contract/service-provider.ts'
import type { DatabaseCopy, DatabaseImage } from '../../relay.ts'
import { hasNoLocalOwner, isFromThisMachine, newCopyName } from '../../relaying/copy-names.ts'
import { listCollections, typeOfCollection } from '../catalog.ts'
import { canonicalText } from '../codec.ts'
import { Knowledge } from '../knowledge.ts'
import { MongodbState } from '../state.ts'
import { COPIED_TYPES } from './copied-state.ts'

/** Nothing on the server shows that a run is alive, so the copies of other machines stay. */
export async function dropCopiesOfKilledRuns(query: StoreQuery): Promise<void> {
  const { databases } = await query<{ databases: { name: string }[] }>('listDatabases', [
    { nameOnly: true, $db: 'admin' },
  ])
  for (const { name } of databases)
    if (isFromThisMachine(name) && hasNoLocalOwner(name)) await query('dropDatabase', [{ $db: name }])
}

export class MongodbCopy implements DatabaseCopy {
  readonly name = newCopyName()
  /** The collections that trials have written since the last load. */
  readonly written = new Set<string>()
  /** False until the server has let Petrel create something. */
  exists = false
  private readonly query: StoreQuery
  private readonly state: MongodbState
  /** The options and indexes of each collection, as text. */
  private readonly definitions = new Map<string, string>()

  constructor(queryFor: (database: string) => StoreQuery) {
    this.query = queryFor(this.name)
    this.state = new MongodbState(new Knowledge(this.name, 'database'), this.query, undefined, this.written)
  }

  /** Collections come and go with their documents, so a copy follows them instead of being replaced. */
  async follow(original: StoreQuery): Promise<void> {
    const collections = await listCollections(original)
    for (const { name, type, options } of collections) {
      if (!COPIED_TYPES.has(typeOfCollection({ type, options }))) continue
      const all = type === 'view' ? [] : await original<Document[]>('listIndexes', [{ listIndexes: name }])
      const indexes = all.filter((index) => index['name'] !== '_id_' && index['clustered'] !== true)
      await this.define(name, options, indexes)
    }
  }

  async load({ tables }: DatabaseImage): Promise<ChangeTracker> {
    for (const name of tables.keys()) if (!this.definitions.has(name)) await this.define(name, {}, [])
    const tracker = await this.state.trackFrom(tables)
    this.written.clear()
    return tracker
  }

  tables(): Promise<DatabaseImage['tables']> {
    return this.state.image()
  }

  /** Throws if a trial has given a copied collection an index that its original lacks. Indexes are not compared. */
  refuseNewIndex(collection: string, { numIndexesBefore, numIndexesAfter }: Document): void {
    if (!this.definitions.has(collection) || numIndexesAfter === numIndexesBefore) return
    this.definitions.delete(collection)
    throw new Obstructed('uncopied state', `a new index of ${collection}`)
  }

  async drop(): Promise<void> {
    if (this.exists || this.written.size > 0) await this.query('dropDatabase')
  }

  private async define(name: string, options: Document, indexes: readonly Document[]): Promise<void> {
    const { query } = this
    const definition = canonicalText([options, ...indexes])
    if (this.definitions.get(name) === definition) return
    const existing = await query<unknown[]>('listCollections', [{ filter: { name }, nameOnly: true }])
    if (existing.length > 0) await query('drop', [{ drop: name }])
    // The server must not delete documents in the middle of a trial.
    const { expireAfterSeconds: _collectionLifetime, ...lastingOptions } = options
    await query('create', [{ create: name, ...lastingOptions }])
    this.exists = true
    const lasting = indexes.map(({ expireAfterSeconds: _lifetime, ns: _namespace, ...index }) => index)
    if (lasting.length > 0) await query('createIndexes', [{ createIndexes: name, indexes: lasting }])
    this.definitions.set(name, definition)
    this.written.add(name)
  }
}

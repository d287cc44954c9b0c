import { DOMStringList } from './classes.ts'
import { refuseIf } from './errors.ts'
import { ABSENT, canInject, evaluate, requireValidPath, toKeyPath } from './key-paths.ts'
import { keyForPage, toRange } from './key-range.ts'
import { type Key, type Range, toKey } from './keys.ts'
import type { IndexSchema, StoreSchema } from './protocol.ts'
import { Queries } from './queries.ts'
import type { Request } from './request.ts'
import * as schemas from './schema.ts'
import { IndexTable } from './tables.ts'
import type { Backing } from './targets.ts'
import type { Transaction } from './transaction.ts'
import { show } from './values.ts'

class Index extends Queries<IndexSchema> {
  readonly objectStore: ObjectStore
  readonly unique: boolean
  readonly multiEntry: boolean

  constructor(store: ObjectStore, schema: IndexSchema) {
    super(store.transaction, schema, store.schema)
    this.objectStore = store
    this.unique = schema.unique
    this.multiEntry = schema.multiEntry
  }
}

export class ObjectStore extends Queries<StoreSchema> {
  readonly autoIncrement: boolean

  constructor(transaction: Transaction, schema: StoreSchema) {
    super(transaction, schema, schema)
    this.autoIncrement = schema.autoIncrement
  }

  get indexNames(): DOMStringList {
    return new DOMStringList(this.schema.isDeleted ? [] : this.schema.indexes.keys())
  }

  put(value: unknown, key: unknown): Request {
    return this.store(value, key, true)
  }

  add(value: unknown, key: unknown): Request {
    return this.store(value, key, false)
  }

  delete(query: unknown): Request {
    this.requireWritable()
    const range = toRange(query, true)
    return this.remove(range, () => show(range.lower))
  }

  clear(): Request {
    this.requireWritable()
    return this.remove({}, () => 'all')
  }

  index(name: unknown): Backing {
    this.requireExisting()
    this.transaction.requireUnfinished()
    const schema = schemas.find(this.schema.indexes, name)
    return this.transaction.handles.get(schema) ?? this.transaction.client.expose('IDBIndex', new Index(this, schema))
  }

  createIndex(
    givenName: unknown,
    path: unknown,
    given?: { readonly unique?: unknown; readonly multiEntry?: unknown },
  ): Backing {
    const name = String(givenName)
    const options = { keyPath: toKeyPath(path), unique: Boolean(given?.unique), multiEntry: Boolean(given?.multiEntry) }
    this.transaction.requireUpgrade()
    this.requireUsable()
    schemas.requireFreeName(this.schema.indexes, name)
    requireValidPath(options.keyPath)
    const isCompound = typeof options.keyPath !== 'string'
    refuseIf(
      options.multiEntry && isCompound,
      'InvalidAccessError',
      'A multiEntry index cannot have an array as its keyPath.',
    )
    const schema = { ...options, name, isNew: true, isDeleted: false, table: new IndexTable(options) }
    schemas.add(this.schema.indexes, schema, this.transaction.revert)
    this.sendIndexes()
    return this.index(name)
  }

  deleteIndex(name: unknown): void {
    this.transaction.requireUpgrade()
    this.requireUsable()
    schemas.remove(this.schema.indexes, schemas.find(this.schema.indexes, name), this.transaction.revert)
    this.sendIndexes()
  }

  private requireWritable(): void {
    this.requireUsable()
    this.transaction.requireWritable()
  }

  private store(given: unknown, givenKey: unknown, overwrites: boolean): Request {
    const { transaction } = this
    const { keyPath, autoIncrement, table, name } = this.schema
    this.requireWritable()
    const hasKey = givenKey !== undefined
    refuseIf(
      keyPath !== null && hasKey,
      'DataError',
      'The object store uses in-line keys and the key parameter was provided.',
    )
    const ownKey = hasKey || (keyPath === null && !autoIncrement) ? toKey(givenKey) : undefined
    const value = transaction.clone(given)
    transaction.requireActive()
    const key = ownKey ?? this.extractKey(value)
    transaction.addsData = true
    transaction.client.pipes.host.noteStored(key, value)
    transaction.noteWrite(`puts in "${name}"`, () => `${key === undefined ? '(new key)' : show(key)} = ${show(value)}`)
    return this.ask((undo) => table.put(value, key, overwrites, undo), keyForPage)
  }

  /** Undefined if the store generates it. */
  private extractKey(value: unknown): Key | undefined {
    const { keyPath, autoIncrement } = this.schema
    if (keyPath === null) return undefined
    const found = evaluate(value, keyPath)
    if (found !== ABSENT) return toKey(found)
    const isGenerated = autoIncrement && canInject(value, keyPath as string)
    refuseIf(!isGenerated, 'DataError', "Evaluating the object store's key path did not yield a value.")
    return undefined
  }

  private remove(range: Range, describe: () => string): Request {
    this.transaction.noteWrite(`deletes from "${this.name}"`, describe)
    return this.ask(
      (undo) => this.schema.table.delete(range, undo),
      () => undefined,
    )
  }

  private sendIndexes(): void {
    const { client, remote } = this.transaction
    const tables = [...this.schema.indexes.values()].map(({ table }) => table)
    client.call(() =>
      client.databases.transactions.request(remote, (undo) => this.schema.table.setIndexes(tables, undo)),
    )
  }
}

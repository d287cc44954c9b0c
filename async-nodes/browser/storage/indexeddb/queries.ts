import { adopt } from '../../../../nodejs/host/realm/adopt.ts'
import { Cursor, type Source } from './cursor.ts'
import { refuseIf, toEnum, toInteger } from './errors.ts'
import { isKeyRange, keyForPage, toRange } from './key-range.ts'
import { hasKeyType, type Range } from './keys.ts'
import type { IndexSchema, StoreSchema } from './protocol.ts'
import { Request } from './request.ts'
import { rename } from './schema.ts'
import { type Direction, DIRECTIONS, type Row, type UndoLog } from './tables.ts'
import { Backing } from './targets.ts'
import type { Transaction } from './transaction.ts'
import { cloneForPage, show } from './values.ts'

interface GetAllOptions {
  readonly query?: unknown
  readonly count?: unknown
  readonly direction?: unknown
}

class StoredRecord extends Backing {
  readonly key: unknown
  readonly primaryKey: unknown
  readonly value: unknown

  constructor(row: Row) {
    super()
    this.key = keyForPage(row.key)
    this.primaryKey = toPrimaryKey(row)
    this.value = toValue(row)
  }
}

/** What an object store and an index have in common. */
export abstract class Queries<Schema extends StoreSchema | IndexSchema> extends Backing implements Source {
  readonly transaction: Transaction
  readonly schema: Schema
  readonly storeSchema: StoreSchema
  readonly keyPath: unknown

  constructor(transaction: Transaction, schema: Schema, storeSchema: StoreSchema) {
    super()
    this.transaction = transaction
    this.schema = schema
    this.storeSchema = storeSchema
    this.keyPath = Array.isArray(schema.keyPath) ? adopt([...(schema.keyPath as string[])]) : schema.keyPath
    transaction.handles.set(schema, this)
  }

  get name(): string {
    return this.schema.name
  }

  set name(given: unknown) {
    const name = String(given)
    const isStore = this.schema === this.storeSchema
    if (isStore) this.requireExisting()
    this.transaction.requireUpgrade()
    this.transaction.requireActive()
    this.requireExisting()
    const siblings = isStore ? this.transaction.db.schema : this.storeSchema.indexes
    if (name !== this.name) rename(siblings as Map<string, Schema>, this.schema, name, this.transaction.revert)
  }

  get(query: unknown): Request {
    return this.readOne(query, toValue)
  }

  getKey(query: unknown): Request {
    return this.readOne(query, toPrimaryKey)
  }

  getAll(query: unknown, count: unknown): Request {
    return this.readAll(toOptions(query, count), toValue)
  }

  getAllKeys(query: unknown, count: unknown): Request {
    return this.readAll(toOptions(query, count), toPrimaryKey)
  }

  getAllRecords(options?: GetAllOptions | null): Request {
    const { client } = this.transaction
    return this.readAll(options ?? {}, (row) => client.expose('IDBRecord', new StoredRecord(row)).api)
  }

  count(query: unknown): Request {
    this.requireUsable()
    const range = toRange(query)
    return this.ask(
      () => this.schema.table.count(range),
      (count) => count,
    )
  }

  openCursor(query: unknown, direction: unknown): Request {
    return this.open(query, direction, true)
  }

  openKeyCursor(query: unknown, direction: unknown): Request {
    return this.open(query, direction, false)
  }

  requireExisting(): void {
    const isDeleted = this.schema.isDeleted || this.storeSchema.isDeleted
    refuseIf(isDeleted, 'InvalidStateError', 'The object store or index has been deleted.')
  }

  protected requireUsable(): void {
    this.requireExisting()
    this.transaction.requireActive()
  }

  protected ask<Result>(operation: (undo: UndoLog) => Result, convert: (result: Result) => unknown): Request {
    const { transaction } = this
    return transaction.send(transaction.client.expose('IDBRequest', new Request(this, transaction)), operation, convert)
  }

  private readOne(query: unknown, convert: (row: Row) => unknown): Request {
    this.requireUsable()
    const range = toRange(query, true)
    const describe = ([row]: readonly Row[]): string => `${show(row?.primaryKey ?? range.lower)} = ${show(row?.value)}`
    return this.read(range, 'next', 1, describe, ([row]) => row && convert(row))
  }

  private readAll(options: GetAllOptions, convert: (row: Row) => unknown): Request {
    const limit = toInteger(options.count ?? 0)
    const direction = toEnum(options.direction, DIRECTIONS)
    this.requireUsable()
    const describe = (rows: readonly Row[]): string => `keys ${show(rows.map(({ primaryKey }) => primaryKey))}`
    return this.read(toRange(options.query), direction, limit, describe, (rows) => adopt(rows.map(convert)))
  }

  /** The trace has a read where its result arrives, with the line that asked for it. */
  private read(
    range: Range,
    direction: Direction,
    limit: number,
    describe: (rows: readonly Row[]) => string,
    convert: (rows: readonly Row[]) => unknown,
  ): Request {
    const { pipes } = this.transaction.client
    const source = pipes.locate()
    return this.ask(
      () => this.schema.table.list(range, direction, limit),
      (rows) => {
        pipes.trace(`reads "${this.storeSchema.name}"`, () => describe(rows), source)
        return convert(rows)
      },
    )
  }

  private open(query: unknown, givenDirection: unknown, hasValues: boolean): Request {
    const { client } = this.transaction
    const direction = toEnum(givenDirection, DIRECTIONS)
    this.requireUsable()
    const cursor = new Cursor(this, toRange(query), direction, hasValues)
    client.pipes.trace(`opens a cursor on "${this.storeSchema.name}"`)
    return client.expose(hasValues ? 'IDBCursorWithValue' : 'IDBCursor', cursor).move()
  }
}

function toValue({ value }: Row): unknown {
  return adopt(cloneForPage(value))
}

function toPrimaryKey({ primaryKey }: Row): unknown {
  return keyForPage(primaryKey)
}

/** The first argument of `getAll` is a query, or an object with options. */
function toOptions(query: unknown, givenCount: unknown = 0): GetAllOptions {
  const count = toInteger(givenCount)
  return query === null || isKeyRange(query) || hasKeyType(query) ? { query, count } : (query as GetAllOptions)
}

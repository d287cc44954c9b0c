import { adopt } from '../../../../nodejs/host/realm/adopt.ts'
import { refuseIf, toInteger } from './errors.ts'
import { evaluate } from './key-paths.ts'
import { keyForPage } from './key-range.ts'
import { asKey, compareKeys, only, type Range, toKey } from './keys.ts'
import type { IndexSchema, StoreSchema } from './protocol.ts'
import { Request } from './request.ts'
import { comparePositions, type Direction, type Position, type Row, type UndoLog } from './tables.ts'
import { Backing } from './targets.ts'
import type { Transaction } from './transaction.ts'
import { cloneForPage, show } from './values.ts'

/** The store or index that a cursor walks over. */
export interface Source extends Backing {
  readonly transaction: Transaction
  readonly schema: StoreSchema | IndexSchema
  readonly storeSchema: StoreSchema
  requireExisting(): void
}

export class Cursor extends Backing {
  readonly source: Source
  readonly direction: Direction
  readonly request: Request
  key: unknown
  primaryKey: unknown
  value: unknown
  private readonly range: Range
  private readonly hasValues: boolean
  private row: Row | undefined
  private isAtRow = false

  constructor(source: Source, range: Range, direction: Direction, hasValues: boolean) {
    super()
    this.source = source
    this.range = range
    this.direction = direction
    this.hasValues = hasValues
    this.request = source.transaction.client.expose('IDBRequest', new Request(source, source.transaction))
  }

  advance(given: unknown): void {
    const count = toInteger(given)
    refuseIf(count === 0, 'TypeError', 'The count must be greater than 0.')
    this.requireUsable()
    this.requireRow()
    this.move(undefined, count)
  }

  continue(key: unknown): void {
    this.requireUsable()
    this.requireRow()
    if (key === undefined) this.move()
    else this.moveTo({ key: toKey(key) })
  }

  continuePrimaryKey(key: unknown, primaryKey: unknown): void {
    const isAllowed = this.source.schema !== this.source.storeSchema && !this.direction.endsWith('unique')
    this.requireUsable()
    refuseIf(!isAllowed, 'InvalidAccessError', 'The cursor must be on an index, and not unique.')
    this.requireRow()
    this.moveTo({ key: toKey(key), primaryKey: toKey(primaryKey) })
  }

  update(given: unknown): Request {
    const { primaryKey } = this.requireWritableRow()
    const { transaction, storeSchema } = this.source
    const value = transaction.clone(given)
    const key = storeSchema.keyPath === null ? primaryKey : asKey(evaluate(value, storeSchema.keyPath))
    refuseIf(
      key === undefined || compareKeys(key, primaryKey) !== 0,
      'DataError',
      "The value's key differs from the cursor's.",
    )
    transaction.addsData = true
    transaction.client.pipes.host.noteStored(key, value)
    transaction.noteWrite(`puts in "${storeSchema.name}"`, () => `${show(key)} = ${show(value)}`)
    return this.write((undo) => storeSchema.table.put(value, key, true, undo), keyForPage)
  }

  delete(): Request {
    const { primaryKey } = this.requireWritableRow()
    const { transaction, storeSchema } = this.source
    transaction.noteWrite(`deletes from "${storeSchema.name}"`, () => show(primaryKey))
    return this.write(
      (undo) => storeSchema.table.delete(only(primaryKey), undo),
      () => undefined,
    )
  }

  /** Asks for the row that is `count` rows on, and not before `target`. */
  move(target?: Position, count = 1): Request {
    const { range, direction, row: from } = this
    const { table } = this.source.schema
    const findRow = (): Row | undefined => {
      let row = table.step(range, direction, from, target)
      for (let left = count - 1; left > 0 && row !== undefined; left--) row = table.step(range, direction, row)
      return row
    }
    this.isAtRow = false
    return this.source.transaction.send(this.request, findRow, (row) => {
      this.row = row
      this.isAtRow = row !== undefined
      this.key = keyForPage(row?.key)
      this.primaryKey = keyForPage(row?.primaryKey)
      this.value = this.hasValues ? adopt(cloneForPage(row?.value)) : undefined
      return row === undefined ? null : this
    })
  }

  private moveTo(target: Position): void {
    const expected = this.direction.startsWith('next') ? -1 : 1
    refuseIf(
      comparePositions(this.row!, target) !== expected,
      'DataError',
      "The parameter is not beyond this cursor's position.",
    )
    this.move(target)
  }

  private write<Result>(operation: (undo: UndoLog) => Result, convert: (result: Result) => unknown): Request {
    const { transaction } = this.source
    return transaction.send(transaction.client.expose('IDBRequest', new Request(this, transaction)), operation, convert)
  }

  private requireUsable(): void {
    this.source.transaction.requireActive()
    this.source.requireExisting()
  }

  private requireRow(): void {
    refuseIf(!this.isAtRow, 'InvalidStateError', 'The cursor is being iterated or has iterated past its end.')
  }

  private requireWritableRow(): Row {
    this.source.transaction.requireActive()
    this.source.transaction.requireWritable()
    this.source.requireExisting()
    this.requireRow()
    refuseIf(!this.hasValues, 'InvalidStateError', 'The cursor is a key cursor.')
    return this.row!
  }
}

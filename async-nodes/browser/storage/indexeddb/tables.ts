/** Object stores and indexes, in the browser's process. Each change logs its inverse, for an abort or a power loss. */
import { ConstraintViolation } from './errors.ts'
import { ABSENT, evaluate, inject, type KeyPath } from './key-paths.ts'
import { asKey, compareKeys, isAbove, isBelow, type Key, only, type Range } from './keys.ts'

export const DIRECTIONS = ['next', 'nextunique', 'prev', 'prevunique'] as const
export type Direction = (typeof DIRECTIONS)[number]
export type UndoLog = (() => void)[]

export interface Position {
  readonly key: Key
  readonly primaryKey?: Key
}

export interface Row extends Required<Position> {
  readonly value: unknown
}

export interface StoreOptions {
  readonly keyPath: KeyPath | null
  readonly autoIncrement: boolean
}

export interface IndexOptions {
  readonly keyPath: KeyPath
  readonly unique: boolean
  readonly multiEntry: boolean
}

/** Where the standard stops a key generator. */
const MAX_GENERATED_KEY = 2 ** 53

export function rollBack(undo: UndoLog, from = 0): void {
  for (const step of undo.splice(from).reverse()) step()
}

/** Compares by key alone if `other` has no primary key. */
export function comparePositions(one: Required<Position>, { key, primaryKey }: Position): number {
  return compareKeys(one.key, key) || (primaryKey === undefined ? 0 : compareKeys(one.primaryKey, primaryKey))
}

/** Rows in the order of their keys. */
export class Table {
  protected readonly rows: Row[] = []

  count(range: Range): number {
    const [from, to] = this.bounds(range)
    return to - from
  }

  /** A `limit` of 0 means all. */
  list(range: Range, direction: Direction = 'next', limit = 0): readonly Row[] {
    const [from, to] = this.bounds(range)
    const within = this.rows.slice(from, direction === 'next' && limit > 0 ? Math.min(to, from + limit) : to)
    const isFirstOfKey = ({ key }: Row, at: number): boolean => at === 0 || compareKeys(within[at - 1]!.key, key) !== 0
    const rows = direction.endsWith('unique') ? within.filter(isFirstOfKey) : within
    if (direction.startsWith('prev')) rows.reverse()
    return limit > 0 ? rows.slice(0, limit) : rows
  }

  /** The row to which a cursor moves: the first that is beyond `from`, and not before `target`. */
  step(range: Range, direction: Direction, from?: Row, target?: Position): Row | undefined {
    const sign = direction.startsWith('next') ? 1 : -1
    const start = from && direction.endsWith('unique') ? { key: from.key } : from
    const isBeyond = (row: Row): boolean =>
      (start === undefined || sign * comparePositions(row, start) > 0) &&
      (target === undefined || sign * comparePositions(row, target) >= 0)
    const [low, high] = this.bounds(range)
    const at =
      sign > 0
        ? Math.max(low, this.findFirst(isBeyond))
        : Math.min(
            high,
            this.findFirst((row) => !isBeyond(row)),
          ) - 1
    if (at < low || at >= high) return undefined
    return direction === 'prevunique' ? this.list(only(this.rows[at]!.key), 'next', 1)[0] : this.rows[at]
  }

  insert(row: Row, undo?: UndoLog): void {
    this.rows.splice(this.indexOf(row), 0, row)
    undo?.push(() => this.remove(row))
  }

  remove(row: Row, undo?: UndoLog): void {
    this.rows.splice(this.indexOf(row), 1)
    undo?.push(() => this.insert(row))
  }

  private indexOf(row: Row): number {
    return this.findFirst((other) => comparePositions(other, row) >= 0)
  }

  private bounds(range: Range): readonly [from: number, to: number] {
    return [this.findFirst(({ key }) => !isBelow(key, range)), this.findFirst(({ key }) => isAbove(key, range))]
  }

  /** `holds` must be false for the rows up to some index, and true for the rest. */
  private findFirst(holds: (row: Row) => boolean): number {
    let [low, high] = [0, this.rows.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (holds(this.rows[middle]!)) high = middle
      else low = middle + 1
    }
    return low
  }
}

export class IndexTable extends Table {
  private readonly options: IndexOptions

  constructor(options: IndexOptions) {
    super()
    this.options = options
  }

  /** The rows that this index has for a row of its store. */
  entriesOf({ primaryKey, value }: Row): readonly Row[] {
    const found = evaluate(value, this.options.keyPath)
    const items: readonly unknown[] =
      found === ABSENT ? [] : this.options.multiEntry && Array.isArray(found) ? found : [found]
    const keys = items.map((item) => asKey(item)).filter((key) => key !== undefined)
    keys.sort(compareKeys)
    const distinct = keys.filter((key, at) => at === 0 || compareKeys(keys[at - 1]!, key) !== 0)
    return distinct.map((key) => ({ key, primaryKey, value }))
  }

  add(row: Row, undo?: UndoLog): void {
    for (const entry of this.entriesOf(row)) {
      if (this.options.unique && this.count(only(entry.key)) > 0)
        throw new ConstraintViolation(
          'Unable to add key to index: at least one key does not satisfy the uniqueness requirements.',
        )
      this.insert(entry, undo)
    }
  }
}

export class StoreTable extends Table {
  private readonly options: StoreOptions
  private indexes: readonly IndexTable[] = []
  private lastKey = 0

  constructor(options: StoreOptions) {
    super()
    this.options = options
  }

  put(value: unknown, given: Key | undefined, overwrites: boolean, undo: UndoLog): Key {
    const { lastKey } = this
    undo.push(() => void (this.lastKey = lastKey))
    const key = given ?? this.generateKey(value)
    if (this.options.autoIncrement && typeof key === 'number')
      this.lastKey = Math.max(lastKey, Math.floor(Math.min(key, MAX_GENERATED_KEY)))
    if (!overwrites && this.count(only(key)) > 0)
      throw new ConstraintViolation('Key already exists in the object store.')
    this.delete(only(key), undo)
    const row = { key, primaryKey: key, value }
    this.insert(row, undo)
    for (const index of this.indexes) index.add(row, undo)
    return key
  }

  delete(range: Range, undo: UndoLog): void {
    for (const row of this.list(range)) {
      this.remove(row, undo)
      for (const index of this.indexes) for (const entry of index.entriesOf(row)) index.remove(entry, undo)
    }
  }

  setIndexes(indexes: readonly IndexTable[], undo: UndoLog): void {
    const before = this.indexes
    undo.push(() => void (this.indexes = before))
    this.indexes = indexes
    for (const index of indexes) if (!before.includes(index)) for (const row of this.rows) index.add(row)
  }

  private generateKey(value: unknown): number {
    if (this.lastKey >= MAX_GENERATED_KEY) throw new ConstraintViolation('Maximum key generator value reached.')
    const key = this.lastKey + 1
    if (this.options.keyPath !== null) inject(value, this.options.keyPath as string, key)
    return key
  }
}

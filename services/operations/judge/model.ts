import type { StoredRow } from '../../script/service-provider.ts'
import {
  type CallResult,
  type Changes,
  type Masks,
  minus,
  type Spec,
  type TableChanges,
  type TrialResult,
  unique,
} from '../trial.ts'
import { GENERATED_ID, type Leaf, mapLeaves, withoutTimes } from '../values.ts'

/** A column or a whole row in which a trial differs from a serial run. Values are JSON. */
export interface Difference {
  readonly table: string
  /** Undefined for a row that only one side has. */
  readonly column?: string
  /** The key of the row. */
  readonly row?: string
  readonly before?: string | undefined
  readonly now: string | undefined
  readonly serial: string | undefined
  /** True for an extra row that repeats a row of the serial run. */
  readonly isDuplicate?: boolean
  /** The reason why this difference is only a warning. */
  readonly excuse?: string | undefined
}

export const NO_MASKS: Masks = { random: [], bookkeeping: {}, idleRows: [], essential: [] }
const NO_CHANGES: TableChanges = { key: [], removed: [], added: [] }
/** Bounds the quadratic search for the most similar row. */
const MAX_PAIRING_CANDIDATES = 50
/** The minimum length for recognising an existing id. A shorter value may match one by chance. */
const MIN_ID_LENGTH = 6

export function pathOf({ table, column }: Pick<Difference, 'table' | 'column'>): string {
  return column === undefined ? table : `${table}.${column}`
}

/** Returns a test for the paths that entries such as `jobs.attempts` or `cache/lock:*` cover. */
export function coveredBy(entries: readonly string[]): (path: string) => boolean {
  if (entries.length === 0) return () => false
  const patterns = entries.map((entry) =>
    entry
      .replace(/^public\./, '')
      .replaceAll(/[\\^$.+?()[\]{}|]/g, '\\$&')
      .replaceAll('*', '.*'),
  )
  const pattern = new RegExp(`^(?:[^/]+/)?(?:${patterns.join('|')})(?:$|[.:/])`, 'is')
  return (path) => pattern.test(path)
}

/** Compares states, leaving out what differs between correct runs. */
export class Model {
  readonly masks: Masks
  readonly isStrict: (path: string) => boolean
  private readonly isIgnored: (path: string) => boolean
  private readonly allowsDuplicates: (path: string) => boolean
  private readonly random: ReadonlySet<string>
  private readonly effects = new WeakMap<Changes, Readonly<Record<string, TableChanges>>>()

  constructor(spec: Spec, masks: Masks) {
    this.masks = masks
    this.isIgnored = coveredBy(spec.ignore)
    this.isStrict = coveredBy(spec.strict)
    this.allowsDuplicates = coveredBy(spec.atLeastOnce)
    this.random = new Set(masks.random)
  }

  /** The differences that are failures rather than warnings. */
  differences(actual: Changes, serial: Changes): readonly Difference[] {
    return this.allDifferences(actual, serial).filter(({ excuse }) => excuse === undefined)
  }

  allDifferences(actual: Changes, serial: Changes): readonly Difference[] {
    const [here, there] = [this.effectOf(actual), this.effectOf(serial)]
    return unique([...Object.keys(here), ...Object.keys(there)]).flatMap((table) =>
      this.compare(table, here[table] ?? NO_CHANGES, there[table] ?? NO_CHANGES),
    )
  }

  responseOf({ operation, body }: CallResult, changes: Changes): string {
    return JSON.stringify(mapLeaves(body, `response/${operation}`, this.maskerFor(changes))) ?? ''
  }

  /** The masked rows that were removed and added. */
  effectOf(changes: Changes): Readonly<Record<string, TableChanges>> {
    const cached = this.effects.get(changes)
    if (cached !== undefined) return cached
    const mask = this.maskerFor(changes)
    const effect: Record<string, TableChanges> = {}
    for (const [table, raw] of Object.entries(changes.tables)) {
      if (this.isIgnored(table)) continue
      const masked = (rows: readonly StoredRow[]): StoredRow[] =>
        rows
          .filter((row) => !this.isIgnored(rowPath(table, raw, row)))
          .map((row) => mapLeaves(row, table, mask) as StoredRow)
      const isRepeatable = (row: StoredRow): boolean =>
        this.allowsDuplicates(table) || this.allowsDuplicates(rowPath(table, raw, row))
      const distinct = new Map(raw.added.map((row, index) => [isRepeatable(row) ? JSON.stringify(row) : index, row]))
      const [was, is] = [masked(raw.removed), masked([...distinct.values()])]
      const isIdle = (row: StoredRow): boolean =>
        !this.isStrict(table) && this.masks.idleRows.includes(`${table} ${JSON.stringify(row)}`)
      effect[table] = { ...raw, removed: minus(was, is), added: minus(is, was).filter((row) => !isIdle(row)) }
    }
    this.effects.set(changes, effect)
    return effect
  }

  /** Returns a function that masks values which vary between correct runs. Ids created by `setup` are kept. */
  private maskerFor({ oldValues, startMs }: Changes): (leaf: Leaf, path: string) => unknown {
    const old = new Set(oldValues)
    const nameOf = (text: string): string => (old.has(text) && text.length >= MIN_ID_LENGTH ? text : '<new>')
    return (leaf, path) => {
      if (this.isIgnored(path)) return undefined
      if (leaf === null) return null
      const text = withoutTimes(String(leaf).replaceAll(GENERATED_ID, nameOf), startMs)
      if (this.random.has(path) && !/^<time[^>]*>$/.test(text)) return nameOf(String(leaf))
      return text === String(leaf) ? leaf : text
    }
  }

  private compare(table: string, here: TableChanges, there: TableChanges): readonly Difference[] {
    const shape = here === NO_CHANGES ? there : here
    const { key, canExpire } = shape
    const extra = [...minus(here.added, there.added), ...minus(there.removed, here.removed)]
    const missing = [...minus(there.added, here.added), ...minus(here.removed, there.removed)]
    const excuseFor = (path: string, ...rows: StoredRow[]): string | undefined => {
      if (this.isStrict(path) || this.isStrict(rowPath(table, shape, rows[0]!)) || this.masks.essential.includes(table))
        return undefined
      const expires = canExpire === true && rows.every((row) => row['expires'] === true)
      return this.masks.bookkeeping[path] ?? this.masks.bookkeeping[table] ?? (expires ? 'expires' : undefined)
    }
    const originals = [...here.removed, ...there.removed]
    const serialRows = new Set(there.added.map((row) => JSON.stringify(row)))
    const differences = extra.flatMap((row): Difference[] => {
      const now = JSON.stringify(row)
      if (serialRows.has(now) && [table, rowPath(table, shape, row)].some(this.allowsDuplicates)) return []
      const partner = closest(row, missing, key)
      if (partner === undefined)
        return [{ table, now, serial: undefined, isDuplicate: serialRows.has(now), excuse: excuseFor(table, row) }]
      missing.splice(missing.indexOf(partner), 1)
      const [is, should, was] = [columnsOf(row), columnsOf(partner), columnsOf(closest(row, originals, key) ?? {})]
      const name = key.map((column) => `${column} ${is.get(column)}`).join(', ')
      return changedColumns(is, should).map((column) => {
        const values = { before: was.get(column), now: is.get(column), serial: should.get(column) }
        return { table, column, row: name, ...values, excuse: excuseFor(`${table}.${column}`, row, partner) }
      })
    })
    return [
      ...differences,
      ...missing.map((row) => ({ table, now: undefined, serial: JSON.stringify(row), excuse: excuseFor(table, row) })),
    ]
  }
}

/** An entry of an option may name a Redis key itself, rather than its pattern. */
function rowPath(table: string, { canExpire }: TableChanges, row: StoredRow): string {
  return canExpire === true ? `${table.split('/')[0]}/${String(row['key'])}` : table
}

/** Nested objects become columns such as `value.attempts`. */
function columnsOf(row: object, prefix = '', columns = new Map<string, string>()): Map<string, string> {
  for (const [name, value] of Object.entries(row) as [string, unknown][])
    if (typeof value === 'object' && value !== null && !Array.isArray(value))
      columnsOf(value, `${prefix}${name}.`, columns)
    else columns.set(prefix + name, JSON.stringify(value))
  return columns
}

function changedColumns(one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): readonly string[] {
  return unique([...one.keys(), ...other.keys()]).filter((column) => one.get(column) !== other.get(column))
}

/** The most similar of the rows with the same key. */
function closest(row: StoredRow, others: readonly StoredRow[], key: readonly string[]): StoredRow | undefined {
  const columns = columnsOf(row)
  return others
    .filter((other) => key.every((column) => JSON.stringify(other[column]) === JSON.stringify(row[column])))
    .slice(0, MAX_PAIRING_CANDIDATES)
    .map((other) => ({ other, distance: changedColumns(columns, columnsOf(other)).length }))
    .sort((a, b) => a.distance - b.distance)[0]?.other
}

/** The paths whose new values differ between two runs of a trial with different seeds. */
export function randomPaths(one: TrialResult, other: TrialResult): readonly string[] {
  const valuesOf = ({
    changes: { tables, oldValues, startMs },
    calls,
  }: TrialResult): Map<string, Map<string, boolean>> => {
    const old = new Set(oldValues)
    const values = new Map<string, Map<string, boolean>>()
    const add = (leaf: Leaf, path: string): void => {
      if (leaf === null) return
      const text = withoutTimes(String(leaf).replaceAll(GENERATED_ID, ''), startMs)
      values.set(path, (values.get(path) ?? new Map()).set(text, old.has(String(leaf)) && text.length >= MIN_ID_LENGTH))
    }
    for (const [table, { added }] of Object.entries(tables)) mapLeaves(added, table, add)
    for (const { operation, body } of calls) mapLeaves(body, `response/${operation}`, add)
    return values
  }
  if (one.calls.some(({ outcome }, index) => outcome !== other.calls[index]?.outcome)) return []
  const others = valuesOf(other)
  return [...valuesOf(one)].flatMap(([path, values]) =>
    [...values].some(([text, isOld]) => !isOld && others.get(path)?.has(text) === false) ? path : [],
  )
}

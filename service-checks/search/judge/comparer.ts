import type { Difference, ExcuseReason } from '../../results/operation-results.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { unique } from '../data/lists.ts'
import { allOrigins, type Excuse, type Masks } from '../data/masks.ts'
import { coveredBy, pathOf, responsePath, serviceOf } from '../data/paths.ts'
import type { Rules } from '../data/spec.ts'
import type { Changes, TableChanges } from '../data/trial.ts'
import { isTree } from '../data/values.ts'
import { findReorderings } from './list-order.ts'
import { type Masked, Masker, OriginIndex } from './masker.ts'
import { type ComparedRow, referenceDifferences } from './references.ts'
import { changedColumns, closest, fingerprintOf, rowNameOf, shownColumn, withoutCommonRows } from './rows.ts'
import { cellOf, isKept, isRefreshed, missedRefresh, type TimeUpdate, timeUpdatesOf } from './time-updates.ts'

/** A difference, with what the comparison knows about it. */
export interface FoundDifference extends Difference {
  /** Why it does not count. */
  readonly excuse?: ExcuseReason | undefined
  /** True if it has a value that no twin run has explained, and that may therefore be generated. */
  readonly isUnexplained?: boolean | undefined
  /** True for an old time that is the right distance from the clock, but should have been refreshed. */
  readonly isLostTime?: boolean | undefined
}

interface Row extends Masked {
  /** An entry of an option may name a Redis key itself, rather than its pattern. */
  readonly path: string
  readonly expires: boolean
}

interface MaskedTable {
  readonly key: readonly string[]
  readonly removed: readonly Row[]
  readonly added: readonly Row[]
  readonly times: readonly TimeUpdate<Row>[]
  /** Like `removed` and `added`, but with the rows whose change the masks hide. */
  readonly before: readonly Row[]
  readonly after: readonly Row[]
}

/** Covers rounding to seconds, and versions such as `max(now, previous + 1)`. */
export const MIN_SLACK_MS = 5000
const UNCHANGED: MaskedTable = { key: [], removed: [], added: [], times: [], before: [], after: [] }

/** Compares states, leaving out what differs between correct runs. */
export class Comparer {
  readonly isStrict: (path: string) => boolean
  private readonly rules: Rules
  private readonly masks: Masks
  private readonly index: OriginIndex
  private readonly allowsDuplicates: (path: string) => boolean
  private readonly excuses: ReadonlyMap<string, Excuse>
  private readonly maskers = new WeakMap<Changes, Masker>()
  private readonly tables = new WeakMap<Changes, ReadonlyMap<string, MaskedTable>>()

  constructor(rules: Rules, masks: Masks) {
    this.rules = rules
    this.masks = masks
    this.index = new OriginIndex(allOrigins(masks), rules)
    this.isStrict = coveredBy(rules.strict)
    this.allowsDuplicates = coveredBy(rules.atLeastOnce)
    // The first excuse for a path wins.
    this.excuses = new Map([...masks.excuses.paths].reverse().map((excuse) => [excuse.path, excuse]))
  }

  /** A comparer that also counts what hourly and daily jobs keep changing. */
  withSlowJobs(): Comparer {
    const { origins, excuses } = this.masks
    const paths = excuses.paths.filter(({ reason }) => reason !== 'recurring')
    const idleRows = excuses.idleRows.filter(({ isSlow }) => isSlow !== true)
    return new Comparer(this.rules, { origins, excuses: { ...excuses, paths, idleRows } })
  }

  /** The differences that count. Two times may be `slackMs` apart. */
  differences(actual: Changes, serial: Changes, slackMs = MIN_SLACK_MS): readonly FoundDifference[] {
    return this.allDifferences(actual, serial, slackMs).filter(({ excuse }) => excuse === undefined)
  }

  /** Also returns the differences that have an excuse. */
  allDifferences(actual: Changes, serial: Changes, slackMs = MIN_SLACK_MS): readonly FoundDifference[] {
    const [ours, theirs] = [this.tablesOf(actual), this.tablesOf(serial)]
    const differences = unique([...ours.keys(), ...theirs.keys()]).flatMap((table) =>
      this.compareTable(table, ours.get(table) ?? UNCHANGED, theirs.get(table) ?? UNCHANGED, slackMs),
    )
    if (differences.some(({ excuse }) => excuse === undefined)) return differences
    const excusedTables = new Set(differences.map(({ table }) => table))
    const [ourRows, theirRows] = [ours, theirs].map((tables) => this.comparedRows(tables, excusedTables))
    return [...differences, ...referenceDifferences(ourRows!, theirRows!)]
  }

  /** The lists that differ only in their order, which `differences` leaves out. */
  reorderedLists(actual: Changes, serial: Changes): readonly Difference[] {
    const [ourTables, theirTables] = [this.tablesOf(actual), this.tablesOf(serial)]
    const reorderings = [...new Map([...theirTables, ...ourTables])].flatMap(([table, { key }]) => {
      const ours = ourTables.get(table) ?? UNCHANGED
      const theirs = theirTables.get(table) ?? UNCHANGED
      return findReorderings(table, key, [...ours.after, ...theirs.before], [...theirs.after, ...ours.before])
    })
    return reorderings.filter((difference) => {
      const path = pathOf(difference)
      const isLeftOut = this.excuses.has(path) || this.excuses.has(difference.table)
      return !isLeftOut || this.isStrict(path)
    })
  }

  refreshedTimes(changes: Changes): readonly TimeUpdate[] {
    return this.timesOf(changes).filter(isRefreshed)
  }

  /** The differences for those of the `expected` updates whose row has changed, but still has its old time. */
  keptTimes(actual: Changes, expected: readonly TimeUpdate[]): readonly FoundDifference[] {
    const kept = Map.groupBy(this.timesOf(actual).filter(isKept), cellOf)
    return expected.flatMap((update) => {
      const row = kept.get(cellOf(update))?.[0]?.after
      if (row === undefined) return []
      const difference = missedRefresh(update)
      return { ...difference, isLostTime: true, excuse: this.excuseFor(difference, [row]) }
    })
  }

  maskedResponse(operationName: string, body: unknown, changes: Changes): Masked {
    return this.maskerOf(changes).mask(body, responsePath(operationName))
  }

  maskedRows(changes: Changes, table: string): readonly Masked[] {
    return this.tablesOf(changes).get(table)?.added ?? []
  }

  /** The JSON of a masked row without the columns that keep changing in an idle system. */
  withoutTickingColumns(table: string, text: string): string {
    const isTicking = (path: string): boolean => ['idle', 'recurring'].includes(this.excuses.get(path)?.reason ?? '')
    const steadyPart = (value: unknown, path: string): unknown => {
      if (!isTree(value) || Array.isArray(value)) return value
      const fields = Object.entries(value).filter(([key]) => !isTicking(`${path}.${key}`))
      return Object.fromEntries(fields.map(([key, item]) => [key, steadyPart(item, `${path}.${key}`)]))
    }
    return JSON.stringify(steadyPart(JSON.parse(text), table))
  }

  private timesOf(changes: Changes): readonly TimeUpdate<Row>[] {
    return [...this.tablesOf(changes).values()].flatMap(({ times }) => times)
  }

  private maskerOf(changes: Changes): Masker {
    const masker = this.maskers.get(changes) ?? new Masker(this.index, changes)
    this.maskers.set(changes, masker)
    return masker
  }

  private tablesOf(changes: Changes): ReadonlyMap<string, MaskedTable> {
    const cached = this.tables.get(changes)
    if (cached !== undefined) return cached
    const compared = Object.entries(changes.tables).filter(([table]) => !this.index.isIgnored(table))
    const tables = new Map(compared.map(([table, raw]) => [table, this.maskTable(table, raw, this.maskerOf(changes))]))
    this.tables.set(changes, tables)
    return tables
  }

  private maskTable(table: string, { key, removed, added, canExpire }: TableChanges, masker: Masker): MaskedTable {
    const pathOfRow = (row: StoredRow): string =>
      canExpire === true ? `${serviceOf(table)}/${String(row['key'])}` : table
    const mask = (rows: readonly StoredRow[]): Row[] =>
      rows
        .filter((row) => !this.index.isIgnored(pathOfRow(row)))
        .map((row) => ({
          ...masker.mask(row, table),
          path: pathOfRow(row),
          expires: canExpire === true && row['expires'] === true,
        }))
    const mayRepeat = (row: StoredRow): boolean => [table, pathOfRow(row)].some(this.allowsDuplicates)
    const withoutRepeats = new Map(added.map((row, index) => [mayRepeat(row) ? JSON.stringify(row) : index, row]))
    const idleRows = this.isStrict(table) ? [] : this.masks.excuses.idleRows.filter((row) => row.table === table)
    const isIdle = ({ text }: Row): boolean =>
      idleRows.some(({ fingerprint }) =>
        [text, this.withoutTickingColumns(table, text)].some((one) => fingerprintOf(one) === fingerprint),
      )
    const [before, after] = [mask(removed), mask([...withoutRepeats.values()])]
    const [newRows, oldRows] = withoutCommonRows(after, before, MIN_SLACK_MS)
    const times = timeUpdatesOf(table, key, before, after)
    return { key, removed: oldRows, added: newRows.filter((row) => !isIdle(row)), times, before, after }
  }

  private compareTable(table: string, ours: MaskedTable, theirs: MaskedTable, slackMs: number): FoundDifference[] {
    const { key } = ours === UNCHANGED ? theirs : ours
    // A row that only the other side has changed is still there in its original form.
    const [extra, missing] = withoutCommonRows(
      [...ours.added, ...theirs.removed],
      [...theirs.added, ...ours.removed],
      slackMs,
    )
    const originals = [...ours.removed, ...theirs.removed]
    const serialTexts = new Set(theirs.added.map(({ text }) => text))
    const differences = extra.flatMap((row): FoundDifference[] => {
      const partner = closest(row, missing, key, slackMs)
      const isDuplicate = serialTexts.has(row.text) && partner?.text !== row.text
      if (isDuplicate && [table, row.path].some(this.allowsDuplicates)) return []
      if (partner === undefined) return [{ ...this.rowDifference(table, row), now: row.text, isDuplicate }]
      missing.splice(missing.indexOf(partner), 1)
      const original = closest(row, originals, key, slackMs)
      const rowName = rowNameOf(row, key)
      return changedColumns(row, partner, slackMs).map((column) => {
        const [before, now, serial] = [original, row, partner].map((one) => shownColumn(one, column))
        const difference = { table, column, row: rowName, before, now, serial }
        const isUnexplained = [row, partner].some(({ unexplained }) => unexplained.includes(column))
        return { ...difference, isUnexplained, excuse: this.excuseFor(difference, [row, partner]) }
      })
    })
    return [...differences, ...missing.map((row) => ({ ...this.rowDifference(table, row), serial: row.text }))]
  }

  private rowDifference(table: string, row: Row): FoundDifference {
    const difference = { table, now: undefined, serial: undefined }
    return { ...difference, isUnexplained: row.unexplained.length > 0, excuse: this.excuseFor(difference, [row]) }
  }

  private excuseFor(difference: Difference, rows: readonly Row[]): ExcuseReason | undefined {
    const { table } = difference
    const path = pathOf(difference)
    const isStrict = this.isStrict(path) || rows.some((row) => this.isStrict(row.path))
    if (isStrict || this.masks.excuses.essential.includes(table)) return undefined
    const excuse = this.excuses.get(path) ?? this.excuses.get(table)
    if (excuse !== undefined && covers(excuse, difference, rows)) return excuse.reason
    return rows.every(({ expires }) => expires) ? 'expires' : undefined
  }

  /** The rows whose references are compared: those in tables without any excuse, duplicates or excused difference. */
  private comparedRows(tables: ReadonlyMap<string, MaskedTable>, excusedTables: ReadonlySet<string>): ComparedRow[] {
    return [...tables].flatMap(([table, { key, added }]) => {
      if (excusedTables.has(table) || this.allowsDuplicates(table)) return []
      const isCompared = (row: Row, column?: string): boolean =>
        this.excuseFor({ table, column, now: undefined, serial: undefined }, [row]) === undefined
      return added
        .filter((row) => isCompared(row) && !this.allowsDuplicates(row.path))
        .map((row) => ({
          table,
          key,
          text: row.text,
          names: row.names.filter(({ column }) => isCompared(row, column)),
        }))
    })
  }
}

function covers({ maxDrift, exceptRows = [] }: Excuse, { now, serial }: Difference, rows: readonly Row[]): boolean {
  if (maxDrift !== undefined) return Math.abs(numberIn(now) - numberIn(serial)) <= maxDrift
  return !rows.some(({ text }) => exceptRows.includes(fingerprintOf(text)))
}

/** The number in the JSON of a column, where large and decimal numbers are strings. NaN if there is none. */
export function numberIn(json: string | undefined): number {
  const text = json?.replaceAll('"', '') ?? ''
  return text === '' ? Number.NaN : Number(text)
}

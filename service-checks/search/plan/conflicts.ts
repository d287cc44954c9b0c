/** Decides which steps of two operations can affect each other. Where it cannot tell, they do. */
import { hasTable, isSameTable, mayRead, mayWrite } from '../../../stores/contract/data-access.ts'
import type { RowAccess } from '../../../stores/contract/row-filters.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { unique } from '../data/lists.ts'
import { ID_RANGES, type Origin } from '../data/masks.ts'
import { serviceOf } from '../data/paths.ts'
import { type DataSet, overlaps, type Profile, type ProfiledStep, shortName } from '../learn/profile.ts'

export interface Conflicts {
  /** Whether this step of `own` and any step of `other` can see or undo each other's writes. */
  atStep(step: ProfiledStep, own: string, other: string): boolean
  between(a: string, b: string): boolean
}

/** The old and the new version of a row that an operation changes. */
interface ChangedRow {
  readonly service: string
  readonly table: string
  readonly row: StoredRow
  /** True if its table has only gained rows. */
  readonly isInserted: boolean
  /** For an updated row, the columns that differ between its versions, in lower case. */
  readonly columns: readonly string[] | undefined
}

/** What an operation writes. */
interface Footprint {
  readonly rows: readonly ChangedRow[]
  /** The tables in which it may write other rows or values than the final state of a serial run shows. */
  readonly wholeTables: DataSet
}

function memoized<Result>(compute: (label: string) => Result): (label: string) => Result {
  const results = new Map<string, Result>()
  return (label) => {
    if (!results.has(label)) results.set(label, compute(label))
    return results.get(label)!
  }
}

export function tableConflicts(profile: Profile): Conflicts {
  const writes = memoized((label) => profile.writes(label))
  const touches = memoized((label) => profile.touches(label))
  return {
    atStep: (step, _own, other) => overlaps(step.writtenData, touches(other)) || overlaps(step.readData, writes(other)),
    between: (a, b) => overlaps(writes(a), touches(b)) || overlaps(writes(b), touches(a)),
  }
}

/** Narrows the conflicts by table to those in which one operation's conditions match a row that the other changes. */
export function rowConflicts(profile: Profile, origins: readonly Origin[]): Conflicts {
  const byTable = tableConflicts(profile)
  const idPaths = new Set(origins.flatMap(({ kind, path }) => (kind === 'id' ? path : [])))
  const footprintOf = memoized((label) => footprint(profile, label))
  const asOthersSeeIt = memoized((label) => withOtherIds(footprintOf(label), idPaths))
  const requestsOf = memoized((label) => profile.stepsOf(label).filter(({ kind }) => kind !== 'response'))
  const notices = (label: string, written: Footprint): boolean =>
    requestsOf(label).some((step) => isAffected(step, written))
  return {
    atStep: (step, own, other) =>
      byTable.atStep(step, own, other) &&
      (isAffected(step, asOthersSeeIt(other)) ||
        notices(other, withOtherIds(partWrittenBy(step, footprintOf(own)), idPaths))),
    between: (a, b) => byTable.between(a, b) && (notices(a, asOthersSeeIt(b)) || notices(b, asOthersSeeIt(a))),
  }
}

function footprint(profile: Profile, label: string): Footprint {
  const { tables } = profile.single(label).changes
  const changed = profile.changedTables(label)
  const rows = changed.flatMap((path) => {
    const service = serviceOf(path)
    const { removed, added, key } = tables[path]!
    const columnsOf = (row: StoredRow): ChangedRow['columns'] =>
      updatedColumns(row, removed.includes(row) ? added : removed, key)
    return [...removed, ...added].map((row) => ({
      service,
      table: path.slice(service.length + 1),
      row,
      isInserted: removed.length === 0,
      columns: columnsOf(row),
    }))
  })
  const requests = profile.stepsOf(label).filter(({ kind }) => kind !== 'response')
  const written = unique(requests.flatMap(({ writtenData }) => writtenData))
  const changedData = changed.map(shortName)
  // A write that changed nothing may do so in a race. With two commits, others can see a state that did not last.
  const isUnpredictable = (table: string): boolean =>
    !changedData.includes(table) ||
    requests.filter(({ effect, writtenData }) => effect === 'commit' && writtenData.includes(table)).length > 1
  const changedWithoutStep = changedData.filter((table) => !written.includes(table))
  return { rows, wholeTables: [...written.filter(isUnpredictable), ...changedWithoutStep] }
}

/** Undefined if the row has no other version, because it was inserted or deleted. */
function updatedColumns(
  row: StoredRow,
  others: readonly StoredRow[],
  key: readonly string[],
): readonly string[] | undefined {
  const differs = (other: StoredRow, column: string): boolean =>
    JSON.stringify(row[column]) !== JSON.stringify(other[column])
  const version = key.length === 0 ? undefined : others.find((other) => !key.some((column) => differs(other, column)))
  return (
    version &&
    Object.keys(row)
      .filter((column) => differs(version, column))
      .map((column) => column.toLowerCase())
  )
}

/** Whether the step is a query that names none of the columns in which an updated row has changed. */
function usesOtherColumns({ rows = [] }: ProfiledStep, { table, columns }: ChangedRow): boolean {
  const uses = rows.filter((one) => isSameTable(one.table, table))
  const isUnaffected = ({ names }: RowAccess): boolean =>
    names !== undefined && columns?.some((column) => names.includes(column)) === false
  return uses.length > 0 && uses.every(isUnaffected)
}

/** Serial runs in new worlds all get the same new ids, but two calls in one world never do. */
function withOtherIds({ rows, wholeTables }: Footprint, idPaths: ReadonlySet<string>): Footprint {
  const { firstId, spacing, count } = ID_RANGES
  const isIssued = (id: number): boolean => id >= firstId && id < firstId + spacing * count
  const renumber = (changed: ChangedRow): ChangedRow => {
    const { service, table, row } = changed
    const columns = Object.entries(row).map(([column, value]) => {
      const isNewId = idPaths.has(`${service}/${table}.${column}`) && isIssued(Number(value))
      return [column, isNewId ? Number(value) + spacing / 2 : value] as const
    })
    return { ...changed, row: Object.fromEntries(columns) }
  }
  // A row that existed before keeps its ids, however large they are.
  return { rows: rows.map((changed) => (changed.isInserted ? renumber(changed) : changed)), wholeTables }
}

function partWrittenBy(step: ProfiledStep, { rows, wholeTables }: Footprint): Footprint {
  return {
    rows: rows.filter(({ service, table, row }) => service === step.to && mayWrite(step, table, row)),
    wholeTables: wholeTables.filter((table) => overlaps([table], step.writtenData)),
  }
}

/** Whether the outcome of a step can depend on these writes, or the step can overwrite them. */
function isAffected(step: ProfiledStep, { rows, wholeTables }: Footprint): boolean {
  // An SQL statement reads each row that it changes or collides with. Other stores can overwrite one unseen.
  const writesBlindly = step.form !== 'sql'
  const touchesRow = ({ service, table, row }: ChangedRow): boolean =>
    service === step.to && (mayRead(step, table, row) || (writesBlindly && mayWrite(step, table, row)))
  if (rows.some((row) => touchesRow(row) && !usesOtherColumns(step, row))) return true
  if (writesBlindly) return overlaps([...step.readData, ...step.writtenData], wholeTables)
  const onlyAddedTo = tablesOnlyAddedTo(step)
  return overlaps(
    step.readData.filter((table) => !onlyAddedTo.has(table)),
    wholeTables,
  )
}

/** The tables into which a step inserts rows that cannot collide with any other, as into a log. */
function tablesOnlyAddedTo({ rows = [], writes, to }: ProfiledStep): ReadonlySet<string> {
  const dependsOnRowsOf = (table: string): boolean =>
    rows.some((one) => isSameTable(one.table, table) && one.reads.length > 0)
  const tables = rows.map(({ table }) => table).filter((table) => hasTable(writes, table) && !dependsOnRowsOf(table))
  return new Set(tables.map((table) => shortName(`${to}/${table}`)))
}

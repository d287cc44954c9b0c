/** How the requests of an application use its tables. A log is a table that they only insert into. */
import type { BookkeepingColumn } from '../../results/operation-results.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { ColumnUse, DataAccess } from '../../../stores/contract/data-access.ts'
import { distinct, unique } from './lists.ts'

export interface TableUse {
  readonly service: string
  /** The table that is used. Undefined for a read that may be of any table. */
  readonly table: string | undefined
  readonly isInsert: boolean
  /** The columns that are used. Undefined if any column may be used. */
  readonly columns?: ColumnUse | undefined
  /** The columns that the request sets before it inserts or deletes anything, and before it turns to other tables. */
  readonly setsFirst?: readonly string[]
}

export interface RouteTableUse extends TableUse {
  /** The route of the request. Undefined for background work. */
  readonly route: string | undefined
  /** True for a read in a request such as a GET that writes nothing, so that no data and no call can depend on it. */
  readonly isForDisplay?: boolean
  /** True in a request that is declared not to change anything, as a GET is. */
  readonly isInRead?: boolean
}

interface UsingStep extends DataAccess {
  readonly to: string
}

/**
 * The fewest routes that must insert into a table for it to be a history. With only two, the rows may be their main
 * effect, as when either can place an order.
 */
const MIN_ROUTES_OF_HISTORY = 3
/**
 * The number of routes that count as many for bookkeeping. Two routes of a large service can share a step of their own
 * work.
 */
const MIN_ROUTES_OF_BOOKKEEPING = 3

function withoutSchema(table: string): string {
  return table.toLowerCase().replace(/^[^.:]*\./, '')
}

export function tableUsesOf(steps: readonly UsingStep[]): TableUse[] {
  const byStep = steps.map(usesOfStep)
  const uses: TableUse[] = []
  let hasBegunWork = false
  for (const [index, step] of steps.entries()) {
    const setsFirst = step.outlines?.flatMap(({ assigned = [] }) => assigned) ?? []
    for (const use of byStep[index]!) {
      hasBegunWork ||= isWrite(step) && step.outlines !== undefined && setsFirst.length === 0
      const usesOtherTable = (later: readonly TableUse[]): boolean => later.some(({ table }) => table !== use.table)
      const isFirst = !hasBegunWork && setsFirst.length > 0 && byStep.slice(index + 1).some(usesOtherTable)
      uses.push(isFirst ? { ...use, setsFirst } : use)
    }
  }
  return distinct(uses)
}

/**
 * Returns how one request uses tables, given all its steps. `isRead` is true if it is declared not to change anything,
 * as a GET is.
 */
export function usesOfRoute(route: string, isRead: boolean, steps: readonly UsingStep[]): RouteTableUse[] {
  const isForDisplay = isRead && !steps.some(isWrite)
  return tableUsesOf(steps).map((use) => ({ ...use, route, isForDisplay, isInRead: isRead }))
}

function usesOfStep({ to: service, effect, reads, writes, outlines }: UsingStep): TableUse[] {
  if (effect === 'read' && reads === 'all') return [{ service, table: undefined, isInsert: false }]
  const reached = [reads, writes].flatMap((set) => (set === 'all' ? [] : set.map(withoutSchema)))
  return reached.flatMap((table): TableUse[] => {
    const named = (outlines ?? []).flatMap(({ tables, columns }) =>
      tables.filter(({ name }) => name === table).map(({ isInsert }) => ({ service, table, isInsert, columns })),
    )
    if (named.length > 0) return named
    // A write also reaches tables through foreign keys, and a commit those of its transaction.
    if (outlines !== undefined && isWrite({ effect })) return []
    return [{ service, table, isInsert: false }]
  })
}

function usesOf<Use extends TableUse>(path: string, uses: readonly Use[]): readonly Use[] {
  return uses.filter(
    ({ service, table }) =>
      path.startsWith(`${service}/`) &&
      (table === undefined || table === withoutSchema(path.slice(service.length + 1))),
  )
}

/** The routes that insert into `service/table`. Empty if anything reads it, or writes to it in another way. */
export function routesLoggingTo(path: string, uses: readonly RouteTableUse[]): readonly string[] {
  const own = usesOf(path, uses)
  return own.every(({ isInsert }) => isInsert) ? distinct(own.flatMap(({ route }) => route ?? [])) : []
}

/** The routes that do more than insert into `service/table`. */
export function routesReading(path: string, uses: readonly RouteTableUse[]): readonly string[] {
  const reads = usesOf(path, uses).filter(({ isInsert }) => !isInsert)
  return unique(reads.flatMap(({ route }) => route ?? []))
}

/** Whether many routes insert into `service/table`, and it is read only for display. */
export function isHistory(path: string, uses: readonly RouteTableUse[]): boolean {
  const others = uses.filter(({ isForDisplay }) => isForDisplay !== true)
  return routesLoggingTo(path, others).length >= MIN_ROUTES_OF_HISTORY
}

/** Whether queries only sort by a column, with another that breaks ties, so that no client can see two equal values. */
export function isOnlySortKey(path: string, column: string, uses: readonly RouteTableUse[]): boolean {
  const name = column.toLowerCase()
  let isSortKey = false
  for (const { isInsert, columns } of usesOf(path, uses)) {
    if (isInsert) continue
    if (columns === undefined || columns.values === 'all' || columns.values.includes(name)) return false
    isSortKey ||= columns.sortKeys.includes(name)
  }
  return isSortKey
}

/**
 * A column is bookkeeping if many routes set it before their own work. Unless it holds a time or an address, one of
 * those routes must be a read.
 */
export function isBookkeeping({ table, column, isStamp }: BookkeepingColumn, uses: readonly RouteTableUse[]): boolean {
  const writes = uses.filter((use) => isSetFirst(table, column, [use]))
  const routes = countRoutes(writes)
  if (routes < 2) return false
  if (writes.some(({ isInRead }) => isInRead)) return true
  return isStamp && routes >= Math.min(MIN_ROUTES_OF_BOOKKEEPING, countRoutes(uses) / 2)
}

export function isSetFirst(path: string, column: string, uses: readonly TableUse[]): boolean {
  return usesOf(path, uses).some(({ setsFirst }) => setsFirst?.includes(column.toLowerCase()))
}

function countRoutes(uses: readonly RouteTableUse[]): number {
  return unique(uses.flatMap(({ route }) => route ?? [])).length
}

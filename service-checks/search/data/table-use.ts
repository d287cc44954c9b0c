/** How the requests of an application use its tables. A log is a table that they only insert into. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { DataAccess } from '../../../stores/contract/data-access.ts'
import { distinct } from './lists.ts'

export interface TableUse {
  readonly service: string
  /** Undefined for a read that may be of any table. */
  readonly table: string | undefined
  readonly isInsert: boolean
  /** The key of the step: its text without values, in which `…` stands for omissions. */
  readonly key: string
}

export interface RouteTableUse extends TableUse {
  /** Undefined for background work. */
  readonly route: string | undefined
  /** True for a read in a request such as a GET that writes nothing, so that no data and no call can depend on it. */
  readonly isForDisplay?: boolean
}

interface UsingStep extends DataAccess {
  readonly to: string
  readonly key: string
}

/** The rows of a table that only two routes write may be what those are for, as when either can place an order. */
const MIN_ROUTES_OF_HISTORY = 3

function withoutSchema(table: string): string {
  return table.toLowerCase().replace(/^[^.:]*\./, '')
}

export function tableUsesOf(steps: readonly UsingStep[]): TableUse[] {
  return distinct(steps.flatMap(usesOfStep))
}

/** `steps` are all those of one request. `isRead`: it is declared not to change anything, as a GET is. */
export function usesOfRoute(route: string, isRead: boolean, steps: readonly UsingStep[]): RouteTableUse[] {
  const isForDisplay = isRead && !steps.some(isWrite)
  return tableUsesOf(steps).map((use) => ({ ...use, route, isForDisplay }))
}

function usesOfStep({ to: service, key, effect, reads, writes }: UsingStep): TableUse[] {
  if (effect === 'read' && reads === 'all') return [{ service, table: undefined, key, isInsert: false }]
  const tables = [reads, writes].flatMap((set) => (set === 'all' ? [] : set.map(withoutSchema)))
  if (!isWrite({ effect })) return tables.map((table) => ({ service, table, key, isInsert: false }))
  // A write also lists the tables that its foreign keys reach, and a commit those of its transaction.
  const words = wordsOf(key)
  const sources = words.includes('from') ? words.slice(words.indexOf('from')) : []
  return tables
    .filter((table) => words[0] !== 'commit' && words.includes(table))
    .map((table) => ({ service, table, key, isInsert: words[0] === 'insert' && !sources.includes(table) }))
}

function wordsOf(key: string): readonly string[] {
  return key.toLowerCase().split(/[\s.,()=<>+]+/)
}

function usesOf(path: string, uses: readonly RouteTableUse[]): readonly RouteTableUse[] {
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

/** Whether many routes insert into `service/table`, and it is read only for display. */
export function isHistory(path: string, uses: readonly RouteTableUse[]): boolean {
  const others = uses.filter(({ isForDisplay }) => isForDisplay !== true)
  return routesLoggingTo(path, others).length >= MIN_ROUTES_OF_HISTORY
}

/** Whether queries only sort by a column, with another that breaks ties, so that no client can see two equal values. */
export function isOnlySortKey(path: string, column: string, uses: readonly RouteTableUse[]): boolean {
  const name = column.toLowerCase()
  const statements = usesOf(path, uses).filter(({ key }) => wordsOf(key)[0] !== 'insert')
  const roles = statements.map(({ table, key }) => {
    const [body = '', order = ''] = key
      .toLowerCase()
      .replaceAll(`max(${name})`, '')
      .replaceAll('count(*)', '')
      .split(' order by ')
    const mayHideColumn =
      table === undefined || body.includes('*') || (/^(?:select|with)/.test(body) && key.includes('…'))
    const sortsBy = order.split(',').map((term) => wordsOf(term).includes(name))
    if (mayHideColumn || wordsOf(body).includes(name) || sortsBy.at(-1) === true) return 'value'
    return sortsBy.includes(true) ? 'sort key' : 'unused'
  })
  return roles.includes('sort key') && roles.every((role) => role !== 'value')
}

/**
 * Decides which two requests are worth racing once they concern the same rows. Requests of different tests share only
 * tables.
 */
import { isIP } from 'node:net'
import type { ChangedRow } from '../../journeys/check/effects.ts'
import { timeOf } from '../../search/data/instants.ts'
import { tableUsesOf } from '../../search/data/table-use.ts'
import type { ObservedRequest } from '../hub/requests.ts'

/** The tables that a request uses, each as `service/table` in lower case. */
export interface TableFootprint {
  readonly changed: ReadonlySet<string>
  /** The tables in which the request updates or deletes rows. */
  readonly modified: ReadonlySet<string>
  /** The tables in which the request changes only times, addresses or keys that expire, before it does its own work. */
  readonly stamped: ReadonlySet<string>
  /** The tables whose rows can decide the request's outcome. */
  readonly consulted: ReadonlySet<string>
}

export function toTablePath(service: string, table: string): string {
  return `${service}/${table.toLowerCase()}`
}

const footprints = new WeakMap<ObservedRequest, TableFootprint>()

export function measureFootprint(request: ObservedRequest): TableFootprint {
  if (!footprints.has(request)) footprints.set(request, computeFootprint(request))
  return footprints.get(request)!
}

function computeFootprint({ rows, taken, usedTables }: ObservedRequest): TableFootprint {
  const steps = taken.map(({ service, access }) => ({ ...access(), to: service }))
  const uses = Map.groupBy(tableUsesOf(steps), ({ service, table = '' }) => toTablePath(service, table))
  const changes = Map.groupBy(rows, ({ service, table }) => toTablePath(service, table))
  const modified = new Set<string>()
  const stamped = new Set<string>()
  for (const [table, changedRows] of changes) {
    if (changedRows.some(({ identity }) => identity !== undefined)) modified.add(table)
    const isSetFirst = uses.get(table)?.some(({ setsFirst }) => setsFirst !== undefined) === true
    const isLimiter = changes.size > 1 && changedRows.every(({ row }) => row['expires'] === true)
    if (isLimiter || (isSetFirst && changesOnlyStamps(changedRows))) stamped.add(table)
  }
  const isOnlyAppended = (table: string): boolean =>
    !modified.has(table) && uses.get(table)?.every(({ isInsert }) => isInsert) === true
  const consulted = new Set([...modified, ...usedTables.filter((table) => !isOnlyAppended(table))])
  return { changed: new Set(changes.keys()), modified, stamped, consulted }
}

function changesOnlyStamps(rows: readonly ChangedRow[]): boolean {
  const [before, after] = rows
  if (rows.length !== 2 || before!.identity === undefined || after!.identity !== undefined) return false
  return Object.entries(after!.row).every(([column, value]) => {
    if (JSON.stringify(value) === JSON.stringify(before!.row[column])) return true
    return isIP(String(value)) !== 0 || timeOf(String(value), Date.now()) !== undefined
  })
}

/**
 * Returns 0 unless each request changes a table that the other consults, because otherwise one of them can always be put
 * first. The rank is higher if they modify existing rows, and highest if they do so in the same table.
 */
export function rankConflict(a: TableFootprint, b: TableFootprint): number {
  const findAffected = (writer: TableFootprint, reader: TableFootprint): readonly string[] =>
    [...writer.changed].filter(
      (table) => reader.consulted.has(table) && !(a.stamped.has(table) && b.stamped.has(table)),
    )
  const byA = findAffected(a, b)
  const byB = findAffected(b, a)
  if (byA.length === 0 || byB.length === 0) return 0
  const signs = [
    byA.some((table) => a.modified.has(table)),
    byB.some((table) => b.modified.has(table)),
    byA.some((table) => a.modified.has(table) && b.modified.has(table)),
  ]
  return 1 + signs.filter(Boolean).length
}

/**
 * Detects that something else has changed a table that the earlier requests consult, as the set-up of a new test does.
 */
export function hasOtherData(request: ObservedRequest, earlier: readonly ObservedRequest[]): boolean {
  const lastState = new Map(earlier.flatMap(({ after }) => [...after]))
  const consulted = new Set(earlier.flatMap((one) => [...measureFootprint(one).consulted]))
  for (const [database, { service, image }] of request.before) {
    const last = lastState.get(database)?.image.tables
    if (last === undefined) {
      const isNewDatabase = [...lastState].some(
        ([other, saved]) => saved.service === service && !request.before.has(other),
      )
      if (isNewDatabase) return true
      continue
    }
    const changed = [...last.keys()].filter((table) => last.get(table) !== image.tables.get(table))
    if (changed.some((table) => consulted.has(toTablePath(service, table)))) return true
  }
  return false
}

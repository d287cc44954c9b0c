/** Finds the rows that fixtures have put beside the one that a request names, such as a second draft of one page. */
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { HttpRequest } from '../../agent/protocol.ts'
import { sortedBy } from '../../search/data/lists.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import { toTablePath } from './footprint.ts'
import { findReferences, readTables, type Reference, type Table } from './references.ts'
import { replaceValues } from './request-values.ts'

/** A row that a request names and changes. */
export interface Subject {
  readonly reference: Reference
  readonly table: Table
  readonly row: StoredRow
}

/** A sibling may be in a state in which the request is refused, or belong to another user. Each costs two runs. */
const MAX_SIBLINGS = 3

/** A nested path such as `/sites/1/pages/2` names its subject last. */
export function findSubject(request: ObservedRequest): Subject | undefined {
  const tables = readTables(request, request.usedTables)
  const subjects = findReferences(request).flatMap((reference): Subject[] => {
    const table = tables.find(({ path }) => path === reference.table)!
    const isNamed = (row: StoredRow): boolean => String(row[reference.column]) === reference.value
    const [row, ...others] = table.rows.filter(isNamed)
    const isChanged = table.modified.some(isNamed)
    return row !== undefined && others.length === 0 && isChanged ? [{ reference, table, row }] : []
  })
  const path = request.captured.request.path.split(/[/?]/)
  return [...subjects].reverse().find(({ reference }) => path.includes(reference.value)) ?? subjects[0]
}

export function wasCreatedBy(requests: readonly ObservedRequest[], { reference }: Subject): boolean {
  return requests.some(({ rows }) => {
    const versions = rows.filter(
      ({ service, table, row }) =>
        toTablePath(service, table) === reference.table && String(row[reference.column]) === reference.value,
    )
    return versions.length > 0 && versions.every(({ identity }) => identity === undefined)
  })
}

/** The other columns by whose value in the subject the request looks for rows of the same table. */
export function listParentColumns({ reference, table, row }: Subject): readonly string[] {
  const wider = table.filters.filter((filter) => filter.every(({ column }) => column !== reference.column))
  const conditions = wider.flat().filter(({ column, values }) => values.includes(String(row[column])))
  return conditions.map(({ column }) => column)
}

/** Returns the request for each of the rows that have most in common with its subject. */
export function addressSiblings(request: HttpRequest, subject: Subject): readonly HttpRequest[] {
  const { reference, table, row } = subject
  const parentColumns = listParentColumns(subject)
  const columns = Object.keys(row).filter((column) => row[column] !== null && typeof row[column] !== 'object')
  // Rows that agree with the subject in the same columns would behave alike, so one stands for them.
  const bySharedColumns = new Map<string, { readonly sibling: StoredRow; readonly shared: readonly string[] }>()
  for (const sibling of table.rows) {
    const shared = columns.filter((column) => sibling[column] === row[column])
    const isCandidate = sibling !== row && shared.length > 0 && sibling[reference.column] !== null
    if (isCandidate && !bySharedColumns.has(shared.join())) bySharedColumns.set(shared.join(), { sibling, shared })
  }
  const ranked = sortedBy([...bySharedColumns.values()], ({ shared }) => [
    -shared.filter((column) => parentColumns.includes(column)).length,
    -shared.length,
  ])
  return ranked
    .slice(0, MAX_SIBLINGS)
    .map(({ sibling }) =>
      replaceValues(request, (value, name) =>
        name === reference.name && value === reference.value ? String(sibling[reference.column]) : value,
      ),
    )
}

/** Turns the filters and updates of commands into descriptions of documents. Only top-level fields are followed. */
import type { Document } from 'bson'
import type { Condition, RowFilter } from '../../contract/row-filters.ts'
import type { UniqueKey } from '../sql/catalog.ts'

/** The documents that one statement of a command reads and writes. */
export interface DocumentAccess {
  readonly reads: readonly RowFilter[]
  readonly writes: readonly RowFilter[]
}

export function isDocument(value: unknown): value is Document {
  return Object.prototype.toString.call(value) === '[object Object]' && !('_bsontype' in (value as object))
}

function conditionOf(column: string, values: readonly unknown[]): readonly Condition[] {
  if (/^\$|\./.test(column) || values.length === 0) return []
  const isText = (value: unknown): boolean =>
    typeof value === 'string' || (value as Document | null)?.['_bsontype'] === 'ObjectId'
  const comparison = values.every(isText) ? 'text' : values.every(Number.isSafeInteger) ? 'integer' : undefined
  return comparison === undefined ? [] : [{ column, comparison, values: values.map(String) }]
}

function fieldsOf(document: unknown): RowFilter {
  return Object.entries(isDocument(document) ? document : {}).flatMap(([field, value]) => conditionOf(field, [value]))
}

export function matching(query: unknown): RowFilter {
  return Object.entries(isDocument(query) ? query : {}).flatMap(([field, value]): RowFilter => {
    if (field === '$and') return Array.isArray(value) ? value.flatMap(matching) : []
    if (!isDocument(value)) return conditionOf(field, [value])
    return conditionOf(field, Array.isArray(value['$in']) ? value['$in'] : [value['$eq']])
  })
}

function collisions(version: RowFilter, keys: readonly UniqueKey[]): readonly RowFilter[] {
  return keys.map(({ columns }) => version.filter(({ column }) => columns.includes(column)))
}

const ID_KEY: UniqueKey = { columns: ['_id'], isComplete: true }

/** `keys` are the unique indexes other than that of `_id`. */
export function inserting(document: unknown, keys: readonly UniqueKey[]): DocumentAccess {
  const version = fieldsOf(document)
  const hasId = isDocument(document) && '_id' in document
  return { reads: collisions(version, hasId ? [ID_KEY, ...keys] : keys), writes: [version] }
}

export function deleting(query: unknown): DocumentAccess {
  return { reads: [matching(query)], writes: [matching(query)] }
}

export function updating(
  query: unknown,
  update: unknown,
  isUpsert: boolean,
  keys: readonly UniqueKey[],
): DocumentAccess {
  const operators = Object.entries(isDocument(update) ? update : {})
  const isByOperators = operators.length > 0 && operators.every(([name]) => name.startsWith('$') && name !== '$rename')
  const paths = operators.flatMap(([, fields]) => Object.keys(fields ?? {}))
  const changes = (field: string): boolean => !isByOperators || paths.some((path) => path.split('.')[0] === field)
  const before = matching(query)
  // A new document takes only the single values of the filter.
  const kept = before.filter(
    ({ column, values }) => (column === '_id' || !changes(column)) && (!isUpsert || values.length === 1),
  )
  const after = [...kept, ...(isByOperators ? fieldsOf((update as Document)['$set']) : [])]
  const setsId = changes('_id') || JSON.stringify(query ?? {}).includes('"_id')
  const checked = isUpsert
    ? [...keys, ...(setsId ? [ID_KEY] : [])]
    : keys.filter(({ columns, isComplete }) => !isComplete || columns.some(changes))
  return { reads: [before, ...collisions(after, checked)], writes: [before, after] }
}

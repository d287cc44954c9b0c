/** The SQL that reads and restores the rows of a table. Values travel as hex, so that they can be restored exactly. */
import { parseExactJson } from '../data/exact-json.ts'
import type { Entry, TableCopy } from '../data/table-copy.ts'
import { quoted, type Table, type TableColumn } from './catalog.ts'

const BINARY = /^(?:\w*(?:binary|blob|point|linestring|polygon)|bit|geom|vector)/
const NUMERIC = /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|year)/
/** A literal of these types does not reliably find the row that it came from. */
const INEXACT = /^(?:float|double|bit|geom|\w*point)/
const NULL = 'N'

function hexOf({ name, type }: TableColumn): string {
  // A FLOAT prints only six digits.
  const value = quoted(name) + (type.startsWith('float') ? ' + 0e0' : '')
  return `IFNULL(HEX(CAST(${value} AS ${BINARY.test(type) ? 'BINARY' : 'CHAR'})), '${NULL}')`
}

function jsonOf(hex: string, { type }: TableColumn): unknown {
  if (hex === NULL) return null
  if (BINARY.test(type)) return hex.toLowerCase()
  const text = Buffer.from(hex, 'hex').toString()
  if (NUMERIC.test(type)) return text.length < 16 ? Number(text) : text
  return type === 'json'
    ? parseExactJson(text)
    : /^(?:datetime|timestamp)/.test(type)
      ? `${text.replace(' ', 'T')}Z`
      : text
}

function literalOf(hex: string, { type }: TableColumn): string {
  if (hex === NULL) return 'NULL'
  if (BINARY.test(type)) return `x'${hex}'`
  return NUMERIC.test(type) ? Buffer.from(hex, 'hex').toString() : `_utf8mb4 x'${hex}'`
}

/** The columns by which a single row can be read or deleted. */
export function lookupKeyOf({ columns }: Table): readonly TableColumn[] {
  const key = columns.filter(({ isKey }) => isKey)
  return key.some(({ type }) => INEXACT.test(type)) ? [] : key
}

export function hasValue(column: TableColumn, values: readonly string[]): string {
  return `${quoted(column.name)} IN (${values.map((value) => literalOf(Buffer.from(value).toString('hex'), column)).join()})`
}

/** A condition for the rows with these ids of entries. */
export function hasId(table: Table, ids: Iterable<string>): string {
  const key = lookupKeyOf(table)
  const tuples = Array.from(
    ids,
    (id) =>
      `(${id
        .split(',')
        .map((hex, at) => literalOf(hex, key[at]!))
        .join()})`,
  )
  return tuples.length === 0 ? 'FALSE' : `(${key.map(({ name }) => quoted(name)).join()}) IN (${tuples.join()})`
}

export function rowsQuery(position: number, { path, columns }: Table, condition: string): string {
  return `SELECT ${position} AS position, CONCAT_WS(',', ${columns.map(hexOf).join()}) AS cells FROM ${path} WHERE ${condition}`
}

function shapeOf({ columns }: Table): string {
  return columns.map(({ name, type }) => `${name} ${type}`).join()
}

/** Without a key, the id of an entry is its position. */
export function entriesOf(table: Table, rows: readonly string[]): readonly Entry[] {
  const { columns } = table
  const [shape, keyPositions] = [shapeOf(table), lookupKeyOf(table).map((column) => columns.indexOf(column))]
  return rows.map((exact, index) => {
    const cells = exact.split(',')
    const id = keyPositions.length === 0 ? String(index) : keyPositions.map((at) => cells[at]).join()
    const row = Object.fromEntries(columns.map((column, at) => [column.name, jsonOf(cells[at]!, column)]))
    return { id, shape, exact, rows: [row] }
  })
}

/** The statements that bring back a table's baseline. There are none if its columns have changed since. */
export function restoration(table: Table, copy: TableCopy): string {
  const { added, removed } = copy
  const hasKey = lookupKeyOf(table).length > 0
  const isAdded = new Set(added)
  const inserted = hasKey
    ? removed
    : (copy.refill ?? [...copy.entries.values(), ...removed].filter((one) => !isAdded.has(one)))
  const shape = shapeOf(table)
  if (added.length + removed.length === 0 || inserted.some((entry) => entry.shape !== shape)) return ''
  const { path, columns } = table
  const isStored = (_: unknown, at: number): boolean => !columns[at]!.isGenerated
  const names = columns.filter(isStored).map(({ name }) => quoted(name))
  const values = inserted.map(
    ({ exact }) =>
      `(${exact
        .split(',')
        .map((hex, at) => literalOf(hex, columns[at]!))
        .filter(isStored)
        .join()})`,
  )
  const condition = hasKey
    ? hasId(
        table,
        [...added, ...removed].map(({ id }) => id),
      )
    : 'TRUE'
  const insert = values.length === 0 ? '' : `INSERT INTO ${path} (${names.join()}) VALUES ${values.join()};`
  return `DELETE FROM ${path} WHERE ${condition}; ${insert}`
}

/** Changes the `exact` form of an entry. `edit` gets one character for each byte of a value. */
export function editCells(exact: string, edit: (text: string) => string): string {
  const cells = exact.split(',').map((hex) => {
    if (hex === NULL) return hex
    const edited = edit(Buffer.from(hex, 'hex').toString('latin1'))
    return Buffer.from(edited, 'latin1').toString('hex').toUpperCase()
  })
  return cells.join()
}

/** Takes the secrets out of fixtures. A row or a table that does not change stays the same object. */
import type { Fixtures, Row } from '../../format/journey.ts'
import { type Leaf, mapNames, mapValues } from '../../format/leaves.ts'
import { escapeBraces, filtered, referenceText, SECRET } from '../../format/references.ts'
import { type CellPlace, mapCells, type TableRow } from '../rows.ts'
import type { Secret } from './secret.ts'
import type { Mention, SecretTable } from './secret-table.ts'

export interface Concealed<Data> {
  readonly data: Data
  /** The secrets that it refers to. */
  readonly secrets: readonly Secret[]
  /** Those in which stand-ins have replaced values, as `table.column`. */
  readonly columns: readonly string[]
}

const HEXADECIMAL_BYTES = /^(\\x|0x)((?:[\da-f]{2})+)$/i

function joined<Data>(data: Data, parts: readonly Concealed<unknown>[]): Concealed<Data> {
  return {
    data,
    secrets: [...new Set(parts.flatMap(({ secrets }) => secrets))],
    columns: [...new Set(parts.flatMap(({ columns }) => columns))],
  }
}

export class ConcealedRows {
  private readonly table: SecretTable
  private readonly newHashes: ReadonlyMap<string, string>
  private readonly isSent: (secret: Secret) => boolean
  private readonly rows = new Map<Row, Concealed<Row>>()
  private readonly tables = new Map<readonly Row[], Concealed<readonly Row[]>>()

  constructor(table: SecretTable, newHashes: ReadonlyMap<string, string>, isSent: (secret: Secret) => boolean) {
    this.table = table
    this.newHashes = newHashes
    this.isSent = isSent
  }

  of(fixtures: Fixtures): Concealed<Fixtures> {
    const parts: Concealed<unknown>[] = []
    const data = mapValues(fixtures, ({ tables, sequences, views, columnTypes }) => ({
      tables: mapValues(tables, (rows, table) => {
        if (!this.tables.has(rows)) {
          const concealed = rows.map((row) => this.rowOf({ table, row, columnTypes: columnTypes?.[table] }))
          const changed = concealed.map((one) => one.data)
          this.tables.set(rows, joined(changed.every((row, at) => row === rows[at]) ? rows : changed, concealed))
        }
        parts.push(this.tables.get(rows)!)
        return this.tables.get(rows)!.data
      }),
      sequences,
      views,
    }))
    return joined(data, parts)
  }

  private rowOf(stored: TableRow): Concealed<Row> {
    const { row } = stored
    if (this.rows.has(row)) return this.rows.get(row)!
    const [secrets, columns]: [Secret[], string[]] = [[], []]
    const cells = mapCells(stored, (value, place) =>
      this.cellOf(value, place, (secret, filter) => {
        const { name, standIn, signedWith } = secret
        const hasStandIn = standIn !== undefined && signedWith === undefined
        if (hasStandIn) columns.push(place.keys.slice(0, 2).join('.'))
        // Only what a request sends needs a name. Each journey would otherwise list the keys of all users.
        if (hasStandIn && !this.isSent(secret))
          return filter === 'number' ? Number(standIn) : escapeBraces(String(filtered(standIn, filter)))
        secrets.push(secret)
        return referenceText({ source: SECRET, path: name }, filter)
      }),
    )
    const blanked = mapNames(cells, (name) => this.table.blank(name))
    const concealed = { data: JSON.stringify(blanked) === JSON.stringify(row) ? row : blanked, secrets, columns }
    this.rows.set(row, concealed)
    return concealed
  }

  private cellOf(value: Leaf, place: CellPlace, mention: Mention): Leaf {
    const cell = this.newHashes.get(String(value)) ?? this.table.conceal(value, place, mention)
    if (typeof cell === 'number' || cell !== value) return cell
    if (place.keys.at(-2) === '$binary') return this.table.blankBytes(cell, 'base64')
    const [, prefix, digits] = HEXADECIMAL_BYTES.exec(cell) ?? []
    return digits === undefined ? cell : prefix + this.table.blankBytes(digits, 'hex')
  }
}

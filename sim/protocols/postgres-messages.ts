/** Reads the bodies of PostgreSQL's messages, for all engines and reports. No reader throws on invalid input. */
import { textOf } from './decoder.ts'
import { Fields } from './postgres.ts'

/** The fields of an ErrorResponse or a NoticeResponse, by their letters in the protocol. */
export interface Notice {
  /** The severity in the server's language, and in English. */
  readonly S?: string
  readonly V?: string
  /** The SQLSTATE. */
  readonly C?: string
  /** The message, and its detail. */
  readonly M?: string
  readonly D?: string
  /** The position in the statement, in characters from 1. */
  readonly P?: string
}

export interface PostgresColumn {
  readonly name: string
  /** The four bytes of the OID of the column's table. They are a view of the message, so writing to them edits it. */
  readonly tableOid: Uint8Array
  readonly typeOid: number
}

export interface BoundParameter {
  readonly value: Uint8Array | null
  readonly isText: boolean
}

export interface CommandTag {
  /** The command tag, such as `INSERT 0 1` or `ROLLBACK`. */
  readonly text: string
  readonly rowCount: number | undefined
}

const BOOLEAN_OID = 16
/** The numeric and JSON types, whose text needs no quotes. */
const UNQUOTED_OIDS = new Set([20, 21, 23, 26, 114, 700, 701, 1700, 3802])

export function readNotice(body: Uint8Array): Notice {
  const fields = textOf(body).split('\0').filter(Boolean)
  return Object.fromEntries(fields.map((field) => [field[0], field.slice(1)]))
}

export function readRowDescription(body: Uint8Array): readonly PostgresColumn[] {
  const fields = new Fields(body)
  return fields.list(() => {
    const name = fields.string()
    const tableOid = fields.bytes(4)
    // The column's number in its table.
    fields.bytes(2)
    const typeOid = fields.integer(4)
    // The type's size and modifier, and the format.
    fields.bytes(8)
    return { name, tableOid, typeOid }
  })
}

export function readDataRow(body: Uint8Array): readonly (Uint8Array | null)[] {
  const fields = new Fields(body)
  return fields.list(() => fields.value())
}

export function readBindParameters(body: Uint8Array): readonly BoundParameter[] {
  const fields = new Fields(body)
  // The names of the portal and the statement.
  fields.string()
  fields.string()
  const formats = fields.list(() => fields.integer(2))
  return fields.list((index) => {
    // A single format applies to all parameters.
    const format = formats[formats.length === 1 ? 0 : index] ?? 0
    return { value: fields.value(), isText: format === 0 }
  })
}

export function readCommandTag(body: Uint8Array): CommandTag {
  const text = new Fields(body).string()
  const count = / (\d+)$/.exec(text)?.[1]
  return { text, rowCount: count === undefined ? undefined : Number(count) }
}

/** A value of a row, as reports show it. */
export function formatPostgresValue(text: string | null, typeOid = 0): string {
  if (typeOid === BOOLEAN_OID && (text === 't' || text === 'f')) return String(text === 't')
  return UNQUOTED_OIDS.has(typeOid) ? String(text) : JSON.stringify(text)
}

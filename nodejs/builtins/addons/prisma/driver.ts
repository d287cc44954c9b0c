/** What Prisma's engine exchanges with a database driver. The names and numbers are those of its driver adapters. */
import type { Socket } from 'node:net'

/** Older versions of Prisma give the type of an argument as a name such as `Int64`, and the oldest give none. */
export type ArgumentType = string | { readonly scalarType: string; readonly dbType?: string } | null | undefined

export interface Query {
  readonly sql: string
  readonly args: readonly unknown[]
  readonly argTypes?: readonly ArgumentType[]
}

export interface QueryResult {
  readonly columnNames: string[]
  readonly columnTypes: number[]
  readonly rows: unknown[][]
  readonly affectedRows: number
  readonly lastInsertId?: string
}

// oxfmt-ignore
export const COLUMN = {
  int32: 0, int64: 1, float: 2, double: 3, numeric: 4, boolean: 5, character: 6, text: 7, date: 8, time: 9,
  dateTime: 10, json: 11, enum: 12, bytes: 13, uuid: 15,
} as const

export type ColumnKind = keyof typeof COLUMN

/** The engine numbers array types from 64 in the order of their items, except that sets have none. */
export function arrayOf(kind: ColumnKind): number {
  return 64 + COLUMN[kind] - Number(kind === 'uuid')
}

export interface Connection {
  query(query: Query): Promise<QueryResult>
}

export interface Driver {
  /** Its name in the engine's interface. */
  readonly provider: 'postgres' | 'mysql'
  readonly defaultPort: number
  /** The schema with which the engine qualifies table names. */
  schemaOf(url: URL): string
  /** Logs in over a connected socket. */
  logIn(socket: Socket, url: URL): Promise<Connection>
  /** The statements that start a transaction. */
  begin(isolationLevel: string | undefined): readonly string[]
  /** The fields of an error that the server has sent, or undefined for any other error. */
  serverErrorOf(error: unknown): object | undefined
}

/** A result has a column that Prisma cannot represent. */
export class UnsupportedColumn extends Error {}

/** Converts an argument to a value that both database clients send unchanged. */
export function argumentOf(value: unknown, type: ArgumentType): unknown {
  if (value === null || value === undefined) return null
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  const { scalarType, dbType } = typeof type === 'object' && type !== null ? type : { scalarType: type, dbType: '' }
  if (Array.isArray(value)) {
    const isBytes = scalarType === 'bytes' && typeof value[0] === 'number'
    return isBytes ? Buffer.from(value as number[]) : value.map((item) => argumentOf(item, type))
  }
  if (typeof value !== 'string') return value
  if (scalarType === 'bytes') return Buffer.from(value, 'base64')
  if (scalarType === 'bigint' || scalarType === 'Int64') return BigInt(value)
  if (scalarType !== 'datetime') return value
  const [date, time] = new Date(value).toISOString().slice(0, -1).split('T')
  if (dbType === 'DATE') return date
  return dbType === 'TIME' || dbType === 'TIMETZ' ? time : `${date} ${time}`
}

/** Converts `2024-01-31 12:00:00`, with or without an offset, to RFC 3339. Sessions use UTC. */
export function dateTimeOf(text: string): string {
  const stamp = text.replace(' ', 'T')
  if (/[+-]\d\d:\d\d$/.test(stamp)) return stamp
  return /:.*[+-]\d\d$/.test(stamp) ? `${stamp}:00` : `${stamp}+00:00`
}

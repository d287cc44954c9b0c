import { unescape } from 'node:querystring'
import type * as Mysql from 'mysql2'
import { argumentOf, COLUMN, type ColumnKind, dateTimeOf, type Driver, type QueryResult } from './driver.ts'

/** By the column types of MySQL's protocol. All others are strings or blobs. */
// oxfmt-ignore
const KINDS: Readonly<Record<number, ColumnKind>> = {
  0: 'numeric', 1: 'int32', 2: 'int32', 3: 'int64', 4: 'float', 5: 'double', 6: 'int32', 7: 'dateTime', 8: 'int64',
  9: 'int32', 10: 'date', 11: 'time', 12: 'dateTime', 13: 'int32', 16: 'bytes', 245: 'json', 246: 'numeric', 247: 'enum',
}
const INT = 3
const BIT = 16
const BINARY_CHARSET = 63
const UNSIGNED_FLAG = 32
const ENUM_FLAG = 256

type Row = readonly (Buffer | null)[]

export function mysqlDriver(mysql: typeof Mysql): Driver {
  const schemaOf = (url: URL): string => unescape(url.pathname.slice(1)) || 'mysql'
  return {
    provider: 'mysql',
    defaultPort: 3306,
    schemaOf,
    async logIn(stream, url) {
      const client = mysql.createConnection({
        stream,
        user: unescape(url.username),
        password: unescape(url.password),
        database: schemaOf(url),
        charset: 'utf8mb4',
        // The pool has its own limit.
        connectTimeout: 0,
        supportBigNumbers: true,
        rowsAsArray: true,
        typeCast: (field) => field.buffer(),
      })
      // Each query that a broken connection affects is rejected too.
      client.on('error', () => {})
      await new Promise<void>((resolve, reject) => client.connect((error) => (error ? reject(error) : resolve())))
      return {
        query: ({ sql, args, argTypes }) =>
          new Promise((resolve, reject) => {
            const values = args.map((value, index) => argumentOf(value, argTypes?.[index]))
            client.query(sql, values, (error, result, fields) =>
              error ? reject(error) : resolve(resultOf(result, fields)),
            )
          }),
      }
    },
    begin: (level) => [...(level === undefined ? [] : [`SET TRANSACTION ISOLATION LEVEL ${level}`]), 'BEGIN'],
    serverErrorOf(error) {
      const { errno, sqlState, sqlMessage } = error as Mysql.QueryError & { readonly sqlMessage?: string }
      return sqlMessage === undefined ? undefined : { code: errno, state: sqlState, message: sqlMessage }
    },
  }
}

function resultOf(result: Mysql.QueryResult, fields: readonly Mysql.FieldPacket[] | undefined): QueryResult {
  if (fields === undefined) {
    const { affectedRows, insertId } = result as Mysql.ResultSetHeader
    return { columnNames: [], columnTypes: [], rows: [], affectedRows, lastInsertId: String(insertId) }
  }
  const kinds = fields.map(kindOf)
  return {
    columnNames: fields.map(({ name }) => name),
    columnTypes: kinds.map((kind) => COLUMN[kind]),
    rows: (result as unknown as Row[]).map((row) => row.map((bytes, index) => bytes && valueOf(bytes, kinds[index]!))),
    affectedRows: 0,
  }
}

function kindOf({ columnType, columnLength, characterSet, flags }: Mysql.FieldPacket): ColumnKind {
  if (columnType === BIT && columnLength === 1) return 'boolean'
  if (columnType === INT && !(Number(flags) & UNSIGNED_FLAG)) return 'int32'
  if (Number(flags) & ENUM_FLAG) return 'enum'
  return KINDS[columnType!] ?? (characterSet === BINARY_CHARSET ? 'bytes' : 'text')
}

function valueOf(bytes: Buffer, kind: ColumnKind): unknown {
  if (kind === 'bytes') return [...bytes]
  if (kind === 'boolean') return bytes[0] === 1
  const text = bytes.toString()
  if (kind === 'dateTime') return dateTimeOf(text)
  return kind === 'int32' || kind === 'float' || kind === 'double' ? Number(text) : text
}

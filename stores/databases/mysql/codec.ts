import { types } from 'node:util'
import { format, type SqlValue } from 'sql-escaper'
import {
  columnOf,
  DATE_TYPES,
  INTEGER_BYTES,
  MYSQL_TYPES,
  type MysqlColumn,
  rowOf,
} from '../../../sim/protocols/mysql-values.ts'
import {
  CAPABILITIES,
  LOGIN_HEAD_BYTES,
  MARIADB_CAPABILITIES,
  MAX_PACKET_BYTES,
  mysqlDecoder,
  type MysqlResponse,
} from '../../../sim/protocols/mysql.ts'
import type { Outcome, QueryCodec } from '../engine/driver.ts'

const UTF8MB4 = 45
const FIRST_STRING_TYPE = 247

export function packetOf(sequence: number, body: Uint8Array): Buffer {
  const length = Math.min(body.length, MAX_PACKET_BYTES)
  const rest = length === MAX_PACKET_BYTES ? [packetOf(sequence + 1, body.subarray(length))] : []
  return Buffer.concat([Buffer.of(length, length >> 8, length >> 16, sequence), body.subarray(0, length), ...rest])
}

function queryPacket(sql: string): Buffer {
  return packetOf(0, Buffer.from(`\x03${sql}`))
}

function loginPacket(plugin: string): Buffer {
  const { protocol41, secureConnection, multiStatements, multiResults, pluginAuth } = CAPABILITIES
  const head = Buffer.alloc(LOGIN_HEAD_BYTES)
  head.writeUInt32LE(protocol41 | secureConnection | multiStatements | multiResults | pluginAuth)
  head.writeUInt32LE(2 ** 30, 4)
  head[8] = UTF8MB4
  head[LOGIN_HEAD_BYTES - 4] = MARIADB_CAPABILITIES.extendedMetadata
  return packetOf(1, Buffer.concat([head, Buffer.from(`root\0\0${plugin}\0`)]))
}

/** Values are converted as by the `mysql2` package, except that times are UTC and an unsafe integer stays text. */
function converted(bytes: Buffer, { type, isBinary, isJson }: MysqlColumn): unknown {
  const text = bytes.toString()
  if (isJson === true) return JSON.parse(text)
  if (INTEGER_BYTES.has(type)) return Number.isSafeInteger(Number(text)) ? Number(text) : text
  if (type === MYSQL_TYPES.float || type === MYSQL_TYPES.double) return Number(text)
  if (!DATE_TYPES.includes(type))
    return isBinary === true && (type >= FIRST_STRING_TYPE || type === MYSQL_TYPES.bit) ? bytes : text
  const date = new Date(text.replace(/ (.*)/, 'T$1Z'))
  return Number.isNaN(date.getTime()) ? text : date
}

function outcomeOf({ results, error }: MysqlResponse): Outcome {
  if (error !== undefined) return { error: Object.assign(new Error(error.message), error) }
  const result = [...results].reverse().find(({ columns }) => columns.length > 0)
  const columns = result?.columns.map(columnOf) ?? []
  const objectOf = (packet: Uint8Array): object =>
    Object.fromEntries(
      rowOf(packet, columns, false).map((value, at) => [
        columns[at]!.name,
        value && converted(Buffer.from(value), columns[at]!),
      ]),
    )
  return { value: result?.rows.map(objectOf) ?? [] }
}

function parameterOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(parameterOf)
  const isJson = typeof value === 'object' && value !== null && !types.isDate(value) && !types.isUint8Array(value)
  return isJson ? JSON.stringify(value) : value
}

export function withParameters(sql: string, parameters: readonly unknown[]): string {
  return parameters.length === 0 ? sql : format(sql, parameterOf(parameters) as SqlValue[], true, 'Z')
}

/**
 * A query with several statements gives the rows of the last one that returns rows. The test's queries are exempt from
 * the application's timeouts, and its reads take no locks.
 */
export function mysqlCodec(isReadOnly: boolean, isMariadb: boolean, database: string): QueryCodec {
  const decoder = mysqlDecoder()
  const greeting = [
    loginPacket(isMariadb ? 'mysql_native_password' : 'caching_sha2_password'),
    // USE is last, because it fails while the database is being created.
    queryPacket(`SET NAMES utf8mb4, autocommit = 1, time_zone = '+00:00', wait_timeout = 31536000, innodb_lock_wait_timeout = 31536000,
      ${isMariadb ? 'max_statement_time' : 'max_execution_time'} = 0, sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', '');
      SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ${isReadOnly ? 'ONLY' : 'WRITE'}; USE \`${database}\``),
  ]
  let skipped = greeting.length
  return {
    encode: (sql, parameters) => {
      const bytes = Buffer.concat([...greeting.splice(0), queryPacket(withParameters(sql, parameters))])
      decoder.push('client', bytes)
      return bytes
    },
    decode: (bytes) =>
      decoder.push('server', bytes).flatMap(({ command, response }) => {
        const isRefusal = command?.name === 'connect' && response?.error !== undefined
        return response === undefined || (skipped-- > 0 && !isRefusal) ? [] : outcomeOf(response)
      }),
  }
}

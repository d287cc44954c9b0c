import { types } from 'node:util'
import { readDataRow, readNotice, readRowDescription } from '../../../sim/protocols/postgres-messages.ts'
import { postgresDecoder } from '../../../sim/protocols/postgres.ts'
import type { Outcome, QueryCodec } from '../engine/driver.ts'
import type { Account } from '../engine/migration.ts'

export interface PostgresError extends Error {
  /** The SQLSTATE. */
  readonly code?: string | undefined
  /** In characters, from 1. */
  readonly position?: number | undefined
}

type Parse = (text: string) => unknown

const parseJson: Parse = (text) => JSON.parse(text)
const parseTime: Parse = (text) => {
  const date = new Date(
    text.replace(' ', 'T').replace(/(T[\d:.]+)([+-]\d\d)?$/, (_, time, zone = '+00') => `${time}${zone}:00`),
  )
  return Number.isNaN(date.getTime()) ? text : date
}

/** Values are converted as by the `pg` package. Types that are not listed stay text. */
const TYPES: Readonly<Record<string, readonly [oid: number, arrayOid: number, parse: Parse]>> = {
  bool: [16, 1000, (text) => text === 't'],
  bytea: [17, 1001, (text) => Buffer.from(text.slice(2), 'hex')],
  name: [19, 1003, String],
  int8: [20, 1016, String],
  int2: [21, 1005, Number],
  int4: [23, 1007, Number],
  text: [25, 1009, String],
  oid: [26, 1028, Number],
  json: [114, 199, parseJson],
  float4: [700, 1021, Number],
  float8: [701, 1022, Number],
  bpchar: [1042, 1014, String],
  varchar: [1043, 1015, String],
  date: [1082, 1182, parseTime],
  timestamp: [1114, 1115, parseTime],
  timestamptz: [1184, 1185, parseTime],
  numeric: [1700, 1231, String],
  uuid: [2950, 2951, String],
  jsonb: [3802, 3807, parseJson],
}

export function parserOf(oid: number): Parse {
  for (const [scalar, array, parse] of Object.values(TYPES)) {
    if (oid === scalar) return parse
    if (oid === array) return (text) => parseArray(text, parse)
  }
  return String
}

function parseArray(text: string, parse: Parse): unknown {
  const open: unknown[][] = [[]]
  for (const [token, quoted] of text.slice(text.indexOf('{')).matchAll(/[{}]|"([^"\\]*(?:\\.[^"\\]*)*)"|[^{},]+/gs)) {
    if (token === '{') open.push([])
    else if (token === '}') open.at(-2)!.push(open.pop())
    else open.at(-1)!.push(token === 'NULL' ? null : parse(quoted?.replaceAll(/\\(.)/gs, '$1') ?? token))
  }
  return open[0]![0]
}

function parameterText(value: unknown): string | undefined {
  if (value === null || value === undefined) return undefined
  if (types.isDate(value)) return value.toISOString()
  if (types.isUint8Array(value)) return `\\x${Buffer.from(value).toString('hex')}`
  if (!Array.isArray(value)) return typeof value === 'object' ? JSON.stringify(value) : String(value)
  const items = Array.from(value, (item) => {
    const text = parameterText(item)
    return text === undefined || Array.isArray(item) ? (text ?? 'NULL') : `"${text.replaceAll(/["\\]/g, '\\$&')}"`
  })
  return `{${items.join(',')}}`
}

export function int32(value: number): Buffer {
  return Buffer.of(value >> 24, value >> 16, value >> 8, value)
}

export function message(type: string, ...parts: readonly (string | Uint8Array)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)))
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body])
}

/** The test's queries are exempt from the application's timeouts, and must not cause it serialization failures. */
export function startupMessage(isReadOnly: boolean, account?: Account): Buffer {
  const parameters = {
    user: account?.user ?? 'postgres',
    database: account?.database ?? 'postgres',
    application_name: 'petrel',
    client_encoding: 'UTF8',
    DateStyle: 'ISO',
    bytea_output: 'hex',
    statement_timeout: 0,
    lock_timeout: 0,
    idle_session_timeout: 0,
    default_transaction_isolation: 'read committed',
    default_transaction_read_only: isReadOnly,
  }
  return message('', int32(3 << 16), Object.entries(parameters).flat().join('\0'), '\0\0')
}

/** As in psql, the data of a COPY follows its statement. Empty lines replace it, so that errors name the right line. */
function scriptMessages(script: string): readonly Buffer[] {
  const data: Buffer[] = []
  const sql = script.replaceAll(
    /^(COPY .* FROM stdin\b.*;\n)([^]*?)^\\\.$/gim,
    (_, statement: string, rows: string) => {
      data.push(message('d', rows), message('c'))
      return statement + rows.replaceAll(/[^\n]+/g, '')
    },
  )
  return [message('Q', sql, '\0'), ...data]
}

function queryMessages(sql: string, parameters: readonly unknown[]): readonly Buffer[] {
  if (sql.includes('\0'))
    throw new TypeError('SQL cannot contain a NUL character. If it comes from a file, save that as UTF-8.')
  if (parameters.length === 0) return scriptMessages(sql)
  const values = Array.from(parameters, parameterText).flatMap((text) =>
    text === undefined ? [int32(-1)] : [int32(Buffer.byteLength(text)), Buffer.from(text)],
  )
  // The statement and the portal are unnamed, and all values are text.
  return [
    message('P', '\0', sql, '\0\0\0'),
    message('B', '\0\0', int32(parameters.length), Buffer.concat(values), '\0\0'),
    message('D', 'P\0'),
    message('E', '\0', int32(0)),
    message('S'),
  ]
}

function errorOf(body: Uint8Array): PostgresError & { readonly severity: string | undefined } {
  const notice = readNotice(body)
  const position = notice.P === undefined ? undefined : Number(notice.P)
  return Object.assign(new Error(notice.M), { code: notice.C, severity: notice.V, detail: notice.D, position })
}

/** A query with several statements gives the rows of the last one that returns rows. */
export function postgresCodec(isReadOnly: boolean, account?: Account): QueryCodec {
  const decoder = postgresDecoder()
  const greeting = [startupMessage(isReadOnly, account)]
  let isReady = false
  let columns: (readonly [name: string, parse: Parse])[] = []
  let rows: object[] = []
  let error: Error | undefined
  const read = (type: string, body: Uint8Array): Outcome | undefined => {
    if (type === 'T') {
      rows = []
      columns = readRowDescription(body).map(({ name, typeOid }) => [name, parserOf(typeOid)])
    } else if (type === 'D') {
      const values = readDataRow(body)
      rows.push(
        Object.fromEntries(
          columns.map(([name, parse], index) => [name, values[index] && parse(Buffer.from(values[index]).toString())]),
        ),
      )
    } else if (type === 'E') {
      const reported = errorOf(body)
      if (reported.severity === 'FATAL') return { error: reported }
      error = reported
    } else if (type === 'Z' && isReady) {
      const outcome = error === undefined ? { value: rows } : { error }
      rows = []
      error = undefined
      return outcome
    }
    isReady ||= type === 'Z'
    return undefined
  }
  return {
    encode: (sql, parameters) => Buffer.concat([...greeting.splice(0), ...queryMessages(sql, parameters)]),
    decode: (bytes) => decoder.push('server', bytes).flatMap(({ type, body }) => read(type, body) ?? []),
  }
}

/** Reads and writes the packets of a relayed connection. */
import type { ReplySummary } from '../../../contract/statements.ts'
import { Decoder, textOf } from '../../../../sim/protocols/decoder.ts'
import { columnOf, formatMysqlValue, rowOf } from '../../../../sim/protocols/mysql-values.ts'
import { ERROR, mysqlPacket, type MysqlResponse } from '../../../../sim/protocols/mysql.ts'
import { countOf, INJECTED_MESSAGE, summaryOfRow } from '../../relaying/requests.ts'
import { packetOf } from '../codec.ts'

export interface Packet {
  readonly sequence: number
  readonly body: Uint8Array
}

/** The commands that a relay follows. */
export const COM = {
  quit: 1,
  use: 2,
  query: 3,
  statistics: 9,
  ping: 14,
  changeUser: 17,
  prepare: 22,
  execute: 23,
  longData: 24,
  closeStatement: 25,
  resetStatement: 26,
  setOption: 27,
  resetConnection: 31,
  executeBatch: 250,
} as const

/** It undoes only its statement, and no driver repeats that or closes the connection. */
const ER_QUERY_INTERRUPTED = 1317
export const INJECTED_ERROR: Buffer = packetOf(
  1,
  Buffer.concat([
    Buffer.of(ERROR, ER_QUERY_INTERRUPTED, ER_QUERY_INTERRUPTED >> 8),
    Buffer.from(`#70100${INJECTED_MESSAGE}`),
  ]),
)

export function packetDecoder(): Decoder<Packet> {
  return new Decoder<Packet>(mysqlPacket)
}

/** `sql` is how the body ends, if it is UTF-8. Otherwise the result is undefined. */
export function withSql(body: Uint8Array, sql: string, replacement: string): Uint8Array | undefined {
  if (replacement === sql) return body
  const start = body.length - Buffer.byteLength(sql)
  const isExact = start > 0 && Buffer.from(sql).equals(body.subarray(start))
  return isExact ? Buffer.concat([body.subarray(0, start), Buffer.from(replacement)]) : undefined
}

export function summarize({ results, error }: MysqlResponse, isBinary: boolean): ReplySummary | undefined {
  if (error !== undefined) return { text: `ERROR ${error.errno}: ${error.message}`, errorCode: String(error.errno) }
  const { rows = [], columns: definitions = [], affectedRows = 0 } = results[0] ?? {}
  if (results.length === 1 && rows.length + affectedRows === 0)
    return { text: countOf(0, 'row'), rows: 0, outcome: 'no rows' }
  if (rows.length !== 1) return { text: countOf(rows.length || affectedRows, 'row'), rows: rows.length }
  const columns = definitions.map(columnOf)
  const values = rowOf(rows[0]!, columns, isBinary)
  return summaryOfRow(columns.map(({ name, type }, at) => [name, formatMysqlValue(values[at] ?? null, type, textOf)]))
}

/** Writes and reads messages of PostgreSQL's protocol. */
import type { ReplySummary } from '../../../contract/statements.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import {
  formatPostgresValue,
  readCommandTag,
  readDataRow,
  readNotice,
  readRowDescription,
} from '../../../../sim/protocols/postgres-messages.ts'
import { postgresDecoder, type PostgresMessage } from '../../../../sim/protocols/postgres.ts'
import { countOf, summaryOfRow } from '../../relaying/requests.ts'
import { int32, message as encodeMessage } from '../codec.ts'

export type Message = PostgresMessage

export function message(type: string, body: string | Uint8Array = ''): Message {
  return { type, body: Buffer.from(body) }
}

export function query(sql: string): Message {
  return message('Q', `${sql}\0`)
}

export { int32 }

export const SYNC = message('S')
export const FLUSH = message('H')
/** The class of errors with which a connection fails. */
export const INJECTED_ERROR = message('E', 'SERROR\0VERROR\0C08006\0Mconnection failure (injected)\0\0')

export function encode(messages: readonly Message[]): Buffer {
  return Buffer.concat(messages.map(({ type, body }) => encodeMessage(type.length === 1 ? type : '', body)))
}

export function decodeReply(bytes: Buffer): readonly Message[] {
  return postgresDecoder().push('server', bytes)
}

export function isStatement({ type }: Message): boolean {
  return type === 'Q' || type === 'E'
}

export function errorFieldOf({ body }: Message, code: 'C' | 'M'): string | undefined {
  return readNotice(body)[code]
}

/** An error takes the place of the result. What the server has prepared stays prepared, so the client still learns that. */
export function withError(reply: Buffer): Buffer {
  const messages = decodeReply(reply)
  const result = messages.findIndex(({ type }) => 'DCIsE'.includes(type))
  return result < 0
    ? reply
    : encode([...messages.slice(0, result), INJECTED_ERROR, ...messages.filter(({ type }) => type === 'Z')])
}

export function summarize(reply: Buffer): ReplySummary | undefined {
  const messages = decodeReply(reply)
  const all = (wanted: string): readonly Message[] => messages.filter(({ type }) => type === wanted)
  const [[error], [description], rows, [tag]] = [all('E'), all('T'), all('D'), all('C')]
  if (error !== undefined) {
    const notice = readNotice(error.body)
    return { text: `ERROR ${notice.C}: ${notice.M}`, errorCode: notice.C }
  }
  if (rows.length !== 1) {
    const { text, rowCount } = readCommandTag(tag?.body ?? Buffer.alloc(0))
    const isOnlyStatement = all('C').length === 1
    if (isOnlyStatement && text === 'ROLLBACK') return { text, rows: 0, outcome: 'rolled back' }
    if (isOnlyStatement && rowCount === 0) return { text: countOf(0, 'row'), rows: 0, outcome: 'no rows' }
    return { text: rowCount === undefined ? text : countOf(rowCount, 'row'), rows: rows.length }
  }
  const columns = readRowDescription(description?.body ?? Buffer.alloc(0))
  // Without their names, credentials among the values could not be masked.
  if (columns.length === 0) return { text: '1 row', rows: 1 }
  const texts = readDataRow(rows[0]!.body).map((value) => value && textOf(value))
  return summaryOfRow(columns.map(({ name, typeOid }, at) => [name, formatPostgresValue(texts[at] ?? null, typeOid)]))
}

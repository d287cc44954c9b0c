/** Writes and reads messages of PostgreSQL's protocol. */
import type { CauseStep } from '../../../../checks/finding-cause.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { Fields, postgresDecoder, type PostgresMessage } from '../../../../sim/protocols/postgres.ts'
import { countOf, summaryOfRow } from '../../relaying/requests.ts'

export type Message = PostgresMessage

/** The bytes that follow the name in the description of a column. */
const COLUMN_DETAILS_BYTES = 18

export function message(type: string, body: string | Uint8Array = ''): Message {
  return { type, body: Buffer.from(body) }
}

export function query(sql: string): Message {
  return message('Q', `${sql}\0`)
}

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

export const SYNC = message('S')
export const FLUSH = message('H')
/** The class of errors with which a connection fails. */
export const INJECTED_ERROR = message('E', 'SERROR\0VERROR\0C08006\0Mconnection failure (injected)\0\0')

export function encode(messages: readonly Message[]): Buffer {
  return Buffer.concat(
    messages.flatMap(({ type, body }) => [Buffer.from(type.length === 1 ? type : ''), int32(body.length + 4), body]),
  )
}

export function decodeReply(bytes: Buffer): readonly Message[] {
  return postgresDecoder().push('server', bytes)
}

export function isStatement({ type }: Message): boolean {
  return type === 'Q' || type === 'E'
}

export function errorFieldOf({ body }: Message, code: 'C' | 'M'): string | undefined {
  return textOf(body)
    .split('\0')
    .find((field) => field.startsWith(code))
    ?.slice(1)
}

/** An error takes the place of the result. What the server has prepared stays prepared, so the client still learns that. */
export function withError(reply: Buffer): Buffer {
  const messages = decodeReply(reply)
  const result = messages.findIndex(({ type }) => 'DCIsE'.includes(type))
  return result < 0
    ? reply
    : encode([...messages.slice(0, result), INJECTED_ERROR, ...messages.filter(({ type }) => type === 'Z')])
}

export function summarize(reply: Buffer): CauseStep['reply'] {
  const messages = decodeReply(reply)
  const all = (wanted: string): readonly Message[] => messages.filter(({ type }) => type === wanted)
  const [[error], [description], rows, [tag]] = [all('E'), all('T'), all('D'), all('C')]
  if (error !== undefined) {
    const errorCode = errorFieldOf(error, 'C')
    return { text: `ERROR ${errorCode}: ${errorFieldOf(error, 'M')}`, errorCode }
  }
  if (rows.length !== 1) {
    const text = new Fields(tag?.body ?? Buffer.alloc(0)).string()
    const count = /\d+$/.exec(text)?.[0]
    return { text: count === undefined ? text : countOf(Number(count), 'row'), rows: rows.length }
  }
  const [head, row] = [new Fields(description?.body ?? Buffer.alloc(0)), new Fields(rows[0]!.body)]
  const names = head.list(() => [head.string(), head.bytes(COLUMN_DETAILS_BYTES)][0])
  // Without their names, credentials among the values could not be masked.
  if (names.length === 0) return { text: '1 row', rows: 1 }
  return summaryOfRow(row.list((at) => [String(names[at]), textOf(row.value() ?? Buffer.from('null'))] as const))
}

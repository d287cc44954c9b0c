/** Whole messages of PostgreSQL's protocol, each with its type and length. */
import { type Notice, readDataRow, readNotice } from '../../../../sim/protocols/postgres-messages.ts'
import { Fields } from '../../../../sim/protocols/postgres.ts'
import { int32, message } from '../codec.ts'

export const HEAD_BYTES = 5
export const SYNC = message('S')

export function typeOf(bytes: Buffer | undefined): string {
  return bytes === undefined ? '' : String.fromCharCode(bytes[0]!)
}

export function bodyOf(bytes: Buffer): Fields {
  return new Fields(bytes.subarray(HEAD_BYTES))
}

export function simpleQuery(sql: string): Buffer {
  return message('Q', sql, '\0')
}

/** Unlike a simple query, this keeps the client's unnamed statement and portal. */
export function namedQueries(statements: readonly string[]): readonly Buffer[] {
  const name = '_petrel\0'
  const run = [
    message('B', name, name, Buffer.alloc(6)),
    message('E', name, int32(0)),
    message('C', 'P', name),
    message('C', 'S', name),
  ]
  return [...statements.flatMap((sql) => [message('P', name, sql, '\0\0\0'), ...run]), SYNC]
}

export function noticeFields(bytes: Buffer): Notice {
  return readNotice(bytes.subarray(HEAD_BYTES))
}

export function isNotice(bytes: Buffer, code: string): boolean {
  return typeOf(bytes) === 'N' && noticeFields(bytes).C === code
}

export function noticeMessage(type: string, fields: Readonly<Record<string, string>>): Buffer {
  return message(type, ...Object.entries(fields).map(([letter, text]) => `${letter}${text}\0`), '\0')
}

export function errorMessage(severity: 'ERROR' | 'FATAL', code: string, text: string): Buffer {
  return noticeMessage('E', { S: severity, V: severity, C: code, M: text })
}

export function rowValues(row: Buffer): readonly (Buffer | null)[] {
  return readDataRow(row.subarray(HEAD_BYTES)) as readonly (Buffer | null)[]
}

export function rowMessage(values: readonly (Buffer | null)[]): Buffer {
  const cells = values.flatMap((value) => (value === null ? [int32(-1)] : [int32(value.length), value]))
  return message('D', int32(values.length).subarray(2), ...cells)
}

/** The rows among some replies. Null becomes an empty text. */
export function textRows(replies: readonly Buffer[]): string[][] {
  return replies
    .filter((reply) => typeOf(reply) === 'D')
    .map((row) => rowValues(row).map((value) => value?.toString() ?? ''))
}

/** Splits a stream into messages. */
export class MessageQueue {
  private chunks: Buffer[] = []
  private length = 0

  push(bytes: Buffer): void {
    this.chunks.push(bytes)
    this.length += bytes.length
  }

  /** The next message, if it is complete. A client's first message has no type. */
  peek(typeBytes: 0 | 1 = 1): Buffer | undefined {
    const head = this.first(typeBytes + 4)
    return head && this.first(typeBytes + Math.max(4, head.readUInt32BE(typeBytes)))
  }

  shift(typeBytes: 0 | 1 = 1): Buffer | undefined {
    const next = this.peek(typeBytes)
    if (next === undefined) return undefined
    this.length -= next.length
    if (this.chunks[0]!.length === next.length) this.chunks.shift()
    else this.chunks[0] = this.chunks[0]!.subarray(next.length)
    return next
  }

  private first(count: number): Buffer | undefined {
    if (this.length < count) return undefined
    if (this.chunks[0]!.length < count) this.chunks = [Buffer.concat(this.chunks)]
    return this.chunks[0]!.subarray(0, count)
  }
}

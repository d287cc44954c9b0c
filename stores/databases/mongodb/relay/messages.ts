/** Edits messages in place. Decoding and encoding a document would change the order of numeric keys. */
import { type Document, serialize } from 'bson'
import type { ReplySummary } from '../../../contract/statements.ts'
import { batchOf, errorOf, mongodbDecoder, OP_MSG } from '../../../../sim/protocols/mongodb.ts'
import { countOf, INJECTED_MESSAGE, summaryOfRow } from '../../relaying/requests.ts'

const FLAGS_AT = 16
const SECTIONS_AT = 20
const HAS_CHECKSUM = 1
const CHECKSUM_BYTES = 4
/** No driver repeats a command after this error, or takes the server for lost. */
const INTERRUPTED = { ok: 0, errmsg: INJECTED_MESSAGE, code: 11_601, codeName: 'Interrupted' }
/** The type and name of the array in which a handshake offers compression. */
const COMPRESSION_FIELD = Buffer.from('\x04compression\0')

function databaseField(name: string): Uint8Array {
  return serialize({ $db: name }).subarray(4, -1)
}

/** Undefined unless the result is certain to be a command for the database `to`. */
export function withDatabase(message: Buffer, from: string, to: string): Buffer | undefined {
  if (message.length <= SECTIONS_AT || message.readInt32LE(12) !== OP_MSG) return undefined
  const end = message.length - (message[FLAGS_AT]! & HAS_CHECKSUM ? CHECKSUM_BYTES : 0)
  let section = SECTIONS_AT
  while (section + 5 <= end && message[section] !== 0) section += 1 + message.readUInt32LE(section + 1)
  if (section + 5 > end) return undefined
  const size = message.readUInt32LE(section + 1)
  const [old, field] = [databaseField(from), databaseField(to)]
  // A DBRef has a field of the same name, but drivers add that of the command after the user's documents.
  const at = message.subarray(0, section + 1 + size).lastIndexOf(old)
  if (at < section + 5 || section + 1 + size > end) return undefined
  const edited = Buffer.concat([message.subarray(0, at), field, message.subarray(at + old.length, end)])
  edited.writeInt32LE(edited.length)
  edited.writeInt32LE(size + field.length - old.length, section + 1)
  edited[FLAGS_AT]! &= ~HAS_CHECKSUM
  return mongodbDecoder().push('client', edited)[0]?.document()['$db'] === to ? edited : undefined
}

/** Turns the offered algorithms into unknown ones, upon which both sides do without. */
export function withoutCompression(handshake: Buffer): Buffer {
  const start = handshake.indexOf(COMPRESSION_FIELD)
  if (start < 0) return handshake
  const rest = handshake
    .toString('latin1', start)
    .replaceAll(/(?<=\0)(?:zlib|zstd|snappy)(?=\0)/g, (name) => '-'.repeat(name.length))
  return Buffer.concat([handshake.subarray(0, start), Buffer.from(rest, 'latin1')])
}

export function errorReply(requestId: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(SECTIONS_AT + 1), serialize(INTERRUPTED)])
  for (const [at, value] of [bytes.length, 0, requestId, OP_MSG].entries()) bytes.writeInt32LE(value, 4 * at)
  return bytes
}

export function summarize(bytes: Buffer): ReplySummary | undefined {
  const reply = mongodbDecoder().push('server', bytes)[0]?.document() ?? {}
  const error = errorOf(reply)
  if (error !== undefined) return { text: `ERROR ${error.code}: ${error.errmsg}`, errorCode: String(error.code) }
  const documents: Document[] | undefined =
    batchOf(reply) ?? ('value' in reply ? [reply['value'] ?? []].flat() : undefined)
  if (documents === undefined) return { text: 'n' in reply ? countOf(reply['n'], 'document') : 'ok' }
  if (documents.length !== 1) return { text: countOf(documents.length, 'document'), rows: documents.length }
  // Nested fields are left out, as their names would not be found when credentials are masked.
  const fields = Object.entries(JSON.parse(JSON.stringify(documents[0])))
  return summaryOfRow(fields.map(([name, value]) => [name, JSON.stringify(value instanceof Object ? '…' : value)]))
}

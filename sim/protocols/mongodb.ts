import { deserialize, type DeserializeOptions, type Document } from 'bson'
import { Decoder, textOf } from './decoder.ts'

export const OP_MSG = 2013
const OP_REPLY = 1
const OP_QUERY = 2004
const MAX_MESSAGE_BYTES = 48_000_000
const HAS_CHECKSUM = 1
const MORE_TO_COME = 2
const ROUTINE =
  /^(?:hello|isMaster|ping|buildInfo|sasl\w+|endSessions|killCursors|_\w+|replSet(?:Heartbeat|UpdatePosition|GetRBID))$/i

export interface MongodbMessage {
  readonly id: number
  /** The id of the request, or of the previous reply in a stream of replies. */
  readonly responseTo: number
  /** The request expects no reply, or another reply follows. */
  readonly moreToCome: boolean
  /** Decodes the body, which is empty if it is invalid. */
  readonly document: (options?: DeserializeOptions) => Document
}

export interface MongodbCommand {
  readonly name: string
  readonly collection: string | undefined
  /** True for monitoring, authentication and replication commands. */
  readonly isRoutine: boolean
  /** Whether a transaction is open after this command. */
  readonly inTransaction: boolean
}

export function commandOf(body: Document): MongodbCommand {
  const [name = 'invalid command'] = Object.keys(body)
  const target: unknown = body[name === 'getMore' ? 'collection' : name]
  return {
    name,
    collection: typeof target === 'string' ? target : undefined,
    isRoutine: ROUTINE.test(name) || body['$db'] === 'local' || body['$db'] === 'config',
    inTransaction: body['autocommit'] === false && !name.endsWith('Transaction'),
  }
}

/** Finds the error in a reply. MongoDB reports failed writes inside an otherwise successful reply. */
export function errorOf(reply: Document): { code?: number; codeName?: string; errmsg?: string } | undefined {
  return 'errmsg' in reply ? reply : (reply['writeErrors']?.[0] ?? reply['writeConcernError'] ?? undefined)
}

/** The documents in the reply to a command that returns a cursor. */
export function batchOf(reply: Document): Document[] | undefined {
  const batch: unknown = reply['cursor']?.firstBatch ?? reply['cursor']?.nextBatch
  return Array.isArray(batch) ? batch : undefined
}

function int32(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
}

/** A document or section, which starts with its size. */
function sized(bytes: Uint8Array, at: number): Uint8Array {
  const size = int32(bytes, at)
  if (size < 5 || at + size > bytes.length) throw new RangeError('invalid size')
  return bytes.subarray(at, at + size)
}

function documentOf(operation: number, body: Uint8Array, options: DeserializeOptions): Document {
  // The two older operations are used only for the first handshake.
  if (operation !== OP_MSG)
    return deserialize(sized(body, operation === OP_REPLY ? 20 : body.indexOf(0, 4) + 9), options)
  let document: Document = {}
  const sequences = new Map<string, Document[]>()
  for (let at = 4; at < body.length - (body[0]! & HAS_CHECKSUM ? 4 : 0);) {
    const section = sized(body, at + 1)
    if (body[at] === 0) document = deserialize(section, options)
    else {
      const items: Document[] = []
      const nameEnd = section.indexOf(0, 4)
      for (let item = nameEnd + 1; item < section.length; item += int32(section, item))
        items.push(deserialize(sized(section, item), options))
      sequences.set(textOf(section.subarray(4, nameEnd)), items)
    }
    at += 1 + section.length
  }
  return { ...document, ...Object.fromEntries(sequences) }
}

/** Decodes MongoDB's wire protocol, without compression. */
export function mongodbDecoder(): Decoder<MongodbMessage> {
  return new Decoder<MongodbMessage>(function* (input, from) {
    const head = yield* input.bytes(16)
    const [length, operation] = [int32(head, 0), int32(head, 12)]
    if (length > MAX_MESSAGE_BYTES || (operation !== OP_MSG && operation !== (from === 'client' ? OP_QUERY : OP_REPLY)))
      throw new SyntaxError('invalid header')
    const body = yield* input.bytes(length - head.length)
    const document = (options?: DeserializeOptions): Document => {
      try {
        // JavaScript cannot compile every regular expression that MongoDB can.
        return documentOf(operation, body, { bsonRegExp: true, validation: { utf8: false }, ...options })
      } catch {
        return {}
      }
    }
    return {
      id: int32(head, 4),
      responseTo: int32(head, 8),
      moreToCome: operation === OP_MSG && (body[0]! & MORE_TO_COME) !== 0,
      document,
    }
  })
}

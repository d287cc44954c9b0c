import type { PlainData, Tagged } from '../machine/machine.ts'
import type { Schema } from '../machine/protocol.ts'
import { crc32 } from './checksum.ts'
import { DecodeError, decodePlain, encodePlain } from './encoding.ts'
import { schemaWords } from '../validation/schema-words.ts'

export const CHECKSUM_BYTES = 4

/** Encodes a message for the wire: a four-byte checksum, followed by the encoded message. */
export function encodeFrame(message: PlainData): Uint8Array {
  const body = encodePlain(message)
  const frame = new Uint8Array(CHECKSUM_BYTES + body.length)
  new DataView(frame.buffer).setUint32(0, crc32(body))
  frame.set(body, CHECKSUM_BYTES)
  return frame
}

export type Decoded = { readonly ok: true; readonly message: Tagged } | { readonly ok: false; readonly reason: string }

/** Decodes a frame and validates it against its type's schema. Returns a reason for invalid input, without throwing. */
export function decodeFrame(frame: Uint8Array, schemaOf: (type: string) => Schema<any> | undefined): Decoded {
  if (frame.length < CHECKSUM_BYTES) return { ok: false, reason: 'too short for a frame' }
  const body = frame.subarray(CHECKSUM_BYTES)
  const expected = new DataView(frame.buffer, frame.byteOffset).getUint32(0)
  if (crc32(body) !== expected) return { ok: false, reason: 'checksum does not fit' }
  return decodeMessage(body, schemaOf)
}

/** Like `decodeFrame`, for a message without a checksum whose integrity has already been verified. */
export function decodeMessage(body: Uint8Array, schemaOf: (type: string) => Schema<any> | undefined): Decoded {
  let value: unknown
  try {
    value = decodePlain(body)
  } catch (error) {
    if (error instanceof DecodeError) return { ok: false, reason: error.message }
    throw error
  }
  if (typeof value !== 'object' || value === null || typeof (value as { type?: unknown }).type !== 'string') {
    return { ok: false, reason: 'not a message' }
  }
  const message = value as Tagged
  return applySchema(message, schemaOf(message.type))
}

/** Returns what the schema makes of a decoded message. */
export function applySchema(message: Tagged, schema: Schema<any> | undefined): Decoded {
  if (schema === undefined) return { ok: true, message }
  const parsed = schema.safeParse(message)
  return parsed.success
    ? { ok: true, message: parsed.data }
    : { ok: false, reason: `not a ${message.type}: ${schemaWords(parsed.error)}` }
}

/**
 * HTTP/2 frames (RFC 9113). Both ends of a connection are always simulated, so header blocks use only HPACK's plain
 * literals (RFC 7541, section 6.2.2), and are never split.
 */
import { Decoder, integerOf, textOf } from './decoder.ts'
import type { HttpHeaders } from './http.ts'
import { concatBytes } from '../encoding/bytes.ts'

export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
export const FrameType = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goaway: 7, windowUpdate: 8 } as const
export const Flag = { endStream: 1, ack: 1, endHeaders: 4 } as const
/** The names of the errors, indexed by error code. */
export const ERROR_NAMES: readonly string[] =
  `NO_ERROR PROTOCOL_ERROR INTERNAL_ERROR FLOW_CONTROL_ERROR SETTINGS_TIMEOUT
  STREAM_CLOSED FRAME_SIZE_ERROR REFUSED_STREAM CANCEL COMPRESSION_ERROR CONNECT_ERROR ENHANCE_YOUR_CALM
  INADEQUATE_SECURITY HTTP_1_1_REQUIRED`.split(/\s+/)

export interface Frame {
  readonly type: number
  readonly flags: number
  readonly stream: number
  readonly payload: Uint8Array
  readonly headers: HttpHeaders
}

export function http2Decoder(): Decoder<Frame> {
  return new Decoder<Frame>(function* (input, from) {
    const isFirst = input.offset === 0
    if (isFirst && from === 'client')
      for (const letter of PREFACE) if (textOf(yield* input.bytes(1)) !== letter) throw new RangeError('no preface')
    const head = yield* input.bytes(9)
    const [type, flags, stream] = [head[3]!, head[4]!, integerOf(head.subarray(5))]
    if (isFirst && (type !== FrameType.settings || stream !== 0)) throw new RangeError('no settings')
    const payload = yield* input.bytes(integerOf(head.subarray(0, 3)))
    return { type, flags, stream, payload, headers: type === FrameType.headers ? decodeHeaders(payload) : [] }
  })
}

export function encodeFrame(type: number, flags: number, stream: number, payload: Uint8Array): Uint8Array {
  return concatBytes([uint32(payload.length).subarray(1), Uint8Array.of(type, flags), uint32(stream), payload])
}

export function uint32(value: number): Uint8Array {
  return Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value)
}

export function encodeHeaders(headers: HttpHeaders): Uint8Array {
  const bytes: number[] = []
  for (const pair of headers) {
    bytes.push(0)
    for (const text of pair) {
      bytes.push(Math.min(text.length, 127))
      for (let rest = text.length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7)
        bytes.push(rest < 128 ? rest : (rest & 127) | 128)
      for (let index = 0; index < text.length; index++) bytes.push(text.charCodeAt(index))
    }
  }
  return Uint8Array.from(bytes)
}

function decodeHeaders(bytes: Uint8Array): HttpHeaders {
  let offset = 0
  const next = (max = 255): number => {
    if (!(bytes[offset]! <= max)) throw new RangeError('not a plain literal')
    return bytes[offset++]!
  }
  const readText = (): string => {
    let length = next(127)
    for (let scale = 1, byte = length + 1; byte > 127; scale *= 128) length += ((byte = next()) & 127) * scale
    let text = ''
    while (text.length < length) text += String.fromCharCode(next())
    return text
  }
  const headers: [string, string][] = []
  while (offset < bytes.length) {
    next(0)
    headers.push([readText(), readText()])
  }
  return headers
}

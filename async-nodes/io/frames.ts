/** Writes the handshake and the frames of WebSocket (RFC 6455). `sim/protocols/http.ts` reads them. */
import { createHash } from 'node:crypto'
import type { Side } from '../../sim/protocols/decoder.ts'

/** `data` is reserved in the standard. Here it carries plain data between roles. */
export const Opcode = { text: 1, binary: 2, data: 3, close: 8, ping: 9, pong: 10 } as const
export const CloseCode = { normal: 1000, goingAway: 1001, none: 1005, abnormal: 1006 } as const

const ACCEPT_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'
/** A random key and mask only protect against proxies, so both are zeros. */
const KEY = Buffer.alloc(16).toString('base64')
const MASK_BYTES = 4
const FINAL_FRAME = 0x80
const MASKED = 0x80
const MAX_SHORT_LENGTH = 125
const HAS_16_BIT_LENGTH = 126
const HAS_64_BIT_LENGTH = 127

export function encodeHead(lines: readonly string[]): Buffer {
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1')
}

export function encodeUpgradeRequest(url: URL, headers: readonly string[]): Uint8Array {
  return encodeHead([
    `GET ${url.pathname}${url.search} HTTP/1.1`,
    `host: ${url.host}`,
    'connection: upgrade',
    'upgrade: websocket',
    `sec-websocket-key: ${KEY}`,
    'sec-websocket-version: 13',
    ...headers,
  ])
}

export function encodeUpgradeResponse(key: string, protocol: string): Uint8Array {
  const accept = createHash('sha1')
    .update(key + ACCEPT_GUID)
    .digest('base64')
  return encodeHead([
    'HTTP/1.1 101 Switching Protocols',
    'connection: upgrade',
    'upgrade: websocket',
    `sec-websocket-accept: ${accept}`,
    ...(protocol === '' ? [] : [`sec-websocket-protocol: ${protocol}`]),
  ])
}

export function encodeFrame(from: Side, opcode: number, payload: Uint8Array): Uint8Array {
  const { length } = payload
  const lengthBytes = length <= MAX_SHORT_LENGTH ? 0 : length <= 0xffff ? 2 : 8
  const headBytes = 2 + lengthBytes + (from === 'client' ? MASK_BYTES : 0)
  const frame = new Uint8Array(headBytes + length)
  const lengthField = lengthBytes === 0 ? length : lengthBytes === 2 ? HAS_16_BIT_LENGTH : HAS_64_BIT_LENGTH
  frame[0] = FINAL_FRAME | opcode
  frame[1] = (from === 'client' ? MASKED : 0) | lengthField
  if (lengthBytes === 2) new DataView(frame.buffer).setUint16(2, length)
  if (lengthBytes === 8) new DataView(frame.buffer).setBigUint64(2, BigInt(length))
  frame.set(payload, headBytes)
  return frame
}

export function encodeClose(code: number | undefined, reason: string): Uint8Array {
  if (code === undefined) return new Uint8Array(0)
  return Buffer.concat([Uint8Array.of(code >> 8, code & 0xff), Buffer.from(reason)])
}

import { Decompress, inflateSync } from 'fflate'
import { type Decoded, integerOf } from '../../sim/protocols/decoder.ts'
import { headerOf, type HttpHeaders, type HttpMessage } from '../../sim/protocols/http.ts'
import { plural } from '../text/words.ts'
import { type Exchange, MAX_PAYLOAD_BYTES, type Part, payloadOf, payloadText, spanOf } from './exchange.ts'
import { isSecretName } from '../../sim/secrets/policy.ts'
import { FENCING_TOKEN, type Secrets } from './secrets.ts'
import { concatBytes } from '../../sim/encoding/bytes.ts'

const CONTROL_FRAMES: Readonly<Record<number, string>> = { 8: ' close', 9: ' ping', 10: ' pong' }
/** The four bytes that a sender removes (RFC 7692), and an empty final block. */
const DEFLATE_TAIL = Uint8Array.of(0, 0, 255, 255, 3, 0)
const DEFLATE_WINDOW_BYTES = 32_768

/** The user's own descriptions of binary payloads, by their bytes joined with commas. */
export type PayloadTexts = ReadonlyMap<string, string>

export function httpExchanges(
  messages: readonly Decoded<HttpMessage>[],
  secrets: Secrets,
  texts?: PayloadTexts,
): readonly Exchange[] {
  const exchanges: Exchange[] = []
  const pending: Exchange[] = []
  const inflate = { client: frameInflater(), server: frameInflater() }
  for (const message of messages) {
    if (message.type === 'websocket') {
      const { opcode } = message
      const body = message.isCompressed ? inflate[message.from](message.body) : message.body
      const hasCode = opcode === 8 && body.length >= 2
      const described = opcode === 2 ? texts?.get(body.join()) : undefined
      const preview = hasCode
        ? `${integerOf(body.subarray(0, 2))} ${payloadText(body.subarray(2))}`
        : (described ?? payloadText(body))
      const title = `WebSocket${CONTROL_FRAMES[opcode] ?? ''}`
      const request: Part = {
        ...spanOf(message),
        type: opcode === 8 ? 'close-frame' : opcode < 8 ? 'frame' : undefined,
        title,
        ...(opcode === 2 && described === undefined
          ? payloadOf(body, 'Message')
          : { preview, details: [['Message', preview]] }),
      }
      exchanges.push({ kind: 'message', request, isRoutine: opcode > 8 })
      continue
    }
    const isRequest = message.type === 'request'
    const name = isRequest ? 'Request' : 'Response'
    const preview = texts?.get(message.body.join()) ?? bodyText(message.body, message.headers)
    const part: Part = {
      ...spanOf(message),
      ...(isRequest ? { path: message.path } : { status: message.status }),
      title: isRequest ? `${message.method} ${message.path}` : `${message.status} ${message.statusText}`.trim(),
      // Express repeats the status text as the body.
      preview: !isRequest && preview === message.statusText ? '' : preview,
      details: [
        [`${name} body`, preview],
        [`${name} headers`, message.headers.map(([key, value]) => `${key}: ${masked(key, value, secrets)}`).join('\n')],
      ],
    }
    if (!isRequest && pending.length > 0) pending.shift()!.response = part
    else exchanges.push({ kind: isRequest ? 'request' : 'message', request: part })
    if (isRequest) pending.push(exchanges.at(-1)!)
  }
  return exchanges
}

export function masked(name: string, value: string, secrets: Secrets): string {
  if (name === 'cookie' || name === 'set-cookie')
    return value.replace(name === 'cookie' ? /(?<==)[^;]+/g : /(?<==)[^;]+/, (cookie) => secrets.mask(cookie))
  if (FENCING_TOKEN.test(`${name}: ${value}`)) return value
  const isKey = name.endsWith('-key') && !/idempoten|^sec-websocket/.test(name)
  return isKey || isSecretName(name) ? secrets.mask(value) : value
}

export function bodyText(body: Uint8Array, headers: HttpHeaders): string {
  const plain = decompress(body, headers, MAX_PAYLOAD_BYTES)
  return plain === undefined ? `<${plural(body.length, 'byte')}, ${encodingOf(headers)}>` : payloadText(plain)
}

/** The body may be unfinished. Of a compressed one, `maxBytes` are read. Undefined if it cannot be decompressed. */
export function decompress(body: Uint8Array, headers: HttpHeaders, maxBytes = body.length): Uint8Array | undefined {
  const encoding = encodingOf(headers)
  if (encoding === 'identity' || body.length === 0) return body
  if (encoding !== 'gzip' && encoding !== 'deflate') return undefined
  try {
    const parts: Uint8Array[] = []
    new Decompress((part) => void parts.push(part)).push(body.subarray(0, maxBytes))
    return concatBytes(parts)
  } catch {
    return undefined
  }
}

function encodingOf(headers: HttpHeaders): string {
  return headerOf(headers, 'content-encoding')?.toLowerCase() ?? 'identity'
}

/** A compressed message may refer to the earlier messages of its sender. */
function frameInflater(): (body: Uint8Array) => Uint8Array {
  let dictionary: Uint8Array = new Uint8Array(0)
  return (body) => {
    try {
      const bytes = inflateSync(concatBytes([body, DEFLATE_TAIL]), { dictionary })
      dictionary = concatBytes([dictionary, bytes]).subarray(-DEFLATE_WINDOW_BYTES)
      return bytes
    } catch {
      return body
    }
  }
}

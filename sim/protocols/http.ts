import { asciiCase, Decoder, type Input, integerOf, type Parsing } from './decoder.ts'
import { isInterim, readRequestLine, readStatusLine } from './http-lines.ts'
import { concatBytes } from '../encoding/bytes.ts'

/** Names are in lower case. */
export type HttpHeaders = readonly (readonly [name: string, value: string])[]

type Head = { readonly headers: HttpHeaders } & (
  | { readonly type: 'request'; readonly method: string; readonly path: string }
  | { readonly type: 'response'; readonly status: number; readonly statusText: string }
)

interface WebSocketHead {
  readonly type: 'websocket'
  readonly opcode: number
  readonly isCompressed: boolean
}

/** `body` has no chunk framing or WebSocket mask, but may be compressed. */
export type HttpMessage = (Head | WebSocketHead) & { readonly body: Uint8Array }

/** A WebSocket message whose last frame has not arrived. */
interface Fragments {
  head?: WebSocketHead
  readonly parts: Uint8Array[]
}

export function headerOf(headers: HttpHeaders, name: string): string | undefined {
  return headers.find(([other]) => other === name)?.[1]
}

/** Decodes HTTP/1.x (RFC 9112), and WebSocket (RFC 6455) after an upgrade. Interim responses are skipped. */
export function httpDecoder(): Decoder<HttpMessage> {
  const methods: string[] = []
  const fragments = { client: { parts: [] }, server: { parts: [] } }
  let upgrade: string | undefined
  return new Decoder<HttpMessage>(function* (input, from) {
    if (upgrade === 'websocket') return yield* readFrame(input, fragments[from])
    if (upgrade !== undefined) throw new SyntaxError('upgraded to an unknown protocol')
    const line = yield* input.line()
    if (line === '') return undefined
    if (from === 'client') {
      const request = readRequestLine(line)
      if (request === undefined) throw new SyntaxError('invalid request line')
      const { method, target: path } = request
      methods.push(method)
      return yield* readBody(input, { type: 'request', method, path, headers: yield* readHeaders(input) })
    }
    const statusLine = readStatusLine(line)
    if (statusLine === undefined) throw new SyntaxError('invalid status line')
    const { status, statusText } = statusLine
    const head: Head = { type: 'response', status, statusText, headers: yield* readHeaders(input) }
    if (status === 101) upgrade = asciiCase(headerOf(head.headers, 'upgrade') ?? '', 'lower')
    else if (isInterim(status)) return undefined
    const isEmpty = methods.shift() === 'HEAD' || [101, 204, 304].includes(status)
    return isEmpty ? { ...head, body: concatBytes([]) } : yield* readBody(input, head)
  })
}

function* readHeaders(input: Input): Parsing<HttpHeaders> {
  const headers: [string, string][] = []
  for (let line = yield* input.line(); line !== ''; line = yield* input.line()) {
    const colon = line.indexOf(':')
    if (colon < 1) throw new SyntaxError('invalid header')
    headers.push([asciiCase(line.slice(0, colon), 'lower'), line.slice(colon + 1).trim()])
  }
  return headers
}

function* readBody(input: Input<HttpMessage>, head: Head): Parsing<HttpMessage> {
  const parts: Uint8Array[] = []
  input.partial = () => ({ body: concatBytes(parts), ...head })
  const length = headerOf(head.headers, 'content-length')
  if (/\bchunked$/i.test(headerOf(head.headers, 'transfer-encoding') ?? '')) {
    for (;;) {
      const size = Number.parseInt(yield* input.line(), 16)
      if (!(size >= 0)) throw new SyntaxError('invalid chunk size')
      if (size === 0) break
      yield* input.collect(size, parts)
      yield* input.line()
    }
    yield* readHeaders(input)
  } else if (length !== undefined) {
    if (!/^\d+$/.test(length)) throw new SyntaxError('invalid content length')
    yield* input.collect(Number(length), parts)
  } else if (head.type === 'response') yield* input.collect(Infinity, parts)
  return input.partial()
}

function* readFrame(input: Input, fragments: Fragments): Parsing<HttpMessage | undefined> {
  const [first = 0, second = 0] = yield* input.bytes(2)
  const size = second & 0x7f
  const length = size < 126 ? size : integerOf(yield* input.bytes(size === 126 ? 2 : 8))
  const mask = yield* input.bytes(second & 0x80 ? 4 : 0)
  const masked = yield* input.bytes(length)
  const body = integerOf(mask) === 0 ? masked : masked.map((byte, index) => byte ^ mask[index % 4]!)
  const head: WebSocketHead = { type: 'websocket', opcode: first & 0x0f, isCompressed: (first & 0x40) !== 0 }
  // A control frame may arrive between the fragments of a message.
  if (head.opcode >= 8) return { ...head, body }
  if (head.opcode !== 0) fragments.head = head
  fragments.parts.push(body)
  return first & 0x80 ? { ...(fragments.head ?? head), body: concatBytes(fragments.parts.splice(0)) } : undefined
}

import type { IncomingMessage } from 'node:http'
import { schemaWords } from '../schema-words.ts'
import type { HttpAnswer, HttpRoute } from './routes.ts'

export type Body = { readonly ok: true; readonly body: unknown } | { readonly ok: false; readonly answer: HttpAnswer }

const QUOTE = 0x22
const BACKSLASH = 0x5c

/** The total size of all request bodies being received, and its limit. */
export interface BodyBytes {
  held: number
  readonly most: number
}

/** Reads and validates a request body within the size limits. Never rejects. */
export async function bodyOf(
  request: IncomingMessage,
  route: Pick<HttpRoute, 'body' | 'mostBytesBesideTexts'>,
  mostBytes: number,
  all: BodyBytes,
): Promise<Body> {
  const announced = Number(request.headers['content-length'] ?? 0)
  if (announced > mostBytes) return tooLarge(mostBytes)
  const content = await contentOf(request, mostBytes, all)
  if (!Buffer.isBuffer(content)) return content
  if (route.body === undefined) {
    return content.length === 0 ? { ok: true, body: undefined } : refused(400, 'this request must not have a body')
  }
  if (route.body === 'bytes') return { ok: true, body: new Uint8Array(content) }
  const { mostBytesBesideTexts = Infinity } = route
  return exceedsOutsideStrings(content, mostBytesBesideTexts)
    ? refused(413, `a JSON body may have at most ${mostBytesBesideTexts} bytes outside its strings`)
    : fromJson(content, route.body)
}

/** Collects the body, or returns an error as soon as a limit is exceeded, leaving the rest unread. */
function contentOf(request: IncomingMessage, mostBytes: number, all: BodyBytes): Promise<Buffer | Body> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const settle = (result: Buffer | Body): void => {
      request.off('data', take)
      all.held -= bytes
      bytes = 0
      resolve(result)
    }
    const take = (chunk: Buffer): void => {
      bytes += chunk.length
      all.held += chunk.length
      if (bytes > mostBytes) settle(tooLarge(mostBytes))
      else if (all.held > all.most) settle(refused(503, 'too much request data is in flight; try again'))
      else chunks.push(chunk)
    }
    request.on('data', take)
    request.once('end', () => settle(Buffer.concat(chunks)))
    request.once('close', () => settle(refused(400, 'the request ended early')))
    request.on('error', () => undefined)
  })
}

/** How much of a rejected request is drained. Most clients read no response until they have finished sending. */
const MAX_DRAIN_BYTES = 256 * 1024 * 1024

/** Drains and discards the rest of a request, up to a limit. */
export function passOver(request: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    let bytes = 0
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes > MAX_DRAIN_BYTES) resolve()
    })
    request.once('end', resolve)
    request.once('close', resolve)
  })
}

function exceedsOutsideStrings(json: Buffer, mostBytes: number): boolean {
  if (json.length <= mostBytes) return false
  let bytes = 0
  let isText = false
  for (let index = 0; index < json.length && bytes <= mostBytes; index++) {
    const byte = json[index]
    if (byte === QUOTE) isText = !isText
    else if (!isText) bytes++
    else if (byte === BACKSLASH) index++
  }
  return bytes > mostBytes
}

function fromJson(content: Buffer, schema: Exclude<HttpRoute['body'], 'bytes' | undefined>): Body {
  let value: unknown
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(content))
  } catch {
    return refused(400, 'the body is not valid JSON')
  }
  const parsed = schema.safeParse(value)
  return parsed.success
    ? { ok: true, body: parsed.data }
    : refused(400, `invalid request body: ${schemaWords(parsed.error)}`)
}

function tooLarge(mostBytes: number): Body {
  return refused(413, `the body must have at most ${mostBytes} bytes`)
}

function refused(status: number, error: string): Body {
  return { ok: false, answer: { status, body: { error } } }
}

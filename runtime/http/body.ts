import type { IncomingMessage } from 'node:http'
import {
  type Body,
  NOT_JSON,
  parseJsonBody,
  refuseBody,
  tooLarge,
  UNWANTED_BODY,
} from '../../nodes/system/http/body.ts'
import type { HttpRoute } from './routes.ts'

/** It keeps a byte order mark, so that the text is what a simulated client would send. */
const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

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
  if (route.body === undefined) return content.length === 0 ? { ok: true, body: undefined } : UNWANTED_BODY
  if (route.body === 'bytes') return { ok: true, body: new Uint8Array(content) }
  const text = textOf(content)
  if (text === undefined) return NOT_JSON
  return parseJsonBody(text, route.body, { maxBytesBesideTexts: route.mostBytesBesideTexts })
}

/** Undefined if the bytes are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return UTF8.decode(bytes)
  } catch {
    return undefined
  }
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
      else if (all.held > all.most) settle(refuseBody(503, 'too much request data is in flight; try again'))
      else chunks.push(chunk)
    }
    request.on('data', take)
    request.once('end', () => settle(Buffer.concat(chunks)))
    request.once('close', () => settle(refuseBody(400, 'the request ended early')))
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

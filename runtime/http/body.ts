import type { IncomingMessage, ServerResponse } from 'node:http'
import {
  type Body,
  NOT_JSON,
  parseJsonBody,
  refuseBody,
  tooLarge,
  UNWANTED_BODY,
} from '../../nodes/system/http/body.ts'
import type { Allowance } from './admission.ts'
import type { HttpRoute } from './routes.ts'

/** It keeps a byte order mark, so that the text is what a simulated client would send. */
const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** A server may allow hours for a request, and a dead client must not hold its allowance for that long. */
const MAX_SILENCE_MS = 30_000
const MAX_DRAIN_MS = 60_000

const STALLED: Body = refuseBody(408, 'the request was not received in time')
const ENDED_EARLY: Body = refuseBody(400, 'the request ended early')
const OVERLOADED: Body = refuseBody(503, 'too much request data is in flight; try again')

/** Reads and validates a request body. One with a stated length is admitted or refused unread. Never rejects. */
export async function bodyOf(
  response: ServerResponse,
  route: Pick<HttpRoute, 'body' | 'mostBytesBesideTexts'>,
  mostBytes: number,
  allowance: Allowance,
): Promise<Body> {
  const request = response.req
  const announced = Number(request.headers['content-length'] ?? 0)
  if (announced > mostBytes) return tooLarge(mostBytes)
  if (!allowance.growTo(announced)) return OVERLOADED
  inviteBody(response)
  const content = await contentOf(request, mostBytes, allowance)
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

/** A client that has sent `Expect: 100-continue` waits for this, so it never uploads a body that is refused. */
export function inviteBody(response: ServerResponse): void {
  const { headers, httpVersion } = response.req
  if (headers.expect !== undefined && httpVersion === '1.1') response.writeContinue()
}

/** Collects the body, or returns an error as soon as a limit is exceeded, leaving the rest unread. */
function contentOf(request: IncomingMessage, mostBytes: number, allowance: Allowance): Promise<Buffer | Body> {
  // The client may have hung up while it was being authenticated, and no event would follow.
  if (request.destroyed) return Promise.resolve(ENDED_EARLY)
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const silence = setTimeout(() => settle(STALLED), MAX_SILENCE_MS).unref()
    const settle = (result: Buffer | Body): void => {
      request.off('data', take)
      clearTimeout(silence)
      chunks.length = 0
      resolve(result)
    }
    const take = (chunk: Buffer): void => {
      silence.refresh()
      bytes += chunk.length
      if (bytes > mostBytes) settle(tooLarge(mostBytes))
      else if (!allowance.growTo(bytes)) settle(OVERLOADED)
      else chunks.push(chunk)
    }
    request.on('data', take)
    request.once('end', () => settle(Buffer.concat(chunks)))
    request.once('close', () => settle(ENDED_EARLY))
    request.on('error', () => undefined)
  })
}

/** Discards the rest of a refused request, because most clients read no response until they have finished sending. */
export function passOver(request: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    const late = setTimeout(resolve, MAX_DRAIN_MS).unref()
    const finish = (): void => {
      clearTimeout(late)
      resolve()
    }
    request.once('end', finish)
    request.once('close', finish)
    request.resume()
  })
}

/** HTTP as messages, which are the same in simulation and in production. */
import type { Tagged } from '../../../sim/machine/machine.ts'
import { protocol, type Protocol, type Schema } from '../../../sim/machine/protocol.ts'

export type HttpHeaders = { readonly [name: string]: string }

export type HttpRequest = {
  readonly method: string
  /** The path with its query, percent-encoded: `/jobs/a%20b?wait=1`. */
  readonly path: string
  readonly headers?: HttpHeaders
  readonly body?: string
}

export type HttpResponse = { readonly status: number; readonly headers?: HttpHeaders; readonly body?: string }

export type HttpMessage =
  | { readonly type: 'http/request'; readonly id: number; readonly request: HttpRequest }
  | { readonly type: 'http/response'; readonly id: number; readonly response: HttpResponse }
  /** No response came. `code` is that of Node.js, such as `ECONNRESET`. */
  | { readonly type: 'http/error'; readonly id: number; readonly code: string }
  /** The client has hung up. */
  | { readonly type: 'http/withdraw'; readonly id: number }

/** The errors after which a request has certainly not reached its server. */
export const NOT_SENT_CODES: ReadonlySet<string> = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN'])

/** The shortest wait that the header can express. An election or a full queue is often over by then. */
export const RETRY_AFTER_SECONDS = '1'

/** A response with a value as JSON. */
export function json(status: number, value: unknown, headers: HttpHeaders = {}): HttpResponse {
  return { status, headers: { 'content-type': 'application/json', ...headers }, body: `${JSON.stringify(value)}\n` }
}

export function problem(status: number, error: string, headers?: HttpHeaders): HttpResponse {
  return json(status, { error }, headers)
}

type Fields = Readonly<Record<string, unknown>>

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null
}

function hasHeadersAndBody({ headers = {}, body = '' }: Fields): boolean {
  const hasTexts = isRecord(headers) && Object.values(headers).every((value) => typeof value === 'string')
  return hasTexts && typeof body === 'string'
}

export function isHttpRequest(value: unknown): value is HttpRequest {
  if (!isRecord(value)) return false
  return typeof value['method'] === 'string' && typeof value['path'] === 'string' && hasHeadersAndBody(value)
}

export function isHttpResponse(value: unknown): value is HttpResponse {
  if (!isRecord(value)) return false
  const { status } = value
  const hasStatus = typeof status === 'number' && Number.isInteger(status) && status >= 200 && status <= 599
  return hasStatus && hasHeadersAndBody(value)
}

/** These schemas do without zod, which every worker of a sweep would otherwise have to load. */
function schemaOf<Message extends Tagged>(expected: string, fits: (fields: Fields) => boolean): Schema<Message> {
  return {
    safeParse: (value) =>
      isRecord(value) && Number.isSafeInteger(value['id']) && fits(value)
        ? { success: true, data: value as unknown as Message }
        : { success: false, error: { message: `expected an id and ${expected}` } },
  }
}

const identity = ({ id }: { readonly id: number }): number => id

export const HTTP_PROTOCOL: Protocol<HttpMessage> = protocol<HttpMessage>({
  'http/request': {
    transport: 'stream',
    open: true,
    identity,
    schema: schemaOf('a request with a method, a path and a body of text', ({ request }) => isHttpRequest(request)),
  },
  'http/response': {
    transport: 'stream',
    identity,
    schema: schemaOf('a response with a status and a body of text', ({ response }) => isHttpResponse(response)),
  },
  'http/error': { transport: 'stream', identity, schema: schemaOf('a code', ({ code }) => typeof code === 'string') },
  'http/withdraw': { transport: 'local' },
})

import { isLoopback } from './connections.ts'
import type { Asked } from './exchange.ts'

/** A request that is simple enough for the fast path of `fetch`. */
export interface PlainRequest {
  readonly url: string
  readonly asked: Asked
  readonly signal: AbortSignal | undefined
}

const KNOWN = new Set(['method', 'headers', 'body', 'signal'])
const METHODS = new Set(['DELETE', 'GET', 'HEAD', 'OPTIONS', 'PATCH', 'POST', 'PUT'])
/** Headers that change the behavior of `fetch` or of the connection, and so rule out the fast path. */
const SPECIAL =
  /^(?:accept-encoding|connection|content-length|expect|host|if-.*|keep-alive|range|sec-.*|transfer-encoding|upgrade)$/i
const NAME = /^[\w!#$%&'*+.^`|~-]+$/
const VALUE = /^[!-~](?:[ -~]*[!-~])?$/

/** The "bad ports" that the Fetch standard blocks. */
const FORBIDDEN_PORTS = new Set(
  [
    '1 7 9 11 13 15 17 19 20 21 22 23 25 37 42 43 53 69 77 79 87 95 101 102 103 104 109 110 111 113 115 117 119 123 135',
    '137 139 143 161 179 389 427 465 512 513 514 515 526 530 531 532 540 548 554 556 563 587 601 636 989 990 993 995',
    '1719 1720 1723 2049 3659 4045 4190 5060 5061 6000 6566 6665 6666 6667 6668 6669 6679 6697 10080',
  ].flatMap((line) => line.split(' ')),
)

/** Returns undefined for a request that is invalid or too complex, which is left to Node's `fetch`. */
export function plainRequestOf(input: unknown, init: unknown): PlainRequest | undefined {
  const url = urlOf(input)
  if (url === undefined || !isPlainObject(init)) return undefined
  for (const name of Reflect.ownKeys(init)) if (!KNOWN.has(name as string)) return undefined
  const { method = 'GET', headers: given = {}, body = null, signal = null } = init
  const isOfText = typeof body === 'string'
  if (typeof method !== 'string' || !METHODS.has(method)) return undefined
  if (signal !== null && !(signal instanceof AbortSignal)) return undefined
  if (body !== null && !isOfText && !(body instanceof Uint8Array)) return undefined
  if (body !== null && (method === 'GET' || method === 'HEAD')) return undefined
  const headers = headersOf(given, isOfText, isLoopback(url.hostname))
  if (headers === undefined) return undefined
  const asked = {
    host: url.host,
    path: url.pathname + url.search,
    method,
    headers,
    body: isOfText ? Buffer.from(body) : body === null ? undefined : Uint8Array.from(body as Uint8Array),
  }
  return { url: url.href, asked, signal: signal ?? undefined }
}

function urlOf(input: unknown): URL | undefined {
  if (typeof input !== 'string' && !(input instanceof URL)) return undefined
  let url
  try {
    url = new URL(input)
  } catch {
    return undefined
  }
  const isPlain = url.protocol === 'http:' && url.username === '' && url.password === '' && !url.href.endsWith('?')
  if (!isPlain || FORBIDDEN_PORTS.has(url.port)) return undefined
  url.hash = ''
  return url
}

/** Accepts plain objects from any realm. */
function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false
  const prototype = Object.getPrototypeOf(value) as object | null
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

/**
 * Returns the given headers plus the defaults of `fetch`, in Node's order, or undefined if the fast path cannot be
 * used.
 */
function headersOf(given: unknown, isOfText: boolean, isOwnHost: boolean): readonly string[] | undefined {
  if (!isPlainObject(given)) return undefined
  const headers: string[] = []
  const names = new Set<string>()
  for (const name of Reflect.ownKeys(given)) {
    const value = given[name as string]
    if (typeof name !== 'string' || typeof value !== 'string') return undefined
    const known = name.toLowerCase()
    if (!NAME.test(name) || !VALUE.test(value) || SPECIAL.test(name) || names.has(known)) return undefined
    names.add(known)
    headers.push(name, value)
  }
  const add = (name: string, value: string): void => {
    if (!names.has(name)) headers.push(name, value)
  }
  if (isOfText) add('content-type', 'text/plain;charset=UTF-8')
  add('accept', '*/*')
  add('accept-language', '*')
  if (isOwnHost) headers.push('sec-fetch-mode', 'cors')
  add('user-agent', 'node')
  headers.push('accept-encoding', 'gzip, deflate')
  return headers
}

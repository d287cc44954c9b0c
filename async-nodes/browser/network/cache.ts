import type { Millis } from '../../../sim/machine/machine.ts'
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import { listValues, requestHeader, type TabRequest } from './messages.ts'

export interface StoredResponse {
  readonly head: Head
  readonly body: Buffer
}

interface Entry extends StoredResponse {
  readonly request: TabRequest
  readonly freshUntilMs: Millis
  /** Until then, `stale-while-revalidate` lets the cache serve it and fetch a newer one meanwhile. */
  readonly usableUntilMs: Millis
}

export interface CacheHit extends StoredResponse {
  readonly isStale: boolean
}

const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])
const METHODS_WITH_ENTRY = new Set(['GET', 'HEAD', 'PUT', 'PATCH', 'DELETE'])
/** These answer only a request for a range, a condition or a login, so they cannot serve another. */
const UNSTORED_STATUSES = new Set([206, 304, 401, 407])
/** A request with one of these goes to the server, whatever the cache has. */
const BYPASSING_HEADER = /^(?:if-|range$)/

/**
 * The HTTP cache of a profile. It serves responses within their lifetime. Revalidation would give the same data. The
 * requests that it is given have their `cookie` header, by which a response can vary.
 */
export class HttpCache {
  private readonly entries = new Map<string, Entry>()
  /** The addresses for which Chromium has an entry. It also stores the responses that it must revalidate. */
  private readonly keys = new Set<string>()

  has(request: TabRequest): boolean {
    return this.keys.has(cacheKeyOf(request))
  }

  find(request: TabRequest, nowMs: Millis): CacheHit | undefined {
    const entry = this.entries.get(cacheKeyOf(request))
    if (entry === undefined || request.method !== 'GET' || !opensEntry(request) || mustValidate(request))
      return undefined
    const varying = listValues(entry.head, 'vary').flatMap((names) => names.toLowerCase().split(/\s*,\s*/))
    const isSame = (name: string): boolean => requestHeader(request, name) === requestHeader(entry.request, name)
    const matches = varying.every((name) => name !== '*' && isSame(name))
    return matches && nowMs < entry.usableUntilMs ? { ...entry, isStale: nowMs >= entry.freshUntilMs } : undefined
  }

  clear(origin: string): void {
    for (const key of this.keys) if (key.startsWith(`${origin}/`)) this.delete(key)
  }

  /** Takes the head of each response from a server. Returns a function that stores the body, if it can be reused. */
  prepare(request: TabRequest, head: Head, nowMs: Millis): ((body: Buffer) => void) | undefined {
    const key = cacheKeyOf(request)
    if (invalidates(request, head)) this.delete(key)
    if (request.method !== 'GET' || request.cache === 'no-store' || UNSTORED_STATUSES.has(head.status)) return undefined
    this.delete(key)
    const directives = listValues(head, 'cache-control').join()
    if (/\bno-store\b/i.test(directives)) return undefined
    this.keys.add(key)
    const ageMs = 1000 * (Number.parseInt(listValues(head, 'age')[0] ?? '') || 0)
    const freshUntilMs = nowMs - ageMs + readDirectiveMs(directives, 'max-age')
    const mayBeStale = !/\bmust-revalidate\b/i.test(directives)
    const usableUntilMs = freshUntilMs + (mayBeStale ? readDirectiveMs(directives, 'stale-while-revalidate') : 0)
    if (usableUntilMs <= nowMs || /\bno-cache\b/i.test(directives)) return undefined
    return (body) => void this.entries.set(key, { request, head, body, freshUntilMs, usableUntilMs })
  }

  private delete(key: string): void {
    this.entries.delete(key)
    this.keys.delete(key)
  }
}

export function cacheKeyOf({ url }: TabRequest): string {
  return url.origin + url.pathname + url.search
}

/** Whether the request opens the cache's entry for its address, in order to read, revalidate or discard it. */
export function opensEntry(request: TabRequest): boolean {
  const { method, body, cache } = request
  if (!METHODS_WITH_ENTRY.has(method) || (method === 'PUT' && body === undefined)) return false
  if (cache === 'no-store' || cache === 'reload') return false
  const hasHeader = request.headers.some(([name]) => BYPASSING_HEADER.test(name))
  return !hasHeader && !/\bno-(?:cache|store)\b/i.test(directivesOf(request))
}

/** Whether this response shows that a write has changed what its address gives. */
export function invalidates({ method }: TabRequest, { status }: Head): boolean {
  return !SAFE_METHODS.has(method) && status < 400
}

function readDirectiveMs(directives: string, name: string): Millis {
  return 1000 * Number(new RegExp(`\\b${name}="?(\\d+)`, 'i').exec(directives)?.[1] ?? 0)
}

function mustValidate(request: TabRequest): boolean {
  return request.cache === 'no-cache' || /\bmax-age=0\b/i.test(directivesOf(request))
}

function directivesOf(request: TabRequest): string {
  return `${requestHeader(request, 'cache-control')} ${requestHeader(request, 'pragma')}`
}

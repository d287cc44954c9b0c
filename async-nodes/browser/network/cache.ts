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
}

const SAFE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS'])
const BYPASSING_MODES = new Set(['no-store', 'no-cache', 'reload'])
/** A request with one of these goes to the server, whatever the cache has. */
const BYPASSING_HEADER = /^(?:if-|range$)/

/** The HTTP cache of a profile. It serves responses within their `max-age`. Revalidation would give the same data. */
export class HttpCache {
  private readonly entries = new Map<string, Entry>()

  find(request: TabRequest, nowMs: Millis): StoredResponse | undefined {
    if (!SAFE_METHODS.has(request.method)) this.entries.delete(keyOf(request))
    const entry = this.entries.get(keyOf(request))
    if (entry === undefined || request.method !== 'GET' || bypasses(request)) return undefined
    const varying = listValues(entry.head, 'vary').flatMap((names) => names.toLowerCase().split(/\s*,\s*/))
    const isSame = (name: string): boolean => requestHeader(request, name) === requestHeader(entry.request, name)
    // Cookies are added later, so a response that depends on them is never reused.
    const matches = varying.every((name) => name !== '*' && name !== 'cookie' && isSame(name))
    return matches && nowMs < entry.freshUntilMs ? entry : undefined
  }

  /** Returns a function that stores the body of this response, if it can be reused. */
  prepare(request: TabRequest, head: Head, nowMs: Millis): ((body: Buffer) => void) | undefined {
    if (request.method !== 'GET' || request.cache === 'no-store' || head.status !== 200) return undefined
    this.entries.delete(keyOf(request))
    const directives = listValues(head, 'cache-control').join()
    const maxAgeMs = 1000 * Number(/\bmax-age="?(\d+)/i.exec(directives)?.[1] ?? 0)
    if (maxAgeMs === 0 || /\bno-(?:store|cache)\b/i.test(directives)) return undefined
    return (body) => void this.entries.set(keyOf(request), { request, head, body, freshUntilMs: nowMs + maxAgeMs })
  }
}

function keyOf({ url }: TabRequest): string {
  return url.origin + url.pathname + url.search
}

function bypasses(request: TabRequest): boolean {
  const directives = `${requestHeader(request, 'cache-control')} ${requestHeader(request, 'pragma')}`
  const hasHeader = request.headers.some(([name]) => BYPASSING_HEADER.test(name))
  return BYPASSING_MODES.has(request.cache) || hasHeader || /\b(?:no-cache|no-store|max-age=0)\b/i.test(directives)
}

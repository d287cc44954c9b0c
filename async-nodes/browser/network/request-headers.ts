/** The headers that the options of a request add or remove, as the Fetch standard defines them. */
import type { HeaderPairs, TabRequest } from './messages.ts'

const UNCACHED: HeaderPairs = [
  ['pragma', 'no-cache'],
  ['cache-control', 'no-cache'],
]
const HEADERS_BY_CACHE_MODE: Readonly<Record<string, HeaderPairs>> = {
  'no-cache': [['cache-control', 'max-age=0']],
  'no-store': UNCACHED,
  reload: UNCACHED,
}
const SAFE_HEADERS = new Set(['accept', 'accept-language', 'content-language'])
const SAFE_CONTENT_TYPES = new Set(['application/x-www-form-urlencoded', 'multipart/form-data', 'text/plain'])

/** The headers for the options `cache`, `referrer` and `referrerPolicy`. The request's own headers replace them. */
export function headersOfOptions(request: TabRequest, page: URL): HeaderPairs {
  const referer = refererOf(request, page)
  const ofCache = HEADERS_BY_CACHE_MODE[request.cache] ?? []
  return referer === undefined ? ofCache : [['referer', referer], ...ofCache]
}

/** The headers by which a server learns where a request comes from, and what it is for. */
export function fetchMetadataOf(request: TabRequest, page: URL, siteOf: (url: URL) => string): HeaderPairs {
  const { url, destination, redirectedFrom = [], isOpenedByUser = false, isUsersChoice = false } = request
  const addresses = [...redirectedFrom, url]
  const isSameOrigin = addresses.every(({ origin }) => origin === page.origin)
  const isSameSite = (): boolean => addresses.every((one) => siteOf(one) === siteOf(page))
  const site = isOpenedByUser ? 'none' : isSameOrigin ? 'same-origin' : isSameSite() ? 'same-site' : 'cross-site'
  const usualMode = destination === undefined ? 'cors' : destination === 'document' ? 'navigate' : 'no-cors'
  return [
    ['sec-fetch-site', site],
    ['sec-fetch-mode', request.mode ?? usualMode],
    ...(isOpenedByUser || isUsersChoice ? [['sec-fetch-user', '?1'] as const] : []),
    ['sec-fetch-dest', destination ?? 'empty'],
  ]
}

/** Whether a request with the mode `no-cors` keeps this header. */
export function isSafeHeader([name, value]: readonly [string, string]): boolean {
  if (name !== 'content-type') return SAFE_HEADERS.has(name)
  return SAFE_CONTENT_TYPES.has(value.split(';')[0]!.trim().toLowerCase())
}

/** The simulation has no TLS, so no request counts as a downgrade from a secure page. */
export function refererOf(
  { url, referrer = 'about:client', referrerPolicy }: Pick<TabRequest, 'url' | 'referrer' | 'referrerPolicy'>,
  page: URL,
): string | undefined {
  if (referrer === '') return undefined
  const given = new URL(referrer)
  const source = given.origin === page.origin ? given : page
  const whole = source.origin + source.pathname + source.search
  const originOnly = `${source.origin}/`
  const isSameOrigin = url.origin === source.origin
  switch (referrerPolicy) {
    case 'no-referrer':
      return undefined
    case 'same-origin':
      return isSameOrigin ? whole : undefined
    case 'origin':
    case 'strict-origin':
      return originOnly
    case 'unsafe-url':
    case 'no-referrer-when-downgrade':
      return whole
    default:
      return isSameOrigin ? whole : originOnly
  }
}

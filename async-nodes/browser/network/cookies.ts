import { createRequire } from 'node:module'
import type * as ToughCookie from 'tough-cookie'
import { asOwnWork } from '../../../nodejs/helpers/own-work.ts'

/** Scripts cannot see or set a cookie that is `HttpOnly`. */
export type CookieAccess = 'http' | 'script'

/** Chromium's limits: on the bytes of a name and its value together, and on a cookie's life. */
const MAX_COOKIE_BYTES = 4096
const MAX_LIFETIME_MS = 400 * 24 * 3_600_000

/** A cookie is bytes. The library would trim some as white space, so those above 127 become private characters. */
const PRIVATE_USE = 0xf700

let loaded: typeof ToughCookie | undefined

/** The cookies of one profile. They expire by the clock of the tab that uses them. */
export class Cookies {
  /** Most scenarios have no cookies, and need not load the library. */
  private jar: ToughCookie.CookieJar | undefined

  get(url: URL, access: CookieAccess): string {
    const stored = this.jar?.getCookieStringSync(asSecure(url), { http: access === 'http' }) ?? ''
    const bytes = stored.replaceAll(/[\uf780-\uf7ff]/g, (one) => String.fromCharCode(one.charCodeAt(0) - PRIVATE_USE))
    return access === 'http' ? bytes : Buffer.from(bytes, 'latin1').toString()
  }

  /** Removes the cookies of all hosts of the address's site. */
  clear(url: URL): void {
    const { jar } = this
    if (jar === undefined) return
    const site = siteOf(url)
    const { cookies, ...rest } = jar.serializeSync()!
    const others = cookies.filter(({ domain }) => siteOf({ hostname: String(domain) }) !== site)
    this.jar = loadLibrary().CookieJar.deserializeSync({ ...rest, cookies: others })
  }

  /** As in a browser, an invalid cookie is ignored. `serverDate` is the `Date` header of the response that sets it. */
  set(text: string, url: URL, access: CookieAccess, serverDate?: string): void {
    const library = loadLibrary()
    this.jar ??= new library.CookieJar(undefined, { looseMode: true })
    const bytes = access === 'http' ? text : toHeaderText(text)
    const stored = bytes.replaceAll(/[\x80-\xff]/g, (one) => String.fromCharCode(one.charCodeAt(0) + PRIVATE_USE))
    const cookie = library.Cookie.parse(stored, { loose: true })
    if (cookie === undefined || (cookie.key + cookie.value).length > MAX_COOKIE_BYTES) return
    // A server that was configured for development names `localhost`, and has the name of its role here.
    if (cookie.domain === 'localhost') cookie.domain = null
    // The library takes a host without a dot, such as `api`, for a public suffix, and would refuse it.
    if (cookie.domain === url.hostname && !url.hostname.includes('.')) cookie.domain = null
    const now = new Date()
    const lifetimeMs = lifetimeOf(cookie, library.parseDate(serverDate) ?? now)
    // The library would count `Max-Age` from the cookie's last use.
    cookie.maxAge = null
    if (lifetimeMs !== undefined)
      cookie.expires = new Date(lifetimeMs > 0 ? now.getTime() + Math.min(lifetimeMs, MAX_LIFETIME_MS) : 0)
    this.jar.setCookieSync(cookie, asSecure(url), { http: access === 'http', ignoreError: true, now })
  }
}

/** A header has one character for each byte, and a script's text is sent as UTF-8. */
export function toHeaderText(text: string): string {
  return Buffer.from(text).toString('latin1')
}

/** The domain that a host shares with the others of its owner, such as `example.com`. */
export function siteOf({ hostname }: Pick<URL, 'hostname'>): string {
  if (!hostname.includes('.')) return hostname
  return loadLibrary().getPublicSuffix(hostname, { allowSpecialUseDomain: true, ignoreError: true }) ?? hostname
}

function loadLibrary(): typeof ToughCookie {
  return (loaded ??= asOwnWork(() => createRequire(import.meta.url)('tough-cookie') as typeof ToughCookie))
}

/** Undefined for a session cookie. `Expires` is read by the clock of its sender, which can differ from the tab's. */
function lifetimeOf({ maxAge, expires }: ToughCookie.Cookie, sentAt: Date): number | undefined {
  if (maxAge !== null) return Number(maxAge) * 1000
  return expires === null || expires === 'Infinity' ? undefined : expires.getTime() - sentAt.getTime()
}

/** The simulation has no TLS, so a plain connection stands in for a secure one. */
function asSecure({ hostname, pathname }: URL): string {
  return `https://${hostname}${pathname}`
}

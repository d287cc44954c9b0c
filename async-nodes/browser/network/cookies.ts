import { createRequire } from 'node:module'
import type * as ToughCookie from 'tough-cookie'
import { asOwnWork } from '../../../nodejs/helpers/own-work.ts'

/** Scripts cannot see or set a cookie that is `HttpOnly`. */
export type CookieAccess = 'http' | 'script'

let library: typeof ToughCookie | undefined

/** The cookies of one profile. They expire by the clock of the tab that uses them. */
export class Cookies {
  /** Most scenarios have no cookies, and need not load the library. */
  private jar: ToughCookie.CookieJar | undefined

  get(url: URL, access: CookieAccess): string {
    return this.jar?.getCookieStringSync(asSecure(url), { http: access === 'http' }) ?? ''
  }

  /** As in a browser, an invalid cookie is ignored. */
  set(text: string, url: URL, access: CookieAccess): void {
    library ??= asOwnWork(() => createRequire(import.meta.url)('tough-cookie') as typeof ToughCookie)
    this.jar ??= new library.CookieJar(undefined, { looseMode: true })
    this.jar.setCookieSync(text, asSecure(url), { http: access === 'http', ignoreError: true, now: new Date() })
  }
}

/** The simulation has no TLS, so a plain connection stands in for a secure one. */
function asSecure({ hostname, pathname }: URL): string {
  return `https://${hostname}${pathname}`
}

/** jsdom changes the address within a document, but loads no other. Here such a navigation loads the page again. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { UsageError } from '../../../explore/usage-error.ts'
import { type DomObject, put } from './dom.ts'

/** jsdom has no public way to intercept a navigation. This file has had its place from version 26 to 31. */
const LOCATION_FILE = 'lib/jsdom/living/window/Location-impl.js'

/** The prototype of the object behind each `location`. A jsdom without it must not fail a run as if the page had. */
export function loadLocationPrototype(jsdomFolder: string): DomObject {
  const file = join(jsdomFolder, LOCATION_FILE)
  const prototype = existsSync(file) ? createRequire(file)(file).implementation?.prototype : undefined
  if (typeof prototype?.['_locationObjectNavigate'] === 'function') return prototype as DomObject
  throw new UsageError('bad-scenario', 'Pages do not work with this version of jsdom. Install one from 26 to 31.')
}

/** Calls `navigate` with the address that a link, a form or `location` leads to. */
export function watchNavigation(window: DomObject, locationPrototype: DomObject, navigate: (url: URL) => void): void {
  const { location } = window
  const isInDocument = (url: URL): boolean =>
    url.href.includes('#') && withoutHash(url.href) === withoutHash(location.href)
  // The members of `location` cannot be replaced, but those of the object behind it can.
  const behind = findBehind(location, locationPrototype)
  const navigateInDocument = behind['_locationObjectNavigate'].bind(behind)
  put(behind, 'reload', () => navigate(new URL(location.href)))
  put(behind, '_locationObjectNavigate', (record: DomObject, options: unknown) => {
    const url = toUrl(record)
    if (isInDocument(url)) navigateInDocument(record, options)
    else navigate(url)
  })

  // A listener that is added while the event is on its way comes after all of the page's own.
  const byDefault = (type: string, findUrl: (event: DomObject) => URL | undefined): void => {
    const last = (event: DomObject): void => {
      const url = event['defaultPrevented'] ? undefined : findUrl(event)
      if (url === undefined || isInDocument(url) || !/^https?:$/.test(url.protocol)) return
      event['preventDefault']()
      navigate(url)
    }
    window['addEventListener'](type, () => window['addEventListener'](type, last, { once: true }), true)
  }
  byDefault('click', ({ target }) => {
    const link = target.closest?.('a[href]:not([download], [target=_blank])') as DomObject | null | undefined
    return link && URL.canParse(link['href']) ? new URL(link['href']) : undefined
  })
  byDefault('submit', ({ target }) => (target.method === 'get' ? new URL(target.action) : undefined))
}

/** jsdom 31 keeps the object behind `location` private, but it is the receiver of each call. */
function findBehind(location: DomObject, prototype: DomObject): DomObject {
  const { reload } = prototype
  prototype['reload'] = function (this: DomObject): DomObject {
    return this
  }
  const behind = location['reload']() as DomObject
  prototype['reload'] = reload
  return behind
}

function withoutHash(href: string): string {
  return href.replace(/#.*/, '')
}

/** Serializes a URL record of the URL standard. */
function toUrl({ scheme, host, port, path, query, fragment }: DomObject): URL {
  if (!Array.isArray(path)) return new URL(`${scheme}:${path}`)
  const part = (prefix: string, value: unknown): string => (value === null ? '' : `${prefix}${String(value)}`)
  return new URL(`${scheme}://${host}${part(':', port)}/${path.join('/')}${part('?', query)}${part('#', fragment)}`)
}

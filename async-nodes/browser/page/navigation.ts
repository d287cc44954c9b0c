/** jsdom changes the address within a document, but loads no other. This file finds out where the page wants to go. */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Program } from '../../../nodejs/host/program.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { addDefaultAction, targetsOwnTab } from './default-actions.ts'
import type { Navigation } from './documents.ts'
import { type DomObject, put } from './dom.ts'
import { watchForms } from './forms.ts'

/** jsdom has no public way to intercept a navigation. This file has had its place from version 26 to 31. */
const LOCATION_FILE = 'lib/jsdom/living/window/Location-impl.js'

const REFRESH = /^\s*(\d+)[\d.]*(?:[\s;,]+(?:url\s*=\s*)?(['"]?)(.*?)\2)?\s*$/i

/** The prototype of the object behind each `location`. A jsdom without it must not fail a run as if the page had. */
export function loadLocationPrototype(jsdomFolder: string): DomObject {
  const file = join(jsdomFolder, LOCATION_FILE)
  const prototype = existsSync(file) ? createRequire(file)(file).implementation?.prototype : undefined
  if (typeof prototype?.['_locationObjectNavigate'] === 'function') return prototype as DomObject
  throw new UsageError('bad-scenario', 'Pages do not work with this version of jsdom. Install one from 26 to 31.')
}

/** Calls `navigate` when a link, a form or `location` leads to another document. */
export function watchNavigation(
  window: DomObject,
  locationPrototype: DomObject,
  navigate: (to: Navigation) => void,
): void {
  const { location } = window
  const isInDocument = (url: URL): boolean =>
    url.href.includes('#') && withoutHash(url.href) === withoutHash(location.href)
  // The members of `location` cannot be replaced, but those of the object behind it can.
  const behind = findBehind(location, locationPrototype)
  const navigateInDocument = behind['_locationObjectNavigate'].bind(behind)
  put(behind, 'reload', () => navigate({ url: new URL(location.href), cause: 'reload' }))
  put(behind, '_locationObjectNavigate', (record: DomObject, options?: DomObject) => {
    const url = toUrl(record)
    const replaces = options?.['replacement'] === true || window['document'].readyState !== 'complete'
    if (isInDocument(url) || url.protocol === 'javascript:') navigateInDocument(record, options)
    else if (!opensApplication(url)) navigate({ url, cause: 'script', replaces })
  })

  addDefaultAction(window, 'click', (_event, path) => {
    const link = path.find((node) => node['matches']?.('a[href], area[href]'))
    if (link === undefined || !URL.canParse(link['href'])) return undefined
    const url = new URL(link['href'])
    // The page stays, and jsdom must not report a navigation that it lacks.
    if (link['hasAttribute']('download') || opensApplication(url)) return () => {}
    const isFollowed = /^https?:$/.test(url.protocol) && targetsOwnTab(window, link['getAttribute']('target'))
    return isFollowed && !isInDocument(url) ? () => navigate({ url, cause: 'link' }) : undefined
  })
  watchForms(window, (to) => {
    if (to.post === undefined && to.isElsewhere !== true && isInDocument(to.url)) location.href = to.url.href
    else navigate(to)
  })
}

/** Follows a `Refresh` header, such as `5; url=/next`, of a document that has loaded. */
export function followRefresh(
  header: string,
  window: DomObject,
  program: Program,
  navigate: (to: Navigation) => void,
): void {
  const [, seconds, , target = ''] = REFRESH.exec(header) ?? []
  const { href } = window['location']
  const url = URL.parse(target, href)
  if (seconds === undefined || url === null || !/^https?:$/.test(url.protocol)) return
  const cause = url.href === withoutHash(href) ? 'reload' : 'script'
  program.wake(() => navigate({ url, cause, replaces: true }), 1000 * Number(seconds))
}

/** A browser hands an address such as `mailto:` or `tel:` to another program. */
function opensApplication({ protocol }: URL): boolean {
  return !/^(?:https?|about|blob|data|file|javascript):$/.test(protocol)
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

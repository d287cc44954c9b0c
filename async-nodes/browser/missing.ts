/** What a real tab has and a simulated one lacks. */
import type { AbsentFeatures } from '../../nodejs/host/absent-features.ts'
import { PAGE_ADVICE } from '../../nodejs/modules/front-end-files.ts'
import { fatal } from '../io/host.ts'

/**
 * Libraries also look for globals of other platforms and of developer tools, so only those of browsers are reported.
 * Vue looks for `MathMLElement`, and Yjs for `DOMParser`, whenever they load. Neither changes its behaviour in a tab.
 */
const MISSING_GLOBAL =
  /^(?:indexedDB|IDB\w+|(?:Shared|Service)?Worker|caches|cookieStore|RTCPeerConnection|history|open|postMessage|matchMedia|customElements|Document|Node|(?!MathML)\w*Element|(?:Mutation|Resize|Intersection)Observer)$/
const MISSING_IN_NAVIGATOR = /^(?:serviceWorker|storage|connection|credentials)$/
const MISSING_IN_DOCUMENT = /^(?:body|head|documentElement|activeElement|currentScript)$/

/** Code takes the presence of these for a sign of a browser, so they exist, and fail when they are called. */
const DOM_METHODS = [
  'createElement',
  'createTextNode',
  'createEvent',
  'getElementById',
  'getElementsByTagName',
  'querySelector',
  'querySelectorAll',
]

export function watchWindow(window: object, absent: AbsentFeatures): object {
  return absent.watch(window, (name) => (MISSING_GLOBAL.test(name) ? name : undefined))
}

export function watchNavigator(navigator: object, absent: AbsentFeatures): object {
  return absent.watch(navigator, (name) => (MISSING_IN_NAVIGATOR.test(name) ? `navigator.${name}` : undefined))
}

export function watchDocument(document: object, absent: AbsentFeatures): object {
  for (const name of DOM_METHODS) Reflect.set(document, name, refuse(`document.${name}`, absent))
  return absent.watch(document, (name) => (MISSING_IN_DOCUMENT.test(name) ? `document.${name}` : undefined))
}

/** A `location` that can be read. Navigating fails the run. */
export function createLocation(url: URL, absent: AbsentFeatures): object {
  const location = { toString: (): string => url.href }
  for (const name of ['assign', 'replace', 'reload']) Reflect.set(location, name, refuse(`location.${name}`, absent))
  for (const name of [
    'href',
    'origin',
    'protocol',
    'host',
    'hostname',
    'port',
    'pathname',
    'search',
    'hash',
  ] as const) {
    const set = refuse(`setting location.${name}`, absent)
    Object.defineProperty(location, name, { configurable: true, enumerable: true, get: () => url[name], set })
  }
  return location
}

/** A package may catch the error while it loads. The summary then names the feature. */
function refuse(name: string, absent: AbsentFeatures): () => never {
  return () => {
    absent.probed(name)
    throw fatal('ERR_PETREL_NOT_SIMULATED', `A tab without a page does not support ${name}. ${PAGE_ADVICE}`)
  }
}

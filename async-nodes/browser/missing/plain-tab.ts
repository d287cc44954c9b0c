/** What a real tab has, and a simulated one without a page lacks. */
import type { AbsentFeatures } from '../../../nodejs/host/absent-features.ts'
import { PAGE_ADVICE } from '../../../nodejs/modules/front-end-files.ts'
import { fatal } from '../../io/host.ts'
import { isMissingIn } from './members.ts'
import { ADD_PAGE, findRemedy } from './remedies.ts'

/**
 * A page has these, and a tab without a page has not. Vue looks for `MathMLElement`, and Yjs for `DOMParser`, whenever
 * they load. Neither changes its behaviour in a tab.
 */
const OF_PAGES =
  /^(?:history|open|postMessage|matchMedia|customElements|Document|Node|\w*Element|(?:Mutation|Resize|Intersection)Observer)$/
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
  const isMissing = (name: string): boolean => OF_PAGES.test(name) || isMissingIn('Window', name)
  const nameOf = (name: string): string | undefined => (name !== 'MathMLElement' && isMissing(name) ? name : undefined)
  return absent.watch(window, nameOf, (name) => (OF_PAGES.test(name) ? ADD_PAGE : findRemedy(name)))
}

export function watchNavigator(navigator: object, absent: AbsentFeatures): object {
  return absent.watch(
    navigator,
    (name) => (isMissingIn('Navigator', name) ? `navigator.${name}` : undefined),
    findRemedy,
  )
}

export function watchDocument(document: object, absent: AbsentFeatures): object {
  for (const name of DOM_METHODS) Reflect.set(document, name, refuse(`document.${name}`, absent))
  return absent.watch(
    document,
    (name) => (MISSING_IN_DOCUMENT.test(name) ? `document.${name}` : undefined),
    () => ADD_PAGE,
  )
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
    absent.probed(name, ADD_PAGE)
    throw fatal('ERR_PETREL_NOT_SIMULATED', `A tab without a page does not support ${name}. ${PAGE_ADVICE}`)
  }
}

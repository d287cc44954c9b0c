/** What `role()` and `defineAsyncScenario()` both know about a role. */
import {
  aFlag,
  aFunction,
  anyText,
  aRecord,
  aText,
  type Check,
  fits,
  listOf,
  record,
  valuesOf,
  wholeFrom,
} from '../sim/validation/checked.ts'
import { aName, anExploreOption } from './explore-option.ts'
import type { Page, Role } from './types.ts'

/** The key of an error whose stack shows where a role was defined. A property survives `{ ...role, count: 5 }`. */
export const DEFINED_AT = Symbol('defined at')

export const isFile = (value: unknown): boolean => aText(value) === undefined || value instanceof URL

/** Whether a `page` comes from a node, and not from a file. */
export function isAddress(page: unknown): boolean {
  return /^https?:\/\//i.test(String(page))
}

const isPage = (value: unknown): boolean => isFile(value) && (!isAddress(value) || URL.canParse(String(value)))

/** A cookie with one of these characters would be cut short, or be ignored. */
const INVALID_IN_COOKIE = { name: /[\s;=\p{Cc}]|^$/u, value: /[;\p{Cc}]/u }
const aCookieValue = fits(
  'a text without ";" and control characters',
  (value) => typeof value === 'string' && !INVALID_IN_COOKIE.value.test(value),
)
const someCookieNames = fits('cookies whose names have no spaces, ";" or "="', (cookies) =>
  Object.keys(cookies as object).every((name) => !INVALID_IN_COOKIE.name.test(name)),
)

export const aRole: Check = record({
  required: {
    start: fits('a function or the path of a file', (value) => typeof value === 'function' || isFile(value)),
  },
  optional: {
    count: wholeFrom(1),
    browser: aText,
    page: fits("the path of an HTML file or a module, or an address such as 'http://web:3000/'", isPage),
    cookies: (value) => valuesOf(aCookieValue)(value) ?? someCookieNames(value),
    localStorage: valuesOf(anyText),
    sessionStorage: valuesOf(anyText),
    url: aText,
    explore: anExploreOption,
    ignoreMissing: listOf(aName),
    indexedDB: aFlag,
    crashes: aFlag,
    actions: valuesOf(aFunction),
    read: aFunction,
    env: valuesOf(anyText),
    commands: valuesOf(aText),
    modules: aRecord,
  },
})

/** The `start` of a page's role that has none. */
export function usePage(_node: unknown, page?: Page): unknown {
  return page
}

export function hasOwnStart({ start }: Role): boolean {
  return start !== usePage
}

export function isTab({ browser }: Role): boolean {
  return browser !== undefined
}

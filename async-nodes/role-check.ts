/** What `role()` and `defineAsyncScenario()` both know about a role. */
import {
  aFlag,
  aFunction,
  anyText,
  aRecord,
  aText,
  type Check,
  fits,
  record,
  valuesOf,
  wholeFrom,
} from '../sim/validation/checked.ts'
import type { Role } from './types.ts'

/** The key of an error whose stack shows where a role was defined. A property survives `{ ...role, count: 5 }`. */
export const DEFINED_AT = Symbol('defined at')

export const isFile = (value: unknown): boolean => aText(value) === undefined || value instanceof URL

export const aRole: Check = record({
  required: {
    start: fits('a function or the path of a file', (value) => typeof value === 'function' || isFile(value)),
  },
  optional: {
    count: wholeFrom(1),
    browser: aText,
    page: fits('the path of an HTML file or a module', isFile),
    url: aText,
    indexedDB: aFlag,
    crashes: aFlag,
    actions: valuesOf(aFunction),
    read: aFunction,
    env: valuesOf(anyText),
    modules: aRecord,
  },
})

export function isTab({ browser }: Role): boolean {
  return browser !== undefined
}

/** What to do about a feature that tabs lack. Each remedy is a sentence without its full stop. */
import { PAGE_ADVICE } from '../../../nodejs/modules/front-end-files.ts'
import { OF_INDEXED_DB } from './members.ts'

export const ADD_PAGE: string = PAGE_ADVICE.replace(/\.$/, '')
export const ADD_INDEXED_DB = 'Remove indexedDB: false from the role to get it'
export const ADD_SCRIPT_HOST = 'Add a service with the name of its host, or put the file beside the page'
/** A feature that is not listed gets the general advice, which is to replace the module that uses it. */
const REMEDIES: readonly (readonly [feature: RegExp, remedy: string])[] = [
  [
    /^(?:Shared)?Worker$/,
    "Use the role's modules option to replace the module that starts the worker with one that does the work itself",
  ],
  [
    /^(?:ServiceWorker|navigator\.serviceWorker|caches)$/,
    "Check that it exists before you use it, or replace the module that uses it with the role's modules option",
  ],
  [OF_INDEXED_DB, ADD_INDEXED_DB],
  [/^cookieStore$/, 'Use document.cookie instead'],
  [/\]$/, 'Do its work in a script, or in an action'],
]

export function findRemedy(name: string): string | undefined {
  return REMEDIES.find(([feature]) => feature.test(name))?.[1]
}

/** A path names data: `service/table`, then `.column` and the fields of a JSON value. */
import type { Difference } from '../../results/operation-results.ts'
import { isProgram, isReadReplica, type Spec } from './spec.ts'
import { wildcardSource } from '../../../sim/encoding/regexp.ts'

/** The table that holds the result of the user's `observe` function. */
export const OBSERVED = 'observe'
/** The table of the mails that a fake has accepted over SMTP. */
export const MAILS = 'mails'
/** The service that has a table for each mock of a test suite. */
export const MOCKS = 'mocks'
/** Stands for the service in the path of a response body. */
export const RESPONSE = 'response'

/** Stands for a column, in the path of the calls that a guess leaves out of a table. */
export const CALLS = '(calls)'
/** Stands for a column, in the path of what the responses of an operation promise. */
export const OUTCOME = '(outcome)'
/** Follows a column, in the path of the order of its lists. */
export const ORDER = '(order)'
/** Follows a column, in the path of its times without the tolerance for faults. */
export const EXACT_TIME = '(time)'
/** Follows a table or a column, in the path of what a job leaves there if it overlaps a call. */
export const JOB = '(job)'

/** Whether a path names one aspect of the data. With such a path, an option settles a guess and changes nothing else. */
export function namesAspect(path: string): boolean {
  return [CALLS, OUTCOME, ORDER, EXACT_TIME, JOB].some((aspect) => path.endsWith(aspect))
}

export function pathOf({ table, column }: Pick<Difference, 'table' | 'column'>): string {
  return column === undefined || column === '' ? table : `${table}.${column}`
}

export function responsePath(operationName: string): string {
  return `${RESPONSE}/${operationName}`
}

/** The path of the keys of an object that is keyed by generated values. */
export function keysPath(path: string): string {
  return `${path}.(key)`
}

/** For the path of an anonymous mock, returns the one that covers all such mocks which the same file calls. */
export function findMocksOfFile(path: string): string | undefined {
  return /^mocks\/mock in [^.]+/.exec(path)?.[0]
}

export function serviceOf(path: string): string {
  return path.split('/', 1)[0]!
}

/** Returns a test for the paths that entries such as `jobs.attempts` or `cache/lock:*` cover. */
export function coveredBy(entries: readonly string[]): (path: string) => boolean {
  return matcherOf(entries, '(?:$|[.:/])')
}

/** Like `coveredBy`, but without the paths below an entry. */
export function namedBy(entries: readonly string[]): (path: string) => boolean {
  return matcherOf(entries, '$')
}

/** Whether an option asks to compare the order of the list at this path. */
export function isOrderStrict(path: string, { strict }: Pick<Spec, 'strict'>): boolean {
  return namedBy(strict.filter(namesAspect))(`${path}.${ORDER}`)
}

function matcherOf(entries: readonly string[], end: string): (path: string) => boolean {
  if (entries.length === 0) return () => false
  const patterns = entries.map((entry) => wildcardSource(entry.replace(/^public\./, '')))
  const pattern = new RegExp(`^(?:[^/]+/)?(?:${patterns.join('|')})${end}`, 'is')
  return (path) => pattern.test(path)
}

/** A path as a user would write it: without its service, if only one service stores data. */
export function shortPath(spec: Pick<Spec, 'services'>, path: string): string {
  const stores = Object.keys(spec.services).filter((name) => !isProgram(spec, name) && !isReadReplica(spec, name))
  const prefix = `${stores[0]}/`
  return stores.length === 1 && path.startsWith(prefix) ? path.slice(prefix.length) : path
}

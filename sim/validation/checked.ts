import { nearest } from './nearest.ts'
import { UsageError } from './usage-error.ts'

/**
 * Validates user input such as options, scenarios and fault plans, which may never have been type-checked. Returns
 * undefined for a valid value. That case must be cheap, because every run is validated.
 */
export type Check = (value: unknown) => Mistake | undefined

export interface Mistake {
  /** The path of the invalid field, such as `faults.kinds[0]`. Empty if the value itself is invalid. */
  readonly at: string
  /** Describes the actual and the expected value. */
  readonly words: string
}

/** Creates a validator from a predicate and a description of the allowed values. */
export function fits(allowed: string, test: (value: unknown) => boolean): Check {
  return (value) => (test(value) ? undefined : { at: '', words: `is ${shown(value)}; it must be ${allowed}` })
}

export const aFunction = fits('a function', (value) => typeof value === 'function')
/** Also accepts an empty string, for text that is only displayed. */
export const anyText = fits('a string', (value) => typeof value === 'string')
export const aText = fits('a non-empty string', (value) => typeof value === 'string' && value !== '')
export const aFlag = fits('true or false', (value) => typeof value === 'boolean')
export const aRecord = fits('an object', (value) => typeof value === 'object' && value !== null)
export const aProbability = fits('a probability from 0 to 1', (value) => isFrom(value, 0, 1))
export const aTime = fits('a non-negative number of milliseconds', (value) => isFrom(value, 0, Infinity))
export const aMoment = fits('a non-negative time in milliseconds', (value) => isFrom(value, 0, Number.MAX_VALUE))
export const aFactor = fits('a number above 0', (value) => isFrom(value, Number.MIN_VALUE, Number.MAX_VALUE))
export const aNumber = fits('a number', (value) => Number.isFinite(value))
export const aCount = wholeFrom(0)
export const aRange: Check = fits(
  'a range of milliseconds, [min, max]',
  (value) =>
    Array.isArray(value) && value.length === 2 && isFrom(value[0], 0, Infinity) && isFrom(value[1], value[0], Infinity),
)

function isFrom(value: unknown, least: number, most: number): boolean {
  return typeof value === 'number' && value >= least && value <= most
}

export function wholeFrom(least: number): Check {
  return fits(`an integer of at least ${least}`, (value) => Number.isSafeInteger(value) && (value as number) >= least)
}

export function oneOf(names: readonly (string | number)[]): Check {
  return (value) => {
    if (names.includes(value as string)) return undefined
    const meant = typeof value === 'string' ? nearest(value, names.map(String)) : undefined
    return { at: '', words: `is ${shown(value)}${question(meant)}; it must be one of: ${names.join(', ')}` }
  }
}

const aList = fits('a list', Array.isArray)

export function listOf(check: Check): Check {
  return (value) => {
    const wrong = aList(value)
    if (wrong !== undefined) return wrong
    const items = value as readonly unknown[]
    for (let index = 0; index < items.length; index++) {
      const mistake = check(items[index])
      if (mistake !== undefined) return inside(`[${index}]`, mistake)
    }
    return undefined
  }
}

const aDictionary = fits('an object', (value) => aRecord(value) === undefined && !Array.isArray(value))

/** An object with any keys, whose values all pass `check`. */
export function valuesOf(check: Check): Check {
  return (value) => {
    const wrong = aDictionary(value)
    if (wrong !== undefined) return wrong
    for (const [name, item] of Object.entries(value as object)) {
      const mistake = check(item)
      if (mistake !== undefined) return inside(name, mistake)
    }
    return undefined
  }
}

function inside(field: string, { at, words }: Mistake): Mistake {
  return { at: at === '' || at.startsWith('[') ? field + at : `${field}.${at}`, words }
}

function question(meant: string | undefined): string {
  return meant === undefined ? '' : ` (did you mean ${meant}?)`
}

/** A validator for each field of an object. */
export interface Fields {
  readonly [field: string]: Check
}

export interface Shape {
  readonly required?: Fields
  readonly optional?: Fields
  /** Allows unknown fields, unless they look like a misspelling of a known one. */
  readonly open?: boolean
}

/** An object with these fields. An optional one that is undefined counts as left out. */
export function record({ required = {}, optional = {}, open = false }: Shape): Check {
  const checks = new Map(Object.entries({ ...optional, ...required }))
  const names = [...checks.keys()]
  /** Every run checks its options, and comparing names is slow. */
  const unrelatedNames = new Set<string>()
  const checkUnknownField = (name: string, given: Readonly<Record<string, unknown>>): Mistake | undefined => {
    if (unrelatedNames.has(name)) return undefined
    if (open && nearest(name, names, 1) === undefined) unrelatedNames.add(name)
    const free = names.filter((known) => given[known] === undefined)
    const meant = open ? nearest(name, free, 1) : nearest(name, names)
    if (open && meant === undefined) return undefined
    const words = `is ${shown(given[name])}, but there is no such option${question(meant)}; valid options: ${names.join(', ')}`
    return { at: name, words }
  }
  return (value) => {
    const wrong = aRecord(value)
    if (wrong !== undefined) return wrong
    const given = value as Readonly<Record<string, unknown>>
    for (const name of Object.keys(given)) {
      const check = checks.get(name)
      const mistake =
        check === undefined
          ? checkUnknownField(name, given)
          : given[name] === undefined
            ? undefined
            : check(given[name])
      if (mistake !== undefined) return check === undefined ? mistake : inside(name, mistake)
    }
    for (const name of Object.keys(required)) {
      // A required field may be inherited, as the methods of a class are.
      const mistake =
        given[name] === undefined || !Object.hasOwn(given, name) ? checks.get(name)!(given[name]) : undefined
      if (mistake !== undefined) return inside(name, mistake)
    }
    return undefined
  }
}

/** Formats a value briefly, so that users can recognize what they wrote. */
function shown(value: unknown): string {
  if (value === undefined) return 'missing'
  if (typeof value === 'string') return `"${value}"`
  if (typeof value === 'function') return value.name === '' ? 'a function' : `the function ${value.name}`
  if (Array.isArray(value)) return value.length === 2 ? `[${value.map(shown).join(', ')}]` : `a list of ${value.length}`
  return typeof value === 'object' && value !== null ? 'an object' : String(value)
}

/** Throws a `UsageError` if the value is invalid. `owner` names it in the message, as in `the scenario store`. */
export function mustPass(check: Check, value: unknown, code: string, owner: string): void {
  const mistake = check(value)
  if (mistake === undefined) return
  const { at, words } = mistake
  throw new UsageError(code, at === '' ? `${owner} ${words}.` : `${owner}: ${at} ${words}.`)
}

import { adopt } from '../../../../nodejs/host/realm/adopt.ts'
import { backingOf, requireCount } from './classes.ts'
import type { Client } from './client.ts'
import { refuseIf } from './errors.ts'
import { compareKeys, fromKey, isAbove, isBelow, type Key, only, type Range, toKey } from './keys.ts'
import { Backing } from './targets.ts'

export class KeyRange extends Backing {
  readonly range: Range
  readonly lowerOpen: boolean
  readonly upperOpen: boolean

  constructor(range: Range) {
    super()
    this.range = range
    this.lowerOpen = range.lowerOpen === true
    this.upperOpen = range.upperOpen === true
  }

  get lower(): unknown {
    return keyForPage(this.range.lower)
  }

  get upper(): unknown {
    return keyForPage(this.range.upper)
  }

  includes(value: unknown): boolean {
    const key = toKey(value)
    return !isBelow(key, this.range) && !isAbove(key, this.range)
  }
}

export function keyForPage(key: Key | undefined): unknown {
  return adopt(fromKey(key))
}

export function isKeyRange(query: unknown): boolean {
  return backingOf(query) instanceof KeyRange
}

/** Without a query, the range has all keys, unless one `isRequired`. */
export function toRange(query: unknown, isRequired = false): Range {
  const backing = backingOf(query)
  if (backing instanceof KeyRange) return backing.range
  return (query ?? undefined) === undefined && !isRequired ? {} : only(toKey(query))
}

/** The static methods of `IDBKeyRange`. */
export function createRangeMethods(client: Client): object {
  const withArguments =
    (count: number, create: (...items: unknown[]) => Range) =>
    (...items: unknown[]): object => {
      requireCount(items, count)
      return client.expose('IDBKeyRange', new KeyRange(create(...items))).api
    }
  return {
    only: withArguments(1, (value) => only(toKey(value))),
    lowerBound: withArguments(1, (value, isOpen) => ({
      lower: toKey(value),
      lowerOpen: Boolean(isOpen),
      upperOpen: true,
    })),
    upperBound: withArguments(1, (value, isOpen) => ({
      upper: toKey(value),
      lowerOpen: true,
      upperOpen: Boolean(isOpen),
    })),
    bound: withArguments(2, (from, to, lowerOpen, upperOpen) => {
      const [lower, upper] = [toKey(from), toKey(to)]
      const isEmpty = compareKeys(lower, upper) > (lowerOpen || upperOpen ? -1 : 0)
      refuseIf(isEmpty, 'DataError', 'The lower key is greater than the upper key.')
      return { lower, upper, lowerOpen: Boolean(lowerOpen), upperOpen: Boolean(upperOpen) }
    }),
  }
}

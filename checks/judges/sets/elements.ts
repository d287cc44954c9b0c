import { identity } from '../identity.ts'
import { valuesOf } from '../../history.ts'
import type { Entry } from '../../linearizability/calls/entry.ts'

export type SetFullInput =
  | { readonly action: 'add'; readonly value: unknown }
  /** Returns all elements, as an array or a Set. */
  | { readonly action: 'read' }

/** The history of one value in the set. */
export interface Element {
  readonly value: unknown
  /** The operation that added the element. Undefined if no add may have succeeded. */
  readonly add: Entry | undefined
  /** The add or read whose return first proved that the value is in the set. */
  known: Entry | undefined
  /** The last-invoked reads that did and did not contain it. */
  lastPresent: Entry | undefined
  lastAbsent: Entry | undefined
}

export interface Followed {
  readonly elements: ReadonlyMap<unknown, Element>
  /** Values that appeared twice in one read, with the first such read. */
  readonly twice: ReadonlyMap<Element, Entry>
  readonly steps: number
}

/**
 * Collects the history of each value that was added or read.
 *
 * @param entries in invocation order. `reads` are those that returned a collection.
 */
export function follow(entries: readonly Entry<SetFullInput, unknown>[], reads: readonly Entry[]): Followed {
  const elements = new Map<unknown, Element>()
  const twice = new Map<Element, Entry>()
  const elementOf = (value: unknown, add: Entry | undefined): Element => {
    const key = identity(value)
    const known = elements.get(key)
    if (known !== undefined) return known
    const element: Element = { value, add, known: undefined, lastPresent: undefined, lastAbsent: undefined }
    elements.set(key, element)
    return element
  }
  for (const entry of entries) {
    if (entry.input.action !== 'add') continue
    const element = elementOf(entry.input.value, entry)
    if (entry.returned < (element.known?.returned ?? Infinity)) element.known = entry
  }
  let steps = entries.length
  for (const read of reads) {
    for (const value of valuesOf(read.output)!) {
      const element = elementOf(value, undefined)
      if (element.lastPresent === read && !twice.has(element)) twice.set(element, read)
      element.lastPresent = read
      if (read.returned < (element.known?.returned ?? Infinity)) element.known = read
      steps += 1
    }
  }
  return { elements, twice, steps: steps + missed(reads, elements) }
}

/**
 * Finds the last read that omitted each element. Scanning backwards drops an element at its first omission, so the work
 * is linear in the size of the results.
 */
function missed(reads: readonly Entry[], elements: ReadonlyMap<unknown, Element>): number {
  let undecided = [...elements.values()]
  let steps = 0
  for (const read of [...reads].reverse()) {
    const present = new Set(valuesOf(read.output)!.map(identity))
    steps += present.size + undecided.length
    undecided = undecided.filter((element) => {
      if (present.has(identity(element.value))) return true
      element.lastAbsent = read
      return false
    })
  }
  return steps
}

export function isStable({ lastPresent, lastAbsent }: Element): boolean {
  return lastPresent !== undefined && (lastAbsent === undefined || lastAbsent.invoked < lastPresent.invoked)
}

export function isLost(element: Element): boolean {
  const { known, lastAbsent } = element
  return !isStable(element) && known !== undefined && lastAbsent !== undefined && known.returned < lastAbsent.invoked
}

export function isStale(element: Element): boolean {
  const { known, lastAbsent } = element
  return isStable(element) && lastAbsent !== undefined && known!.returned < lastAbsent.invoked
}

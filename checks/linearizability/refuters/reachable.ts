import type { Entry } from '../calls/entry.ts'
import type { RegisterView } from '../../model.ts'
import type { Specialist } from '../specialist.ts'
import { ValueNumbers } from '../specialists/value-numbers.ts'

/**
 * Refutes a register history in linear time if a read returned a value that cannot have been written by then. That
 * includes values written only by conditional updates whose expected value is itself impossible.
 */
export const impossibleValue: Specialist = (entries, { register, init }) => {
  if (register === undefined) return undefined
  const views = entries.map(({ input, output }) => register(input, output))
  const values = new Values(views, init())
  const misled = values.firstMisled(entries)
  if (misled === undefined) return undefined
  const core = () => values.involved(misled, entries).map((operation) => entries[operation]!)
  return { verdict: 'violated', steps: entries.length, core }
}

class Values {
  private readonly views: readonly RegisterView[]
  private readonly numbers = new ValueNumbers()
  /** For each value, the earliest rank at which the register can hold it. */
  private readonly since: number[] = []
  /** For each value that is not yet reachable, the conditional updates that expect it. */
  private readonly waiting: number[][] = []

  constructor(views: readonly RegisterView[], initial: unknown) {
    this.views = views
    this.since[this.numbers.numberOf(initial)] = -1
  }

  /** The earliest-returning operation that read an impossible value. */
  firstMisled(entries: readonly Entry[]): number | undefined {
    for (let operation = 0; operation < entries.length; operation++) this.invoke(operation, entries[operation]!.invoked)
    let first: number | undefined
    for (let operation = 0; operation < entries.length; operation++) {
      const { found } = this.views[operation]!
      const { returned } = entries[operation]!
      if (found === undefined || returned === Infinity) continue
      if ((this.since[this.numbers.numberOf(found)] ?? Infinity) < returned) continue
      if (first === undefined || returned < entries[first]!.returned) first = operation
    }
    return first
  }

  /** That operation and, transitively, the conditional updates that would have written the value it read. */
  involved(misled: number, entries: readonly Entry[]): number[] {
    const { returned } = entries[misled]!
    const writers = new Map<number, number[]>()
    for (let operation = 0; operation < entries.length && entries[operation]!.invoked < returned; operation++) {
      const { wrote } = this.views[operation]!
      if (wrote === undefined) continue
      const value = this.numbers.numberOf(wrote)
      writers.set(value, [...(writers.get(value) ?? []), operation])
    }
    const involved = new Set([misled])
    for (const operation of involved) {
      const needed = this.numbers.numberOf(this.views[operation]!.found)
      for (const writer of writers.get(needed) ?? []) involved.add(writer)
    }
    return [...involved].sort((left, right) => left - right)
  }

  private invoke(operation: number, rank: number): void {
    const { found, wrote } = this.views[operation]!
    if (wrote === undefined) return
    const needed = found === undefined ? undefined : this.numbers.numberOf(found)
    if (needed === undefined || this.since[needed] !== undefined) this.arrive(this.numbers.numberOf(wrote), rank)
    else (this.waiting[needed] ??= []).push(operation)
  }

  /** Marks a value as reachable from this rank, along with the values that conditional updates derive from it. */
  private arrive(value: number, rank: number): void {
    const arrived = [value]
    for (const each of arrived) {
      if (this.since[each] !== undefined) continue
      this.since[each] = rank
      for (const operation of this.waiting[each] ?? [])
        arrived.push(this.numbers.numberOf(this.views[operation]!.wrote))
    }
  }
}

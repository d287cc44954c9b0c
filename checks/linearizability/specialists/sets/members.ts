import type { Entry } from '../../calls/entry.ts'
import type { Collection } from '../../../model.ts'
import { ValueNumbers } from '../value-numbers.ts'

/** The operations on one value of a set, as indexes of entries. */
export interface Member {
  readonly value: unknown
  /** Insertions that did not report the value as already present. */
  readonly insertions: number[]
  /** Removals that certainly found the value, and removals that may not have. */
  readonly removals: number[]
  readonly triedRemovals: number[]
  /** Completed read-only operations that found the value present, or absent. */
  readonly foundIn: number[]
  readonly foundOut: number[]
}

/** The history of a set, organized by value. */
export interface Members {
  readonly list: readonly Member[]
  /** Completed whole-set reads. Values are indexes into `list`, or undefined if no other operation mentions them. */
  readonly readings: readonly { readonly operation: number; readonly values: readonly (number | undefined)[] }[]
  /** Completed operations that neither change nor reveal anything. */
  readonly idle: readonly number[]
}

/** Groups operations by value. Returns undefined if any is not a set operation. */
export function membersOf<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  { view }: Collection<Input, Output>,
): Members | undefined {
  const numbers = new ValueNumbers()
  const list: Member[] = []
  const memberOf = (value: unknown): Member => {
    const number = numbers.numberOf(value)
    return (list[number] ??= { value, insertions: [], removals: [], triedRemovals: [], foundIn: [], foundOut: [] })
  }
  const readings: { readonly operation: number; readonly found: readonly unknown[] }[] = []
  const idle: number[] = []
  for (const [operation, { input, output, returned }] of entries.entries()) {
    const seen = view(input, output)
    const isCrashed = returned === Infinity
    if (seen?.does === 'insert' && seen.wasIn !== true) memberOf(seen.value).insertions.push(operation)
    else if (seen?.does === 'remove' && seen.wasIn === true && !isCrashed) memberOf(seen.value).removals.push(operation)
    else if (seen?.does === 'remove' && seen.wasIn !== false) memberOf(seen.value).triedRemovals.push(operation)
    else if (isCrashed && seen !== undefined) continue
    else if (seen?.does === 'insert') memberOf(seen.value).foundIn.push(operation)
    else if (seen?.does === 'remove') memberOf(seen.value).foundOut.push(operation)
    else if (seen?.does === 'look up' && seen.isIn === true) memberOf(seen.value).foundIn.push(operation)
    else if (seen?.does === 'look up' && seen.isIn === false) memberOf(seen.value).foundOut.push(operation)
    else if (seen?.does === 'read all' && seen.values !== undefined) readings.push({ operation, found: seen.values })
    else if (seen?.does === 'look up' || seen?.does === 'read all') idle.push(operation)
    else return undefined
  }
  return {
    list,
    readings: readings.map(({ operation, found }) => ({
      operation,
      values: found.map((value) => numbers.known(value)),
    })),
    idle,
  }
}

import { registerView } from '../calls/as-register.ts'
import { callsOf } from '../calls/calls-of.ts'
import { minimalCore } from '../search/core.ts'
import type { Entry } from '../calls/entry.ts'
import type { Collection, Model } from '../../model.ts'
import { Operations } from '../calls/operations.ts'
import { search } from '../search/search.ts'
import type { Specialist } from '../specialist.ts'
import { ValueNumbers } from '../specialists/value-numbers.ts'

/** The search budget per value, and the maximum number of operations examined across all values. */
const STEPS_EACH = 10_000
const MAX_EXAMINED = 1_000_000

/**
 * Refutes a collection's history if the operations on a single value cannot be linearized, for example if it is removed
 * more often than inserted. Any valid order of the whole would also be valid for that value.
 */
export const impossibleMember: Specialist = (entries, { collection, readOnly }) => {
  if (collection === undefined) return undefined
  const views = entries.map(({ input, output }) => collection.view(input, output))
  // An operation without a view could affect any value, unless it is read-only.
  const isOpaque = ({ input, output }: (typeof entries)[0], index: number) =>
    views[index] === undefined && readOnly?.(input, output) !== true
  if (entries.some(isOpaque)) return undefined
  const members = new Members(entries, collection)
  let examined = 0
  for (let value = 0; value < members.count; value++) {
    const part = members.entriesOf(value)
    examined += part.length
    if (examined > MAX_EXAMINED) return undefined
    const model: Model = collection.kind === 'set' ? members.presence(value) : members.copies()
    const calls = callsOf(model)
    const { verdict, blocked } = search(part, calls, { stepsLeft: STEPS_EACH })
    if (verdict !== 'violated') continue
    // Restore results that are irrelevant to this value, because the full collection model may depend on them.
    const asItWas = (entry: (typeof part)[0]) =>
      entry.returned === Infinity ? entry : part.find(({ operation }) => operation === entry.operation)!
    const core = () => minimalCore(new Operations(part, calls), blocked, { stepsLeft: STEPS_EACH }).map(asItWas)
    return { verdict, steps: examined, core }
  }
  return undefined
}

class Members<Input, Output> {
  private readonly numbers = new ValueNumbers()
  private readonly view: Collection<Input, Output>['view']
  private readonly byValue: Entry<Input, Output>[][] = []
  /** Operations that observe all values, or may have removed any. */
  private readonly ofAll: Entry<Input, Output>[] = []

  constructor(entries: readonly Entry<Input, Output>[], { view }: Collection<Input, Output>) {
    this.view = view
    for (const entry of entries) {
      const seen = view(entry.input, entry.output)
      if (seen === undefined) continue
      if (seen.does === 'read all') for (const value of seen.values ?? []) this.numbers.numberOf(value)
      if ('value' in seen && seen.value !== undefined) {
        ;(this.byValue[this.numbers.numberOf(seen.value)] ??= []).push(entry)
      } else this.ofAll.push(entry)
    }
  }

  get count(): number {
    return this.numbers.count
  }

  /** The operations that may involve this value, in invocation order. */
  entriesOf(value: number): Entry<Input, Output>[] {
    return [...(this.byValue[value] ?? []), ...this.ofAll].sort((left, right) => left.invoked - right.invoked)
  }

  /** For a set: models the value's membership as a register. */
  presence(value: number): Model<boolean, Input, Output> {
    return {
      name: 'whether a value is in a set',
      init: () => false,
      step: (isIn) => isIn,
      register: (input, output) => {
        const seen = this.view(input, output)
        if (seen?.does !== 'read all') return seen === undefined ? {} : registerView(seen)
        const isIt = (other: unknown) => this.numbers.known(other) === value
        return seen.values === undefined ? {} : { found: seen.values.some(isIt) }
      },
      describe: () => '',
    }
  }

  /** For a queue or stack: models the number of copies of the value. */
  copies(): Model<number, Input, Output> {
    return {
      name: 'how many of a value are in a collection',
      init: () => 0,
      step: (count, input, output) => {
        const seen = this.view(input, output)
        if (seen?.does === 'insert') return count + 1
        if (seen?.does === 'find empty') return count === 0 ? count : undefined
        if (seen?.does !== 'take') return count
        if (count > 0) return count - 1
        return seen.value === undefined ? count : undefined
      },
      readOnly: (input, output) => this.view(input, output)?.does === 'find empty',
      describe: () => '',
    }
  }
}

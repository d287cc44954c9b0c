import type { Entry } from '../calls/entry.ts'
import type { Model } from '../../model.ts'
import type { Specialist } from '../specialist.ts'
import { ValueNumbers } from '../specialists/value-numbers.ts'

/** The writes of one value that have been invoked so far. */
interface Sources {
  /** The latest return among them. */
  lastReturn: number
  /** The last one that did not depend on the register's value. Undefined for the initial value. */
  example: Entry | undefined
}

/**
 * Refutes a register history if a write came between a read and every write of the value that it found. Values need not
 * be unique. The search finds this too, but cannot reduce a long history to these three operations.
 */
export const overwrittenValue: Specialist = <Input, Output>(
  entries: readonly Entry<Input, Output>[],
  { register, init }: Model<any, Input, Output>,
) => {
  if (register === undefined) return undefined
  const numbers = new ValueNumbers()
  const sources: Sources[] = []
  sources[numbers.numberOf(init())] = { lastReturn: -1, example: undefined }
  const byReturn = entries.filter(({ returned }) => returned !== Infinity).sort((a, b) => a.returned - b.returned)
  const lastWriteBefore = new Map<Entry, Entry | undefined>()
  /** The write that was invoked last, among the unconditional ones that have returned. */
  let lastWrite: Entry | undefined
  let arrived = 0
  for (const entry of byReturn) {
    for (; arrived < entries.length && entries[arrived]!.invoked < entry.returned; arrived++) {
      const begun = entries[arrived]!
      const view = register(begun.input, begun.output)
      if (view.found !== undefined) lastWriteBefore.set(begun, lastWrite)
      if (view.wrote === undefined) continue
      const known = (sources[numbers.numberOf(view.wrote)] ??= { lastReturn: -1, example: undefined })
      known.lastReturn = Math.max(known.lastReturn, begun.returned)
      if (view.found === undefined && view.foundNot === undefined) known.example = begun
    }
    const { found, foundNot, wrote } = register(entry.input, entry.output)
    if (found === undefined) {
      const isBlindWrite = wrote !== undefined && foundNot === undefined
      if (isBlindWrite && entry.invoked > (lastWrite?.invoked ?? -1)) lastWrite = entry
      continue
    }
    const between = lastWriteBefore.get(entry)
    const source = sources[numbers.numberOf(found)]
    if (between === undefined || source === undefined || between.invoked < source.lastReturn) continue
    // Without a source in it, the core would show a value that nobody wrote.
    if (source.example === undefined && source !== sources[0]) continue
    const core = [source.example ?? [], between, entry].flat() as Entry<Input, Output>[]
    return { verdict: 'violated', steps: entries.length, core: () => core }
  }
  return undefined
}

import { identity } from '../judges/identity.ts'
import type { Model, RegisterView } from '../model.ts'
import { samePlain } from '../plain.ts'
import type { Step, Steps } from './steps.ts'

/** A placeholder for the writer of the initial value. */
export const INITIAL = 'initial'

/** The writer of the value that a step read. */
export type Source = Step | typeof INITIAL

/** The reads-from relation of a register history. */
export interface ReadsFrom {
  /** Indexed by step number. */
  readonly views: readonly RegisterView[]
  readonly initial: unknown
  /** Steps that certainly took effect: they returned, or a value that only they wrote was read. */
  readonly certain: readonly Step[]
  /** The source of each step's read, if known, indexed by step number. */
  readonly sources: readonly (Source | undefined)[]
  /** Steps that read a value that was never written. */
  readonly strays: readonly Step[]
  /** Steps that read a value with several possible writers. */
  readonly ambiguous: readonly Step[]
}

/** Matches reads to writes with unique values. A write with an unknown outcome took effect if its value was read. */
export function readsFrom<Input, Output>(
  { steps }: Steps,
  register: NonNullable<Model<any, Input, Output>['register']>,
  initial: unknown,
): ReadsFrom {
  const views = steps.map(({ input, output }) => register(input as Input, output as Output | undefined))
  const writers = new Map<unknown, Step[]>()
  const valueKey = (step: Step, value: unknown): unknown => identity([step.object, value])
  for (const step of steps) {
    const { wrote } = views[step.number]!
    if (wrote === undefined) continue
    const others = writers.get(valueKey(step, wrote))
    if (others === undefined) writers.set(valueKey(step, wrote), [step])
    else others.push(step)
  }
  const sources = new Array<Source | undefined>(steps.length)
  const isCertain = steps.map((step) => step.isCertain)
  const strays: Step[] = []
  const ambiguous: Step[] = []
  const pending = steps.filter((step) => step.isCertain)
  for (const step of pending) {
    const { found } = views[step.number]!
    if (found === undefined) continue
    const candidates: Source[] = (writers.get(valueKey(step, found)) ?? []).filter((writer) => writer !== step)
    if (samePlain(found, initial)) candidates.unshift(INITIAL)
    const [source] = candidates
    if (source === undefined) strays.push(step)
    else if (candidates.length > 1) ambiguous.push(step)
    else {
      sources[step.number] = source
      if (source !== INITIAL && !isCertain[source.number]) {
        isCertain[source.number] = true
        pending.push(source)
      }
    }
  }
  return { views, initial, certain: steps.filter(({ number }) => isCertain[number]), sources, strays, ambiguous }
}

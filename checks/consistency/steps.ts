import { hasAnswer } from '../history.ts'
import type { History, Operation } from '../history.ts'
import type { Call, Model } from '../model.ts'

/**
 * An operation with its position in program order. A chain is a totally ordered sequence: either a process's completed
 * operations, or a single operation with an unknown outcome, which may take effect at any later time.
 */
export interface Step extends Call {
  readonly operation: Operation
  /** The step's index among all steps. */
  readonly number: number
  readonly chain: number
  /** The step's index in its chain. */
  readonly place: number
  /** For an operation with an unknown outcome, the preceding step of its process, which is in another chain. */
  readonly after: Step | undefined
  /** Whether it certainly took effect. */
  readonly isCertain: boolean
  /** The id of the object that the step accesses. */
  readonly object: number
}

export interface Steps {
  /** In the order of their invocation. */
  readonly steps: readonly Step[]
  readonly chains: readonly (readonly Step[])[]
  /** The key of each object, by number. Undefined for an unnamed object. */
  readonly objects: readonly (string | undefined)[]
}

/** Converts a history to steps. Failed operations are omitted unless they have an observed result. */
export function stepsOf<Input, Output>(history: History<Input, Output>, model: Model<any, Input, Output>): Steps {
  const operations = history.filter((operation) => operation.outcome === 'info' || hasAnswer(operation))
  const keys = operations.map(({ input }) => model.key?.(input))
  const isOne = keys.includes(undefined)
  const objects = new Map<string | undefined, number>()
  const ofProcess = new Map<string, Step[]>()
  const chains: Step[][] = []
  const steps: Step[] = []
  const chainOf = (process: string): Step[] => {
    const known = ofProcess.get(process)
    if (known !== undefined) return known
    const chain: Step[] = []
    ofProcess.set(process, chain)
    return chain
  }
  for (const [index, operation] of operations.entries()) {
    const key = isOne ? undefined : keys[index]
    if (!objects.has(key)) objects.set(key, objects.size)
    const own = chainOf(operation.process)
    const isCertain = hasAnswer(operation)
    const chain = isCertain ? own : []
    if (chain.length === 0) chains.push(chain)
    const step: Step = {
      operation,
      input: operation.input,
      output: isCertain ? (operation.output ?? null) : undefined,
      number: steps.length,
      chain: isCertain && chain.length > 0 ? chain[0]!.chain : chains.length - 1,
      place: chain.length,
      after: isCertain ? undefined : own.at(-1),
      isCertain,
      object: objects.get(key)!,
    }
    steps.push(step)
    chain.push(step)
  }
  return { steps, chains, objects: [...objects.keys()] }
}

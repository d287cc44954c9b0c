/**
 * The requests and responses of clients, which are all that a client-visible checker reads. The format is independent
 * of the simulator, so histories recorded elsewhere can be checked too.
 */

/** `ok`: took effect. `fail`: had no effect. `info`: unknown; it may take effect at any later time, or never. */
export type Outcome = 'ok' | 'fail' | 'info'

export interface Operation<Input = unknown, Output = unknown> {
  /** The operation's number in the workload, unique within the history. */
  readonly id: number
  /** The client that invoked the operation. A process can have only one pending operation. */
  readonly process: string
  readonly input: Input
  readonly invokedAtMs: number
  /** Infinity if no response arrived. */
  returnedAtMs: number
  outcome: Outcome
  /** The result, if the outcome is `ok` or an observed `fail`. */
  output?: Output | undefined
  /**
   * True if the operation failed because of the state it observed, such as a compare-and-set mismatch or an empty
   * queue. Its `output` (`false`, `null`) is then checked, but it does not change the state. Other failed operations
   * are ignored.
   */
  observed?: boolean | undefined
  /** The error, if the outcome is `fail` or `info`. */
  reason?: string | undefined
  /** The trace event numbers of the invocation and the return, if there is a trace. */
  readonly invokedAtEvent?: number | undefined
  returnedAtEvent?: number | undefined
}

/** Operations in the order of their invocation. */
export type History<Input = unknown, Output = unknown> = readonly Operation<Input, Output>[]

/** Whether the operation has a result to check: it succeeded, or failed with an observed result. */
export function hasAnswer({ outcome, observed }: Operation): boolean {
  return outcome === 'ok' || (outcome === 'fail' && observed === true)
}

/** The `action` field of an operation's input, if any. */
export function actionOf({ input }: Pick<Operation, 'input'>): string | undefined {
  if (typeof input !== 'object' || input === null) return undefined
  const { action } = input as { readonly action?: unknown }
  return typeof action === 'string' ? action : undefined
}

/** The items of a result that is an array, a Set or null (empty). Undefined for anything else. */
export function valuesOf(answer: unknown): readonly unknown[] | undefined {
  if (answer === null) return []
  if (Array.isArray(answer)) return answer
  return answer instanceof Set ? [...answer] : undefined
}

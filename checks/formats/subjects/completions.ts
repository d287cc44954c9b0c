/** In Jepsen, the `:ok` line of a write has the value that was written, which can differ from that of its invocation. */
import { canonical, samePlain } from '../../plain.ts'

export interface Completion {
  readonly invoked: unknown
  readonly completed: unknown
}

const OK = /^:?ok$/i
/** A single read of an invoked value may be the very anomaly that the test looks for. */
const MIN_READS_OF_INVOKED_VALUES = 2

/** Whether a completion has a new argument for an operation with this many fields. */
export function changesArgument({ invoked, completed }: Completion, fieldCount: number): boolean {
  if (completed === null || completed === undefined || samePlain(invoked, completed)) return false
  if (fieldCount > 1) return Array.isArray(completed) && completed.length === fieldCount
  const isAcknowledgement = typeof completed === 'boolean' || (typeof completed === 'string' && OK.test(completed))
  return invoked === null || !isAcknowledgement
}

/**
 * Whether the completions hold results, such as version numbers, as those of Petrel's own exports do. Reads then return
 * the values of the invocations, and never a value that only a completion has.
 */
export function areResults(completions: readonly Completion[], readValues: readonly unknown[]): boolean {
  if (completions.length === 0) return false
  // The initial value of a key says nothing about its writes.
  const read = new Set(readValues.filter((value) => value !== null && value !== '').map((value) => canonical(value)))
  const invokedValues = new Set(completions.map(({ invoked }) => canonical(invoked)))
  const completedValues = new Set(completions.map(({ completed }) => canonical(completed)))
  const invokedReads = [...read].filter((value) => invokedValues.has(value))
  const readsCompletion = [...read].some((value) => completedValues.has(value) && !invokedValues.has(value))
  return invokedReads.length >= MIN_READS_OF_INVOKED_VALUES && !readsCompletion
}

import { hasAnswer } from '../../history.ts'
import type { History, Operation } from '../../history.ts'
import { HistoryError } from '../../history-error.ts'
import type { Call } from '../../model.ts'

/** An operation prepared for checking, with the ranks of its invocation and return among all such events. */
export interface Entry<Input = unknown, Output = unknown> extends Call<Input, Output> {
  readonly operation: Operation<Input, Output>
  /** The rank of the invocation, counted from 0. */
  readonly invoked: number
  /** The rank of the return. Infinity if the operation may take effect at any later time, or never. */
  readonly returned: number
}

/** True if `left` had returned when `right` was invoked. */
export function precedes(left: Entry, right: Entry): boolean {
  return left.returned < right.invoked
}

/**
 * The operations of a history that may have taken effect, in the order of their invocation. Failed operations are
 * omitted unless they have an observed result. A result of `undefined` becomes `null`, because undefined means unknown.
 *
 * Invocations and returns are ordered by time. Where two have the same time, the trace's events decide if the history
 * has them; otherwise the operations count as concurrent, which never rejects a valid history.
 *
 * @throws HistoryError where an operation has no outcome or no times, or returned before it was invoked.
 */
export function entriesOf<Input, Output>(history: History<Input, Output>): Entry<Input, Output>[] {
  const operations = history.filter((operation) => operation.outcome !== 'fail' || hasAnswer(operation))
  for (const operation of operations) {
    const fault = faultOf(operation)
    if (fault !== undefined) throw new HistoryError(operation, fault)
  }
  const ends = endsByEvent(operations) ?? endsByTime(operations)
  const returned = new Int32Array(operations.length).fill(-1)
  for (let rank = 0; rank < ends.length; rank++) if ((ends[rank]! & 1) === 1) returned[ends[rank]! >> 1] = rank
  const entries: Entry<Input, Output>[] = []
  for (let rank = 0; rank < ends.length; rank++) {
    if ((ends[rank]! & 1) === 1) continue
    const index = ends[rank]! >> 1
    const operation = operations[index]!
    const end = returned[index]!
    entries.push(entryOf(operation, answerOf(operation), rank, end === -1 ? Infinity : end))
  }
  return entries
}

/** Returns an error message if the operation's outcome or times are invalid. */
function faultOf(operation: Operation): string | undefined {
  const { outcome, invokedAtMs, returnedAtMs } = operation
  if (outcome !== 'ok' && outcome !== 'info' && outcome !== 'fail') {
    return `its outcome must be "ok", "fail" or "info", not ${JSON.stringify(outcome)}`
  }
  // Both comparisons are false for NaN and for missing times.
  if (hasAnswer(operation) ? returnedAtMs >= invokedAtMs : invokedAtMs >= -Infinity) return undefined
  return returnedAtMs < invokedAtMs
    ? `it returned at ${returnedAtMs}, before it was invoked at ${invokedAtMs}; give times of a clock that never goes back`
    : 'it needs the times of its invocation and of its return in milliseconds'
}

/** All entries are created here, so that they share one V8 hidden class. */
function entryOf<Input, Output>(
  operation: Operation<Input, Output>,
  output: Output | undefined,
  invoked: number,
  returned: number,
): Entry<Input, Output> {
  return { operation, input: operation.input, output, invoked, returned }
}

function answerOf<Output>(operation: Operation<unknown, Output>): Output | undefined {
  if (!hasAnswer(operation)) return undefined
  return operation.output === undefined ? (null as Output) : operation.output
}

/* Both sorts below encode an invocation as `2 * index` and a return as `2 * index + 1`. */

/** A fast numeric sort by trace event. Undefined unless all event numbers are present and agree with the times. */
function endsByEvent(operations: History): Int32Array | undefined {
  const count = 2 * operations.length
  const keys = new Float64Array(count)
  let length = 0
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index]!
    const isReturn = hasAnswer(operation)
    const { invokedAtEvent, returnedAtEvent } = operation
    if (!isExact(invokedAtEvent, count) || (isReturn && !isExact(returnedAtEvent, count))) return undefined
    keys[length++] = invokedAtEvent * count + 2 * index
    if (isReturn) keys[length++] = returnedAtEvent! * count + 2 * index + 1
  }
  keys.fill(Infinity, length).sort()
  const ends = new Int32Array(length)
  let latest = -Infinity
  for (let rank = 0; rank < length; rank++) {
    const end = keys[rank]! % count
    const operation = operations[end >> 1]!
    const time = (end & 1) === 0 ? operation.invokedAtMs : operation.returnedAtMs
    if (!(time >= latest)) return undefined
    latest = time
    ends[rank] = end
  }
  return ends
}

/** Whether the event number can be packed with an index below `count` into a safe integer. */
function isExact(event: number | undefined, count: number): event is number {
  return Number.isInteger(event) && event! >= 0 && (event! + 1) * count <= Number.MAX_SAFE_INTEGER
}

/** Sorts by time. Ties are broken by trace event if all operations have one, and otherwise invocations come first. */
function endsByTime(operations: History): readonly number[] {
  const numbered = operations.every(
    (operation) =>
      operation.invokedAtEvent !== undefined && (!hasAnswer(operation) || operation.returnedAtEvent !== undefined),
  )
  const times = new Float64Array(2 * operations.length)
  const events = new Float64Array(2 * operations.length)
  const invocations: number[] = []
  const returns: number[] = []
  operations.forEach((operation, index) => {
    const { invokedAtMs, returnedAtMs, invokedAtEvent, returnedAtEvent } = operation
    const invocation = 2 * index
    const isReturn = hasAnswer(operation)
    times[invocation] = invokedAtMs
    times[invocation + 1] = returnedAtMs
    events[invocation] = numbered ? invokedAtEvent! : 0
    events[invocation + 1] = numbered && isReturn ? returnedAtEvent! : 1
    invocations.push(invocation)
    if (isReturn) returns.push(invocation + 1)
  })
  // Both halves are nearly sorted already, so this needs few comparisons.
  return [...invocations, ...returns].sort((left, right) => {
    const [leftTime, rightTime] = [times[left]!, times[right]!]
    if (leftTime !== rightTime) return leftTime < rightTime ? -1 : 1
    return events[left]! - events[right]! || left - right
  })
}

/** The history up to the return with rank `cut`. Operations pending at that point get an unknown outcome. */
export function entriesUpTo<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  cut: number,
): Entry<Input, Output>[] {
  const known: Entry<Input, Output>[] = []
  for (let index = 0; index < entries.length && entries[index]!.invoked < cut; index++) {
    const entry = entries[index]!
    known.push(entry.returned <= cut ? entry : entryOf(entry.operation, undefined, entry.invoked, Infinity))
  }
  return known
}

/** A copy of the entry with an unknown result. */
export function withoutAnswer<Input, Output>({
  operation,
  invoked,
  returned,
}: Entry<Input, Output>): Entry<Input, Output> {
  return entryOf(operation, undefined, invoked, returned)
}

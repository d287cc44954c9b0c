import type { History } from '../../history.ts'

/** Insertion sort gives up after this many moves per element, because the list is not nearly sorted. */
const MOVES_PER_ELEMENT = 64

/**
 * Sorts in place by insertion, which is fast for nearly ordered events, and falls back to a general sort.
 *
 * @param difference a comparator that never returns 0.
 */
export function sortNearlySorted(list: Int32Array, difference: (left: number, right: number) => number): void {
  let movesLeft = MOVES_PER_ELEMENT * list.length
  for (let at = 1; at < list.length && movesLeft >= 0; at++) {
    const inserted = list[at]!
    let gap = at
    for (; gap > 0 && difference(list[gap - 1]!, inserted) > 0; gap--) list[gap] = list[gap - 1]!
    list[gap] = inserted
    movesLeft -= at - gap
  }
  if (movesLeft < 0) list.sort(difference)
}

/**
 * Sorts all invocations and the returns of `ok` operations, encoded as `2 * index` and `2 * index + 1`.
 *
 * Ties in time are broken by trace event, if available. Otherwise invocations come first, which treats the operations
 * as concurrent and never rejects a valid history.
 */
export function endsInOrder(history: History): Int32Array {
  const times = new Float64Array(2 * history.length)
  const events = eventsOf(history)
  const invocations = new Int32Array(history.length)
  const returns = new Int32Array(history.length)
  let returned = 0
  history.forEach((operation, index) => {
    invocations[index] = 2 * index
    times[2 * index] = operation.invokedAtMs
    times[2 * index + 1] = operation.returnedAtMs
    if (operation.outcome === 'ok') returns[returned++] = 2 * index + 1
  })
  const difference = (left: number, right: number): number => {
    if (times[left] !== times[right]) return times[left]! - times[right]!
    return (events === undefined ? (left % 2) - (right % 2) : events[left]! - events[right]!) || left - right
  }
  sortNearlySorted(invocations, difference)
  const sortedReturns = returns.subarray(0, returned)
  sortNearlySorted(sortedReturns, difference)
  return merged(invocations, sortedReturns, difference)
}

/** The trace event numbers of the invocations and returns, or undefined if any is missing. */
function eventsOf(history: History): Float64Array | undefined {
  const isNumbered = history.every(
    ({ outcome, invokedAtEvent, returnedAtEvent }) =>
      invokedAtEvent !== undefined && (outcome !== 'ok' || returnedAtEvent !== undefined),
  )
  if (!isNumbered) return undefined
  const events = new Float64Array(2 * history.length)
  history.forEach(({ invokedAtEvent, returnedAtEvent }, index) => {
    events[2 * index] = invokedAtEvent!
    events[2 * index + 1] = returnedAtEvent ?? 0
  })
  return events
}

function merged(left: Int32Array, right: Int32Array, difference: (left: number, right: number) => number): Int32Array {
  const all = new Int32Array(left.length + right.length)
  let fromLeft = 0
  let fromRight = 0
  for (let at = 0; at < all.length; at++) {
    const isRight =
      fromLeft === left.length || (fromRight < right.length && difference(left[fromLeft]!, right[fromRight]!) > 0)
    all[at] = isRight ? right[fromRight++]! : left[fromLeft++]!
  }
  return all
}

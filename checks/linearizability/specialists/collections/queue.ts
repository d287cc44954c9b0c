import { byStays } from './by-stays.ts'
import { coreOfStays } from './collection-core.ts'
import type { Outcome } from '../earliest.ts'
import type { Entry } from '../../calls/entry.ts'
import { Presence } from './presence.ts'
import { NOBODY } from '../reads-from.ts'
import type { Specialist } from '../../specialist.ts'
import { sortedBy } from '../../search/sorting.ts'
import type { Stay, Stays } from './stays.ts'
import { inBothOrders } from './two-orders.ts'
import type { Windows } from './two-orders.ts'

/**
 * Checks a FIFO queue whose dequeued values are unique. The history is linearizable unless a value is dequeued twice or
 * without an earlier enqueue, two values are certainly dequeued in reverse order, or a dequeue finds the queue empty
 * while it certainly is not. Compare T. Henzinger, A. Sezgin and V. Vafeiadis, "Aspect-oriented linearizability
 * proofs", 2013, section 3, and A. Bouajjani, M. Emmi, C. Enea and J. Hamza, "On reducing linearizability to state
 * reachability", 2015. {@link orderOf} proves these conditions sufficient by constructing an order. Takes O(n log n)
 * time.
 *
 * See {@link assignCrashedTakes} for dequeues with an unknown outcome.
 */
export const fifoQueue: Specialist = byStays('queue', decide)

function decide<Input, Output>(stays: Stays, entries: readonly Entry<Input, Output>[]): Outcome<Input, Output> {
  assignCrashedTakes(stays, entries)
  const inverted = invertedPair(stays.list)
  if (inverted !== undefined) return { core: coreOfStays(inverted, [], stays, entries) }
  const presence = new Presence(stays.list)
  const moments: number[] = []
  for (const empty of stays.empties) {
    const { invoked, returned } = entries[empty]!
    const moment = presence.gapBetween(invoked, returned)
    if (moment === undefined) {
      return { core: coreOfStays(presence.chainBetween(invoked, returned), [empty], stays, entries) }
    }
    moments.push(moment)
  }
  if (stays.isPartial) return undefined
  return { order: () => orderOf(stays, moments).map((operation) => entries[operation]!) }
}

/**
 * Assigns the values without a known dequeue to the crashed dequeues, matching the earliest completed enqueue to the
 * earliest invocation. Crashed dequeues count as returning after all other operations, and leftover values as dequeued
 * later still.
 *
 * If any assignment allows an order, this one does. An assignment only decides when each dequeue can begin. Suppose
 * that x's enqueue ends before y's but its dequeue begins later, and swap the dequeues. A value enqueued after y was
 * also enqueued after x, so it already followed the dequeue that y now has. The queue is not certainly non-empty for
 * any longer either, since x used to cover that time.
 */
function assignCrashedTakes({ staying, crashedTakes, end }: Stays, entries: readonly Entry[]): void {
  const byInsertion = sortedBy(staying, ({ insertTo }) => insertTo)
  for (const [index, stay] of byInsertion.entries()) {
    const taken = crashedTakes[index]
    if (taken === undefined) {
      stay.takeFrom = end + 1
      stay.takeTo = end + 2
    } else {
      stay.taken = taken
      stay.takeFrom = Math.max(stay.insertFrom, entries[taken]!.invoked)
      stay.takeTo = end
    }
  }
}

/** Finds two values that were certainly enqueued in one order and certainly dequeued in the other. */
function invertedPair(stays: readonly Stay[]): readonly [Stay, Stay] | undefined {
  const byBeginning = sortedBy(stays, ({ insertFrom }) => insertFrom)
  const byEnd = sortedBy(stays, ({ insertTo }) => insertTo)
  let latest: Stay | undefined
  let next = 0
  for (const stay of byBeginning) {
    for (; next < byEnd.length && byEnd[next]!.insertTo < stay.insertFrom; next++) {
      if (latest === undefined || byEnd[next]!.takeFrom > latest.takeFrom) latest = byEnd[next]
    }
    if (latest !== undefined && stay.takeTo < latest.takeFrom) return [latest, stay]
  }
  return undefined
}

/**
 * Constructs an order for a history without conflicts. An empty result is treated as a value whose two windows are one
 * instant at which the queue can be empty. It conflicts with no value, since that value would either be certainly
 * present then, or be dequeued before its enqueue.
 *
 * Given a sequence that respects both windows, each enqueue happens as early and each dequeue as late as the sequence
 * allows, which keeps both within their windows. Each value is also enqueued before it is dequeued. Otherwise the
 * dequeue of some z at or after it would end before the enqueue of some w at or before it begins, and hence before w's
 * dequeue begins, so z could not follow w.
 */
function orderOf({ list, empties }: Stays, moments: readonly number[]): number[] {
  const things: Windows[] = [...list, ...moments.map(atMoment)]
  const sequence = inBothOrders(things)
  const takeAt = new Float64Array(sequence.length)
  let latest = Infinity
  for (let place = sequence.length - 1; place >= 0; place--) {
    latest = Math.min(latest, things[sequence[place]!]!.takeTo)
    takeAt[place] = latest
  }
  const order: number[] = []
  let taken = 0
  const takeUntil = (moment: number, place: number) => {
    for (
      ;
      taken < sequence.length && (takeAt[taken]! < moment || (takeAt[taken] === moment && taken < place));
      taken++
    ) {
      const stay = list[sequence[taken]!]
      if (stay !== undefined && stay.taken !== NOBODY) order.push(stay.taken)
    }
  }
  let insertAt = -Infinity
  for (const [place, thing] of sequence.entries()) {
    insertAt = Math.max(insertAt, things[thing]!.insertFrom)
    takeUntil(insertAt, place)
    order.push(thing < list.length ? list[thing]!.inserted : empties[thing - list.length]!)
  }
  takeUntil(Infinity, sequence.length)
  return order
}

function atMoment(moment: number): Windows {
  return { insertFrom: moment, insertTo: moment, takeFrom: moment, takeTo: moment }
}

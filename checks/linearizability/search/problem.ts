import type { Calls } from '../calls/calls.ts'
import type { Entry } from '../calls/entry.ts'
import { NEVER } from '../calls/operations.ts'
import type { Operations } from '../calls/operations.ts'
import { numbersBy } from './sorting.ts'

/** A group of identical calls with unknown outcomes. Only the number that took effect matters. */
export interface CrashedKind {
  /** Operation indexes, earliest first. */
  readonly members: number[]
  readonly call: number
  readonly blind: boolean
  readonly deed: number
  /** The value that it requires in order to take effect, or NOTHING. */
  readonly found: number
}

/**
 * One object's operations, laid out for a search.
 *
 * Operations are numbered in order of return. If f is the first that has not been linearized, only operations pending
 * at its return can have been linearized beyond it. A linearized set is therefore f plus one bit per pending operation.
 * An operation occupies its bit position ("seat") from its invocation to its return.
 *
 * Calls and seats are computed lazily, so a history that fails early is rejected quickly.
 */
export class Problem<Input = unknown, Output = unknown> {
  readonly operations: Operations<Input, Output>
  /** How many operations returned; they are numbered in the order of their returns. */
  readonly required: number
  /** The rank of each return. */
  readonly returned: Int32Array
  /** The call id of each operation that has been laid out. */
  readonly calls: Int32Array
  readonly readOnly: Uint8Array
  readonly seats: Int32Array
  readonly seatCount: number
  /** Operations open at the return of operation f, itself among them: `open[openFrom[f]]` to `open[openFrom[f + 1] - 1]`. */
  open: Int32Array
  readonly openFrom: Int32Array
  /** Operations with unknown outcomes, grouped by call and sorted by earliest invocation. */
  readonly crashed: CrashedKind[] = []
  /** The number of crashed kinds that have been invoked by each return. */
  readonly kindsAt: Int32Array
  private readonly byReturn: Int32Array
  /** Maps an operation's index to its number in order of return, or -1 if it never returned. */
  private readonly placeOf: Int32Array
  private readonly kinds = new Map<number, CrashedKind>()
  private readonly free: number[] = []
  private seated: Int32Array
  private seatedCount = 0
  private seatsTaken = 0
  private arrived = 0
  private laidOut = 0

  constructor(operations: Operations<Input, Output>) {
    this.operations = operations
    const { count, returned } = operations
    const indexes = new Int32Array(count)
    let required = 0
    for (let index = 0; index < count; index++) if (returned[index] !== NEVER) indexes[required++] = index
    const byReturn = numbersBy(required, (number) => returned[indexes[number]!]!)
    this.required = required
    this.returned = new Int32Array(required)
    this.byReturn = byReturn
    this.placeOf = new Int32Array(count).fill(-1)
    for (let operation = 0; operation < required; operation++) {
      const index = indexes[byReturn[operation]!]!
      byReturn[operation] = index
      this.placeOf[index] = operation
      this.returned[operation] = returned[index]!
    }
    this.seatCount = this.maxConcurrency()
    this.calls = new Int32Array(required)
    this.readOnly = new Uint8Array(required)
    this.seats = new Int32Array(required)
    this.openFrom = new Int32Array(required + 1)
    this.kindsAt = new Int32Array(required)
    this.seated = new Int32Array(this.seatCount)
    this.open = new Int32Array(4 * (required + this.seatCount))
  }

  entryAt(operation: number): Entry<Input, Output> {
    return this.operations.entries[this.byReturn[operation]!]!
  }

  /** An operation's index in invocation order. */
  indexAt(operation: number): number {
    return this.byReturn[operation]!
  }

  /** Returns an operation's call id, even if it has not been laid out yet. */
  callOf(operation: number): number {
    return this.operations.callAt(this.byReturn[operation]!)
  }

  invokedAt(operation: number): number {
    return this.operations.invoked[this.byReturn[operation]!]!
  }

  /** The indexes of the operations with an unknown outcome. */
  crashedIndexes(): number[] {
    const indexes: number[] = []
    this.placeOf.forEach((place, index) => place < 0 && indexes.push(index))
    return indexes
  }

  /** Lays out everything up to this operation's return. */
  reach(first: number): void {
    while (this.laidOut <= first) this.layOut(this.laidOut++)
  }

  private layOut(first: number): void {
    const { invoked, count } = this.operations
    const now = this.returned[first]!
    for (; this.arrived < count && invoked[this.arrived]! < now; this.arrived++) this.arrive(this.arrived)
    const from = this.openFrom[first]!
    if (from + this.seatedCount > this.open.length) {
      const longer = new Int32Array(2 * (from + this.seatedCount))
      longer.set(this.open)
      this.open = longer
    }
    let left = 0
    for (let place = 0; place < this.seatedCount; place++) {
      const operation = this.seated[place]!
      this.open[from + place] = operation
      if (operation !== first) this.seated[left++] = operation
    }
    this.openFrom[first + 1] = from + this.seatedCount
    this.seatedCount = left
    this.kindsAt[first] = this.crashed.length
    this.free.push(this.seats[first]!)
  }

  private arrive(index: number): void {
    const { operations } = this
    const call = operations.callAt(index)
    const { readOnly } = operations.calls.factsAt(call)
    const operation = this.placeOf[index]!
    if (operation >= 0) {
      this.calls[operation] = call
      this.readOnly[operation] = readOnly ? 1 : 0
      this.seats[operation] = this.free.pop() ?? this.seatsTaken++
      this.seated[this.seatedCount++] = operation
    } else if (!readOnly) {
      this.crash(index, call, operations.calls)
    }
  }

  private crash(index: number, call: number, calls: Calls<any, Input, Output>): void {
    const known = this.kinds.get(call)
    if (known !== undefined) {
      known.members.push(index)
      return
    }
    const { blind, deed, found } = calls.factsAt(call)
    const kind = { members: [index], call, blind, deed, found }
    this.kinds.set(call, kind)
    this.crashed.push(kind)
  }

  /** The maximum number of completed operations that overlap. */
  private maxConcurrency(): number {
    const { invoked, count } = this.operations
    let max = 0
    let open = 0
    let next = 0
    for (let first = 0; first < this.required; first++) {
      for (; next < count && invoked[next]! < this.returned[first]!; next++) if (this.placeOf[next]! >= 0) open += 1
      if (open > max) max = open
      open -= 1
    }
    return max
  }
}

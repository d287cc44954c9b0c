import { NOTHING } from '../calls/calls.ts'
import type { Model } from '../../model.ts'
import { NEVER } from '../calls/operations.ts'
import type { Operations } from '../calls/operations.ts'

/**
 * A non-linearizable set of operations from which some can be removed, but only if that cannot create a violation.
 *
 * A removal is sound if any valid order L of the set stays valid without the operation. Removing a read-only operation
 * leaves the states in L unchanged. Removing a write changes them up to the next write, so no operation in between may
 * observe it. On a register, an observer is a read of the value, a successful compare-and-set that expects it, or a
 * failed one that expects another value. (A crashed one that had no effect in L is assumed never to take effect.) An
 * operation cannot be in between if it returned before the write was invoked, or if another write separates them in
 * real time. Values need not be unique: any possible observer prevents the removal.
 *
 * For a collection, all operations on one value can be removed together, since L treats the other values the same
 * without them. Crashed removals that took this value in L are assumed never to take effect.
 */
export class Rest {
  private readonly operations: Operations
  /** The operations that have not been removed permanently, in order. `left` has 1 for those removed tentatively. */
  private indexes: readonly number[]
  private readonly left: Uint8Array
  private readonly readOnly: Uint8Array
  /* For a register, the ids of the values that each operation read, ruled out and wrote. */
  private readonly found: Int32Array
  private readonly foundNot: Int32Array
  private readonly wrote: Int32Array
  private readonly initial: number
  /** For collections, the element that each operation concerns, or NOTHING. */
  private readonly elements: Int32Array | undefined
  /** Collections: the number of remaining operations that observe all values. They prevent removing any value. */
  private wholes = 0

  constructor(operations: Operations) {
    this.operations = operations
    const { count, calls } = operations
    const indexes: number[] = []
    this.left = new Uint8Array(count)
    this.readOnly = new Uint8Array(count)
    this.found = new Int32Array(count)
    this.foundNot = new Int32Array(count)
    this.wrote = new Int32Array(count)
    this.initial = calls.valueNumber(calls.stateAt(calls.initial))
    for (let index = 0; index < count; index++) {
      const facts = calls.factsAt(operations.callAt(index))
      if (facts.readOnly) this.readOnly[index] = 1
      this.found[index] = facts.found
      this.foundNot[index] = facts.foundNot
      this.wrote[index] = facts.wrote
      indexes.push(index)
    }
    this.indexes = indexes
    if (calls.model.collection) this.elements = this.elementsOf()
  }

  /** The remaining operations, in order. */
  present(): readonly number[] {
    const rest: number[] = []
    for (let place = 0; place < this.indexes.length; place++) {
      if (this.left[this.indexes[place]!] === 0) rest.push(this.indexes[place]!)
    }
    return rest
  }

  has(index: number): boolean {
    return this.left[index] === 0
  }

  /**
   * Tentatively removes as many candidates as is sound: reads first, then the others from last to first, since later
   * operations observe earlier ones. The only write of a value that was read is kept, so that a stale read is not
   * reported as a value that was never written.
   */
  leaveOut(candidates: readonly number[]): number[] {
    const dropped: number[] = []
    for (let place = 0; place < candidates.length; place++) {
      const index = candidates[place]!
      if (this.readOnly[index] === 1 && this.left[index] === 0) this.drop(index, dropped)
    }
    // Only removing an observer can make another removal possible.
    for (let again = true; again;) {
      again = false
      for (let place = candidates.length - 1; place >= 0; place--) {
        const index = candidates[place]!
        if (this.left[index] === 0 && this.dropIfAllowed(index, dropped)) again ||= this.isObserver(index)
      }
    }
    return dropped
  }

  takeBack(dropped: readonly number[]): void {
    for (let place = 0; place < dropped.length; place++) {
      this.left[dropped[place]!] = 0
      if (this.isWhole(dropped[place]!)) this.wholes += 1
    }
  }

  /** Makes the tentative removals permanent. `rest` lists the remaining operations in order. */
  settle(rest: readonly number[]): void {
    this.indexes = rest
  }

  private drop(index: number, dropped: number[]): void {
    this.left[index] = 1
    if (this.isWhole(index)) this.wholes -= 1
    dropped.push(index)
  }

  private dropIfAllowed(index: number, dropped: number[]): boolean {
    const { elements } = this
    if (elements === undefined) {
      if (!this.mayGo(index)) return false
      this.drop(index, dropped)
      return true
    }
    if (this.wholes > 0 || elements[index] === NOTHING) return false
    for (let place = 0; place < this.indexes.length; place++) {
      const other = this.indexes[place]!
      if (elements[other] === elements[index] && this.left[other] === 0) this.drop(other, dropped)
    }
    return true
  }

  /** Whether the operation can be removed because no remaining one may observe it. */
  private mayGo(index: number): boolean {
    const { observes, register } = this.operations.calls.model
    if (observes) return this.isUnobservedBy(index, observes)
    if (!register) return false
    const written = this.wrote[index]!
    if (written === NOTHING) return true
    const { left, found, foundNot, indexes } = this
    const { invoked, returned } = this.operations
    const start = invoked[index]!
    let replaced = -1
    for (let place = 0; place < indexes.length; place++) {
      const other = indexes[place]!
      const finds = found[other] === written
      if (!finds && (foundNot[other] === NOTHING || foundNot[other] === written)) continue
      if (left[other] === 1 || returned[other]! < start || other === index) continue
      if (finds && returned[other] !== NEVER && this.isLastSource(index, other)) return false
      if (replaced < 0) replaced = this.replacedAt(index)
      if (invoked[other]! <= replaced) return false
    }
    return true
  }

  private isUnobservedBy(index: number, observes: NonNullable<Model['observes']>): boolean {
    const { operations, indexes } = this
    const { entries } = operations
    for (let place = 0; place < indexes.length; place++) {
      const other = indexes[place]!
      if (this.left[other] === 1 || other === index || operations.precedes(other, index)) continue
      if (observes(entries[other]!, entries[index]!)) return false
    }
    return true
  }

  /** The rank by which another write had certainly replaced this one. */
  private replacedAt(writer: number): number {
    const { left, wrote, indexes } = this
    const { invoked, returned } = this.operations
    const end = returned[writer]!
    let replaced = NEVER
    for (let place = 0; place < indexes.length; place++) {
      const other = indexes[place]!
      if (left[other] === 1 || wrote[other] === NOTHING || invoked[other]! <= end) continue
      if (returned[other]! < replaced) replaced = returned[other]!
    }
    return replaced
  }

  /** Whether no other remaining operation can have written the value that the reader saw. */
  private isLastSource(writer: number, reader: number): boolean {
    const { left, wrote, indexes } = this
    const written = wrote[writer]!
    if (written === this.initial) return false
    const { invoked, returned } = this.operations
    const end = returned[reader]!
    for (let place = 0; place < indexes.length; place++) {
      const other = indexes[place]!
      if (wrote[other] !== written || left[other] === 1 || other === writer || other === reader) continue
      if (invoked[other]! <= end) return false
    }
    return true
  }

  private isObserver(index: number): boolean {
    return this.elements !== undefined || this.found[index] !== NOTHING || this.foundNot[index] !== NOTHING
  }

  private isWhole(index: number): boolean {
    return this.elements !== undefined && this.elements[index] === WHOLE
  }

  private elementsOf(): Int32Array {
    const { calls, count, entries } = this.operations
    const elements = new Int32Array(count)
    for (let index = 0; index < count; index++) {
      const { input, output } = entries[index]!
      const view = calls.model.collection!.view(input, output)
      if (view === undefined || view.does === 'read all') {
        elements[index] = WHOLE
        this.wholes += 1
      } else {
        elements[index] = 'value' in view && view.value !== undefined ? calls.valueNumber(view.value) : NOTHING
      }
    }
    return elements
  }
}

/** The element id of an operation that observes all values. */
const WHOLE = -2

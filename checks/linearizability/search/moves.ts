import { NOTHING, REFUSED } from '../calls/calls.ts'
import type { Calls } from '../calls/calls.ts'
import { Demand } from './demand.ts'
import type { Entry } from '../calls/entry.ts'
import type { CrashedKind, Problem } from './problem.ts'
import { Targets } from './targets.ts'
import { Used } from './used.ts'

/** The remaining search steps, shared by all the work for one verdict. */
export interface Budget {
  stepsLeft: number
}

/** Whether a crashed operation of this kind may take effect before the return of the operation `first`. */
export type AdmitsCrashed = (kind: CrashedKind, first: number) => boolean

/*
 * The layout of a row. `OWN` is for the search's own use. `UNOBSERVED` is 1 if the last move was a crashed operation
 * that nothing has observed. The rest is the configuration: the crashed operations used, the first unlinearized return,
 * the state, and a bit for each pending operation that has been linearized.
 */
export const OWN = 0
const UNOBSERVED = 1
export const USED = 2
export const FIRST = 3
export const STATE = 4
const BITS = 5

/**
 * The transitions of a linearizability search. A move linearizes one operation, followed by all read-only operations
 * that then fit. Configurations are rows in an Int32Array that the search owns. A "crashed" operation is one with an
 * unknown outcome.
 *
 * Five rules prune the search:
 * - A read-only operation is linearized as soon as it fits, which never rules out an order.
 * - Of pending operations with the same call, the first to return goes first, since they could be swapped.
 * - Of crashed operations with the same input, the earliest is used first, so only their count matters.
 * - A crashed operation is not used while a pending one would have the same effect.
 * - A crashed operation is never followed directly by a blind write, since it might as well not have happened.
 */
export class Moves<Input = unknown, Output = unknown> {
  readonly problem: Problem<Input, Output>
  readonly used = new Used()
  /** The number of array elements per configuration. */
  readonly stride: number
  /** The largest number of returns that any partial order got past. */
  furthest = 0
  budget: Budget = { stepsLeft: 0 }
  private readonly calls: Calls<any, Input, Output>
  private log: Entry<Input, Output>[] | undefined
  private demand: Demand | undefined
  private targets: Targets | undefined
  private readonly admits: AdmitsCrashed | undefined

  constructor(problem: Problem<Input, Output>, admits?: AdmitsCrashed) {
    this.admits = admits
    this.problem = problem
    this.calls = problem.operations.calls
    this.stride = BITS + Math.ceil(problem.seatCount / 32)
  }

  /**
   * For a register or a counter, starts pruning moves that make a later result impossible. {@link furthest} then no longer gives the
   * longest partial order.
   */
  lookAhead(): void {
    if (this.calls.model.register !== undefined) this.demand ??= new Demand(this.problem as Problem, this.used)
    else this.targets ??= Targets.of(this.problem as Problem, this.used)
  }

  get looksAhead(): boolean {
    return this.demand !== undefined || this.targets !== undefined
  }

  /** Whether these moves lead to an order whenever there is one. */
  get isComplete(): boolean {
    return this.admits === undefined
  }

  /** Writes the configuration in which a search begins. */
  begin(rows: Int32Array, to: number): void {
    rows.fill(0, to, to + this.stride)
    rows[to + STATE] = this.calls.initial
    this.settle(rows, to)
  }

  /** How many moves there are to try from a configuration, numbered from 0. */
  count(rows: Int32Array, from: number): number {
    const { openFrom, kindsAt } = this.problem
    const first = rows[from + FIRST]!
    return openFrom[first + 1]! - openFrom[first]! + kindsAt[first]!
  }

  /** Writes the configuration that a move leads to; false if the move is impossible, or not worth making. */
  make(rows: Int32Array, from: number, move: number, to: number): boolean {
    const { openFrom, kindsAt } = this.problem
    const first = rows[from + FIRST]!
    const openCount = openFrom[first + 1]! - openFrom[first]!
    const isCrashedFirst = this.targets?.wantsCrashed(rows[from + USED]!, first) === true
    const place = isCrashedFirst ? (move + openCount) % (openCount + kindsAt[first]!) : move
    return place < openCount
      ? this.useOpen(rows, from, this.problem.open[openFrom[first]! + place]!, to)
      : this.useCrashed(rows, from, place - openCount, to)
  }

  /** Whether every completed operation has been linearized. */
  isDone(rows: Int32Array, at: number): boolean {
    return rows[at + FIRST] === this.problem.required
  }

  /** The number of completed operations that have been linearized. */
  ordered(rows: Int32Array, at: number): number {
    let count = rows[at + FIRST]!
    for (let word = at + BITS; word < at + this.stride; word++) count += bitsSet(rows[word]!)
    return count
  }

  /** Replays a sequence of moves, and returns the resulting order and state. */
  follow(way: readonly number[]): { readonly order: readonly Entry<Input, Output>[]; readonly state: unknown } {
    const log: Entry<Input, Output>[] = []
    const { stride, budget } = this
    const rows = new Int32Array(2 * stride)
    this.log = log
    this.budget = { stepsLeft: 0 }
    this.begin(rows, 0)
    for (const move of way) {
      this.make(rows, 0, move, stride)
      rows.copyWithin(0, stride)
    }
    this.log = undefined
    this.budget = budget
    return { order: log, state: this.calls.stateAt(rows[STATE]!) }
  }

  private useOpen(rows: Int32Array, from: number, operation: number, to: number): boolean {
    const { problem } = this
    if (problem.readOnly[operation] === 1 || this.isOrdered(rows, from, operation)) return false
    const call = problem.calls[operation]!
    if (rows[from + UNOBSERVED] === 1 && this.calls.factsAt(call).blind) return false
    if (this.hasTwin(rows, from, operation)) return false
    const state = this.step(rows[from + STATE]!, call)
    if (state === REFUSED) return false
    this.copy(rows, from, to, state)
    this.setOrdered(rows, to, operation)
    if (this.hasPassedTarget(rows, to)) return false
    this.settle(rows, to)
    return !this.isHopeless(rows, from, to)
  }

  private useCrashed(rows: Int32Array, from: number, number: number, to: number): boolean {
    const { crashed, operations, returned } = this.problem
    const kind = crashed[number]!
    if (this.admits?.(kind, rows[from + FIRST]!) === false) return false
    if (this.targets !== undefined && !this.isHelpful(this.targets, rows, from, kind)) return false
    const collection = rows[from + USED]!
    const used = collection === 0 ? 0 : this.used.count(collection, number)
    if (used === kind.members.length) return false
    const index = kind.members[used]!
    if (operations.invoked[index]! > returned[rows[from + FIRST]!]!) return false
    if (rows[from + UNOBSERVED] === 1 && kind.blind) return false
    const before = rows[from + STATE]!
    const state = this.step(before, kind.call)
    if (state === REFUSED || state === before) return false
    if (this.hasRival(rows, from, kind, state)) return false
    this.copy(rows, from, to, state)
    if (this.hasPassedTarget(rows, to)) return false
    rows[to + USED] = this.used.with(collection, number)
    this.log?.push(operations.entries[index]!)
    rows[to + UNOBSERVED] = this.settle(rows, to) ? 0 : 1
    return !this.isHopeless(rows, from, to)
  }

  private isHelpful(targets: Targets, rows: Int32Array, at: number, { call }: CrashedKind): boolean {
    if (targets.isTooMuch(call, rows[at + USED]!, rows[at + FIRST]!)) return false
    const value = this.calls.stateAt(rows[at + STATE]!)
    return targets.isHelpful(call, value, rows[at + FIRST]!, (operation) => this.isOrdered(rows, at, operation))
  }

  private hasPassedTarget(rows: Int32Array, at: number): boolean {
    const { targets } = this
    if (targets === undefined) return false
    const value = this.calls.stateAt(rows[at + STATE]!)
    return targets.isPassed(value, rows[at + FIRST]!, (operation) => this.isOrdered(rows, at, operation))
  }

  /** Whether the overwritten value must still be read and cannot be written again in time. */
  private isHopeless(rows: Int32Array, from: number, to: number): boolean {
    const before = rows[from + STATE]!
    if (this.demand === undefined || before === rows[to + STATE]) return false
    const { problem } = this
    const first = rows[to + FIRST]!
    if (first === problem.required) return false
    const now = problem.returned[first]!
    const isOrdered = (operation: number) => problem.invokedAt(operation) < now && this.isOrdered(rows, to, operation)
    return this.demand.isMissing(before, first, rows[to + USED]!, isOrdered)
  }

  /** Whether an unlinearized pending operation has the same call and returns earlier. */
  private hasTwin(rows: Int32Array, from: number, operation: number): boolean {
    const { open, openFrom, calls } = this.problem
    const first = rows[from + FIRST]!
    const call = calls[operation]!
    for (let place = openFrom[first]!; place < openFrom[first + 1]!; place++) {
      const other = open[place]!
      if (other < operation && calls[other] === call && !this.isOrdered(rows, from, other)) return true
    }
    return false
  }

  /** Whether an unlinearized pending operation would have the same effect now. */
  private hasRival(rows: Int32Array, from: number, { deed, found }: CrashedKind, after: number): boolean {
    const { open, openFrom, calls } = this.problem
    const first = rows[from + FIRST]!
    for (let place = openFrom[first]!; place < openFrom[first + 1]!; place++) {
      const operation = open[place]!
      const call = calls[operation]!
      const facts = this.calls.factsAt(call)
      if (facts.deed !== deed || (found !== NOTHING && found !== facts.found)) continue
      if (this.isOrdered(rows, from, operation)) continue
      if (this.step(rows[from + STATE]!, call) === after) return true
    }
    return false
  }

  /** Linearizes the read-only operations that fit and advances `FIRST`. Returns whether there were any. */
  private settle(rows: Int32Array, at: number): boolean {
    const { problem } = this
    const { openFrom, required, readOnly, calls, seats } = problem
    const state = rows[at + STATE]!
    let first = rows[at + FIRST]!
    let found = false
    while (first < required) {
      problem.reach(first)
      const { open } = problem
      for (let place = openFrom[first]!; place < openFrom[first + 1]!; place++) {
        const operation = open[place]!
        if (readOnly[operation] === 0 || this.isOrdered(rows, at, operation)) continue
        if (this.step(state, calls[operation]!) === REFUSED) continue
        this.setOrdered(rows, at, operation)
        found = true
      }
      if (!this.isOrdered(rows, at, first)) break
      do {
        const seat = seats[first]!
        rows[at + BITS + (seat >> 5)]! &= ~(1 << (seat & 31))
        first += 1
        if (first < required) problem.reach(first)
      } while (first < required && this.isOrdered(rows, at, first))
    }
    rows[at + FIRST] = first
    if (first > this.furthest) this.furthest = first
    return found
  }

  private step(state: number, call: number): number {
    this.budget.stepsLeft -= 1
    return this.calls.step(state, call)
  }

  private copy(rows: Int32Array, from: number, to: number, state: number): void {
    rows[to + OWN] = 0
    rows[to + UNOBSERVED] = 0
    for (let word = USED; word < this.stride; word++) rows[to + word] = rows[from + word]!
    rows[to + STATE] = state
  }

  private isOrdered(rows: Int32Array, at: number, operation: number): boolean {
    const seat = this.problem.seats[operation]!
    return (rows[at + BITS + (seat >> 5)]! & (1 << (seat & 31))) !== 0
  }

  private setOrdered(rows: Int32Array, at: number, operation: number): void {
    const seat = this.problem.seats[operation]!
    rows[at + BITS + (seat >> 5)]! |= 1 << (seat & 31)
    this.log?.push(this.problem.entryAt(operation))
  }
}

function bitsSet(word: number): number {
  let count = 0
  for (let rest = word; rest !== 0; rest &= rest - 1) count += 1
  return count
}

import { REFUSED } from '../calls/calls.ts'
import { NEVER } from '../calls/operations.ts'
import type { Operations } from '../calls/operations.ts'
import type { Budget } from './moves.ts'

/** A set of operations is a bit mask, which is packed with a state id into one number. */
const MAX_OPERATIONS = 30
/** This search does not group crashed operations by kind, so it can handle only a few. */
const MAX_CRASHED = 8
const SETS = 0x40000000

/** Whether there are so few operations that setting up the full search would take longer than searching them. */
export function isSmall({ returned }: Operations, some: readonly number[]): boolean {
  if (some.length > MAX_OPERATIONS) return false
  let crashed = 0
  for (let place = 0; place < some.length; place++) if (returned[some[place]!] === NEVER) crashed += 1
  return crashed <= MAX_CRASHED
}

/**
 * A memoized depth-first search for a few operations. It returns only a verdict, and reuses its arrays between runs.
 *
 * It prunes like the full search: read-only operations are linearized as soon as they fit, equal calls keep their
 * order, and a crashed operation is skipped if it changes nothing or a blind write follows directly.
 */
export class SmallSearch {
  private operations!: Operations
  private budget!: Budget
  private count = 0
  private readonly numbers = new Int32Array(MAX_OPERATIONS)
  /** For each operation, a mask of those that must be linearized before it. */
  private readonly earlier = new Int32Array(MAX_OPERATIONS)
  /** For each operation, the operations with an identical call that must be ordered before it. */
  private readonly twins = new Int32Array(MAX_OPERATIONS)
  private required = 0
  private readOnly = 0
  private blind = 0
  private readonly visited = new Set<number>()

  /** @param some the indexes of the operations to check, in invocation order. */
  run(operations: Operations, some: readonly number[], budget: Budget): 'ok' | 'violated' | 'unknown' {
    this.operations = operations
    this.budget = budget
    this.visited.clear()
    this.prepare(some)
    if (this.explore(0, operations.calls.initial, false)) return 'ok'
    return budget.stepsLeft > 0 ? 'violated' : 'unknown'
  }

  private prepare(some: readonly number[]): void {
    const { operations, numbers } = this
    this.count = some.length
    this.required = 0
    this.readOnly = 0
    this.blind = 0
    const { invoked, returned, calls } = operations
    for (let place = 0; place < some.length; place++) {
      const index = some[place]!
      const call = operations.callAt(index)
      const start = invoked[index]!
      const end = returned[index]!
      let before = 0
      let twins = 0
      for (let other = 0; other < place; other++) {
        const otherEnd = returned[some[other]!]!
        if (otherEnd < start) before |= 1 << other
        else if (otherEnd <= end && numbers[other] === call) twins |= 1 << other
      }
      numbers[place] = call
      this.earlier[place] = before
      this.twins[place] = twins
      const facts = calls.factsAt(call)
      if (end !== NEVER) this.required |= 1 << place
      if (facts.readOnly) this.readOnly |= 1 << place
      if (facts.blind) this.blind |= 1 << place
    }
  }

  /**
   * Whether the remaining operations can be linearized after the set `before`, from this state. Operations are in
   * invocation order, so once one is blocked by a predecessor, all later ones are too.
   *
   * @param crashed whether the last linearized operation was a crashed one.
   */
  private explore(before: number, state: number, crashed: boolean): boolean {
    const { count, numbers, earlier, readOnly, budget } = this
    const { calls } = this.operations
    const start = 31 - Math.clz32(~before & (before + 1))
    let set = before
    for (let place = start; place < count && (earlier[place]! & ~set) === 0; place++) {
      if ((readOnly & (1 << place) & ~set) === 0) continue
      budget.stepsLeft -= 1
      if (calls.step(state, numbers[place]!) !== REFUSED) set |= 1 << place
    }
    if ((this.required & ~set) === 0) return true
    const configuration = state * SETS + set
    if (this.visited.has(configuration)) return false
    this.visited.add(configuration)
    const useless = set | readOnly | (crashed && set === before ? this.blind : 0)
    for (let place = start; place < count && (earlier[place]! & ~set) === 0; place++) {
      const bit = 1 << place
      if ((useless & bit) !== 0 || (this.twins[place]! & ~set) !== 0) continue
      if (budget.stepsLeft <= 0) return false
      budget.stepsLeft -= 1
      const after = calls.step(state, numbers[place]!)
      const mayCrash = (this.required & bit) === 0
      if (after === REFUSED || (mayCrash && after === state)) continue
      if (this.explore(set | bit, after, mayCrash)) return true
    }
    return false
  }
}

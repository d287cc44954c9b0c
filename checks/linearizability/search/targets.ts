import type { SumView } from '../../model.ts'
import { boundCrashedTotal, type CrashedTotal } from './crashed-total.ts'
import type { IsOrdered } from './demand.ts'
import type { Problem } from './problem.ts'
import type { Used } from './used.ts'

/** The values that a counter must have for the pending operations to get their results. */
export class Targets {
  private readonly problem: Problem
  /** The amount that each call adds, and the value that it needs beforehand, by call id. NaN means any value. */
  private readonly amounts: number[] = []
  private readonly needed: number[] = []
  /** Undefined if the counter can fall. */
  private readonly bounds: CrashedTotal | undefined
  private readonly used: Used
  /** The total of each multiset of crashed additions. */
  private readonly totals = new Map<number, number>()

  private constructor(problem: Problem, used: Used, views: readonly SumView[]) {
    this.problem = problem
    this.used = used
    this.bounds = views.every(({ added }) => added >= 0) ? boundCrashedTotal(problem, views) : undefined
    views.forEach(({ added, found }, index) => {
      const call = problem.operations.callAt(index)
      this.amounts[call] = added
      this.needed[call] = typeof found === 'number' ? found - added : Number.NaN
    })
  }

  /** Undefined unless every operation adds a whole number. */
  static of(problem: Problem, used: Used): Targets | undefined {
    const { entries, calls } = problem.operations
    const { sum, init } = calls.model
    if (sum === undefined || !Number.isSafeInteger(init())) return undefined
    const views = entries.map(({ input, output }) => sum(input, output))
    const isWhole = (view: SumView | undefined): view is SumView => Number.isSafeInteger(view?.added)
    return views.every(isWhole) ? new Targets(problem, used, views) : undefined
  }

  /** Whether a counter that never falls is already above a value that is still needed. */
  isPassed(value: number, first: number, isOrdered: IsOrdered): boolean {
    return this.bounds !== undefined && this.hasTargetTowards(-1, value, first, isOrdered)
  }

  /**
   * Whether a crashed addition brings the counter closer to a needed value. Other uses can be ignored: additions
   * commute, so the crashed ones can wait until a result needs them, and can then be arranged so that each moves to it.
   */
  isHelpful(call: number, value: number, first: number, isOrdered: IsOrdered): boolean {
    return this.hasTargetTowards(this.amounts[call]!, value, first, isOrdered)
  }

  /** Whether this crashed addition, on top of those used, makes a later result too low. */
  isTooMuch(call: number, usedUp: number, first: number): boolean {
    return this.bounds !== undefined && this.totalOf(usedUp) + this.amounts[call]! > this.bounds.max[first]!
  }

  /** Whether a later result needs more of the crashed additions that have been invoked. */
  wantsCrashed(usedUp: number, first: number): boolean {
    return this.bounds !== undefined && this.totalOf(usedUp) < this.bounds.wanted[first]!
  }

  private totalOf(usedUp: number): number {
    let total = this.totals.get(usedUp)
    if (total === undefined) {
      total = this.used.kindsIn(usedUp).reduce((sum, kind) => sum + this.amounts[this.problem.crashed[kind]!.call]!, 0)
      this.totals.set(usedUp, total)
    }
    return total
  }

  private hasTargetTowards(direction: number, value: number, first: number, isOrdered: IsOrdered): boolean {
    const { open, openFrom, calls } = this.problem
    for (let place = openFrom[first]!; place < openFrom[first + 1]!; place++) {
      const operation = open[place]!
      if ((this.needed[calls[operation]!]! - value) * direction > 0 && !isOrdered(operation)) return true
    }
    return false
  }
}

import { DepthFirst } from './depth-first.ts'
import { Moves } from './moves.ts'
import type { Budget } from './moves.ts'
import type { CrashedKind, Problem } from './problem.ts'

/** A crashed operation counts as recent for this many returns, times the operations that can be pending at once. */
const RECENT_RETURNS_PER_SEAT = 8
const STRETCH_GROWTH = 4

/**
 * A depth-first search that expects a crashed operation to take effect promptly or never. Every crashed operation
 * multiplies the work of the complete searches for the rest of the history, and this one leaves it behind instead. Where
 * it gets stuck, it admits the older ones for a stretch. It can find an order, but cannot show that there is none.
 */
export class PromptSearch {
  readonly moves: Moves
  private readonly depthFirst: DepthFirst
  private readonly recentReturns: number
  /** 1 for each return before which any crashed operation may take effect. */
  private readonly admitsOld: Uint8Array
  /** The length of the last stretch in which older ones were admitted. */
  private stretchReturns = 1
  private stuckAt = -1
  /** True once nothing is left to try. */
  private isSpent = false

  constructor(problem: Problem) {
    this.recentReturns = RECENT_RETURNS_PER_SEAT * problem.seatCount
    this.admitsOld = new Uint8Array(problem.required)
    this.moves = new Moves(problem, (kind, first) => this.admitsOld[first] === 1 || this.isRecent(kind, first))
    this.moves.lookAhead()
    this.depthFirst = new DepthFirst(this.moves)
  }

  run(budget: Budget): 'ok' | undefined {
    const { depthFirst, moves } = this
    while (!this.isSpent) {
      const ending = depthFirst.run(budget, Math.max(this.recentReturns, STRETCH_GROWTH * this.stretchReturns))
      if (ending !== 'violated') return ending
      const isStuckAgain = moves.furthest === this.stuckAt
      this.isSpent = isStuckAgain && this.stretchReturns > moves.furthest
      // The stretch starts short, because the search uses up crashed operations wherever they are admitted.
      this.stretchReturns = isStuckAgain ? STRETCH_GROWTH * this.stretchReturns : 1
      this.admitsOld.fill(1, Math.max(0, moves.furthest + 1 - this.stretchReturns), moves.furthest + 1)
      this.stuckAt = moves.furthest
      depthFirst.tryAgain()
    }
    return undefined
  }

  way(): number[] {
    return this.depthFirst.way()
  }

  private isRecent({ members }: CrashedKind, first: number): boolean {
    const { operations, returned } = this.moves.problem
    let place = members.length - 1
    while (place > 0 && operations.invoked[members[place]!]! > returned[first]!) place -= 1
    return first < this.recentReturns || operations.invoked[members[place]!]! > returned[first - this.recentReturns]!
  }
}

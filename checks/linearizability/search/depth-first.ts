import { FIRST, OWN, STATE, USED } from './moves.ts'
import type { Budget, Moves } from './moves.ts'
import { Visited } from './visited.ts'

/** The verdict of a search, or undefined if it has not finished. */
export type Ending = 'ok' | 'violated' | undefined

/**
 * A backtracking search, which is fast when many valid orders exist. See J. Wing and C. Gong, "Testing and verifying
 * concurrent objects", 1993, section 4; for the memoization, G. Lowe, "Testing for linearizability", 2017, sections 4
 * and 5.
 */
export class DepthFirst {
  private readonly moves: Moves
  private visited: Visited
  private readonly onDeadEnd: ((path: () => number[], ordered: number, state: number) => void) | undefined
  /** The stack of configurations, each with the next move to try from it. */
  private rows: Int32Array
  private at = 0
  private deeper = true

  /** @param onDeadEnd called at each dead end, with the moves that led to it. */
  constructor(moves: Moves, onDeadEnd?: (path: () => number[], ordered: number, state: number) => void) {
    this.moves = moves
    this.onDeadEnd = onDeadEnd
    this.visited = this.nothingVisited()
    this.rows = new Int32Array(FIRST_DEPTH * moves.stride)
    moves.begin(this.rows, 0)
    this.visited.add(this.rows, USED)
  }

  /** @param patienceReturns the search ends as `violated` once it has backtracked over more returns than this. */
  run(budget: Budget, patienceReturns = Infinity): Ending {
    const { moves } = this
    moves.budget = budget
    while (this.at >= 0) {
      if (moves.isDone(this.rows, this.at)) return 'ok'
      if (budget.stepsLeft <= 0) return undefined
      if (!this.deeper && moves.furthest - this.rows[this.at + FIRST]! > patienceReturns) break
      if (this.tryNext()) {
        this.at += moves.stride
        this.deeper = true
      } else {
        if (this.deeper && this.onDeadEnd) this.reportDeadEnd(this.onDeadEnd)
        this.deeper = false
        this.at -= moves.stride
      }
    }
    return 'violated'
  }

  /** Continues a search that has ended, by trying everything again from the configuration that it went back to. */
  tryAgain(): void {
    this.at = Math.max(0, this.at)
    this.rows[this.at + OWN] = 0
    this.deeper = true
    this.visited = this.nothingVisited()
  }

  /** The moves that led to the current configuration. */
  way(): number[] {
    const path: number[] = []
    for (let at = 0; at < this.at; at += this.moves.stride) path.push(this.rows[at + OWN]! - 1)
    return path
  }

  /** Writes the next unvisited successor into the following row. Returns false if there is none. */
  private tryNext(): boolean {
    const { at, moves, visited } = this
    const to = at + moves.stride
    if (to + moves.stride > this.rows.length) this.grow()
    const { rows } = this
    const count = moves.count(rows, at)
    for (let move = rows[at + OWN]!; move < count; move++) {
      rows[at + OWN] = move + 1
      if (moves.make(rows, at, move, to) && visited.add(rows, to + USED)) return true
    }
    return false
  }

  /** A search that is incomplete anyway does not return to a state with other crashed operations used. */
  private nothingVisited(): Visited {
    const { stride, isComplete, used } = this.moves
    return new Visited(stride - USED, isComplete ? used : { isWithin: () => true })
  }

  private reportDeadEnd(onDeadEnd: NonNullable<typeof this.onDeadEnd>): void {
    onDeadEnd(() => this.way(), this.moves.ordered(this.rows, this.at), this.rows[this.at + STATE]!)
  }

  private grow(): void {
    const rows = new Int32Array(2 * this.rows.length)
    rows.set(this.rows)
    this.rows = rows
  }
}

const FIRST_DEPTH = 32

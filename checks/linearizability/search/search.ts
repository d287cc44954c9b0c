import type { Calls } from '../calls/calls.ts'
import { DepthFirst } from './depth-first.ts'
import type { Entry } from '../calls/entry.ts'
import { JustInTime } from './just-in-time.ts'
import { Moves } from './moves.ts'
import type { Budget } from './moves.ts'
import { Operations } from '../calls/operations.ts'
import { Problem } from './problem.ts'

export interface SearchResult<Input = unknown, Output = unknown> {
  readonly verdict: 'ok' | 'violated' | 'unknown'
  /** The order that was found. Set only if the verdict is ok. */
  readonly order?: () => readonly Entry<Input, Output>[]
  /** For a violation, the first return that no order gets past, if the search determined it. */
  readonly blocked?: Entry<Input, Output> | undefined
  /** The number of returns that the longest partial order got past, out of `of`. */
  readonly ordered: number
  readonly of: number
}

/** In a `race`, the depth-first search gets the whole first turn, which is enough for most histories. */
export type Strategy = 'race' | 'depth first' | 'just in time' | 'with foresight'

/**
 * Searches for a linearization of one object's operations. Two algorithms take turns: depth-first search is fast when
 * many orders exist, and just-in-time linearization does not get stuck behind an early wrong choice.
 */
export class Search<Input = unknown, Output = unknown> {
  private readonly moves: Moves<Input, Output>
  private readonly strategy: Strategy
  private depthFirst: DepthFirst | undefined
  private justInTime: JustInTime | undefined
  private turns = 0

  constructor(operations: Operations<Input, Output>, strategy: Strategy = 'race') {
    this.moves = new Moves(new Problem(operations))
    this.strategy = strategy
    if (strategy === 'with foresight') this.moves.lookAhead()
  }

  /** Continues the search. Returns `unknown` if the budget runs out first. */
  run(budget: Budget): SearchResult<Input, Output> {
    const alone = this.strategy !== 'race' || this.turns++ === 0
    if (!alone && !this.moves.looksAhead) this.lookAhead()
    if (this.strategy !== 'just in time') {
      this.depthFirst ??= new DepthFirst(this.moves as Moves)
      const ending = this.turn(this.depthFirst, budget, alone)
      if (ending) return ending
    }
    if (this.strategy === 'just in time' || !alone) {
      this.justInTime ??= new JustInTime(this.moves as Moves)
      const ending = this.turn(this.justInTime, budget, true)
      if (ending) return ending
    }
    return { verdict: 'unknown', ...this.progress() }
  }

  /** Restarts with look-ahead pruning. Few histories need it, but for those it repays the restart. */
  private lookAhead(): void {
    this.moves.lookAhead()
    if (this.moves.looksAhead) this.depthFirst = undefined
  }

  /** Runs one of the two algorithms with all or half of the budget. */
  private turn(racer: DepthFirst | JustInTime, budget: Budget, all: boolean): SearchResult<Input, Output> | undefined {
    const turn = { stepsLeft: all ? budget.stepsLeft : budget.stepsLeft >> 1 }
    budget.stepsLeft -= turn.stepsLeft
    const ending = racer.run(turn)
    budget.stepsLeft += turn.stepsLeft
    if (ending === undefined) return undefined
    if (ending === 'ok') return { verdict: 'ok', order: () => this.moves.follow(racer.way()).order, ...this.progress() }
    const blocked = this.moves.looksAhead ? undefined : this.moves.problem.entryAt(this.moves.furthest)
    return { verdict: 'violated', blocked, ...this.progress() }
  }

  private progress() {
    return { ordered: this.moves.furthest, of: this.moves.problem.required }
  }
}

/**
 * Runs a search in a single turn.
 *
 * @param entries in the order of their invocation.
 */
export function search<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  calls: Calls<any, Input, Output>,
  budget: Budget,
  strategy: Strategy = 'depth first',
): SearchResult<Input, Output> {
  return new Search(new Operations(entries, calls), strategy).run(budget)
}

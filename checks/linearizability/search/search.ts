import type { Calls } from '../calls/calls.ts'
import { DepthFirst } from './depth-first.ts'
import type { Entry } from '../calls/entry.ts'
import { JustInTime } from './just-in-time.ts'
import { Moves } from './moves.ts'
import type { Budget } from './moves.ts'
import { Operations } from '../calls/operations.ts'
import { Problem } from './problem.ts'
import { PromptSearch } from './prompt.ts'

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

/** The share of a turn that the prompt search gets while it is ahead of the others. */
const LEADER_SHARE = 0.9

/**
 * Searches for a linearization of one object's operations. Two algorithms take turns: depth-first search is fast when
 * many orders exist, and just-in-time linearization does not get stuck behind an early wrong choice. If crashed
 * operations hold them up, a {@link PromptSearch} joins them.
 */
export class Search<Input = unknown, Output = unknown> {
  private readonly moves: Moves<Input, Output>
  private readonly strategy: Strategy
  private depthFirst: DepthFirst | undefined
  private justInTime: JustInTime | undefined
  private prompt: PromptSearch | undefined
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
    const promptly = alone ? undefined : this.tryPromptly(budget)
    if (promptly) return promptly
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

  /** The rank of the first return that no order has got past so far. */
  get frontierRank(): number {
    return this.moves.problem.returned[this.progress().ordered]!
  }

  /** Gives the prompt search its share of the budget. A register needs none, since its look-ahead does as well. */
  private tryPromptly(budget: Budget): SearchResult<Input, Output> | undefined {
    const { problem } = this.moves
    const { count, calls } = problem.operations
    if (problem.required === count || calls.model.register !== undefined) return undefined
    const prompt = (this.prompt ??= new PromptSearch(problem as Problem))
    const share = prompt.moves.furthest > this.moves.furthest ? LEADER_SHARE : 0.5
    const turn = { stepsLeft: Math.floor(share * budget.stepsLeft) }
    budget.stepsLeft -= turn.stepsLeft
    const ending = prompt.run(turn)
    budget.stepsLeft += turn.stepsLeft
    if (ending === undefined) return undefined
    const order = () => prompt.moves.follow(prompt.way()).order as readonly Entry<Input, Output>[]
    return { verdict: 'ok', order, ...this.progress() }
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
    return { ordered: Math.max(this.moves.furthest, this.prompt?.moves.furthest ?? 0), of: this.moves.problem.required }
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

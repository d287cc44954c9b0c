import type { Model } from '../model.ts'
import { firstSchedule } from '../natural-run.ts'
import type { Schedule } from '../schedule.ts'
import { deviatingLane, type Lane, takeTurns, type Turn } from './level.ts'
import type { ShareResult } from './share.ts'
import { addTally, emptyTally, type Tally, workOf } from './tally.ts'

/** A model, and the most deviations with which it is explored. */
export interface BoundedModel {
  readonly model: Model
  readonly deviations: number
}

/** How far a model has been explored. */
export interface ExploredModel extends BoundedModel {
  readonly tally: Tally
  /** Every run with up to this many deviations has been checked. */
  completeDeviations: number
}

export interface SearchShard {
  /** The first shard has the index 1. */
  readonly index: number
  readonly of: number
}

/** The tallies, by number of deviations and then by model. */
export type LevelTallies = readonly (readonly Tally[])[]

/**
 * Lists the shares of a search by deviations, and adds up their results. It runs nothing. Whoever drives it may explore
 * the shares of a level anywhere and at once, but adds their results in order, so the outcome is always the same.
 *
 * A shard owns a consecutive range of each level. It also explores all other runs that the next level deviates from.
 */
export class DeviationSearch {
  readonly models: readonly ExploredModel[]
  /** The sum of all models. */
  readonly total = emptyTally()
  /** What this shard's own ranges have shown. */
  readonly ownTallies: Tally[][] = []
  /** The number of deviations of the runs that are being explored. */
  level = -1
  private readonly shard: SearchShard
  /** The schedules of this level, by model. */
  private checked: Schedule[][] = []

  constructor(models: readonly BoundedModel[], shard: SearchShard = { index: 1, of: 1 }) {
    this.models = models.map(unexplored)
    this.shard = shard
  }

  /** All results of a level must have been added before the next level is requested. */
  *levels(): Generator<IteratorObject<Turn, undefined>, void> {
    const lastLevel = Math.max(...this.models.map(({ deviations }) => deviations))
    while (this.level < lastLevel) {
      this.level++
      // A model whose last level was empty has nothing to deviate from.
      for (const [index, one] of this.models.entries())
        if (this.checked[index]?.length === 0) one.completeDeviations = Math.min(one.deviations, this.level)
      const lanes = this.listLanes()
      this.checked = this.models.map(() => [])
      this.ownTallies.push(this.models.map(emptyTally))
      yield takeTurns(lanes).filter((turn) => turn.share.hasNextLevel || this.owns(turn))
      // A shard need not own the last share of a model.
      for (const one of this.models) one.completeDeviations = Math.min(one.deviations, this.level)
    }
  }

  /** If the share has left runs over, their result must be added next. */
  add(turn: Turn, { tally, checked, rest }: ShareResult): void {
    const index = turn.share.model
    const explored = this.models[index]!
    addTally(explored.tally, tally)
    addTally(this.total, tally)
    if (this.owns(turn)) addTally(this.ownTallies[this.level]![index]!, tally)
    this.checked[index]!.push(...checked)
    if (turn.isLast && rest.length === 0 && tally.counterexample === undefined) explored.completeDeviations = this.level
  }

  private owns({ position }: Turn): boolean {
    return Math.floor(position * this.shard.of) === this.shard.index - 1
  }

  /** Uses only what is known of the level's own models, because every shard has explored those in full so far. */
  private listLanes(): readonly Lane[] {
    const { level } = this
    const taking = [...this.models.entries()].filter(([, { deviations }]) => deviations >= level)
    const seen = [...new Set(taking.flatMap(([, { tally }]) => tally.seen))]
    return taking.map(([index, { model, deviations, tally }]) => {
      const common = { model: index, hasNextLevel: level < deviations, seen }
      if (level === 0) return { shares: 1, cost: 1, shareAt: () => ({ ...common, runs: [firstSchedule(model)] }) }
      return deviatingLane(common, this.checked[index]!, estimateShareCost(tally))
    })
  }
}

/** A longer run has more deviations, and each of them takes longer. */
function estimateShareCost(tally: Tally): number {
  const runWork = Math.round(workOf(tally) / tally.runs)
  return runWork * runWork
}

function unexplored(model: BoundedModel): ExploredModel {
  return { ...model, tally: emptyTally(), completeDeviations: -1 }
}

/** Adds up all shards in the order of a single search, which would have stopped at its first violation. */
export function mergeShards(
  bounded: readonly BoundedModel[],
  shards: readonly LevelTallies[],
): readonly ExploredModel[] {
  const models = bounded.map(unexplored)
  const levels = Math.max(...shards.map(({ length }) => length))
  for (let level = 0; level < levels; level++) {
    for (const shard of shards) {
      const tallies = shard[level] ?? []
      for (const [index, tally] of tallies.entries()) addTally(models[index]!.tally, tally)
      if (tallies.some(({ counterexample }) => counterexample !== undefined)) return models
    }
    for (const one of models) one.completeDeviations = Math.min(one.deviations, level)
  }
  return models
}

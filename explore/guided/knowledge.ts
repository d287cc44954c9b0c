import { independentStream } from '../../sim/random/random.ts'
import { mutate } from './mutate.ts'
import type { Recipe } from './recipe.ts'

/** The corpus is updated only after this many runs, so that the number of workers cannot affect the search. */
export const EPOCH_RUNS = 256

/** The size of the corpus. The oldest plans are evicted first. */
const MAX_PLANS = 96
/** The fraction of plans that are generated from scratch. Mutation alone would get stuck in a local optimum. */
const FRESH = 0.5

/** The distinct hashes of the abstract states that one run reached. */
export interface Shown {
  readonly recipe: Recipe
  readonly features: readonly number[]
}

/**
 * Mutates a plan from the corpus, or returns undefined if this seed should get a fresh plan. The result depends only on
 * the arguments.
 */
export function guidedRecipe(seed: number, corpus: readonly Recipe[], calmAtMs: number): Recipe | undefined {
  if (corpus.length === 0) return undefined
  const random = independentStream(seed, 'guided')
  if (random.chance(FRESH)) return undefined
  // Favour recent plans, which reached the newest states.
  const parent = random.chance(0.5)
    ? corpus[corpus.length - 1 - recent(random.float(), corpus.length)]!
    : random.pick(corpus)
  return mutate(seed, parent, random.pick(corpus), calmAtMs)
}

function recent(drawn: number, count: number): number {
  return Math.floor(drawn * drawn * count)
}

/**
 * Guides the search by novelty, like a coverage-guided fuzzer: a plan that reaches a new abstract state joins the
 * corpus from which later plans are mutated. Runs must be added in seed order.
 */
export class Knowledge {
  private readonly known = new Set<number>()
  private plans: Recipe[] = []

  get corpus(): readonly Recipe[] {
    return this.plans
  }

  /** How many abstract states were seen. */
  get states(): number {
    return this.known.size
  }

  learn(runs: readonly Shown[]): void {
    // Copy the list, because callers may still be using the previous corpus.
    const plans = [...this.plans]
    for (const { recipe, features } of runs) {
      const before = this.known.size
      for (const feature of features) this.known.add(feature)
      if (this.known.size > before) plans.push(recipe)
    }
    this.plans = plans.slice(-MAX_PLANS)
  }
}

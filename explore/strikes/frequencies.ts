import type { Step } from './steps.ts'

/** Even the rarest step is often left alone, so that runs get past it to the steps that follow. */
const MAX_CHANCE = 0.5
/** A proposal that only some nodes learn of makes their durable states differ, which is the hardest thing to repair. */
const WEIGHT_OF_PROPOSALS = 6
const BISECTIONS = 24

/** How often each kind of step, and each trait, has occurred in some runs. */
export class Frequencies {
  runs = 0
  private readonly kinds = new Map<number, number>()
  private readonly weights = new Map<number, number>()
  private readonly traits = new Map<number, number>()
  private readonly scalesByStrikes = new Map<number, number>()

  /** Counts a step. `addRun` then makes it part of a table. */
  count(step: Step): void {
    const { kind, traits } = step
    this.weights.set(kind, weightOf(step))
    increase(this.kinds, kind, 1)
    for (const trait of traits) increase(this.traits, trait, 1)
  }

  addRun(run: Frequencies): void {
    for (const [kind, count] of run.kinds) increase(this.kinds, kind, count)
    for (const [trait, count] of run.traits) increase(this.traits, trait, count)
    for (const [kind, weight] of run.weights) this.weights.set(kind, weight)
    this.scalesByStrikes.clear()
    this.runs++
  }

  listTraits(): readonly number[] {
    return [...this.traits.keys()]
  }

  /** The chance for each step with this trait that makes a run expect this many strikes. */
  chanceOfTrait(trait: number, strikes: number): number {
    return Math.min(1, (strikes * this.runs) / this.traits.get(trait)!)
  }

  /**
   * Returns the chance of a strike for each kind of step, such that a run expects this many strikes. The chance is
   * inverse to the kind's frequency, so each kind gets about as many. A kind that was never seen counts as seen once.
   */
  chancesOfKinds(strikes: number): (step: Step) => number {
    const scale = this.scalesByStrikes.getOrInsertComputed(strikes, () => this.findScale(strikes))
    return (step) => Math.min(MAX_CHANCE, (scale * weightOf(step)) / (this.kinds.get(step.kind) ?? 1))
  }

  /** The number of strikes that each kind would have got in all the counted runs, if its chance had no limit. */
  private findScale(strikesPerRun: number): number {
    const kinds = [...this.kinds].map(([kind, count]) => ({ count, weight: this.weights.get(kind)! }))
    const wanted = strikesPerRun * this.runs
    let [low, high] = [0, wanted]
    for (let round = 0; round < BISECTIONS; round++) {
      const middle = (low + high) / 2
      const expected = kinds.reduce((sum, { count, weight }) => sum + Math.min(MAX_CHANCE * count, weight * middle), 0)
      if (expected < wanted) low = middle
      else high = middle
    }
    return low
  }
}

function weightOf({ isProposal }: Step): number {
  return isProposal ? WEIGHT_OF_PROPOSALS : 1
}

function increase(counts: Map<number, number>, key: number, by: number): void {
  counts.set(key, (counts.get(key) ?? 0) + by)
}

import { withoutAnswer, type Entry } from '../calls/entry.ts'
import { callsOf } from '../calls/calls-of.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Model } from '../../model.ts'
import type { Budget } from '../search/moves.ts'
import { search } from '../search/search.ts'
import type { SpecialistVerdict } from '../specialist.ts'
import { additionsOf, evidenceOf, nameOf, refutation, type Addition } from './additions.ts'

/** The ranks on each side of the place where a search is stuck that are examined, the fewest first. */
const REACHES_RANKS = [50, 200, 800, 3200]
/** Reducing the results in conflict may take this many times the steps that refuted them. */
const EVIDENCE_FACTOR = 20

/**
 * Refutes a counter's history from the results around one rank, where a search is stuck. The earlier additions become
 * the initial value, and the crashed ones are replaced by the freedom to rise by any multiple of their common divisor, so the search is short.
 */
export function impossibleSumsNear<Input, Output>(
  rank: number,
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
  budget: Budget,
): SpecialistVerdict<Input, Output> | undefined {
  const additions = additionsOf(entries, model)
  // A counter that can also fall by any amount fits every result.
  if (!additions || additions.some(({ entry, added }) => entry.returned === Infinity && added < 0)) return undefined
  for (const reachRanks of REACHES_RANKS) {
    const stretch = new Stretch(additions, model, rank - reachRanks, rank + reachRanks)
    const stepsBefore = budget.stepsLeft
    const verdict = stretch.judge(stretch.observers, budget)
    if (verdict === 'unknown') return undefined
    if (verdict === 'ok') continue
    const evidenceSteps = EVIDENCE_FACTOR * (stepsBefore - budget.stepsLeft + stretch.observers.length)
    return refutation(entries, 0, () => stretch.explain({ stepsLeft: evidenceSteps }))
  }
  return undefined
}

/** The part of a history between two ranks. Its orders include those of the whole history. */
class Stretch {
  /** The operations with a result that lie wholly within it. */
  readonly observers: readonly Entry[]
  private readonly overlapping: readonly Addition[]
  private readonly model: Model

  constructor(additions: readonly Addition[], model: Model, fromRank: number, toRank: number) {
    const begun = additions.filter(({ entry }) => entry.invoked <= toRank)
    const crashed = begun.filter(({ entry }) => entry.returned === Infinity)
    const riseUnit = crashed.reduce((unit, { added }) => greatestCommonDivisor(unit, added), 0)
    const earlier = begun.filter(({ entry }) => entry.returned < fromRank)
    const initial = earlier.reduce((total, { added }) => total + added, model.init() as number)
    this.overlapping = begun.filter(({ entry }) => entry.returned >= fromRank && entry.returned !== Infinity)
    this.observers = this.overlapping
      .filter(({ entry, found }) => found !== undefined && entry.invoked >= fromRank && entry.returned <= toRank)
      .map(({ entry }) => entry)
    this.model = { ...(riseUnit > 0 ? freeToRise(model, riseUnit) : model), init: () => initial }
  }

  /** Searches for an order that gives these observers their results. */
  judge(observers: readonly Entry[], budget: Budget): 'ok' | 'violated' | 'unknown' {
    const checked = new Set(observers)
    const entries = this.overlapping
      .filter(({ entry, added }) => added !== 0 || checked.has(entry))
      .map(({ entry }) => (checked.has(entry) ? entry : withoutAnswer(entry)))
    return search(entries, callsOf(this.model), budget, 'with foresight').verdict
  }

  explain(budget: Budget): Evidence {
    let needed = this.observers
    for (let size = needed.length >> 1; size >= 1; size >>= 1) {
      for (let end = needed.length; end > 0; end -= size) {
        const fewer = [...needed.slice(0, Math.max(0, end - size)), ...needed.slice(end)]
        if (this.judge(fewer, budget) === 'violated') needed = fewer
      }
    }
    const results = needed.map((entry, index) => nameOf(entry, index, this.model)).join(' and ')
    const because = `No order of the additions gives ${results}, whichever of those with an unknown outcome took effect`
    return evidenceOf(needed, [`${because}: a contradiction`])
  }
}

function freeToRise(model: Model, unit: number): Model {
  const step: Model['step'] = (value: number, input, output) => {
    const { added, found = value + added } = model.sum!(input, output)!
    if (typeof found !== 'number') return undefined
    const rise = found - value - added
    return rise >= 0 && rise % unit === 0 ? found : undefined
  }
  return { ...model, step, readOnly: () => false }
}

function greatestCommonDivisor(left: number, right: number): number {
  return right === 0 ? left : greatestCommonDivisor(right, left % right)
}

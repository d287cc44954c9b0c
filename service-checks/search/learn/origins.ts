/** Repeats trials in twin worlds, in which one source of values differs, to learn where each value comes from. */
import type { ValueSource } from '../../results/operation-results.ts'
import { distinct, unique } from '../data/lists.ts'
import type { Origin } from '../data/masks.ts'
import { type Spec, withDerivations } from '../data/spec.ts'
import type { Experiment, Preparation, Trial, TrialResult, Variation } from '../data/trial.ts'
import { tokensOf } from '../data/values.ts'
import { Masker, OriginIndex } from '../judge/masker.ts'
import { AMOUNTS, SHORT_CLOCK_SHIFTS_MS } from '../data/variation.ts'
import type { Planning, Worlds } from '../run/worlds.ts'
import { align } from './align.ts'
import { classify, type Twin } from './classify.ts'

/** The trials of one world, and their results without a variation. */
export interface Sample {
  readonly trials: readonly Trial[]
  readonly results: readonly TrialResult[]
}

/** The results of a sample's trials under one variation. They end early if the world did. */
interface TwinWorld extends Omit<Twin, 'result'> {
  readonly results: readonly TrialResult[]
}

const SOURCES = Object.keys(AMOUNTS) as readonly ValueSource[]

/** Collects the origins of values. They only ever grow. */
export class OriginLearner {
  origins: readonly Origin[]
  private readonly spec: Spec
  private readonly worlds: Worlds
  private readonly preparation: Preparation
  private readonly examined = new Set<string>()
  /** The paths that a job changes as time passes. They hold data, although a slower twin has other values there. */
  private readonly ticking = new Set<string>()
  private clockShiftsMs: readonly number[] = AMOUNTS.clock

  constructor(spec: Spec, worlds: Worlds, preparation: Preparation) {
    this.spec = spec
    this.worlds = worlds
    this.preparation = preparation
    this.origins = worlds.executor.knownOrigins ?? []
  }

  /** A learner for other worlds, which starts with what this one knows. */
  continuedWith(preparation: Preparation): OriginLearner {
    const next = new OriginLearner(this.spec, this.worlds, preparation)
    next.origins = this.origins
    next.clockShiftsMs = this.clockShiftsMs
    for (const path of this.ticking) next.ticking.add(path)
    return next
  }

  /** Runs each trial in a world of its own, unless that has been done before. Returns true if there was a new one. */
  *examine(trials: readonly Trial[]): Planning<boolean> {
    const fresh = distinct(trials).filter((trial) => !this.examined.has(JSON.stringify(trial)))
    const results = yield* this.worlds.separately(fresh, this.preparation)
    yield* this.learn(fresh.map((trial, index) => ({ trials: [trial], results: [results[index]!] })))
    for (const trial of fresh) this.examined.add(JSON.stringify(trial))
    return fresh.length > 0
  }

  *learn(samples: readonly Sample[]): Planning<void> {
    const [first, ...rest] = samples
    if (first === undefined) return
    // Almost every service generates something. Once that is known, one twin with all sources changed shows the rest.
    const isFirst = this.origins.length === 0
    if (isFirst) yield* this.learnBySource(first)
    const others = isFirst ? rest : samples
    const variation = Object.fromEntries(SOURCES.map((source) => [source, this.amountOf(source, 0)]))
    const runs = yield* this.worlds.run(others.map(({ trials }) => this.twinOf(trials, variation)))
    for (const [index, sample] of others.entries()) {
      const data = this.dataIfExplained(sample, runs[index]!.results)
      if (data === undefined) yield* this.learnBySource(sample)
      else this.add(data)
    }
  }

  private *learnBySource(sample: Sample): Planning<void> {
    let twins = yield* this.twinsOf(sample, SOURCES, 0)
    const clockTwin = twins.find(({ source }) => source === 'clock')!
    if (this.clockShiftsMs !== SHORT_CLOCK_SHIFTS_MS && !hasSameOutcomes(sample.results, clockTwin.results)) {
      this.clockShiftsMs = SHORT_CLOCK_SHIFTS_MS
      twins = [...twins.filter((twin) => twin !== clockTwin), ...(yield* this.twinsOf(sample, ['clock'], 0))]
    }
    const classifyAll = (): readonly ReturnType<typeof classify>[] =>
      sample.results.map((base, index) => {
        const own = twins.flatMap(({ results, ...twin }) => (results[index] ? { ...twin, result: results[index] } : []))
        return classify(this.currentSpec(), base, own)
      })
    const doubtful = unique(classifyAll().flatMap((one) => one.doubtful))
    twins = [...twins, ...(yield* this.twinsOf(sample, doubtful, 1))]
    for (const [index, { origins }] of classifyAll().entries()) {
      if (sample.trials[index]!.operations.length === 0)
        for (const origin of origins) if (isElapsed(origin)) this.ticking.add(origin.path)
      this.add(origins)
    }
  }

  private *twinsOf(
    { trials }: Sample,
    sources: readonly ValueSource[],
    opinion: 0 | 1,
  ): Planning<readonly TwinWorld[]> {
    const twins = sources.map((source) => ({ source, amount: this.amountOf(source, opinion) }))
    const variations = twins.map(({ source, amount }): Variation => ({ [source]: amount }))
    const runs = yield* this.worlds.run(variations.map((variation) => this.twinOf(trials, variation)))
    return twins.map((twin, index) => ({ ...twin, results: runs[index]!.results }))
  }

  private twinOf(trials: readonly Trial[], variation: Variation): Experiment {
    return { ...this.preparation, variation, trials, recovers: true }
  }

  private amountOf(source: ValueSource, opinion: 0 | 1): number {
    return (source === 'clock' ? this.clockShiftsMs : AMOUNTS[source])[opinion]!
  }

  /** If the known origins explain all that differs in the twin, returns the values that did not differ. */
  private dataIfExplained({ results }: Sample, twins: readonly TrialResult[]): readonly Origin[] | undefined {
    if (!hasSameOutcomes(results, twins)) return undefined
    const index = new OriginIndex(this.origins, { ignore: this.spec.ignore, strict: [] })
    const data: Origin[] = []
    for (const [position, base] of results.entries()) {
      const { leaves, maps } = align(this.currentSpec(), base, [twins[position]!])
      if (maps.some((path) => index.at(path)?.isMap !== true)) return undefined
      const masker = new Masker(index, base.changes)
      for (const { path, text, twins: others } of leaves) {
        const isFromSetup =
          base.changes.oldValues.includes(text) && twins[position]!.changes.oldValues.includes(others[0] ?? '')
        if (others[0] === text || isFromSetup) data.push({ path, kind: 'data', text })
        else if (others[0] !== undefined && masker.mask(text, path).unexplained.length > 0) return undefined
        // A value that has passed for data may be the likely side of a coin.
        else if (others[0] !== undefined && index.at(path)?.data.has(text) === true) return undefined
      }
    }
    return data
  }

  private add(origins: readonly Origin[]): void {
    const replicas = origins.flatMap((origin): Origin[] => {
      if (origin.kind !== 'data' && origin.kind !== 'varying') return []
      const tokens = tokensOf(origin.text)
      const names = this.worlds.start.replicas.find((ids) => ids.some((id) => tokens.includes(id)))
      return names === undefined ? [] : [{ path: origin.path, kind: 'replica', names }]
    })
    const all = distinct([...this.origins, ...origins, ...replicas])
    this.origins = all.filter((origin) => !(isElapsed(origin) && this.ticking.has(origin.path)))
  }

  private currentSpec(): Spec {
    return withDerivations(this.spec, this.worlds.derivations)
  }
}

function isElapsed(origin: Origin): boolean {
  return origin.kind === 'opaque' && origin.source === 'elapsed'
}

function hasSameOutcomes(results: readonly TrialResult[], twins: readonly TrialResult[]): boolean {
  return (
    results.every(({ calls }, index) =>
      calls.every(({ outcome }, position) => twins[index]?.calls[position]?.outcome === outcome),
    ) && twins.length >= results.length
  )
}

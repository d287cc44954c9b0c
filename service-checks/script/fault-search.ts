/** Decides the faults of each run of a script test. See contributing/search.md. */
import type { DirectedRun, DirectedRuns } from '../../explore/scenario/directed-search.ts'
import type { ChoiceFault } from '../../sim/faults/faults.ts'
import { isWrite } from '../../sim/protocols/steps.ts'
import { draw, mixText, UNIT } from '../../sim/random/mix.ts'
import { drawDurationMs, pickWeighted, STALLS_MS } from './candidates.ts'
import type { FaultPoint, PossibleFault } from './fault-points.ts'
import { TEST_NODE } from './test-node.ts'

/** What a run tells the search. */
export interface Lesson {
  readonly points: readonly FaultPoint[]
  /** True if a planned fault did not meet its step. */
  readonly hasMissed: boolean
}

interface Option {
  readonly faults: readonly ChoiceFault[]
  readonly weight: number
  /** Trying an option lowers the priority of others with the same step, kind of fault, or link. */
  readonly traits: readonly [step: string, kind: string, link: string]
  /** A seed with which the targeted steps are known to occur. */
  readonly seed: number
  /** True if those steps may not occur with a different seed. */
  readonly needsSeed: boolean
  readonly isSingle: boolean
}

/** The number of runs per batch. They do not depend on each other's results, so they can run in parallel. */
const BATCH = 'single single single single random single second single single second mixed'.split(' ')
/** How many batches guide the later search. It is limited because every shard must repeat them. */
const LEARNING_BATCHES = 9
const LATER_BATCH = Array.from({ length: 20 }, () => BATCH).flat()
const MAX_CHAINED_FAULTS = 3
const EFFECT_WEIGHTS = { routine: 0.3, read: 0.22, write: 0.7, commit: 1 }
const DECAYS = [0.3, 0.35, 0.03]
const RACE_MARGIN_MS = 30
const POWER_LOSS_REPEATS = 16

/** Hands out options by weight, spread over steps, kinds of fault and links. */
class Pool {
  readonly options: Option[] = []
  private readonly uses = new Map<string, number>()

  take(): Option | undefined {
    let [best, bestScore] = [0, 0]
    for (const [index, { weight, traits }] of this.options.entries()) {
      if (weight <= bestScore) continue
      const score = traits.reduce((rest, trait, at) => rest / (1 + DECAYS[at]! * (this.uses.get(trait) ?? 0)), weight)
      if (score > bestScore) [best, bestScore] = [index, score]
    }
    const [option] = this.options.splice(best, 1)
    for (const trait of option?.traits ?? []) this.uses.set(trait, (this.uses.get(trait) ?? 0) + 1)
    return option
  }
}

export function* searchFaults(firstSeed: number): DirectedRuns {
  const [baseline] = yield [{ seed: firstSeed, script: { teaches: true, role: 'baseline' } }]
  const search = new FaultSearch(firstSeed, (baseline as Lesson).points)
  let seed = firstSeed
  for (let batch = 0; ; batch++) {
    const isLearning = batch < LEARNING_BATCHES
    const options: (Option | undefined)[] = []
    const runs: DirectedRun[] = []
    for (const slot of isLearning ? BATCH : LATER_BATCH) {
      const isOptional = !isLearning && search.singles.options.length === 0
      const option = search.optionFor(slot, ++seed)
      options.push(option)
      if (option === undefined) runs.push({ seed, script: { random: true }, isOptional })
      else {
        const script = { ...(isLearning && { teaches: true }), ...(option.isSingle && { role: 'single' as const }) }
        // A new seed varies the timing, but the fault may miss its step. Only learning runs can detect that and retry.
        runs.push({
          seed: option.needsSeed || !isLearning ? option.seed : seed,
          faults: option.faults,
          script,
          isOptional,
        })
      }
    }
    const lessons = yield runs
    for (const [index, option] of options.entries())
      if (option !== undefined && isLearning) search.learn(option, runs[index]!.seed, lessons[index] as Lesson)
  }
}

class FaultSearch {
  readonly singles = new Pool()
  private readonly seconds = new Pool()
  private readonly all: readonly Option[]
  private readonly baseline: readonly FaultPoint[]
  private readonly baselineIds: ReadonlySet<string>
  private readonly revealed = new Set<string>()
  private readonly key: number
  private draws = 0

  constructor(seed: number, baseline: readonly FaultPoint[]) {
    this.key = mixText(0, `search ${seed}`)
    this.baseline = baseline
    this.baselineIds = new Set(baseline.map(({ id }) => id))
    this.all = baseline.flatMap((point) => this.optionsAt(point, seed))
    for (const option of this.all) this.singles.options.push(option)
    for (const read of baseline) this.addRace(read, seed)
    this.repeatPowerLosses()
  }

  /** Undefined for a run that draws its faults as it goes. */
  optionFor(slot: string, seed: number): Option | undefined {
    if (slot === 'random') return undefined
    const next =
      slot === 'single'
        ? this.singles.take()
        : slot === 'second'
          ? (this.seconds.take() ?? this.singles.take())
          : undefined
    if (next !== undefined) return next
    const share = slot === 'mixed' ? 1 : this.random()
    if (share < 0.3) return this.seconds.take()
    if (share < 0.5 || this.all.length === 0) return undefined
    const picked = Array.from({ length: 1 + Math.round(2 * this.random()) }, () =>
      pickWeighted(this.all, this.random()),
    )
    const faults = picked.map(({ faults: [fault], traits: [, kind] }) =>
      / (?:under|over|twice|long)$/.test(kind) ? { ...fault!, value: drawDurationMs(STALLS_MS, this.random) } : fault!,
    )
    return { ...picked[0]!, faults, seed, needsSeed: true, isSingle: false }
  }

  learn(option: Option, seed: number, { points, hasMissed }: Lesson): void {
    if (hasMissed && !option.needsSeed) this.singles.options.push({ ...option, needsSeed: true })
    if (hasMissed || option.faults.length >= MAX_CHAINED_FAULTS) return
    const [failedStep, kind] = option.traits
    for (const point of points) {
      const isRetry = point.isAfterFault && point.name === failedStep && isWrite(point)
      if (point.rank > 1 || (!isRetry && this.baselineIds.has(point.id))) continue
      // What follows a restart differs from what follows a lost message, even if the steps are the same.
      const name = `${point.id} ${point.isAfterFault && /kill|power|deploy/.test(kind)} ${isRetry && option.faults.length}`
      if (this.revealed.has(name)) continue
      this.revealed.add(name)
      const earlier = point.isAfterFault ? option.faults : []
      for (const next of this.optionsAt(point, seed)) {
        // Recovery code is rarely tested, so its reads matter nearly as much as its writes.
        const weight = (next.weight * (isWrite(point) ? 1 : 2)) / Math.max(1, earlier.length)
        this.seconds.options.push({
          ...next,
          faults: [...earlier, ...next.faults],
          weight,
          needsSeed: true,
          isSingle: false,
        })
      }
    }
  }

  /** The seed decides which unsynced writes survive, so one power loss after an acknowledgement proves little. */
  private repeatPowerLosses(): void {
    const writers = new Set<string>()
    for (const { kind, to, faults } of this.baseline) {
      if (kind === 'file') writers.add(to)
      const loss = kind === 'response' ? faults.find((fault) => fault.kind === 'power-loss:sender') : undefined
      if (loss === undefined || !writers.delete(to)) continue
      const option = this.all.find(({ faults: [choice] }) => choice === loss.choice)!
      for (let repeat = 0; repeat < POWER_LOSS_REPEATS; repeat++)
        this.seconds.options.push({ ...option, weight: POWER_LOSS_REPEATS, needsSeed: false, isSingle: false })
    }
  }

  private readonly random = (): number => draw(this.key, this.draws++) * UNIT

  private optionsAt(point: FaultPoint, seed: number): readonly Option[] {
    const { from, to, effect, rank } = point
    let weight = EFFECT_WEIGHTS[effect]
    if (effect === 'read' && !point.isToStore) weight = 0.7
    else if (this.rivalOf(point) !== undefined) weight = effect === 'read' ? 0.55 : 1.3 * weight
    weight *= ((from === TEST_NODE ? 0.8 : 1) * (point.isPoll && rank === 0 ? 0.5 : 1)) / (1 + rank / 3)
    const needsSeed = effect === 'routine' || point.occurrence > rank
    return point.faults.map((fault) => ({
      faults: [fault.choice],
      // Add noise, so that sweeps with different first seeds try different parts of a long list.
      weight: weight * fault.weight * (1 + 0.15 * this.random()),
      traits: [point.name, `${from} ${to} ${point.kind} ${fault.kind}`, `${from} ${to}`],
      seed,
      needsSeed,
      isSingle: true,
    }))
  }

  /** The first request that reads what this step writes, or writes what it reads. */
  private rivalOf(point: FaultPoint): FaultPoint | undefined {
    return this.baseline.find(
      (other) =>
        other.kind === 'request' &&
        other.to === point.to &&
        isWrite(other) !== isWrite(point) &&
        other.tables?.some((table) => point.tables?.includes(table)),
    )
  }

  /** If a write came before a read, it takes two delays to make the reader act on the old value after that write. */
  private addRace(read: FaultPoint, seed: number): void {
    const write = read.kind === 'response' && read.effect === 'read' && read.rank === 0 ? this.rivalOf(read) : undefined
    const [early, late] = [write, read].map((point) => point?.faults.find(isShortDelay)?.choice)
    if (early === undefined || late === undefined) return
    const value = Math.round(late.atMs - early.atMs + RACE_MARGIN_MS)
    if (value <= 1 || value > early.value) return
    const traits = [read.name, 'race', `${read.from} ${read.to}`] as const
    this.seconds.options.push({
      faults: [{ ...early, value }, late],
      weight: 1.5,
      traits,
      seed,
      needsSeed: true,
      isSingle: false,
    })
  }
}

function isShortDelay({ kind }: PossibleFault): boolean {
  return kind === 'delay under'
}

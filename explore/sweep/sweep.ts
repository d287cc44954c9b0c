import { failsCheck } from '../../checks/verdict.ts'
import { chainHashes, NO_RUNS } from './chained-hash.ts'
import { latenciesOf, type LatencyCounts, LatencyTally } from './latencies.ts'
import { draftRun, type PlanChoice, planOf, planRun } from '../plan/plan-run.ts'
import { recipeOf } from '../plan/recipe.ts'
import { executeRun, type RunMode } from '../run/run.ts'
import type { DivergedSeed, RunPlan, RunResult, SweepSummary } from '../result.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { type Checkpoints, thinCheckpoints } from '../run/token-content.ts'
import { type Observation, observationsOf, ObservationTally, ofKind } from './observations.ts'
import { type EarlyGap, findEarlyGap, verdictWithoutViolations } from './sweep-verdict.ts'
import type { Facts, ResultReader, SearchResult } from '../scenario/directed-search.ts'
import { Coverage } from '../coverage.ts'
import { countKnown } from './known.ts'
import { addFailure, cutsSweepShort, listFailures, type RawFailure } from './raw-failures.ts'
import { mergeSteps } from './step-coverage.ts'
import { listDoubtsOfRuns } from './doubts.ts'
import type { Doubt } from '../../checks/remarks.ts'

/** The options of a sweep, as plain data that can be sent to a worker. */
export interface SweepRequest extends PlanChoice {
  readonly settings: Settings
  readonly wire?: boolean
  /** Run each seed twice and compare. */
  readonly verify?: boolean
  /** Stop at the first failing seed. */
  readonly bail?: boolean
  /** Continue each run past its failures, and make the later passes even after one. */
  readonly listsAll?: boolean
}

export type { RawFailure }

/**
 * The totals for a range of seeds, as compact plain data. Parts are merged in seed order, so the result does not depend
 * on workers or shards.
 */
export interface SweepPart {
  readonly firstSeed: number
  readonly runs: number
  readonly events: number
  readonly messages: number
  readonly messagesByType?: { readonly [type: string]: number } | undefined
  readonly virtualMs: number
  /** The trace hashes of the runs, chained in seed order: 16 hex digits. */
  readonly traceHash: string
  /** Present for a single run, so that it can be replayed. */
  readonly checkpoints?: Checkpoints | undefined
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number }
  /** A histogram of successful operations per run, in ascending order. */
  readonly okCounts: readonly (readonly [ok: number, runs: number])[]
  readonly latencyCounts?: LatencyCounts | undefined
  readonly faults: { readonly [kind: string]: number }
  readonly sometimes: { readonly [name: string]: number }
  readonly metrics?: SweepSummary['metrics']
  readonly failures: readonly RawFailure[]
  readonly known?: SweepSummary['known']
  readonly unknown: number
  readonly unknownReason?: string | undefined
  readonly observations?: readonly Observation[] | undefined
  /** The number of messages sent to each node name that does not exist. */
  readonly unknownNodes?: { readonly [node: string]: number } | undefined
  /** Seeds whose second run differed, under verification. */
  readonly diverged: readonly DivergedSeed[]
  readonly steps?: SweepSummary['steps']
  readonly exploration?: SweepSummary['exploration']
  /** What the runs of a script test exercised. */
  readonly facts?: Facts | undefined
  /** The result of a check of operations or journeys that has ended. */
  readonly check?: SearchResult | undefined
  /** What the search of a script test learns from a single run. */
  readonly lesson?: unknown
}

/** Runs consecutive seeds. */
export function sweepSeeds(scenario: Scenario, request: SweepRequest, firstSeed: number, count: number): SweepPart {
  const tally = new Tally()
  for (let seed = firstSeed; seed < firstSeed + count && !tally.cutsShort(request); seed++) {
    const { plan, result } = runSeed(scenario, request, seed, modeOf(request))
    tally.add(result, seed, plan)
  }
  return tally.part(firstSeed)
}

/** Plans and runs a seed. */
export function runSeed(
  scenario: Scenario,
  request: SweepRequest,
  seed: number,
  mode: RunMode,
): { readonly plan: RunPlan; readonly result: RunResult } {
  const { plan, strike } = draftRun(scenario, seed, request.settings, request)
  return { plan, result: executeRun(scenario, plan, { ...mode, strike }) }
}

/** One run as a part. */
export function partOf(result: RunResult, seed: number, plan: RunPlan): SweepPart {
  const tally = new Tally()
  tally.add(result, seed, plan)
  return tally.part(seed)
}

export function modeOf({ wire, listsAll }: SweepRequest): RunMode {
  return {
    ...(listsAll === true && { listsAll }),
    wire: wire === true,
  }
}

/** The plans of the first few runs that showed a failure. */
export function* plansOf(
  scenario: Scenario,
  request: SweepRequest,
  { seeds, recipes, strategy, fingerprint, after }: RawFailure,
): Generator<RunPlan> {
  const choice = strategy === undefined ? request : { ...request, strategy }
  for (const [index, seed] of seeds.entries()) {
    const recipe = recipes?.[index]
    const plan =
      recipe === undefined
        ? planRun(scenario, seed, request.settings, choice)
        : planOf(scenario, recipe, request.settings)
    yield after === undefined ? plan : { ...plan, failures: { passed: after, sought: fingerprint } }
  }
}

/** Accumulates runs and partial results in seed order, keeping only totals. */
export class Tally {
  private readonly results: ResultReader | undefined
  private runs = 0
  private events = 0
  private messages = 0
  private readonly messagesByType = new Map<string, number>()
  private virtualMs = 0
  private traceHash = NO_RUNS
  private readonly operations = { ok: 0, fail: 0, info: 0 }
  private readonly okCounts = new Map<number, number>()
  private readonly latencies = new LatencyTally()
  private readonly faults = new Map<string, number>()
  private readonly sometimes = new Map<string, number>()
  private readonly unknownNodes = new Map<string, number>()
  private readonly metrics = new Map<string, { readonly min: number; readonly max: number }>()
  private readonly failures = new Map<string, RawFailure>()
  private readonly known = new Map<string, number>()
  private readonly diverged: DivergedSeed[] = []
  private readonly observations = new ObservationTally()
  private readonly facts = new Map<string, number>()
  private check: SearchResult | undefined
  private steps: SweepPart['steps']
  private exploration: SweepPart['exploration']
  private lesson: unknown
  private unknown = 0
  private unknownReason: string | undefined
  private checkpoints: Checkpoints | undefined

  /** `results` is needed to add the shards of a finite search. */
  constructor(results?: ResultReader) {
    this.results = results
  }

  add(result: RunResult, seed: number, plan: RunPlan): void {
    const unknown = result.verdict === 'unknown'
    this.latencies.addHistory(result.history)
    this.addPart({
      ...result,
      checkpoints: thinCheckpoints(result.checkpoints),
      firstSeed: seed,
      runs: 1,
      metrics:
        result.metrics &&
        Object.fromEntries(Object.entries(result.metrics).map(([name, value]) => [name, { min: value, max: value }])),
      okCounts: [[result.operations.ok, 1]],
      failures: listFailures(plan.scenario, result, seed, plan.script && recipeOf(plan)),
      known:
        result.passed && Object.fromEntries(result.passed.flatMap(({ entries }) => entries.map((one) => [one, 1]))),
      unknown: unknown ? 1 : 0,
      unknownReason: unknown ? result.reason : undefined,
      observations: observationsOf(result, plan, seed),
      diverged: [],
    })
  }

  addPart(part: SweepPart): void {
    this.checkpoints = this.runs === 0 && part.runs === 1 ? part.checkpoints : undefined
    this.lesson = part.lesson
    if (part.facts !== undefined) this.addFacts(part.facts)
    if (part.check !== undefined) this.addCheck(part.check)
    if (part.steps !== undefined) this.steps = mergeSteps(this.steps ?? [], part.steps)
    this.exploration ??= part.exploration
    this.runs += part.runs
    this.events += part.events
    this.messages += part.messages
    addAll(this.messagesByType, part.messagesByType ?? {})
    this.virtualMs = addMicros(this.virtualMs, part.virtualMs)
    this.traceHash = chainHashes(this.traceHash, part.traceHash, part.runs)
    for (const outcome of ['ok', 'fail', 'info'] as const) this.operations[outcome] += part.operations[outcome]
    for (const [ok, runs] of part.okCounts) this.okCounts.set(ok, (this.okCounts.get(ok) ?? 0) + runs)
    this.latencies.addCounts(part.latencyCounts ?? [])
    addAll(this.faults, part.faults)
    addAll(this.sometimes, part.sometimes)
    addAll(this.unknownNodes, part.unknownNodes ?? {})
    for (const [name, range] of Object.entries(part.metrics ?? {})) {
      const { min, max } = this.metrics.get(name) ?? range
      this.metrics.set(name, { min: Math.min(min, range.min), max: Math.max(max, range.max) })
    }
    for (const failure of part.failures) addFailure(this.failures, failure)
    if (part.known !== undefined) addAll(this.known, part.known)
    this.unknown += part.unknown
    this.unknownReason ??= part.unknownReason
    for (const observation of part.observations ?? []) this.observations.add(observation)
    this.diverged.push(...part.diverged)
  }

  addFacts(facts: Facts): void {
    addAll(this.facts, facts)
  }

  addCheck(result: SearchResult): void {
    this.check = this.check === undefined ? result : this.results!.join(this.check, result)
  }

  addDivergence(diverged: DivergedSeed): void {
    if (this.diverged.every((other) => other.seed !== diverged.seed)) this.diverged.push(diverged)
  }

  cutsShort({ bail }: SweepRequest): boolean {
    return cutsSweepShort(this.failures.values(), bail)
  }

  part(firstSeed: number): SweepPart {
    return {
      firstSeed,
      runs: this.runs,
      events: this.events,
      messages: this.messages,
      messagesByType: sorted(this.messagesByType),
      virtualMs: this.virtualMs,
      traceHash: this.traceHash,
      operations: { ...this.operations },
      okCounts: [...this.okCounts].sort(([a], [b]) => a - b),
      latencyCounts: this.latencies.counts(),
      faults: sorted(this.faults),
      sometimes: sorted(this.sometimes),
      failures: [...this.failures.values()],
      unknown: this.unknown,
      unknownReason: this.unknownReason,
      observations: this.observations.all(),
      diverged: this.diverged,
      ...(this.checkpoints === undefined ? {} : { checkpoints: this.checkpoints }),
      ...(this.unknownNodes.size === 0 ? {} : { unknownNodes: sorted(this.unknownNodes) }),
      ...(this.metrics.size === 0 ? {} : { metrics: Object.fromEntries(this.metrics) }),
      ...(this.known.size === 0 ? {} : { known: sorted(this.known) }),
      ...(this.facts.size === 0 ? {} : { facts: sorted(this.facts) }),
      ...(this.check === undefined ? {} : { check: this.check }),
      ...(this.steps === undefined ? {} : { steps: this.steps }),
      ...(this.exploration === undefined ? {} : { exploration: this.exploration }),
      ...(this.lesson === undefined ? {} : { lesson: this.lesson }),
    }
  }
}

/** The merged result of all parts of a sweep. */
export interface SweepTotals extends Omit<SweepSummary, 'failures' | 'wallMs' | 'diverged' | 'passes'> {
  readonly failures: readonly RawFailure[]
  readonly diverged: SweepPart['diverged']
  /** Why its runs rule out a PASS, whatever those of other passes do. */
  readonly doubts: readonly Doubt[]
  /** The notes that the fault model names and that no run has written. */
  readonly missingNotes: readonly string[]
}

/** Merges the parts of a sweep. Add them in seed order. */
export class SweepMerge {
  private readonly scenario: Scenario
  private readonly settings: Settings
  private readonly nemesis: SweepRequest['nemesis']
  private readonly tally: Tally
  private firstSeed: number | undefined

  constructor(scenario: Scenario, settings: Settings, nemesis?: SweepRequest['nemesis']) {
    this.tally = new Tally(scenario.search?.results)
    this.nemesis = nemesis
    this.scenario = scenario
    this.settings = settings
  }

  add(part: SweepPart): void {
    this.firstSeed ??= part.firstSeed
    this.tally.addPart({ ...part, lesson: undefined })
  }

  /** Adds what a search has found out apart from its runs. */
  addFacts(facts: Facts): void {
    this.tally.addFacts(facts)
  }

  addCheck(result: SearchResult): void {
    this.tally.addCheck(result)
  }

  addDivergence(diverged: DivergedSeed): void {
    this.tally.addDivergence(diverged)
  }

  /** Returns everything added so far as one part. */
  part(): SweepPart {
    return this.tally.part(this.firstSeed ?? 0)
  }

  /** What the runs so far lack entirely, so that a long sweep can say so at its start. */
  findEarlyGap(): EarlyGap | undefined {
    return findEarlyGap(this.scenario, this.settings, { ...this.part(), nemesis: this.nemesis })
  }

  /** Returns the totals and the verdict so far. */
  totals(): SweepTotals {
    const {
      okCounts,
      latencyCounts = [],
      unknownReason,
      observations = [],
      operations,
      checkpoints: _checkpoints,
      facts,
      check,
      ...part
    } = this.part()
    const properties = this.scenario.properties(this.settings)
    const names = properties.flatMap((property) => (property.kind === 'sometimes' ? [property.name] : []))
    // The assertions of a script test are in its body.
    const hasNoProperty = properties.length === names.length && this.scenario.scripted !== true
    const medianOk = medianOf(okCounts, part.runs)
    const known = countKnown(this.scenario, part.known)
    const coverage =
      (facts ?? this.scenario.search) && new Coverage({ facts, check, known, runs: part.runs }, this.scenario.search)
    const latencyMs = latenciesOf(latencyCounts)
    const doubts = listDoubtsOfRuns(this.scenario, { observations }, part.runs)
    const neverWritten = ofKind({ observations }, 'missing note').filter(({ runs }) => runs === part.runs)
    const missingNotes = neverWritten.map(({ key }) => key)
    return {
      scenario: this.scenario.name,
      ...(this.settings.bug !== undefined && { bug: this.settings.bug }),
      ...(part.failures.some(({ violation }) => failsCheck(violation.finding))
        ? { verdict: 'violated' }
        : verdictWithoutViolations(this.scenario, this.settings, {
            ...part,
            nemesis: this.nemesis,
            unknownReason,
            medianOk,
            observations,
            doubts,
            missingNotes,
            coverage,
          })),
      ...(coverage && { coverage: coverage.summary() }),
      ...part,
      ...(known && { known }),
      operations: { ...operations, medianOk },
      ...(latencyMs === undefined ? {} : { latencyMs }),
      ...(hasNoProperty && { hasNoProperty }),
      doubts,
      missingNotes,
      neverSeen: names.filter((name) => part.sometimes[name] === undefined),
    }
  }
}

function medianOf(okCounts: SweepPart['okCounts'], runs: number): number {
  let rest = runs >> 1
  for (const [ok, times] of okCounts) {
    if (rest < times) return ok
    rest -= times
  }
  return 0
}

/** Rounds the sum to whole microseconds, so that it does not depend on how runs are grouped. */
function addMicros(oneMs: number, otherMs: number): number {
  return Math.round((oneMs + otherMs) * 1000) / 1000
}

function addAll(totals: Map<string, number>, counts: { readonly [name: string]: number }): void {
  for (const [name, count] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + count)
}

function sorted(counts: ReadonlyMap<string, number>): { readonly [name: string]: number } {
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)))
}

import { systemOf } from '../../explore/scenario/planted.ts'
import {
  operationCount,
  type BakedIn,
  type Failure,
  type RunResult,
  type PassTotals,
  type Shrunk,
  type SweepSummary,
} from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { VerdictName } from '../../checks/verdict.ts'
import { confidence } from '../../explore/causes/confidence.ts'
import type { Exploration, ExploredFuture } from '../explore.ts'
import { divergenceSentence, isDiverged } from '../divergence.ts'
import { seedText } from '../text/words.ts'
import { readableViolation } from '../failure/readable-story.ts'
import { redactorOf } from '../activity/readable.ts'

/**
 * The output of `--json`: one document per command. Within a schema version, fields are only ever added. Seeds are
 * strings, because not every JSON parser keeps 53 bits. Times are in milliseconds.
 */
interface Document {
  readonly schema: 1
  readonly command: string
}

export interface FailureEntry {
  readonly scenario: string
  readonly seed: string
  /** The first failing seed, if a different seed's run is reported. */
  readonly firstSeed?: string
  /** The `--strategy` under which the seed fails, as in a later pass. */
  readonly strategy?: 'messages' | 'rare-steps' | 'aftermath' | 'failovers' | 'long'
  readonly property: string
  /** Present if the property is a rule of this implementation rather than a safety property. */
  readonly implementationRule?: true
  readonly shape: string
  readonly summary: string
  /** The event at which the violation was detected and the nodes involved, if known. */
  readonly atEvent?: number
  readonly atNodes?: readonly string[]
  readonly fingerprint: string
  /** The number of runs with this failure. */
  readonly count: number
  /** Present if it has only followed other failures of its runs: those that come before it in the reported run. */
  readonly after?: readonly string[]
  readonly token: string
  /** The size of the shrunk run. Absent without shrinking. */
  readonly faults?: number
  readonly operations?: number
  readonly nodes?: number
  readonly events?: number
  /** The failure probability over time, if it was measured. */
  readonly bakedIn?: BakedIn
  /** The likely cause, if it was analysed. */
  readonly cause?: NonNullable<Shrunk['cause']>
  /** For a check of operations or journeys. */
  readonly finding?: NonNullable<Failure['finding']>
}

interface SweepFields {
  readonly scenario: string
  readonly verdict: VerdictName
  readonly reason?: string
  readonly warnings?: SweepSummary['warnings']
  readonly known?: SweepSummary['known']
  readonly coverage?: SweepSummary['coverage']
  readonly steps?: SweepSummary['steps']
  readonly exploration?: SweepSummary['exploration']
  readonly firstSeed: string
  readonly runs: number
  readonly events: number
  readonly messages: number
  readonly messagesByType?: SweepSummary['messagesByType']
  readonly virtualMs: number
  readonly wallMs: number
  readonly traceHash: string
  readonly operations: SweepSummary['operations']
  /** Latency percentiles of successful operations. Absent if there were none. */
  readonly latencyMs?: SweepSummary['latencyMs']
  readonly metrics?: SweepSummary['metrics']
  readonly failures: readonly FailureEntry[]
  readonly sometimes: { readonly [name: string]: number }
  readonly neverSeen: readonly string[]
  /** The number of messages sent to each unknown node name, if any. */
  readonly unknownNodes?: { readonly [node: string]: number } | undefined
  readonly unknown: number
  /** Each pass in order. The totals above are those of the first. The verdict and the failures cover all. */
  readonly passes: readonly Omit<PassTotals, 'wallMs'>[]
  readonly faults: { readonly [kind: string]: number }
}

export type RunDocument = Document & { readonly command: 'run' } & (
    | SweepFields
    /** For several scenarios: the totals and each scenario's result. */
    | (Pick<SweepFields, 'verdict' | 'runs' | 'events' | 'virtualMs' | 'wallMs' | 'failures'> & {
        readonly scenarios: readonly SweepFields[]
      })
  )

export function runDocument(summaries: readonly SweepSummary[]): RunDocument {
  const scenarios = summaries.map(sweepFields)
  const [only] = scenarios
  if (only !== undefined && scenarios.length === 1) return { schema: 1, command: 'run', ...only }
  const sum = (field: 'runs' | 'events' | 'virtualMs' | 'wallMs') =>
    scenarios.reduce((total, scenario) => total + scenario[field], 0)
  return {
    schema: 1,
    command: 'run',
    verdict: worstVerdict(scenarios.map((scenario) => scenario.verdict)),
    runs: sum('runs'),
    events: sum('events'),
    virtualMs: sum('virtualMs'),
    wallMs: sum('wallMs'),
    failures: scenarios.flatMap((scenario) => scenario.failures),
    scenarios,
  }
}

/** Returns the worst verdict: `violated`, then `unknown`, then `ok`. */
export function worstVerdict(verdicts: readonly VerdictName[]): VerdictName {
  if (verdicts.includes('violated')) return 'violated'
  return verdicts.includes('unknown') ? 'unknown' : 'ok'
}

function sweepFields(summary: SweepSummary): SweepFields {
  const { firstSeed, failures, passes, diverged: _diverged, reason: _reason, ...rest } = summary
  // A non-deterministic sweep cannot pass, but its violations still count.
  const isNoAnswer = isDiverged(summary) && summary.verdict === 'ok'
  const verdict = isNoAnswer ? 'unknown' : summary.verdict
  const reason = isNoAnswer ? divergenceSentence(summary) : summary.reason
  return {
    ...rest,
    verdict,
    ...(reason === undefined ? {} : { reason }),
    firstSeed: seedText(firstSeed),
    failures: failures.map(failureEntry),
    passes: passes.map(withoutWallTime),
  }
}

/** Programs that compare two documents remove only the sweep's own `wallMs`. */
function withoutWallTime({ wallMs: _wallMs, ...totals }: PassTotals): Omit<PassTotals, 'wallMs'> {
  return totals
}

export function failureEntry(failure: Failure): FailureEntry {
  const { scenario, seed, fingerprint, count, token, shrunk } = failure
  const violation = readableViolation(failure)
  const { property, shape, summary, atEvent, nodes } = violation
  return {
    scenario,
    seed: seedText(seed),
    ...(failure.firstSeed === undefined ? {} : { firstSeed: seedText(failure.firstSeed) }),
    ...(failure.strategy === undefined ? {} : { strategy: failure.strategy }),
    property,
    ...(violation.implementationRule === true ? { implementationRule: true } : {}),
    shape,
    summary,
    ...(atEvent === undefined ? {} : { atEvent }),
    ...(nodes === undefined ? {} : { atNodes: nodes }),
    fingerprint,
    count,
    ...(failure.after?.length ? { after: failure.after } : {}),
    token,
    ...(shrunk === undefined ? {} : sizes(shrunk)),
    ...(shrunk?.bakedIn === undefined ? {} : { bakedIn: shrunk.bakedIn }),
    ...(shrunk?.cause === undefined ? {} : { cause: shrunk.cause }),
    ...(failure.finding === undefined ? {} : { finding: failure.finding }),
  }
}

function sizes({ plan, result }: Shrunk): {
  readonly faults: number
  readonly operations: number
  readonly nodes: number
  readonly events: number
} {
  return {
    faults: plan.faults.length,
    operations: operationCount(result),
    nodes: plan.settings.nodes,
    events: result.events,
  }
}

/**
 * `reproduced`: the violation occurred again. `gone`: it did not. `diverged`: the run differed from the recording, so
 * the result is inconclusive.
 */
export type ReplayOutcome = 'reproduced' | 'gone' | 'diverged'

export interface ReplayInput {
  readonly scenario: string
  readonly token: string
  readonly outcome: ReplayOutcome
  readonly result: RunResult
  readonly wallMs: number
  /** Whether the code has changed since the token was created. */
  readonly otherCode: boolean
}

/** Violations are listed as `failures`, for compatibility with the `run` document. */
export function replayDocument({ scenario, token, outcome, result, wallMs, otherCode }: ReplayInput) {
  const seed = seedText(result.seed)
  return {
    schema: 1,
    command: 'replay',
    scenario,
    seed,
    token,
    outcome,
    otherCode,
    verdict: result.verdict,
    ...(result.reason === undefined ? {} : { reason: result.reason }),
    runs: 1,
    events: result.events,
    messages: result.messages,
    virtualMs: result.virtualMs,
    wallMs,
    traceHash: result.traceHash,
    operations: result.operations,
    faults: result.faults,
    failures: redactorOf(result.trace)(result.violations).map(
      ({ property, implementationRule, shape, summary, because, expected, actual, atMs, atEvent }) => ({
        scenario,
        seed,
        property,
        ...(implementationRule === true ? { implementationRule } : {}),
        shape,
        summary,
        because,
        ...(expected === undefined ? {} : { expected, actual }),
        atMs,
        ...(atEvent === undefined ? {} : { atEvent }),
      }),
    ),
  } as const
}

/** The failure's token is that of the smaller run. */
export function shrinkDocument(failure: Failure, shrunk: Shrunk, wallMs: number) {
  return {
    schema: 1,
    command: 'shrink',
    scenario: failure.scenario,
    verdict: shrunk.result.verdict,
    wallMs,
    replays: shrunk.replays,
    before: shrunk.before,
    after: sizes(shrunk),
    required: shrunk.required,
    traceHash: shrunk.result.traceHash,
    failures: [failureEntry({ ...failure, shrunk })],
  } as const
}

/** `share` and its 95% confidence interval refer to the reruns that fail like the original. */
export function exploreDocument({ scenario, seed, event, original, intervention, reroll, branch }: Exploration) {
  return {
    schema: 1,
    command: 'explore',
    scenario,
    seed: seedText(seed),
    atEvent: event.number,
    atMs: event.atUs / 1000,
    ...(original === undefined ? {} : { property: original.property }),
    ...(intervention === undefined ? {} : { intervention }),
    ...(branch === undefined ? {} : { future: futureEntry(branch) }),
    ...(reroll === undefined
      ? {}
      : {
          futures: reroll.futures,
          failing: reroll.failing,
          share: reroll.failing / reroll.futures,
          confidence: confidence(reroll.failing, reroll.futures),
          groups: reroll.groups.map((group) => ({ count: group.count, ...futureEntry(group) })),
        }),
  } as const
}

function futureEntry({ outcome, fingerprint, result, token }: ExploredFuture) {
  const violation = result.violations[0]
  return {
    outcome,
    verdict: result.verdict,
    ...(violation === undefined ? {} : { property: violation.property, shape: violation.shape, fingerprint }),
    events: result.events,
    traceHash: result.traceHash,
    token,
  } as const
}

export function listDocument(scenarios: readonly Scenario[]) {
  return {
    schema: 1,
    command: 'list',
    scenarios: scenarios.map((scenario) => {
      const { name, about, defaults, bugs = [], controls = [] } = scenario
      return { name, about, system: systemOf(scenario), defaults, bugs, controls }
    }),
  } as const
}

/** A benchmark result. `ratio` compares it with a bare loop measured in the same run. */
export interface Figure {
  readonly name: string
  readonly value: number
  readonly unit: string
  readonly ratio?: number
  /** Its position in a chart. */
  readonly plotted?: Plotted
}

/** `range` is the minimum and maximum of the samples behind the value. */
export interface Plotted {
  readonly chart: string
  readonly series: string
  readonly x: number
  readonly range?: readonly [least: number, most: number]
}

export function benchDocument(figures: readonly Figure[]) {
  return { schema: 1, command: 'bench', figures } as const
}

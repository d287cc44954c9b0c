import type { Refusal } from '../sim/delivery/refusals.ts'
import type { Fault } from '../sim/faults/faults.ts'
import type { Fork } from '../sim/delivery/forks.ts'
import type { Trace } from '../sim/events/trace.ts'
import type { History } from '../checks/history.ts'
import type { Finding, SourceLocation, VerdictName, Violation } from '../checks/verdict.ts'
import type { NetworkOptions, PlannedOperation, Settings } from './scenario/scenario.ts'
import type { Scheduling } from '../sim/machine/choices.ts'
import type { Facts, ScriptPlan } from './scenario/directed-search.ts'
import type { RunCoverage } from './coverage.ts'
import type { ModelPath } from './model-path.ts'
import type { HistoryExplanation } from './explain/explanation.ts'
import type { Exploration, StepCoverage } from './scenario/survey.ts'
import type { StrategyName } from './strategies/names.ts'
import type { Doubt, Remark } from '../checks/remarks.ts'

/** Everything that determines a run, as plain data. The same plan and code always produce the same run. */
export interface RunPlan {
  readonly scenario: string
  /** The seed that generated the plan and workload: an integer from 0 to 2^53 − 1. */
  readonly seed: number
  /** The seed for latencies, timers and torn writes. It equals `seed` unless shrinking changed it. */
  readonly luck: number
  readonly settings: Settings
  readonly network: NetworkOptions
  /** The latency range of a sync on a healthy disk. */
  readonly syncMs: readonly [min: number, max: number]
  readonly faults: readonly Fault[]
  /** The points at which the run branches from the original, in event order. */
  readonly forks?: readonly Fork[] | undefined
  /** Where the scheduling choices of programs come from. Default: seeded. */
  readonly scheduling?: Scheduling | undefined
  /** Set for a script test, unless it comes from a version 3 token. */
  readonly script?: ScriptPlan | undefined
  /** Set for the counterexample of a model check without a clock. The run takes these steps and no others. */
  readonly path?: ModelPath | undefined
  readonly operations: readonly PlannedOperation[]
  readonly calmAtMs: number
  /** When the run ends: the scenario's duration, unless shrinking shortened it. */
  readonly endMs: number
  /** Set to reproduce a failure, whichever failures the scenario accepts by now. */
  readonly failures?: PlannedFailures | undefined
}

/** What a run does about failures, by their fingerprints. */
export interface PlannedFailures {
  /** The run continues past these, as it does past known ones. */
  readonly passed: readonly string[]
  /** This one fails the run even if it is known. */
  readonly sought?: string | undefined
}

/** A failure that a run has continued past. */
export interface PassedFailure {
  readonly fingerprint: string
  readonly violation: Violation
  /** The entries of `known` that match it. */
  readonly entries: readonly string[]
  /** The kinds of fault that had taken effect by then. */
  readonly faultKinds: readonly string[]
}

/** Kinds of fault that are enough to cause a failure, and a run that has failed after them. */
export interface Provocation {
  readonly faultKinds: readonly string[]
  readonly seed: number
  readonly strategy?: Failure['strategy']
}

/** A node at the end of a run. */
export interface NodeAtEnd {
  readonly id: string
  readonly up: boolean
  /** Undefined if the node is down. */
  readonly state: unknown
}

/** A Node.js program that exited without being killed. */
export interface ProgramExit {
  readonly node: string
  /** For example `exit code 1`. */
  readonly reason: string
  /** The last lines that it printed. */
  readonly output: readonly string[]
  /** True if it kept exiting with an error after the faults had ended. */
  readonly isCrashLoop: boolean
}

/** The result of one run. */
export interface RunResult {
  readonly seed: number
  readonly verdict: VerdictName
  /** The violations, earliest first. */
  readonly violations: readonly Violation[]
  /** The failures that the run has continued past, in order. Undefined if there were none. */
  readonly passed?: readonly PassedFailure[] | undefined
  /** The first violation that clients can observe. Not determined if an invariant stopped the run. */
  readonly clientVisible?: Violation | undefined
  /** Why the verdict is unknown. */
  readonly reason?: string | undefined
  /** 16 hex digits. */
  readonly traceHash: string
  /** With `--verify`: a hash of each event's contents and effects, indexed by event number minus one. */
  readonly contents?: readonly number[] | undefined
  /** @internal If states were sampled: by how many events `contents` may show a change of a state too late. */
  readonly stateLagEvents?: number
  /** The trace hash's first half after every 64 events. */
  readonly checkpoints: readonly number[]
  readonly events: number
  readonly messages: number
  readonly messagesByType?: { readonly [type: string]: number } | undefined
  /** How many times Node.js programs were started. Starts are expensive, because each reloads the program's modules. */
  readonly programStarts?: number | undefined
  /** The number of messages sent to each node name that does not exist. */
  readonly unknownNodes?: { readonly [node: string]: number } | undefined
  /** The messages that would not arrive as sent if the machines ran on sockets. */
  readonly refusals?: readonly Refusal[] | undefined
  /** How many faults of a script test, or steps of a model check's path, are aimed at something that did not happen. */
  readonly missedFaults?: number | undefined
  /** In a script test: what the run exercised, and what its search learns from it. */
  readonly facts?: Facts | undefined
  readonly lesson?: unknown
  readonly programExits?: readonly ProgramExit[] | undefined
  /** Names of the history properties that found no operation to check. */
  readonly unchecked?: readonly string[] | undefined
  /** Whether a known failure, such as an endless loop, has ended the run before its final checks. */
  readonly endedAtKnown?: boolean | undefined
  /** What a run of async nodes did not exercise. */
  readonly gaps?: readonly string[] | undefined
  /** The kinds of step that its async nodes have, and whether each met a fault. */
  readonly steps?: readonly StepCoverage[] | undefined
  readonly exploration?: SweepSummary['exploration']
  /** How the simulation of programs differed from production. A script test has these among its facts. */
  readonly notices?: readonly Remark[] | undefined
  /** Reasons why a PASS of the sweep could be wrong. A script test has these among its facts. */
  readonly doubts?: readonly Doubt[] | undefined
  /** The notes that the fault model names and that no node wrote. */
  readonly missingNotes?: readonly string[] | undefined
  readonly virtualMs: number
  /** The virtual time up to which the recovery phase was extended, if a liveness property did not hold at the end. */
  readonly extendedToMs?: number | undefined
  /** In a traced run: the extended run, if a violation appeared only there. */
  readonly recovery?: RunResult | undefined
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number }
  /**
   * Counts of the faults that took effect, by kind. Probabilistic faults count once per effect, and a partition counts
   * once.
   */
  readonly faults: { readonly [kind: string]: number }
  /** How often each `sometimes` property was seen. */
  readonly sometimes: { readonly [name: string]: number }
  /** The result of the scenario's `metrics`. */
  readonly metrics?: { readonly [name: string]: number } | undefined
  readonly history: History
  /** Present if requested in the `RunMode`. */
  readonly trace?: Trace | undefined
  /** In a traced run whose first violation is one of linearizability: what may have happened. */
  readonly explanation?: HistoryExplanation | undefined
  /** The triggered faults that fired, with their actual time and node. */
  readonly faultsOfMoments: readonly Fault[]
  /** Present if requested in the `RunMode`. */
  readonly nodesAtEnd?: readonly NodeAtEnd[] | undefined
  /** The effects of probabilistic faults on individual messages, if requested. */
  readonly messageFaults?: readonly Fault[] | undefined
}

/** How many operations clients began in a run. */
export function operationCount({ operations: { ok, fail, info } }: Pick<RunResult, 'operations'>): number {
  return ok + fail + info
}

/** When a failure became inevitable: how many continuations with new randomness still fail after a given event. */
export interface BakedIn {
  /** The number of continuations tried at each instant. */
  readonly futures: number
  /** In the order of events. */
  readonly instants: readonly BakedInstant[]
  /** The index of the instant at which the failure rate rises most, and the last fault before it. */
  readonly steepest?: { readonly instant: number; readonly fault?: Pick<Fault, 'id' | 'kind'> | undefined } | undefined
}

export interface BakedInstant {
  /** The event from which the continuations use new randomness. */
  readonly atEvent: number
  readonly atMs: number
  readonly failing: number
}

/** A classification of a failure's cause, intended to be equal for the same bug across seeds. */
export interface Cause {
  /** The most severe class of fault required: `none`, `network`, `clock`, `crash`, `power loss`, `small disk` or `disk`. */
  readonly adversity: string
  /**
   * The message types that other nodes exchanged between a request and its wrong response. Undefined if no response is
   * wrong.
   */
  readonly answeredBy?: readonly string[] | undefined
}

/** The result of shrinking a failure. */
export interface Shrunk {
  readonly plan: RunPlan
  readonly result: RunResult
  /** The number of runs that shrinking used. */
  readonly replays: number
  /** True if a time limit or an interruption ended the search for a smaller run. */
  readonly isCutShort?: boolean | undefined
  /** The size of the run before shrinking. */
  readonly before: {
    readonly faults: number
    readonly operations: number
    readonly nodes: number
    readonly events: number
  }
  /** For each remaining fault: how many of `of` runs passed without it, using new random seeds. */
  readonly required: readonly { readonly fault: number; readonly pass: number; readonly of: number }[]
  /** The failure probability over time, if it was measured. */
  readonly bakedIn?: BakedIn | undefined
  /** The likely cause, with its own fingerprint. */
  readonly cause?: (Cause & { readonly fingerprint: string }) | undefined
}

/** A distinct failure in a sweep. It groups all seeds with the same fingerprint. */
export interface Failure {
  readonly scenario: string
  /** The seed of the reported run, which is not always the first that failed. */
  readonly seed: number
  readonly run: number
  /** The strategy under which the seed fails, if that is the strategy of a later pass and not the default one. */
  readonly strategy?: 'messages' | 'rare-steps' | 'aftermath' | 'failovers' | 'long' | undefined
  /** The first failing seed, if it differs from `seed`. */
  readonly firstSeed?: number | undefined
  readonly violation: Violation
  /** 8 hex digits that identify the failure across seeds. */
  readonly fingerprint: string
  readonly count: number
  /** True if it has only ever followed another failure of its run, known or not. */
  readonly isSecondary?: boolean | undefined
  /** The fingerprints of the other failures of the sweep that come before it in the reported run. */
  readonly after?: readonly string[] | undefined
  /** How many of its runs had already failed otherwise. */
  readonly laterCount?: number | undefined
  /** Each failing run has had all the kinds of fault of at least one of these. */
  readonly needs?: readonly Provocation[] | undefined
  /** The settings it failed under. */
  readonly settings: Settings
  /** Undefined under `--no-shrink`. */
  readonly shrunk?: Shrunk | undefined
  readonly token: string
  /** For a check of operations, once it is reported. */
  readonly finding?: FindingRecord | undefined
}

/** The result of running a scenario over many seeds. */
export interface SweepSummary {
  readonly scenario: string
  /** The planted bug or control that was enabled. */
  readonly bug?: string | undefined
  readonly verdict: VerdictName
  readonly reason?: string | undefined
  /** What a passing sweep has to say that casts no doubt on its verdict. */
  readonly warnings?: readonly Remark[] | undefined
  /** True if the scenario has no property that a run could violate, so that only errors can fail it. */
  readonly hasNoProperty?: true | undefined
  /** What a script test exercised. */
  readonly coverage?: RunCoverage | undefined
  /** For async nodes: each kind of step, and in how many runs of all passes it met a fault. */
  readonly steps?: readonly StepCoverage[] | undefined
  /** For a page with `explore`: what its user has reached. Its `steps` are the changes that the sweep has planned. */
  readonly exploration?: Exploration | undefined
  readonly firstSeed: number
  readonly runs: number
  readonly events: number
  readonly messages: number
  readonly messagesByType?: { readonly [type: string]: number } | undefined
  readonly virtualMs: number
  readonly wallMs: number
  /** The trace hashes of all runs, combined in seed order. */
  readonly traceHash: string
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number; readonly medianOk: number }
  /** Absent if no operation succeeded. */
  readonly latencyMs?: Latencies | undefined
  readonly faults: { readonly [kind: string]: number }
  readonly sometimes: { readonly [name: string]: number }
  /** The lowest and highest value of each of the scenario's metrics. */
  readonly metrics?: { readonly [name: string]: { readonly min: number; readonly max: number } } | undefined
  /** The names of the `sometimes` properties that no run reached. */
  readonly neverSeen: readonly string[]
  /** The number of messages sent to each node name that does not exist. */
  readonly unknownNodes?: { readonly [node: string]: number } | undefined
  readonly unknown: number
  readonly failures: readonly Failure[]
  /** For each entry of `known` and of the baseline: in how many runs of all passes it matched. */
  readonly known?: Readonly<Record<string, number>> | undefined
  /** The seeds that behaved differently when they ran again. */
  readonly diverged?: readonly DivergedSeed[]
  /**
   * Each pass in order. The verdict, `failures` and `diverged` cover all of them. The other totals of the summary are
   * those of the first.
   */
  readonly passes: readonly PassTotals[]
}

/** The totals of running a sweep's seeds with one strategy. */
export interface PassTotals extends Pick<
  SweepSummary,
  'runs' | 'events' | 'messages' | 'virtualMs' | 'wallMs' | 'traceHash' | 'operations' | 'faults' | 'unknown'
> {
  readonly strategy: StrategyName
}

/** Latencies of successful operations in virtual milliseconds, rounded up to two significant digits. */
export interface Latencies {
  readonly p50: number
  readonly p95: number
  readonly p99: number
  readonly max: number
}

/** A seed whose two runs differed, with the first differing event and its handler. */
export interface DivergedSeed {
  readonly seed: number
  readonly event: number
  readonly handler: string
}

/** What documents show of a {@link Finding}. The folder that implements its search declares the other fields. */
export interface FindingRecord extends Finding {
  readonly id: string
  readonly headline: string
  /** Its part of the terminal report. */
  readonly text: string
  readonly location: SourceLocation | undefined
}

import type { DivergedSeed, RunPlan, Shrunk } from '../../explore/result.ts'
import type { ShareResult } from '../../explore/deviations/search/share.ts'
import type { SharesTask } from '../../explore/deviations/search/task.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { understood } from '../../explore/causes/understand.ts'
import { shrinkAmong, shrinkFailure } from '../../explore/shrinking/shrink.ts'
import {
  modeOf,
  plansOf,
  type RawFailure,
  runSeed,
  type SweepRequest,
  type SweepPart,
} from '../../explore/sweep/sweep.ts'
import type { TrialProgress } from '../../explore/mutants/trial.ts'
import type { TrialSlice } from '../../explore/mutants/trial-slice.ts'
import {
  findExactSampling,
  firstDifference,
  handlerAt,
  modeOfRepetition,
  printOf,
  printSeeds,
  type RunPrint,
} from '../../explore/sweep/verify.ts'
import { executeRun } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { redactorOf } from '../../reports/activity/readable.ts'
import { firstDifferentCall } from '../../nodejs/host/calls.ts'
import type { StateSampling } from '../../sim/process/state-hashes.ts'
import { ShrinkControl } from './shrink-control.ts'

/** The input of each kind of worker task, as plain data. */
export interface Tasks {
  sweep: { readonly firstSeed: number; readonly count: number }
  print: { readonly firstSeed: number; readonly count: number; readonly stateSampling?: StateSampling }
  shrink: {
    readonly failure: RawFailure
    /** Replaces the plans of the failure's seeds. */
    readonly plan?: RunPlan
    /** When to stop, as `Date.now()` gives it. */
    readonly deadlineMs?: number
    /** The memory of a `ShrinkControl`, which only workers on this host can share. */
    readonly control?: Int32Array
  }
  /** Runs a seed twice in one thread, or once more if it has an `earlier` run. */
  repeat: { readonly seed: number; readonly earlier?: RunPrint }
  handler: { readonly seed: number; readonly event: number }
  trial: TrialSlice
  /** A part of a model check. Each model has its own settings, so the task's `order` is ignored. */
  deviations: SharesTask
}

export interface TaskResults {
  sweep: SweepPart
  print: { readonly part: SweepPart; readonly prints: readonly RunPrint[] }
  /** Undefined if the failure needs `wire`, because shrinking passes messages by reference. */
  shrink: Shrunk | undefined
  repeat: Repetition
  handler: string
  trial: TrialProgress
  deviations: readonly ShareResult[]
}

/** How two runs of one seed have differed. It is empty if they have not. */
export interface Repetition {
  readonly diverged?: DivergedSeed
  /** For a script test whose runs had the same events and verdict: the first event with other data. */
  readonly otherDataEvent?: number
}

export type TaskKind = keyof Tasks

export interface Task<Kind extends TaskKind = TaskKind> {
  readonly kind: Kind
  readonly scenario: string
  readonly order: SweepRequest
  readonly input: Tasks[Kind]
}

/** Runs tasks concurrently, in worker threads or on other hosts. */
export interface Runner {
  /** The number of concurrent tasks needed to keep the runner busy. */
  readonly parallel: number
  /** A fixed number of seeds per task. By default, the size adapts to the measured speed. */
  readonly taskRuns?: number
  /** True if the workers are threads of this process. */
  readonly sharesMemory?: boolean
  run<Kind extends TaskKind>(task: Task<Kind>): Promise<TaskResults[Kind]>
  /** Runs each seed twice, the second time in a thread that has run nothing before, and compares. */
  verify(task: Task<'print'>): Promise<SweepPart>
  /** Whether a worker is still loading its scenarios, which includes the run without faults of async nodes. */
  readonly isLoading?: boolean
  /** Abandons the tasks in progress, and keeps the idle workers for further ones. */
  abandonTasks?(): Promise<void>
  /** Shuts down, abandoning any tasks in progress. */
  close(): Promise<void>
}

/** Creates a runner with no more parallelism than the given number of tasks. */
export type OpenRunner = (mostTasks: number) => Runner

export function repeat(scenario: Scenario, request: SweepRequest, { seed, earlier }: Tasks['repeat']): Repetition {
  if (earlier !== undefined)
    return compareRuns(scenario, request, earlier, printSeeds(scenario, request, seed, 1).prints[0]!)
  const first = printSampled(scenario, request, seed)
  const second = printSampled(scenario, request, seed)
  return compareSampledRuns(scenario, request, first, second)
}

function printSampled(scenario: Scenario, request: SweepRequest, seed: number, sampling?: StateSampling): RunPrint {
  return printOf(seed, runSeed(scenario, request, seed, modeOfRepetition(request, sampling)).result)
}

/** If two runs with sampled states differ, two further runs may name an earlier event. They need not differ at all. */
export function compareSampledRuns(
  scenario: Scenario,
  request: SweepRequest,
  first: RunPrint,
  second: RunPrint,
): Repetition {
  const sampling = findExactSampling(first, second)
  if (sampling === undefined) return compareRuns(scenario, request, first, second)
  const third = printSampled(scenario, request, first.seed, sampling)
  const fourth = printSampled(scenario, request, first.seed, sampling)
  const isEarlier = (firstDifference(third, fourth) ?? Infinity) < firstDifference(first, second)!
  return isEarlier ? compareRuns(scenario, request, third, fourth) : compareRuns(scenario, request, first, second)
}

export function compareRuns(scenario: Scenario, request: SweepRequest, first: RunPrint, second: RunPrint): Repetition {
  const { seed } = first
  const event = firstDifference(first, second)
  if (event === undefined) return {}
  // Packages that a test file imports, such as ws and nanoid, keep a pool of random bytes between runs.
  const hasSameEvents = first.traceHash === second.traceHash && first.verdict === second.verdict
  if (scenario.scripted === true && hasSameEvents) return { otherDataEvent: event }
  return { diverged: { seed, event, handler: sourceOfDifference(scenario, request, seed, event) } }
}

export function shrink(
  scenario: Scenario,
  request: SweepRequest,
  input: Tasks['shrink'],
  onReplay?: (replays: number) => void,
): Shrunk | undefined {
  const { failure, plan, deadlineMs = Infinity } = input
  const control = new ShrinkControl(input.control)
  const options = {
    nemesis: request.nemesis,
    onProgress: onReplay ?? (() => control.countReplay()),
    shouldStop: () => control.isStopped || Date.now() >= deadlineMs,
  }
  const shrunk =
    plan === undefined
      ? shrinkAmong(scenario, plansOf(scenario, request, failure), failure.fingerprint, options)
      : shrinkFailure(scenario, plan, failure.fingerprint, options)
  return shrunk && understood(scenario, shrunk, failure.fingerprint)
}

/** Describes the handler of a diverging event, with the source line for a Node.js program. */
export function sourceOfDifference(scenario: Scenario, request: SweepRequest, seed: number, event: number): string {
  const handler = handlerAt(scenario, request, seed, event)
  const plan = planRun(scenario, seed, request.settings, request)
  const redact = redactorOf(executeRun(scenario, plan, { ...modeOf(request), trace: true }).trace)
  const call = firstDifferentCall(() => executeRun(scenario, plan, modeOf(request)), redact)
  return call === undefined ? redact(handler) : `${redact(handler)}; ${call}`
}

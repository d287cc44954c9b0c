import type { TraceEvent } from '../../sim/events/trace.ts'
import type { StateSampling } from '../../sim/process/state-hashes.ts'
import { executeRun } from '../run/run.ts'
import type { RunMode } from '../run/mode.ts'
import { planRun } from '../plan/plan-run.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { SweepRequest, SweepPart } from './sweep.ts'
import { modeOf, runSeed, Tally } from './sweep.ts'
import type { RunResult } from '../result.ts'
import type { VerdictName } from '../../checks/verdict.ts'

/** The hashes by which runs are compared, small enough to pass between workers. */
export interface RunPrint {
  readonly seed: number
  readonly traceHash: string
  readonly contents: readonly number[]
  readonly verdict?: VerdictName | undefined
  readonly stateLagEvents?: number | undefined
}

/** The run must have been made with `verify`. */
export function printOf(seed: number, result: RunResult): RunPrint {
  const { traceHash, contents, verdict, stateLagEvents } = result
  return { seed, traceHash, contents: contents!, verdict, ...(stateLagEvents !== undefined && { stateLagEvents }) }
}

/** Runs consecutive seeds with their contents hashed. */
export function printSeeds(
  scenario: Scenario,
  request: SweepRequest,
  firstSeed: number,
  count: number,
  stateSampling?: StateSampling,
): { readonly part: SweepPart; readonly prints: readonly RunPrint[] } {
  const tally = new Tally()
  const prints: RunPrint[] = []
  for (let seed = firstSeed; seed < firstSeed + count && !tally.cutsShort(request); seed++) {
    const { plan, result } = runSeed(scenario, request, seed, { ...modeOf(request), verify: true, stateSampling })
    tally.add(result, seed, plan)
    prints.push(printOf(seed, result))
  }
  return { part: tally.part(firstSeed), prints }
}

/** The mode in which a sweep repeats its first seed. That seed also has its usual run, which checks what decoding does. */
export function modeOfRepetition(request: SweepRequest, stateSampling: StateSampling = {}): RunMode {
  return { ...modeOf(request), verify: true, stateSampling, skipsDecoding: true }
}

/**
 * Two runs with sampled states may show a difference late. This returns the sampling with which their replays show its
 * first event, or undefined if they need no replay.
 */
export function findExactSampling(one: RunPrint, other: RunPrint): StateSampling | undefined {
  const event = firstDifference(one, other) ?? 0
  const lagEvents = Math.max(one.stateLagEvents ?? 0, other.stateLagEvents ?? 0)
  return event > 1 && lagEvents > 0 ? { exactEvents: [event - lagEvents, event] } : undefined
}

/** The first event at which two runs of one seed differ, counted from 1; undefined if they are the same. */
export function firstDifference(one: RunPrint, other: RunPrint): number | undefined {
  const length = Math.max(one.contents.length, other.contents.length)
  for (let index = 0; index < length; index++) if (one.contents[index] !== other.contents[index]) return index + 1
  return one.traceHash === other.traceHash && one.verdict === other.verdict ? undefined : length
}

/** Reruns a seed to describe the handler of an event, such as `n2 handling AppendEntries from n1`. */
export function handlerAt(scenario: Scenario, request: SweepRequest, seed: number, event: number): string {
  const plan = planRun(scenario, seed, request.settings, request)
  const trace = executeRun(scenario, plan, { trace: true, wire: request.wire === true }).trace!
  return handlerOf(trace.events[event - 1])
}

/** Describes the handler of an event. */
export function handlerOf(found: TraceEvent | undefined): string {
  if (found === undefined) return 'the end of the run'
  const what =
    found.kind === 'deliver'
      ? `${found.label} from ${found.peer}`
      : found.kind === 'timer'
        ? `timer ${found.label}`
        : found.kind
  return `${found.node ?? 'the world'} handling ${what}`
}

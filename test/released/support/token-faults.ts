import type { RunPlan, RunResult } from '../../../explore/result.ts'
import type { Trace } from '../../../sim/events/trace.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { isTabFault } from '../../../sim/faults/tab-faults.ts'

export interface Injections {
  /** The faults that the trace shows, each as `ID KIND`. */
  readonly injected: readonly string[]
  /** The faults that were due before the run ended, and that the trace does not show. */
  readonly missed: readonly string[]
}

/** The faults of a plan that can appear in a trace. A scheduling choice is stored among them, but is no event. */
export function listFaults(plan: RunPlan): readonly Fault[] {
  return plan.faults.filter(({ kind }) => kind !== 'choice')
}

/** Compares the faults of a plan with those that its traced run has injected. */
export function observeInjections(plan: RunPlan, result: RunResult): Injections {
  const trace = result.trace!
  const injectedIds = new Set(trace.events.map(({ fault }) => fault))
  const endMs = Math.min(plan.calmAtMs, result.virtualMs)
  const scheduled = listFaults(plan).filter(({ when, aim }) => when === undefined && aim === undefined)
  const due = [...scheduled, ...result.faultsOfMoments].filter(({ atMs }) => atMs < endMs)
  const missed = due.filter((fault) => !injectedIds.has(fault.id) && !isOfClosedTab(fault, trace))
  const injected = listFaults(plan).filter(({ id }) => injectedIds.has(id))
  return { injected: injected.map(nameOf), missed: missed.map(nameOf) }
}

function nameOf({ id, kind }: Fault): string {
  return `${id} ${kind}`
}

/** A tab that an earlier fault has closed cannot be reloaded or frozen. */
function isOfClosedTab(fault: Fault, { events }: Trace): boolean {
  if (!isTabFault(fault)) return false
  const earlier = events.filter(({ node, atUs }) => node === fault.node && atUs <= fault.atMs * 1000)
  const startsAndCrashes = earlier.filter(({ kind }) => kind === 'start' || kind === 'crash')
  return startsAndCrashes.at(-1)?.kind === 'crash'
}

import type { RunPlan, RunResult } from '../result.ts'

/**
 * Replaces triggered faults with their actual times and nodes, and drops those that never fired, so that the plan is
 * easier to shrink and read. An aimed fault keeps its step. This almost always gives the same run, but callers must
 * verify that.
 */
export function plainPlan(plan: RunPlan, result: RunResult): RunPlan {
  const timed = plan.faults.filter(({ when, aim }) => when === undefined && aim === undefined)
  const faults = [...timed, ...result.faultsOfMoments].sort((a, b) => a.atMs - b.atMs || a.id - b.id)
  return { ...plan, faults }
}

import type { FaultKind } from '../../sim/faults/faults.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import { failovers, listRareTypes } from '../strategies/failovers.ts'
import { drawFaultsWith } from '../strategies/fault-plan.ts'
import { estimateTimeoutMs, FAST_SYNC_MS, sampleTraffic } from './sample-traffic.ts'

/** Whether the servers were seen to answer delays with messages that they do not otherwise exchange. */
export function hasFailovers(scenario: Scenario, settings: Settings): boolean {
  return listRareTypes(sampleTraffic(scenario, settings)).length > 0
}

/** Turns a plan without faults into one of the `failovers` strategy. The scenario must have failovers. */
export function aimAtFailovers(scenario: Scenario, plan: RunPlan, nemesis: readonly FaultKind[] | undefined): RunPlan {
  const { seed, settings, calmAtMs } = plan
  const strategy = failovers(sampleTraffic(scenario, settings), estimateTimeoutMs(scenario, plan))
  const subject = { ...subjectOf(scenario, seed, settings), calmAtMs, nemesis }
  return { ...plan, faults: drawFaultsWith(strategy, seed, subject), syncMs: FAST_SYNC_MS }
}

import { isOfProgram } from '../../sim/events/trace.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { executeRun } from '../run/run.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** The plan without its faults. Scheduling choices stay, unless they are all that it has. */
export function withoutFaults(plan: RunPlan): RunPlan {
  const choices = plan.faults.filter((fault) => fault.kind === 'choice' && fault.type !== 'fault')
  return { ...plan, faults: choices.length < plan.faults.length ? choices : [] }
}

/** Adds the run without faults to the trace of a failed run of programs, so that reports can show what they changed. */
export function withBaseline(scenario: Scenario, plan: RunPlan, result: RunResult): RunResult {
  const { trace, verdict } = result
  if (verdict !== 'violated' || plan.faults.length === 0 || trace?.events.some(isOfProgram) !== true) return result
  if (trace.baseline !== undefined) return result
  // Without its faults, a deployed cluster elects other leaders at other times, so nearly every step would differ.
  if (scenario.deployed !== undefined) return result
  // The report of async nodes compares replicas with each other instead.
  if (scenario.asyncNodes !== undefined) return result
  // Until it is shrunk, a script test draws faults that its plan does not list.
  if (scenario.scripted === true && plan.scheduling !== 'fixed') return result
  const baseline = executeRun(scenario, withoutFaults(plan), { trace: true })
  return baseline.verdict === 'violated' ? result : { ...result, trace: { ...trace, baseline: baseline.trace } }
}

import { printable } from '../cluster/printable.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { describeRefusal } from '../../sim/delivery/refusals.ts'

/** Simulates one run without faults, and describes the messages that a deployment would refuse. */
export function listRefusals(scenario: Scenario): readonly string[] {
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  const { refusals = [] } = executeRun(scenario, plan, { wire: true, keepGoing: true })
  return refusals.map((refusal) => printable(`${scenario.name}: ${describeRefusal(refusal)}.`))
}

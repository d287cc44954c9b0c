import { printable } from '../systems/cluster/printable.ts'
import { planRun } from '../explore/plan/plan-run.ts'
import { executeRun } from '../explore/run/run.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import { warn } from '../runner/terminal/output.ts'
import { describeRefusal } from '../sim/delivery/refusals.ts'

/** Simulates one run without faults, and warns of the messages that a deployment would refuse. */
export function warnOfRefusals(scenario: Scenario): void {
  const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  const { refusals = [] } = executeRun(scenario, plan, { wire: true, keepGoing: true })
  for (const refusal of refusals) warn(printable(`${scenario.name}: ${describeRefusal(refusal)}.`))
}

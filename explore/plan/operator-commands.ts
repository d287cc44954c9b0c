import type { History } from '../../checks/history.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** Removes the operator's commands that had not started by `atMs`. The run stays the same until then. */
export function dropOperatorCommands(scenario: Scenario, plan: RunPlan, history: History, atMs: number): RunPlan {
  const { isOperatorCommand } = scenario
  if (isOperatorCommand === undefined) return plan
  const started = new Set(history.filter(({ invokedAtMs }) => invokedAtMs <= atMs).map(({ id }) => id))
  return {
    ...plan,
    operations: plan.operations.filter(({ id, input }) => started.has(id) || !isOperatorCommand(input)),
  }
}

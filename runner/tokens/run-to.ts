import type { World } from '../../api/world.ts'
import type { RunPlan } from '../../explore/result.ts'
import { worldOf } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { readToken } from './token.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

/**
 * Runs up to an event, like a breakpoint, and returns the world with its trace. Inspect a node with
 * `world.state('n1')`, and continue with `world.step()`.
 *
 * @param run A seed, or a replay token, which includes its own settings.
 * @param event The event number as shown in reports, such as 412 for `#412`.
 * @throws UsageError if the run ends earlier, or TokenError if the token is invalid.
 */
export function runTo(
  scenario: Scenario,
  run: number | string,
  event: number,
  settings: Partial<Settings> = {},
): World {
  const plan: RunPlan =
    typeof run === 'string'
      ? readToken(scenario, run).plan
      : planRun(scenario, run, { ...scenario.defaults, ...settings })
  const world = worldOf(scenario, plan, { trace: true })
  if (!world.runToEvent(event, plan.settings.durationMs)) {
    throw new UsageError('no-such-event', `The run has ${world.hash.events} events, so it cannot stop at #${event}.`)
  }
  return world
}

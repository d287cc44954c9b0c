/** Decides how long a run waits for the nodes' own activity. */
import type { World } from '../../sim/world.ts'
import type { RunPlan } from '../result.ts'
import { Awaited } from '../run/awaited.ts'
import { worldOf } from '../run/build-world.ts'
import { absentNode } from '../run/node-names.ts'
import { WorldView } from '../run/world-view.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** No wait takes more than this share of the time in which faults may happen, so that several fit into it. */
const MAX_WAIT_SHARE = 1 / 6

export function maxWaitUs({ calmAtMs }: RunPlan): number {
  return Math.floor(1000 * calmAtMs * MAX_WAIT_SHARE)
}

/** A round of timers ends when each timer that is now armed would have fired. */
export function findEndOfRoundUs({ nodes, nowUs }: World, plan: RunPlan): number {
  const latestUs = nowUs + maxWaitUs(plan)
  let endUs = nowUs
  for (const { up, timers } of nodes) {
    if (!up) continue
    for (const { deadlineUs } of timers.values()) if (deadlineUs > endUs && deadlineUs <= latestUs) endUs = deadlineUs
  }
  return endUs
}

/**
 * The start takes a round of timers. It takes more if the `eventually` properties hold only then, as in a protocol that
 * counts the ticks of one short timer.
 */
export function findEndOfStartUs(scenario: Scenario, plan: RunPlan): number {
  const world = worldOf(scenario, plan)
  const view = new WorldView(world, absentNode(scenario, plan, world.nodes))
  const awaited = new Awaited(scenario.properties(plan.settings).filter((one) => one.kind === 'eventually'))
  world.run(0)
  const firstEndUs = findEndOfRoundUs(world, plan)
  for (let endUs = firstEndUs; endUs > world.nowUs && endUs <= maxWaitUs(plan); endUs = findEndOfRoundUs(world, plan)) {
    world.run(endUs / 1000)
    // The runs of the search report a property that throws.
    awaited.look(view, world.history.operations, true)
    if (awaited.open.length === 0) return endUs
  }
  return firstEndUs
}

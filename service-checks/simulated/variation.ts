/** Changes one source of values in a world and leaves the others alone, to reveal the data that depends on it. */
import type { ScriptRun } from '../script/script-run.ts'
import { TEST_NODE } from '../script/test-node.ts'
import type { Variation } from '../search/data/trial.ts'
import { SHORT_CLOCK_SHIFTS_MS } from '../search/data/variation.ts'

/** Durations in whole seconds, such as an age, need more than a slower network to change. */
const EXTRA_IDLE_MS_PER_FACTOR = 400

/** Call this before any process has started, because programs keep pools of random bytes and read the clock early. */
export function varyFromStart(run: ScriptRun, { random, clock }: Variation): void {
  if (clock !== undefined) for (const node of run.world.nodes) node.clock.shiftWall(1000 * clock)
  // What `setup` draws is the input of the check, so the test's own numbers stay the same until it has run.
  if (random !== undefined) run.randomMaskOf = ({ id }) => (id === TEST_NODE ? 0 : random)
}

export async function varyAfterSetup(run: ScriptRun, { random, elapsed }: Variation): Promise<void> {
  if (random !== undefined) run.randomMaskOf = () => random
  if (elapsed === undefined) return
  await run.sleep(elapsed * EXTRA_IDLE_MS_PER_FACTOR)
  await run.act(() => run.injector.begin({ kind: 'slow-link', factor: elapsed, forMs: Infinity }))
}

/** Whether correct code can fail under the variation, because seeded data has expired or a timeout is short. */
export function mayBreakSetup({ clock = 0, elapsed }: Variation = {}): boolean {
  return elapsed !== undefined || clock > Math.max(...SHORT_CLOCK_SHIFTS_MS)
}

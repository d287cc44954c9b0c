import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Bounds } from './bounds.ts'
import { exploreDeviations } from './by-deviations.ts'
import { modelsOfSystem } from './models-of-system.ts'
import type { ExhaustiveResult, SearchMonitor } from './result.ts'
import { exploreAll as exploreEveryOrder } from './search.ts'
import type { SmallSystem } from './system.ts'

/** The bounds that concern single steps without a clock, which a search by deviations does not have. */
const BOUNDS_OF_STEPS = [
  'depth',
  'timeouts',
  'clientTimeouts',
  'timers',
  'network',
  'syncs',
  'symmetry',
  'partialOrder',
  'within',
] as const satisfies readonly (keyof Bounds)[]

/**
 * Explores every state within the bounds, breadth first, so a counterexample is as short as possible. With `deviations`,
 * it explores whole runs instead.
 */
export function exploreAll(
  system: SmallSystem,
  bounds: Partial<Bounds> = {},
  monitor?: SearchMonitor,
): ExhaustiveResult {
  const { deviations, maxStates } = bounds
  if (deviations === undefined) return exploreEveryOrder(system, bounds, monitor)
  if (!Number.isSafeInteger(deviations) || deviations < 0)
    throw new UsageError('bad-bounds', `deviations is ${deviations}; it must be a whole number, 0 or more.`)
  const misplaced = BOUNDS_OF_STEPS.find((bound) => bounds[bound] !== undefined)
  if (misplaced !== undefined) throw new UsageError('bad-bounds', `deviations cannot be combined with ${misplaced}.`)
  refuseOtherNodes(system)
  const models = modelsOfSystem(system, bounds).map((model) => ({ model, deviations }))
  return exploreDeviations(models, { maxStates }, monitor)
}

/** Starting the nodes refuses those that are no state machines, before a simulation would run them. */
export function refuseOtherNodes(system: SmallSystem): void {
  exploreEveryOrder(system, { depth: 0 })
}

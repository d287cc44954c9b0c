import type { Fault } from '../../sim/faults/faults.ts'
import type { RunPlan } from '../result.ts'
import type { NetworkOptions } from '../scenario/scenario.ts'

/** A compact plan. It omits the workload and topology, which follow from the seed. */
export interface Recipe {
  readonly seed: number
  readonly luck: number
  readonly network: NetworkOptions
  readonly syncMs: RunPlan['syncMs']
  readonly faults: readonly Fault[]
  readonly script?: RunPlan['script']
}

export function recipeOf({ seed, luck, network, syncMs, faults, script }: RunPlan): Recipe {
  return { seed, luck, network, syncMs, faults, ...(script && { script }) }
}

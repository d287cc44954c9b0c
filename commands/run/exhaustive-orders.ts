/** The pass of a model check that tries every order of steps. */
import { exploreAll } from '../../explore/exhaustive/search.ts'
import { smallSystem } from '../../explore/exhaustive/small-scenario.ts'
import { originOf } from '../../explore/exhaustive/system.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { OrderPass } from '../../reports/exhaustive/report.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import { chooseBounds, chooseWorkload } from './exhaustive-model.ts'
import type { ExhaustiveOptions } from './exhaustive-options.ts'
import { monitorOf } from './exhaustive-progress.ts'
import type { RunOptions } from './run-options.ts'

export interface ModelCheck {
  readonly scenario: Scenario
  readonly options: RunOptions & ExhaustiveOptions
  /** The workload that the user has given. */
  readonly inputs: readonly PlainData[] | undefined
}

export function checkEveryOrder({ scenario, options, inputs }: ModelCheck): OrderPass {
  const { settings, seed } = chooseWorkload(scenario, options, inputs)
  const bounds = chooseBounds(settings, options)
  const system = smallSystem(scenario, settings, seed, inputs)
  const startedMs = performance.now()
  const result = exploreAll(system, bounds, monitorOf(scenario.name, options.timeLimit))
  const wallMs = Math.round(performance.now() - startedMs)
  return { settings, seed, operations: originOf(system)!.operations, bounds, result, wallMs }
}

import { World, type WorldOptions } from '../../sim/world.ts'
import { createWorldOptions, decodesMessages } from '../plan/world-options.ts'
import type { RunPlan } from '../result.ts'
import { checkScenario } from '../scenario/checked-scenario.ts'
import type { Scenario, Topology } from '../scenario/scenario.ts'
import { topologyOf } from '../scenario/topology.ts'
import type { RunMode } from './mode.ts'
import { knownNames } from './node-names.ts'
import { PathDirector } from './path/path-director.ts'
import { followingPath, timelessTopology } from './path/timeless.ts'

/** Builds the world for a plan without running it, so that you can step through it. */
export function worldOf(
  scenario: Scenario,
  plan: RunPlan,
  mode: RunMode = {},
  watch: Pick<WorldOptions, 'observe' | 'noted'> = {},
): World {
  return buildWorld(scenario, plan, mode, watch).world
}

export function buildWorld(
  scenario: Scenario,
  plan: RunPlan,
  mode: RunMode,
  watch: Pick<WorldOptions, 'observe' | 'noted' | 'continuesAfter'>,
): { readonly world: World; readonly topology: Topology } {
  checkScenario(scenario)
  const { path, settings, operations } = plan
  const topology =
    path === undefined
      ? topologyOf(scenario, plan.seed, settings, operations)
      : followingPath(timelessTopology(scenario, settings, operations), path.draws)
  const needsDecoding = mode.skipsDecoding !== true || topology.decodesMessages === true
  const world = new World({
    ...createWorldOptions(scenario, plan, topology),
    ...watch,
    // A run that confirms a finding needs its source lines, by which findings are grouped.
    trace: mode.trace === true || plan.script?.role === 'locate' || plan.script?.cached !== undefined,
    verify: mode.verify === true,
    recordFates: mode.recordFates === true,
    wire: mode.wire === true || (needsDecoding && decodesMessages(scenario, plan, topology)),
  })
  world.handlers.stateHashes.sampling = mode.stateSampling
  world.faultDriver.rejectUnknownNodes(knownNames(scenario, plan.seed, plan.settings))
  world.director = path === undefined ? topology.direct?.(world, plan.script) : new PathDirector(world, path)
  return { world, topology }
}

/** Plans whose faults are chosen while they run, at the kinds of step that were rare in some sample runs. */
import { World } from '../../sim/world.ts'
import { withoutSpared } from '../faults/fault-menu.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { subjectOf, topologyOf } from '../scenario/topology.ts'
import { drawConditions } from '../strikes/conditions.ts'
import { Frequencies } from '../strikes/frequencies.ts'
import { GrowingPlan } from '../strikes/growing-plan.ts'
import { Striker } from '../strikes/striker.ts'
import { expanded, freshRecipe, type PlanRequest, recoveryStart, type RunDraft } from './drawn-plan.ts'
import { estimateTimeoutMs } from './sample-traffic.ts'
import { createWorldOptions, decodesMessages } from './world-options.ts'

/** Enough to tell rare steps from routine ones. Their seeds are fixed, so that all workers and shards plan alike. */
const SAMPLE_RUNS = 16

const sampled = new WeakMap<Scenario, Map<string, Frequencies>>()

export function draftRareSteps(request: PlanRequest): RunDraft {
  const { scenario, settings, choice } = request
  const tables = sampled.getOrInsertComputed(scenario, () => new Map())
  const key = JSON.stringify([settings, choice.nemesis])
  const frequencies = tables.getOrInsertComputed(key, () => sampleFrequencies(request))
  return draftWith(request, frequencies)
}

/** Runs the fault phase of a draft without its properties, after which its plan has all its faults. */
export function completeDraft(scenario: Scenario, { plan, strike }: RunDraft): void {
  if (strike === undefined) return
  const topology = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
  const world = new World({
    ...createWorldOptions(scenario, plan, topology),
    wire: decodesMessages(scenario, plan, topology),
    // The checked run reports an error. If that is a known failure, it continues and needs the later faults.
    continuesAfter: () => true,
  })
  // The checked run also validates the names in the plan.
  world.faultDriver.rejectUnknownNodes(() => true)
  strike(world)
  world.run(plan.calmAtMs, () => topology.limitExceeded?.(world.nowMs) !== undefined)
  world.kernels.dispose()
}

/** Each sample run strikes by the counts of those before it, so the table also has the steps of recoveries. */
function sampleFrequencies(request: PlanRequest): Frequencies {
  const frequencies = new Frequencies()
  for (let seed = 1; seed <= SAMPLE_RUNS; seed++) {
    const tally = new Frequencies()
    completeDraft(request.scenario, draftWith({ ...request, seed }, frequencies, tally))
    frequencies.addRun(tally)
  }
  return frequencies
}

/** The run has the workload and the network of the seed's default run, but none of its outages. */
function draftWith(request: PlanRequest, frequencies: Frequencies, tally?: Frequencies): RunDraft {
  const { scenario, seed, settings } = request
  const { nemesis } = request.choice
  const recipe = freshRecipe(scenario, seed, settings, { nemesis })
  const calmAtMs = recoveryStart(scenario, settings)
  const subject = withoutSpared({ ...subjectOf(scenario, seed, settings), calmAtMs, nemesis })
  const { faults, maxLost, operatorLeavesAtMs } = drawConditions(seed, subject, recipe.faults)
  const plan = expanded(scenario, { ...recipe, faults }, settings)
  const operations = plan.operations.filter(
    ({ atMs, input }) => atMs <= operatorLeavesAtMs || scenario.isOperatorCommand?.(input) !== true,
  )
  const growing = new GrowingPlan(scenario, { ...plan, operations })
  const options = {
    growing,
    subject,
    frequencies,
    tally,
    maxLost,
    timeoutMs: estimateTimeoutMs(scenario, growing.plan),
  }
  return { plan: growing.plan, strike: (world) => new Striker(world, options).watch() }
}

/** Plans whose faults are aimed at the steps of programs. */
import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlanSubject, Unnumbered } from '../faults/draft.ts'
import { drawStepFaults, type Step } from '../faults/step-faults.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import { databasesOf } from './programs.ts'
import { type ScoutedStep, scoutSteps } from './scout-steps.ts'

type Nemesis = readonly FaultKind[] | undefined

/**
 * Adds `count` moves to a plan without faults. Each is aimed at a step of the run with the moves before it, so later
 * moves can hit retries and reconnects. Undefined if the run has no step at which the fault model allows one.
 */
export function aimAtSteps(scenario: Scenario, quiet: RunPlan, count: number, nemesis: Nemesis): RunPlan | undefined {
  const random = independentStream(quiet.seed, 'steps', count)
  let plan = quiet
  for (let move = 0; move < count; move++) {
    const groups = scoutSteps(scenario, plan, plan.faults.at(-1)?.atMs ?? 0)
    if (groups.length === 0) break
    // Picking the group first keeps heartbeats and polls from taking most of the faults.
    const group = random.pick(groups)
    // The first step of its kind after a fault belongs to the recovery from that fault.
    const step = move > 0 && random.chance(0.5) ? group[0]! : pickByContent(group, random)
    plan = addFaults(plan, drawStepFaults(step, planSubject(scenario, plan, nemesis), random))
  }
  return plan.faults.length === 0 ? undefined : plan
}

/** Equal payloads count once, so that the one poll which gets an answer is as likely as all that get none. */
function pickByContent(steps: readonly ScoutedStep[], random: Random): Step {
  const picked = random.pick([...new Set(steps.map(({ content }) => content))])
  return random.pick(steps.filter(({ content }) => content === picked))
}

function planSubject(scenario: Scenario, { seed, settings, calmAtMs }: RunPlan, nemesis: Nemesis): PlanSubject {
  return { ...subjectOf(scenario, seed, settings), databases: databasesOf(scenario, seed, settings), calmAtMs, nemesis }
}

function addFaults(plan: RunPlan, entries: readonly Unnumbered[]): RunPlan {
  const added = entries.map((entry, index) => ({ ...entry, id: plan.faults.length + index + 1 }) as Fault)
  return { ...plan, faults: [...plan.faults, ...added].sort((a, b) => a.atMs - b.atMs) }
}

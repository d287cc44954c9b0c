/** Which kind of run each seed of async nodes makes. */
import { independentStream } from '../../../sim/random/random.ts'
import type { RunPlan } from '../../result.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { subjectOf } from '../../scenario/topology.ts'
import { adjusted, planQuietRun, type Planner, type PlanRequest } from '../drawn-plan.ts'
import { databasesOf } from '../programs.ts'
import { type AimedPlanner, planAbsence, planChain, planCombination, planOutage, planSingle } from './aimed-plans.ts'
import { Aimer } from './aimer.ts'
import { withFinalActions } from './final-actions.ts'

/** The kinds of run of consecutive seeds. `drawn` leaves a seed to the general strategies. */
type Rotation = readonly (AimedPlanner | 'drawn')[]

const [single, combination, outage, absence] = [planSingle, planCombination, planOutage, planAbsence]
const pair = planChain(2)

/** Any ten consecutive seeds have single faults, combinations, and a long outage. */
const FIRST_PASS: Rotation = [
  ...([single, combination, single, 'drawn', single, outage, single, pair, single, absence] as const),
  ...([single, combination, single, 'drawn', single, outage, single, pair, combination, 'drawn'] as const),
]
const SECOND_PASS: Rotation = [single, single, pair, single, single, outage, single, combination, single, single]
const THIRD_PASS: Rotation = [planChain(3)]

/** The second pass continues where the first pass of a default test, with 100 runs, has ended. */
const RUNS_BEFORE_SECOND_PASS = 100

const aimers = new WeakMap<Scenario, Map<string, Aimer>>()

export const planFirstPass = planBy(FIRST_PASS, () => 0)
export const planSecondPass = planBy(SECOND_PASS, (planner) =>
  countEarlier(FIRST_PASS, planner, RUNS_BEFORE_SECOND_PASS),
)
export const planThirdPass = planBy(THIRD_PASS, () => 0)

function planBy(rotation: Rotation, countBefore: (planner: AimedPlanner) => number): Planner {
  return (request) => {
    const { scenario, seed, choice } = request
    if (choice.nemesis?.length === 0) return undefined
    const aimer = aimerOf(request)
    const position = Math.max(0, seed - 1)
    const scheduled = rotation[position % rotation.length]!
    // The general strategies have no faults for tabs.
    const hasServers = aimer.subject.nodes.some(({ browser }) => browser === undefined)
    if (scheduled === 'drawn' && hasServers) return undefined
    const planner = scheduled === 'drawn' ? combination : scheduled
    const index = countBefore(planner) + countEarlier(rotation, planner, position)
    const random = independentStream(seed, 'aims', choice.strategy ?? 'default')
    const input = { aimer, quiet: withFinalActions(planQuietRun(request)), index, random }
    const plan: RunPlan | undefined = planner(input) ?? combination(input)
    return plan && adjusted(scenario, plan)
  }
}

/** How often a planner has its turn in the first `runs` runs. */
function countEarlier(rotation: Rotation, planner: AimedPlanner, runs: number): number {
  const countIn = (turns: Rotation): number => turns.filter((turn) => turn === planner).length
  return Math.floor(runs / rotation.length) * countIn(rotation) + countIn(rotation.slice(0, runs % rotation.length))
}

function aimerOf({ scenario, settings, choice: { nemesis } }: PlanRequest): Aimer {
  const known = aimers.get(scenario) ?? new Map<string, Aimer>()
  aimers.set(scenario, known)
  const key = JSON.stringify([settings, nemesis])
  if (!known.has(key)) {
    const databases = databasesOf(scenario, 1, settings)
    const subject = { ...subjectOf(scenario, 1, settings), databases, calmAtMs: Infinity, nemesis }
    known.set(key, new Aimer(scenario.asyncNodes!.survey!(), subject))
  }
  return known.get(key)!
}

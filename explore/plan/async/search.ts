/** Which kind of run each seed of async nodes makes. */
import { independentStream } from '../../../sim/random/random.ts'
import type { RunPlan } from '../../result.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { subjectOf } from '../../scenario/topology.ts'
import { adjusted, planQuietRun, type Planner, type PlanRequest } from '../drawn-plan.ts'
import { databasesOf } from '../programs.ts'
import { planBusy, planHold, planMinorities, planOutage } from './aimed-actions.ts'
import { type AimedPlanner, planAbsence, planCombination, planSingle } from './aimed-plans.ts'
import { Aimer } from './aimer.ts'
import { withFinalActions } from './final-actions.ts'
import { planLateRequests } from './late-requests.ts'
import { Lineage } from './lineage.ts'

/** `drawn` leaves a seed to the general strategies, and `child` to the search in generations. */
type RunKind = keyof typeof PLANNERS | 'drawn' | 'child'
/** The kinds of run of consecutive seeds. */
type Rotation = readonly RunKind[]

const PLANNERS = {
  single: planSingle,
  combination: planCombination,
  outage: planOutage,
  hold: planHold,
  late: planLateRequests,
  busy: planBusy,
  minorities: planMinorities,
  absence: planAbsence,
} satisfies Record<string, AimedPlanner>

/** Any twenty consecutive seeds have every kind of run. */
const FIRST_PASS: Rotation = [
  ...(['single', 'minorities', 'single', 'drawn', 'single', 'outage', 'single', 'hold', 'single', 'absence'] as const),
  ...(['single', 'child', 'single', 'busy', 'single', 'outage', 'single', 'child', 'child', 'late'] as const),
]
const SECOND_PASS: Rotation = [
  ...(['single', 'child', 'single', 'hold', 'child', 'outage', 'single', 'child', 'single', 'minorities'] as const),
  ...(['single', 'child', 'single', 'hold', 'child', 'outage', 'single', 'child', 'single', 'busy'] as const),
]
/** For a scenario with more single faults than the usual passes can try. */
const SECOND_PASS_OF_LARGE: Rotation = [
  ...(['single', 'single', 'child', 'single', 'single', 'outage', 'single', 'child', 'single', 'single'] as const),
  ...(['single', 'single', 'child', 'single', 'single', 'hold', 'single', 'busy', 'single', 'single'] as const),
]
const THIRD_PASS: Rotation = ['child']

/** The runs of a default test's first pass. Later passes continue from there, and each such block has its own lineage. */
const BLOCK_RUNS = 100
/** A later pass needs each lineage again. A longer sweep computes them again, so that its memory does not grow. */
const MAX_KEPT_LINEAGES = 20

/** What is known about a scenario under one choice of settings and faults. */
interface Search {
  readonly aimer: Aimer
  readonly passes: readonly Rotation[]
  /** By the number of their block. */
  readonly lineages: Map<number, Lineage>
}

const searches = new WeakMap<Scenario, Map<string, Search>>()

export const planFirstPass = planPass(0)
export const planSecondPass = planPass(1)
export const planThirdPass = planPass(2)

function planPass(pass: number): Planner {
  return (request) => {
    const { scenario, seed, choice } = request
    if (choice.nemesis?.length === 0) return undefined
    const search = searchOf(request)
    const { aimer, passes } = search
    const rotation = passes[pass]!
    const position = Math.max(0, seed - 1)
    const kind = rotation[position % rotation.length]!
    // The general strategies have no faults for tabs.
    const hasServers = aimer.subject.nodes.some(({ browser }) => browser === undefined)
    if (kind === 'drawn' && hasServers) return undefined
    const inEarlierPasses = passes.slice(0, pass).reduce((sum, one) => sum + countTurns(one, kind, BLOCK_RUNS), 0)
    const index = inEarlierPasses + countTurns(rotation, kind, position)
    const turn = inEarlierPasses + countTurns(rotation, kind, position % BLOCK_RUNS)
    const block = Math.floor(position / BLOCK_RUNS)
    const child = kind === 'child' ? planChild(request, search, block, turn) : undefined
    if (child !== undefined) return adjusted(scenario, child)
    const random = independentStream(seed, 'aims', choice.strategy ?? 'default')
    const input = { aimer, quiet: withFinalActions(planQuietRun(request)), index, block, turn, random }
    const planner = kind === 'drawn' || kind === 'child' ? planCombination : PLANNERS[kind]
    const aimed = planner(input)
    // A scenario without writes to hold has other protocols, which the general strategies suit.
    if (aimed === undefined && kind === 'late' && hasServers) return undefined
    const plan = aimed ?? planCombination(input)
    return plan && adjusted(scenario, plan)
  }
}

/** Plans a child run. It has the random seed of its parent, and so repeats the parent's run up to the new fault. */
function planChild(request: PlanRequest, search: Search, block: number, turn: number): RunPlan | undefined {
  const { scenario, seed } = request
  if (scenario.asyncNodes!.canObserve?.() !== true) return undefined
  const { lineages, aimer } = search
  const lineage = lineages.get(block) ?? new Lineage({ ...request, seed: block * BLOCK_RUNS + 1 }, aimer)
  lineages.set(block, lineage)
  if (lineages.size > MAX_KEPT_LINEAGES) lineages.delete(lineages.keys().next().value!)
  const plan = lineage.planChild(turn)
  return plan && { ...plan, seed }
}

/** How often a kind of run has its turn in the first `runs` runs. */
function countTurns(rotation: Rotation, kind: RunKind, runs: number): number {
  const countIn = (turns: Rotation): number => turns.filter((turn) => turn === kind).length
  return Math.floor(runs / rotation.length) * countIn(rotation) + countIn(rotation.slice(0, runs % rotation.length))
}

function searchOf(request: PlanRequest): Search {
  const { scenario, settings, choice } = request
  const known = searches.get(scenario) ?? new Map<string, Search>()
  searches.set(scenario, known)
  const key = JSON.stringify([settings, choice.nemesis])
  if (!known.has(key)) known.set(key, createSearch(request))
  return known.get(key)!
}

function createSearch({ scenario, settings, choice: { nemesis } }: PlanRequest): Search {
  const databases = databasesOf(scenario, 1, settings)
  const subject = { ...subjectOf(scenario, 1, settings), databases, calmAtMs: Infinity, nemesis }
  const { survey, describeActing } = scenario.asyncNodes!
  const aimer = new Aimer(survey!(), subject, describeActing?.(settings) ?? { actors: [], readyMs: 0, timeoutMs: 0 })
  const usualSingles = countTurns(FIRST_PASS, 'single', BLOCK_RUNS) + countTurns(SECOND_PASS, 'single', BLOCK_RUNS)
  const secondPass = aimer.targets.length > usualSingles ? SECOND_PASS_OF_LARGE : SECOND_PASS
  return { aimer, passes: [FIRST_PASS, secondPass, THIRD_PASS], lineages: new Map() }
}

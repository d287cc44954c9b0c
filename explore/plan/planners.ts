/** How each kind of scenario plans a run under each strategy. */
import { independentStream } from '../../sim/random/random.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { isLaterStrategy, STRATEGY_NAMES, type StrategyName } from '../strategies/names.ts'
import { withFinalActions } from './async/final-actions.ts'
import { planFirstPass, planSecondPass, planThirdPass } from './async/search.ts'
import {
  adjusted,
  freshRecipe,
  planDrawnRun,
  type Planner,
  planOf,
  planQuietRun,
  type PlanRequest,
  planScript,
  type RunDraft,
} from './drawn-plan.ts'
import { aimAtFailovers, hasFailovers } from './failover-plan.ts'
import { aimedAtMessages } from './message-plan.ts'
import { programsOf } from './programs.ts'
import { draftRareSteps } from './rare-steps-plan.ts'
import { withFewerRestarts } from './restarts.ts'
import { sampleTraffic } from './sample-traffic.ts'
import { withLossesBeforeSync } from './sends-before-sync.ts'
import { aimAtSteps } from './step-plan.ts'
import { subjectOf } from '../scenario/topology.ts'
import { BROWSER_ROLE } from '../../sim/faults/tab-faults.ts'
import type { RunPlan } from '../result.ts'
import { findBounded, planLongRun } from './long-plan.ts'
import { planDeployedRun } from './deployed/plan.ts'

/** `tabs` are async nodes without a server, which leaves the general strategies nothing to disturb. */
export type ScenarioKind = 'script' | 'machines' | 'programs' | 'async nodes' | 'tabs' | 'explored page' | 'deployed'

/** A planner that may leave faults to be chosen during the run. */
type Drafter = (request: PlanRequest) => RunDraft | RunPlan | undefined

/** The planners of each strategy that applies. The first one that returns a plan decides, and the last does if the scenario fits. */
type Planners = { readonly [Name in StrategyName]?: readonly Drafter[] }

/** Each aimed move of a program needs a run of the fault phase to find its step, so there are few. */
const MOVES_AT_STEPS = [1, 1, 2] as const
/** Protocols over datagrams mostly fail by the order of their messages, and less often at a single step. */
const CHANCE_OF_SELECTING_TYPES = 0.8

const withAimedPowerLosses: Planner = (request) => {
  const { scenario, seed, settings, choice } = request
  const recipe = freshRecipe(scenario, seed, settings, choice)
  return planOf(scenario, { ...recipe, faults: withLossesBeforeSync(recipe.faults, request) }, settings)
}

const atMessageTypes: Planner = (request) => {
  const plan = aimedAtMessages(request.scenario, planQuietRun(request), request.choice.nemesis)
  return plan && adjusted(request.scenario, plan)
}

const atFailovers: Planner = (request) => {
  const { scenario, settings, choice } = request
  if (!hasFailovers(scenario, settings)) return undefined
  return adjusted(scenario, aimAtFailovers(scenario, planQuietRun(request), choice.nemesis))
}

function withFewerProgramRestarts(request: PlanRequest): RunPlan {
  return withFewerRestarts(planDrawnRun(request), programsOf(request.scenario, request.seed, request.settings))
}

/** Bytes on TCP have no message types to select, so the steps of programs are found by a run without faults. */
const atProgramTraffic: Planner = (request) => {
  const { scenario, seed, settings, choice } = request
  const random = independentStream(seed, 'aimed moves')
  const hasTypes = sampleTraffic(scenario, settings).types.length > 0
  if (hasTypes && random.chance(CHANCE_OF_SELECTING_TYPES)) return atMessageTypes(request)
  const plan = aimAtSteps(scenario, planQuietRun(request), random.pick(MOVES_AT_STEPS), choice.nemesis)
  return plan && adjusted(scenario, plan)
}

const atDatagramTypes: Planner = (request) => {
  const hasDatagrams = request.scenario.asyncNodes!.survey!().kinds.some(({ aim }) => aim.type === 'datagram')
  const selectsTypes = independentStream(request.seed, 'aimed moves').chance(CHANCE_OF_SELECTING_TYPES)
  return hasDatagrams && selectsTypes ? atMessageTypes(request) : undefined
}

/** Without faults there is nothing to recover from, so all actions keep their times. */
function thenActingAgain(planner: Planner): Planner {
  return (request) => {
    const plan = planner(request)
    return plan === undefined || plan.faults.length === 0 ? plan : withFinalActions(plan)
  }
}

const byExplorer: Planner = ({ scenario, seed, settings, choice: { nemesis } }) => {
  const plan = scenario.asyncNodes!.explorer!.plan(seed)
  const faults = plan.faults.filter(({ kind }) => nemesis?.some((allowed) => allowed === kind) ?? true)
  return { scenario: scenario.name, seed, settings, ...plan, faults, endMs: plan.calmAtMs + settings.durationMs }
}

function forGeneralStrategies(planner: Planner): Planners {
  return Object.fromEntries(STRATEGY_NAMES.filter((name) => !isLaterStrategy(name)).map((name) => [name, [planner]]))
}

const drawnForAsyncNodes = thenActingAgain(withFewerProgramRestarts)

const TAB_PLANNERS: Planners = {
  default: [planFirstPass, drawnForAsyncNodes],
  messages: [thenActingAgain(atDatagramTypes), planSecondPass, drawnForAsyncNodes],
  aftermath: [planThirdPass, drawnForAsyncNodes],
}

const PLANNERS: Readonly<Record<ScenarioKind, Planners>> = {
  script: { default: [planScript] },
  machines: {
    ...forGeneralStrategies(planDrawnRun),
    default: [withAimedPowerLosses],
    messages: [atMessageTypes, planDrawnRun],
    'rare-steps': [draftRareSteps],
    failovers: [atFailovers, planDrawnRun],
    long: [planLongRun],
  },
  programs: {
    ...forGeneralStrategies(planDrawnRun),
    default: [withFewerProgramRestarts],
    messages: [atProgramTraffic, withFewerProgramRestarts],
    failovers: [atFailovers, planDrawnRun],
  },
  'async nodes': { ...forGeneralStrategies(thenActingAgain(planDrawnRun)), ...TAB_PLANNERS },
  tabs: TAB_PLANNERS,
  'explored page': { default: [byExplorer] },
  deployed: { default: [planDeployedRun] },
}

const KIND_NAMES: Readonly<Record<ScenarioKind, string>> = {
  script: 'is a script test',
  machines: 'has state machines',
  programs: 'has Node.js programs',
  'async nodes': 'has async nodes',
  tabs: 'has only tabs',
  'explored page': 'explores a page',
  deployed: 'runs the deployed program',
}

export function kindOf(scenario: Scenario, seed: number, settings: Settings): ScenarioKind {
  if (scenario.search !== undefined) return 'script'
  if (scenario.deployed !== undefined) return 'deployed'
  if (scenario.asyncNodes === undefined)
    return programsOf(scenario, seed, settings).length > 0 ? 'programs' : 'machines'
  if (scenario.asyncNodes.explorer !== undefined) return 'explored page'
  const { nodes } = subjectOf(scenario, seed, settings)
  return nodes.every(({ browser, role }) => browser !== undefined || role === BROWSER_ROLE) ? 'tabs' : 'async nodes'
}

export function plannersOf(kind: ScenarioKind, strategy: StrategyName): readonly Drafter[] | undefined {
  return PLANNERS[kind][strategy]
}

/** Says why a strategy does not apply to a scenario. Undefined if it does. */
export function describeUnfitStrategy(scenario: Scenario, strategy: StrategyName): string | undefined {
  const kind = kindOf(scenario, 1, scenario.defaults)
  if (strategy === 'long' && findBounded(scenario, scenario.defaults) === undefined)
    return `The strategy "long" does not apply to ${scenario.name}, which lacks the property bounded().`
  if (strategy in PLANNERS[kind]) return undefined
  const names = STRATEGY_NAMES.filter((name) => name in PLANNERS[kind]).join(', ')
  return `The strategy "${strategy}" does not apply to ${scenario.name}, which ${KIND_NAMES[kind]}. Use one of: ${names}.`
}

import type { Property } from '../../checks/property.ts'
import { isDecisive, NOTHING_BREAKABLE } from '../deviations/breakable.ts'
import { type BoundedModel, DeviationSearch, type ExploredModel } from '../deviations/search/search.ts'
import { restOf, type Turn } from '../deviations/search/level.ts'
import { exploreShare, NOT_REPEATED, planOfRun } from '../deviations/search/share.ts'
import { addTally, emptyTally, workOf } from '../deviations/search/tally.ts'
import { executeRun } from '../run/run.ts'
import type { SearchLimit } from './bounds.ts'
import type { CheckedWorkload, ExhaustiveResult, SearchMonitor, SearchProgress, SearchStop } from './result.ts'
import { stepsOfTrace } from './steps/step.ts'

export interface DeviationLimits {
  readonly maxStates?: number | undefined
  /** The search ends after this much work. That is no failure: its result is what was complete by then. */
  readonly maxWork?: number | undefined
}

/** Why a search by deviations ends before it has explored all its runs. */
export type EarlyEnd = SearchStop | 'effort' | 'violation'

/**
 * Explores every run that deviates from the natural schedule at most a given number of times (delay bounding: Emmi,
 * Qadeer and Rakamarić 2011). All models finish one number of deviations before any begins the next. This drives the
 * search in the calling thread.
 */
export function exploreDeviations(
  models: readonly BoundedModel[],
  limits: DeviationLimits = {},
  monitor?: SearchMonitor,
): ExhaustiveResult {
  const search = new DeviationSearch(models)
  for (const level of search.levels()) {
    for (const first of level) {
      for (let turn: Turn | undefined = first; turn !== undefined;) {
        const end = checkLimits(search, limits) ?? monitor?.(progressOf(search))
        if (end !== undefined) return resultOf(search.models, end)
        const result = exploreShare(models[turn.share.model]!.model, turn.share)
        search.add(turn, result)
        if (result.tally.counterexample !== undefined) return resultOf(search.models, 'violation')
        turn = restOf(turn, result)
      }
    }
  }
  return resultOf(search.models, undefined)
}

/** Drivers ask this before they add a result, so a limit ends the search at the same share on every host. */
export function checkLimits(
  { total }: DeviationSearch,
  { maxStates = Infinity, maxWork = Infinity }: DeviationLimits,
): EarlyEnd | undefined {
  if (workOf(total) > maxWork) return 'effort'
  if (total.states <= maxStates) return undefined
  const reason = `there are more than ${maxStates} states; raise --max-states or lower --deviations`
  return { limit: 'maxStates', reason }
}

export function progressOf({ total: { states, events }, level }: DeviationSearch): SearchProgress {
  return { states, steps: events, completeDepth: 0, completeDeviations: level - 1, queuedStates: 0, growthBytes: 0 }
}

export function resultOf(models: readonly ExploredModel[], end: EarlyEnd | undefined): ExhaustiveResult {
  const failed = models.find(({ tally }) => tally.counterexample !== undefined)
  if (failed === undefined) return resultWithoutViolation(models, end)
  return failureOf(models, failed) ?? resultWithoutViolation(models, 'violation')
}

function totalsOf(
  models: readonly ExploredModel[],
): Pick<ExhaustiveResult, 'states' | 'steps' | 'runs' | 'terminalStates' | 'known'> {
  const total = emptyTally()
  for (const { tally } of models) addTally(total, tally)
  const { states, events, runs, known } = total
  return { states, steps: events, runs, terminalStates: runs, known }
}

function workloadOf({ model, completeDeviations }: ExploredModel): CheckedWorkload {
  const { plan, operations, finalOperations, allowed, settledUs } = model
  const { seed, luck, settings } = plan
  return {
    seed,
    luck,
    settings,
    operations,
    finalOperations,
    startMs: settledUs / 1000,
    kinds: allowed.list(),
    completeDeviations,
  }
}

/** Undefined if the run does not fail again. */
function failureOf(models: readonly ExploredModel[], failed: ExploredModel): ExhaustiveResult | undefined {
  const counterexample = failed.tally.counterexample!
  const plan = planOfRun(failed.model, counterexample)
  const [violation] = executeRun(failed.model.scenario, plan).violations
  if (violation === undefined) return undefined
  const { trace } = executeRun(failed.model.scenario, plan, { trace: true })
  const { events } = trace!
  // A violation at the end of the run follows thousands of idle steps, which explain nothing.
  const lastDecision = [...events].reverse().find(({ kind }) => kind === 'calm' || kind === 'return')
  const isAtEnd = violation.atMs >= plan.endMs
  const path = stepsOfTrace(events.slice(0, isAtEnd ? lastDecision?.number : violation.atEvent))
  return {
    verdict: 'violated',
    violation,
    path,
    plan,
    deviations: counterexample.schedule.deviations,
    reason: undefined,
    explored: 'a part',
    ...totalsOf(models),
    depth: path.length,
    workloads: [workloadOf(failed)],
    cutBy: ['depth'],
    leftOut: [],
    neverSeen: [],
  }
}

function resultWithoutViolation(models: readonly ExploredModel[], end: EarlyEnd | undefined): ExhaustiveResult {
  const tallies = models.map(({ tally }) => tally)
  const listed = models.flatMap(listProperties).filter(({ kind }) => kind !== 'bounded')
  const properties = new Map(listed.map((property) => [property.name, property]))
  const isUnbreakable = (name: string): boolean => tallies.every(({ breakable }) => !breakable.includes(name))
  const unbreakable = [...properties.values()].filter(({ kind, name }) => kind !== 'sometimes' && isUnbreakable(name))
  const goals = [...properties.values()].filter(({ kind }) => kind === 'sometimes')
  const completeDeviations = Math.min(...models.map((one) => one.completeDeviations))
  const isEmpty =
    unbreakable.length > 0 && unbreakable.length + goals.length === properties.size && unbreakable.every(isDecisive)
  const undecided =
    end === 'violation' ? NOT_REPEATED : tallies.find((tally) => tally.undecided !== undefined)?.undecided
  const doubt = typeof end === 'object' ? end.reason : undecided
  const reason = doubt ?? (isEmpty ? NOTHING_BREAKABLE : undefined)
  const limits: readonly SearchLimit[] = typeof end === 'object' ? [end.limit] : []
  return {
    verdict: reason === undefined ? 'ok' : 'unknown',
    violation: undefined,
    path: [],
    reason,
    ...(reason !== doubt && { isEmpty: true }),
    explored: end === undefined ? 'all' : 'a part',
    ...totalsOf(models),
    depth: Math.max(...tallies.map(({ longestRunEvents }) => longestRunEvents)),
    completeDeviations,
    workloads: models.map(workloadOf),
    cutBy: ['depth', ...limits],
    leftOut: unbreakable.map(({ name }) => name),
    unbreakable: unbreakable.map(({ name }) => name),
    neverSeen: goals.map(({ name }) => name).filter((name) => tallies.every(({ seen }) => !seen.includes(name))),
  }
}

function listProperties({ model: { scenario, plan } }: ExploredModel): readonly Property[] {
  return scenario.properties(plan.settings)
}

import type { Property } from '../../checks/property.ts'
import { isDecisive, NOTHING_BREAKABLE } from '../deviations/breakable.ts'
import type { Model } from '../deviations/model.ts'
import { type Counterexample, ModelSearch } from '../deviations/model-search.ts'
import { executeRun } from '../run/run.ts'
import type { SearchLimit } from './bounds.ts'
import type { CheckedWorkload, ExhaustiveResult, SearchMonitor, SearchStop } from './result.ts'
import { stepsOfTrace } from './steps/step.ts'
import { addCounts } from '../sweep/known.ts'

/** A model, and the most deviations with which it is explored. */
export interface BoundedModel {
  readonly model: Model
  readonly deviations: number
}

export interface DeviationLimits {
  readonly maxStates?: number | undefined
  /** The search ends after this much `work`. That is no failure: its result is what was complete by then. */
  readonly maxWork?: number | undefined
}

/** The monitor is called after this many runs. */
const RUNS_PER_POLL = 16

/**
 * Explores every run that deviates from the natural schedule at most a given number of times (delay bounding: Emmi,
 * Qadeer and Rakamarić 2011). All models finish one number of deviations before any begins the next.
 */
export function exploreDeviations(
  models: readonly BoundedModel[],
  { maxStates = Infinity, maxWork = Infinity }: DeviationLimits = {},
  monitor?: SearchMonitor,
): ExhaustiveResult {
  const seen = new Set<string>()
  const searches = models.map(({ model, deviations }) => new ModelSearch(model, deviations, seen))
  for (;;) {
    const search = pickNext(searches)
    if (search === undefined) return resultOf(searches, seen, undefined)
    const states = sumOf(searches, 'states')
    if (sumOf(searches, 'work') > maxWork) return resultOf(searches, seen, 'effort')
    const progress = { states, steps: sumOf(searches, 'events'), completeDepth: 0, queuedStates: 0, growthBytes: 0 }
    const stop =
      states > maxStates
        ? tooManyStates(maxStates)
        : monitor?.({ ...progress, completeDeviations: search.completeDeviations })
    if (stop !== undefined) return resultOf(searches, seen, stop)
    const level = search.completeDeviations
    for (let runs = 0; runs < RUNS_PER_POLL && search.completeDeviations === level; runs++) {
      search.proceed()
      if (search.counterexample !== undefined) return failureOf(searches, search, search.counterexample)
    }
  }
}

function tooManyStates(maxStates: number): SearchStop {
  return {
    limit: 'maxStates',
    reason: `there are more than ${maxStates} states; raise --max-states or lower --deviations`,
  }
}

function pickNext(searches: readonly ModelSearch[]): ModelSearch | undefined {
  let next: ModelSearch | undefined
  for (const search of searches) {
    if (search.isDone) continue
    const lead = next && (search.completeDeviations - next.completeDeviations || search.work - next.work)
    if (lead === undefined || lead < 0) next = search
  }
  return next
}

function sumOf(searches: readonly ModelSearch[], total: 'states' | 'events' | 'runs' | 'work'): number {
  return searches.reduce((sum, search) => sum + search[total], 0)
}

function totalsOf(
  searches: readonly ModelSearch[],
): Pick<ExhaustiveResult, 'states' | 'steps' | 'runs' | 'terminalStates' | 'known'> {
  const runs = sumOf(searches, 'runs')
  const known = addCounts(...searches.map((search) => search.known))
  return { states: sumOf(searches, 'states'), steps: sumOf(searches, 'events'), runs, terminalStates: runs, known }
}

function workloadOf({ model, completeDeviations }: ModelSearch): CheckedWorkload {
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

function failureOf(
  searches: readonly ModelSearch[],
  search: ModelSearch,
  { plan, result, deviations }: Counterexample,
): ExhaustiveResult {
  const violation = result.violations[0]!
  const { trace } = executeRun(search.model.scenario, plan, { trace: true })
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
    deviations,
    reason: undefined,
    explored: 'a part',
    ...totalsOf(searches),
    depth: path.length,
    workloads: [workloadOf(search)],
    cutBy: ['depth'],
    leftOut: [],
    neverSeen: [],
  }
}

function resultOf(
  searches: readonly ModelSearch[],
  seen: ReadonlySet<string>,
  stop: SearchStop | 'effort' | undefined,
): ExhaustiveResult {
  const listed = searches.flatMap(listProperties).filter(({ kind }) => kind !== 'bounded')
  const properties = new Map(listed.map((property) => [property.name, property]))
  const isUnbreakable = (name: string): boolean => searches.every(({ breakable }) => !breakable.has(name))
  const unbreakable = [...properties.values()].filter(({ kind, name }) => kind !== 'sometimes' && isUnbreakable(name))
  const goals = [...properties.values()].filter(({ kind }) => kind === 'sometimes')
  const completeDeviations = Math.min(...searches.map((search) => search.completeDeviations))
  const isEmpty =
    unbreakable.length > 0 && unbreakable.length + goals.length === properties.size && unbreakable.every(isDecisive)
  const undecided = searches.find((search) => search.undecided !== undefined)?.undecided
  const doubt = typeof stop === 'object' ? stop.reason : undecided
  const reason = doubt ?? (isEmpty ? NOTHING_BREAKABLE : undefined)
  const limits: readonly SearchLimit[] = typeof stop === 'object' ? [stop.limit] : []
  return {
    verdict: reason === undefined ? 'ok' : 'unknown',
    violation: undefined,
    path: [],
    reason,
    ...(reason !== doubt && { isEmpty: true }),
    explored: stop === undefined ? 'all' : 'a part',
    ...totalsOf(searches),
    depth: Math.max(...searches.map(({ longestRunEvents }) => longestRunEvents)),
    completeDeviations,
    workloads: searches.map(workloadOf),
    cutBy: ['depth', ...limits],
    leftOut: unbreakable.map(({ name }) => name),
    unbreakable: unbreakable.map(({ name }) => name),
    neverSeen: goals.map(({ name }) => name).filter((name) => !seen.has(name)),
  }
}

function listProperties({ model: { scenario, plan } }: ModelSearch): readonly Property[] {
  return scenario.properties(plan.settings)
}

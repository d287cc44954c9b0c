/** Sums up the checks of all states. */
import type { RouteCoverage, RouteGap } from '../../../checks/check-result.ts'
import type { JourneysResult, UncheckedReason } from '../../../checks/journey-results.ts'
import type { OperationsResult, TrialCount, UnknownReason } from '../../../checks/operation-results.ts'
import { distinct, groupBy, unique } from '../../search/data/lists.ts'
import { mergedCounts } from '../../search/explain/result.ts'
import { succeeded } from '../format/journey.ts'
import { isDeclaredRead } from '../format/routes.ts'
import type { Catalogue } from './catalogue.ts'
import type { Cause } from './causes.ts'
import type { StatePlan } from './cover.ts'
import type { Survey } from './stops.ts'

export interface CheckedState {
  readonly plan: StatePlan
  readonly result: OperationsResult
}

type OperationProblem = Extract<UnknownReason, { operation: string }>

/** These leave one operation unchecked in one state. The other reasons make the whole check UNKNOWN. */
function isAboutOneOperation(reason: UnknownReason): reason is OperationProblem {
  return reason.kind === 'fails alone' || reason.kind === 'no effect' || reason.kind === 'steps missed'
}

/** Why the check of a state says nothing about one of its operations, on its own or in a pair. */
export function problemOf(
  catalogue: Catalogue,
  { plan, result: { unknown } }: CheckedState,
  label: string,
  isInPair = false,
): UncheckedReason | undefined {
  const { route } = catalogue.entry(plan.operations.find((one) => one.label === label)!.choice)
  const own = unknown.filter(isAboutOneOperation).find(({ operation }) => operation === label)
  const isCutShort = unknown.some((reason) => {
    if (reason.kind !== 'stopped') return reason.kind === 'setup varies'
    if (reason.untried === undefined) return true
    return reason.operations.includes(route) && (isInPair || reason.onlyInPairs?.includes(route) !== true)
  })
  return own?.kind ?? (isCutShort ? 'not finished' : undefined)
}

/** A stop cuts many states short at once. The routes of those that had no plan yet are listed as unchecked. */
function withOneStop(reasons: readonly UnknownReason[]): UnknownReason[] {
  const stops = reasons.filter((reason) => reason.kind === 'stopped').filter(({ untried }) => untried !== undefined)
  if (stops.length === 0) return distinct(reasons)
  const untried = stops.reduce((sum, stop) => sum + stop.untried!, 0)
  const operations = unique(stops.flatMap((stop) => stop.operations))
  return [...distinct(reasons.filter(({ kind }) => kind !== 'stopped')), { kind: 'stopped', untried, operations }]
}

export function mergeResults(
  settleMs: number,
  states: readonly Pick<CheckedState, 'result'>[],
  causes: readonly Cause[],
): OperationsResult {
  const results = states.map(({ result }) => result)
  const sum = (count: (result: OperationsResult) => number): number =>
    results.reduce((total, one) => total + count(one), 0)
  const reportedIds = (id: string, { operation, rival = operation }: TrialCount): readonly string[] => {
    // An error and a warning can have the same id, and only one of them may include these routes.
    const isMeant = ({ finding }: Cause[number]): boolean =>
      finding.id === id && [operation, rival].every((route) => finding.related.operations?.includes(route) ?? true)
    const own = causes.filter((cause) => cause.some(isMeant))
    return own.length === 0 ? [id] : own.map(([first]) => first.finding.id)
  }
  const trials = mergedCounts(results.flatMap((result) => result.trials)).map((count): TrialCount => ({
    ...count,
    findings: unique(count.findings.flatMap((id) => reportedIds(id, count))),
  }))
  const entries = unique(results.flatMap(({ known }) => Object.keys(known)))
  return {
    trials,
    missedSteps: sum(({ missedSteps }) => missedSteps),
    prunedTrials: sum(({ prunedTrials }) => prunedTrials),
    settleMs: Math.min(settleMs, ...results.map((result) => result.settleMs)),
    resetCosts: distinct(results.flatMap(({ resetCosts }) => resetCosts)),
    known: Object.fromEntries(entries.map((entry) => [entry, sum(({ known }) => known[entry] ?? 0)])),
    repaired: unique(results.flatMap(({ repaired }) => repaired)),
    omissions: distinct(results.flatMap(({ omissions }) => omissions)),
    remarks: distinct(results.flatMap(({ remarks }) => remarks)),
    unknown: withOneStop(results.flatMap(({ unknown }) => unknown.filter((reason) => !isAboutOneOperation(reason)))),
  }
}

export function routeCoverage(
  catalogue: Catalogue,
  survey: Survey,
  states: readonly CheckedState[],
  isWanted: (route: string) => boolean,
): Pick<JourneysResult, 'checked' | 'unchecked' | 'unchanging'> {
  const attempts = states.flatMap((state) =>
    state.plan.operations
      .filter(({ isCheckedAlone, choice }) => isCheckedAlone && choice.expectedStatus === undefined)
      .map(({ label, choice }) => ({
        route: catalogue.entry(choice).route,
        problem: problemOf(catalogue, state, label),
      })),
  )
  const checked = unique(attempts.filter(({ problem }) => problem === undefined).map(({ route }) => route)).sort()
  const declared = catalogue.entries.filter(({ request }) => !isDeclaredRead(request))
  const stale = staleRoutes(catalogue, survey)
  const reasonOf = (route: string): UncheckedReason | undefined => {
    const problem = attempts.find((attempt) => attempt.route === route)?.problem
    const played = survey.writers.get(route) ?? []
    if (problem !== undefined) return problem
    if (played.some(({ shape }) => shape !== undefined)) return 'not finished'
    if (stale.includes(route)) return 'does not replay'
    if (declared.some((entry) => entry.route === route && !survey.replayed.has(entry.journey))) return 'not finished'
    return declared.some((entry) => entry.route === route && succeeded(entry.request)) ? undefined : 'never succeeded'
  }
  const others = unique([...declared.map(({ route }) => route), ...survey.writers.keys()])
    .filter((route) => !checked.includes(route) && isWanted(route))
    .sort()
    .map((route) => ({ route, reason: reasonOf(route) }))
  return {
    checked,
    unchecked: others.flatMap(({ route, reason }) => (reason === undefined ? [] : { route, reason })),
    unchanging: others.filter(({ reason }) => reason === undefined).map(({ route }) => route),
  }
}

/** The routes with a recorded write that no longer succeeds, or that now succeeds without writing. */
function staleRoutes(catalogue: Catalogue, survey: Survey): string[] {
  const stale = catalogue.entries.filter(({ journey, index, request, route }) => {
    const mayWrite = !isDeclaredRead(request) || survey.writers.has(route)
    const hasFailed = survey.played.get(journey)?.[index]?.isOk !== true
    // The recorder could not see these rows, so a request that finds none of them must not pass for one that writes nothing.
    const hadHiddenRows = request.recordedWith === 'open transaction' || request.recordedWith === 'embedded database'
    const hasStoppedWriting =
      (request.changedRows === true || (hadHiddenRows && !isDeclaredRead(request))) &&
      survey.writers.get(route)?.every(({ shape }) => shape === undefined) === true
    return survey.replayed.has(journey) && mayWrite && succeeded(request) && (hasFailed || hasStoppedWriting)
  })
  return unique(stale.map(({ route }) => route))
}

/** Every route that may write, with what was left out of it. */
export function routeGaps(
  catalogue: Catalogue,
  survey: Survey,
  result: Omit<JourneysResult, 'unreached'>,
): RouteCoverage[] {
  const each = (routes: readonly string[], gap: RouteGap): { route: string; gap: RouteGap }[] =>
    routes.map((route) => ({ route, gap }))
  const all = [
    ...each(staleRoutes(catalogue, survey), { reason: 'does not replay' }),
    ...result.unchecked.flatMap(({ route, reason }) => each([route], { reason })),
    ...each(result.unchanging, { reason: 'no change' }),
    ...each(result.bookkeeping, { reason: 'bookkeeping' }),
    ...result.leftOut.flatMap(({ routes: [a, b], reason }) =>
      b === undefined
        ? each([a!], { reason })
        : [...each([a!], { reason, rival: b }), ...each([b], { reason, rival: a! })],
    ),
  ]
  const byRoute = groupBy(all, ({ route }) => route)
  const { selected } = result
  const names = unique([...result.checked, ...byRoute.keys(), ...survey.writers.keys(), ...catalogue.excluded]).sort()
  return names.map((name) => ({
    name,
    gaps: (byRoute.get(name) ?? []).map(({ gap }) => gap),
    isExcluded: catalogue.excluded.has(name) || selected?.includes(name) === false,
  }))
}

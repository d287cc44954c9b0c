/** Decides which routes count as checked, and why the others do not. */
import type { RouteCoverage, RouteGap } from '../../results/check-result.ts'
import type { JourneysResult, UncheckedReason } from '../../results/journey-results.ts'
import type { UnknownReason } from '../../results/operation-results.ts'
import { unique } from '../../search/data/lists.ts'
import { succeeded } from '../format/journey.ts'
import { isDeclaredRead } from '../format/routes.ts'
import type { Catalogue, Entry } from './catalogue.ts'
import type { Survey } from './survey.ts'
import { type CheckedState, isOperationProblem } from './tally.ts'

/** One check of a route on its own. */
interface RouteAttempt {
  readonly route: string
  readonly problem: UncheckedReason | undefined
}

/** Returns the reason why the check of a state says nothing about an operation, on its own or in a pair. */
export function findProblem(
  catalogue: Catalogue,
  { plan, result }: CheckedState,
  label: string,
  isInPair = false,
): UncheckedReason | undefined {
  const ownProblem = result.unknown.filter(isOperationProblem).find(({ operation }) => operation === label)
  if (ownProblem !== undefined) return ownProblem.kind

  const operation = plan.operations.find((planned) => planned.label === label)!
  const { route } = catalogue.entry(operation.choice)
  const isCutShort = result.unknown.some((reason) => cutsRouteShort(reason, route, isInPair))
  return isCutShort ? 'not finished' : undefined
}

function cutsRouteShort(reason: UnknownReason, route: string, isInPair: boolean): boolean {
  if (reason.kind === 'setup varies') return true
  if (reason.kind !== 'stopped') return false
  // The search was stopped before it had planned its trials.
  if (reason.untried === undefined) return true
  if (!reason.operations.includes(route)) return false
  const lacksOnlyPairs = reason.onlyInPairs?.includes(route) === true
  return isInPair || !lacksOnlyPairs
}

export function classifyRoutes(
  catalogue: Catalogue,
  survey: Survey,
  states: readonly CheckedState[],
  isWanted: (route: string) => boolean,
): Pick<JourneysResult, 'checked' | 'unchecked' | 'unchanging'> {
  const attempts = states.flatMap((state) => listAttempts(catalogue, state))
  const completeAttempts = attempts.filter(({ problem }) => problem === undefined)
  const checked = unique(completeAttempts.map(({ route }) => route)).sort()

  const declaredWrites = catalogue.entries.filter(({ request }) => !isDeclaredRead(request))
  const staleRoutes = findStaleRoutes(catalogue, survey)
  const findReason = (route: string): UncheckedReason | undefined => {
    const attempt = attempts.find((one) => one.route === route)
    if (attempt !== undefined) return attempt.problem
    if (hasWritten(survey, route)) return 'not finished'
    if (staleRoutes.includes(route)) return 'does not replay'
    const recorded = declaredWrites.filter((entry) => entry.route === route)
    if (recorded.some(({ journey }) => !survey.replayed.has(journey))) return 'not finished'
    if (!recorded.some(({ request }) => succeeded(request))) return 'never succeeded'
    return undefined
  }

  const declaredRoutes = declaredWrites.map(({ route }) => route)
  const routes = unique([...declaredRoutes, ...survey.writers.keys()]).sort()
  const unchecked: JourneysResult['unchecked'][number][] = []
  const unchanging: string[] = []
  for (const route of routes) {
    if (checked.includes(route) || !isWanted(route)) continue
    const reason = findReason(route)
    if (reason === undefined) unchanging.push(route)
    else unchecked.push({ route, reason })
  }
  return { checked, unchecked, unchanging }
}

function listAttempts(catalogue: Catalogue, state: CheckedState): RouteAttempt[] {
  const attempts: RouteAttempt[] = []
  for (const { label, choice: request, isCheckedAlone } of state.plan.operations) {
    const isRefusal = request.expectedStatus !== undefined
    if (!isCheckedAlone || isRefusal) continue
    const { route } = catalogue.entry(request)
    attempts.push({ route, problem: findProblem(catalogue, state, label) })
  }
  return attempts
}

function hasWritten(survey: Survey, route: string): boolean {
  const requests = survey.writers.get(route) ?? []
  return requests.some(({ shape }) => shape !== undefined)
}

function findStaleRoutes(catalogue: Catalogue, survey: Survey): string[] {
  const staleEntries = catalogue.entries.filter((entry) => isStale(entry, survey))
  return unique(staleEntries.map(({ route }) => route))
}

/** A recorded write is stale if it no longer succeeds, or now succeeds without writing. */
function isStale({ journey, index, request, route }: Entry, survey: Survey): boolean {
  if (!survey.replayed.has(journey) || !succeeded(request)) return false
  const isRead = isDeclaredRead(request)
  const isWriter = survey.writers.has(route)
  if (isRead && !isWriter) return false

  const played = survey.played.get(journey)?.[index]
  if (played?.isOk !== true) return true
  if (!isWriter || hasWritten(survey, route)) return false
  if (request.changedRows === true) return true

  // A request that misses rows which the recorder could not see must not pass for one that writes nothing.
  const hadHiddenRows = request.recordedWith === 'open transaction' || request.recordedWith === 'embedded database'
  return hadHiddenRows && !isRead
}

/** Lists every route that may write, with what was left out of its check. */
export function listRouteGaps(
  catalogue: Catalogue,
  survey: Survey,
  result: Omit<JourneysResult, 'unreached'>,
): RouteCoverage[] {
  const gapsByRoute = new Map<string, RouteGap[]>()
  const addGap = (route: string, gap: RouteGap): void => {
    const earlierGaps = gapsByRoute.get(route) ?? []
    gapsByRoute.set(route, [...earlierGaps, gap])
  }
  for (const route of findStaleRoutes(catalogue, survey)) addGap(route, { reason: 'does not replay' })
  for (const { route, reason } of result.unchecked) addGap(route, { reason })
  for (const route of result.unchanging) addGap(route, { reason: 'no change' })
  for (const route of result.bookkeeping) addGap(route, { reason: 'bookkeeping' })
  for (const { routes, reason } of result.leftOut) {
    const route = routes[0]!
    const rival = routes[1]
    if (rival === undefined) {
      addGap(route, { reason })
      continue
    }
    addGap(route, { reason, rival })
    addGap(rival, { reason, rival: route })
  }

  const names = unique([...result.checked, ...gapsByRoute.keys(), ...survey.writers.keys(), ...catalogue.excluded])
  return names.sort().map((name) => {
    const isSelected = result.selected?.includes(name) ?? true
    const isExcluded = catalogue.excluded.has(name) || !isSelected
    return { name, gaps: gapsByRoute.get(name) ?? [], isExcluded }
  })
}

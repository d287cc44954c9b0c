/** The result of a check of operations or routes. Its verdict, its baseline and every output follow from it. */
import { castsDoubt, type Guess } from './excuses.ts'
import type { JourneysResult, UncheckedReason } from './journey-results.ts'
import type { OperationsResult, UnknownReason } from './operation-results.ts'
import type { Obstacle } from '../../stores/contract/obstacle.ts'
import type { Remark } from '../../checks/remarks.ts'
import type { VerdictName } from '../../checks/verdict.ts'

/** How far a route was checked. One that has findings may have gaps too. */
export type RouteStatus = 'passed' | 'has findings' | 'partly checked' | 'not checked' | 'excluded'

/**
 * - `no change`: its requests succeed without changing data.
 * - `bookkeeping`: a read that writes only what other reads write too, or a route that writes only ignored data.
 * - `unconfirmed`: an anomaly did not occur a second time.
 * - `websocket`: the messages of an upgraded connection are not recorded.
 * - `unsupported`: its trials cannot be carried out, for the reason in `obstacle`.
 */
export type GapReason = UncheckedReason | 'no change' | 'bookkeeping' | 'unconfirmed' | 'websocket' | 'unsupported'

/** Why a route, or a part of it, was not checked. */
export interface RouteGap {
  readonly reason: GapReason
  /** Set if only the race with this route is missing. */
  readonly rival?: string
  /** For people only. It continues "Not checked, because". */
  readonly detail?: string
  /** Set for `unsupported`. */
  readonly obstacle?: Obstacle
}

/** What a search knows about a route apart from its trials. */
export interface RouteCoverage {
  readonly name: string
  readonly gaps: readonly RouteGap[]
  readonly isExcluded?: boolean
  readonly isReused?: boolean
}

/** The result for one route, or for one operation of `checkOperations`. */
export interface RouteResult {
  readonly name: string
  readonly status: RouteStatus
  /** The races and faults in which it took part. */
  readonly trials: number
  /** The ids of its findings, apart from those that `known` or the baseline accepts. */
  readonly findings: readonly string[]
  readonly hasKnownFinding: boolean
  readonly gaps: readonly RouteGap[]
  /** True if `petrel test --cache` has taken all the route's results from an earlier check. */
  readonly isReused?: boolean
}

export interface CheckResult {
  /** The user lists operations. Routes are observed, so one that is missing from the result may still exist. */
  readonly unit: 'operation' | 'route'
  readonly routes: readonly RouteResult[]
  readonly operations: OperationsResult
  readonly journeys?: JourneysResult | undefined
}

declare module '../../explore/scenario/directed-search.ts' {
  interface SearchResult extends CheckResult {}
}

export interface CheckParts extends Omit<CheckResult, 'routes'> {
  readonly routes: readonly RouteCoverage[]
}

/** Why a check without findings is no pass. */
export type Problem =
  | { readonly kind: 'search'; readonly reason: UnknownReason }
  | { readonly kind: 'route'; readonly route: string; readonly gap: RouteGap }
  | ({ readonly kind: 'crash' } & JourneysResult['crashes'][number])
  | { readonly kind: 'guesses'; readonly guesses: readonly Guess[] }
  | { readonly kind: 'too few routes'; readonly checked: number; readonly total: number }

/** A result in sentences. */
export interface CheckText {
  readonly notes: readonly string[]
  readonly warnings: readonly Remark[]
  /** Empty exactly if `problemsOf` is. */
  readonly problems: readonly string[]
}

/** With these, nothing shows that the route has a write of its own. */
const NOT_WRITING: ReadonlySet<GapReason> = new Set(['no change', 'bookkeeping', 'websocket'])
/** What can follow a name in an id or in an entry of `known`, and what else can stand in its place. */
const BETWEEN_NAMES = [' || ', ', ']
const AFTER_NAMES = [' (', ' in ']
const OTHER_ACTORS = ['background work', 'background', 'replica lag', 'start-up']

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
}

/** Gives each route its status. */
export function withStatuses(parts: CheckParts): CheckResult {
  const { trials: counts, unknown } = parts.operations
  const names = parts.routes.map(({ name }) => name)
  const unconfirmed = new Set(
    unknown.flatMap((one) => (one.kind === 'unconfirmed' ? (routesIn(one.id, names) ?? []) : [])),
  )
  const routes = parts.routes.map(({ name, gaps: given, isExcluded, isReused }): RouteResult => {
    if (isExcluded === true)
      return { name, status: 'excluded', trials: 0, findings: [], hasKnownFinding: false, gaps: [] }
    const own = counts.filter(({ operation, rival }) => operation === name || rival === name)
    const facts = {
      trials: own.reduce((sum, { trials }) => sum + trials, 0),
      findings: distinct(own.flatMap(({ findings }) => findings)),
      hasKnownFinding: own.some(({ hasKnownFinding }) => hasKnownFinding),
      gaps: distinct<RouteGap>(unconfirmed.has(name) ? [...given, { reason: 'unconfirmed' }] : given),
    }
    return { name, status: statusOf(facts), ...facts, ...(isReused === true && { isReused }) }
  })
  return { ...parts, routes }
}

function statusOf({ trials, findings, gaps }: Omit<RouteResult, 'name' | 'status'>): RouteStatus {
  if (findings.length > 0) return 'has findings'
  if (gaps.length === 0) return 'passed'
  return trials > 0 ? 'partly checked' : 'not checked'
}

/** The routes that should have been checked, and those of them that were, at least in part. */
export function writingRoutes({ routes, journeys }: CheckResult): { all: string[]; checked: string[] } {
  const writing = routes.filter(
    ({ status, gaps }) => status !== 'excluded' && !gaps.some(({ reason }) => NOT_WRITING.has(reason)),
  )
  const tried = writing.filter(({ status }) => status !== 'not checked').map(({ name }) => name)
  return { all: writing.map(({ name }) => name), checked: [...(journeys?.checked ?? tried)] }
}

export function problemsOf(result: CheckResult): Problem[] {
  const guesses = result.operations.guesses?.filter(castsDoubt) ?? []
  const ofGuesses: Problem[] = guesses.length === 0 ? [] : [{ kind: 'guesses', guesses }]
  return [...listGapsInCheck(result), ...ofGuesses]
}

/** What the check should have tried, and has not. */
function listGapsInCheck(result: CheckResult): Problem[] {
  const { unit, routes, operations, journeys } = result
  const ofSearch = operations.unknown.map((reason): Problem => ({ kind: 'search', reason }))
  // Every gap of an operation comes from one of these reasons.
  if (unit === 'operation') return ofSearch

  const preventsPass = ({ status }: RouteResult, { reason }: RouteGap): boolean => {
    // The search says itself why it has ended early.
    if (reason === 'not finished') return ofSearch.length === 0
    if (reason === 'does not replay' || reason === 'unsupported' || reason === 'steps missed') return true
    // A route that was checked elsewhere need not work in every state to which Petrel has moved its request.
    return status === 'not checked' && !NOT_WRITING.has(reason)
  }
  const ofRoutes = routes.flatMap((route) =>
    route.gaps
      .filter((gap) => preventsPass(route, gap))
      .map((gap): Problem => ({ kind: 'route', route: route.name, gap })),
  )
  const crashes = (journeys?.crashes ?? []).map((crash): Problem => ({ kind: 'crash', ...crash }))
  const { all, checked } = writingRoutes(result)
  const hasTooFew = all.length === 0 || 2 * checked.length < all.length
  const tooFew: Problem[] = hasTooFew ? [{ kind: 'too few routes', checked: checked.length, total: all.length }] : []
  return [...tooFew, ...ofRoutes, ...crashes, ...ofSearch]
}

export function verdictOf(result: CheckResult): VerdictName {
  if (result.operations.trials.some(({ findings }) => findings.length > 0)) return 'violated'
  return problemsOf(result).length > 0 ? 'unknown' : 'ok'
}

/** The entries of `known` and of the baseline whose findings would have shown if they still existed. */
export function unusedKnownOf(result: CheckResult): string[] {
  const { unit, routes, operations } = result
  if (operations.unknown.length > 0) return []
  const unseen = Object.keys(operations.known).filter((entry) => operations.known[entry] === 0)
  if (unit === 'operation') return unseen

  const names = routes.map(({ name }) => name)
  const isWhole = listGapsInCheck(result).length === 0 && routes.every(({ status }) => status !== 'excluded')
  return unseen.filter((entry) => {
    const named = routesIn(entry, names)
    if (named === undefined) return false
    if (named.length === 0) return isWhole
    const isRelevant = ({ rival }: RouteGap): boolean => rival === undefined || named.includes(rival)
    return routes
      .filter(({ name }) => named.includes(name))
      .every(({ status, gaps }) => status !== 'excluded' && !gaps.some(isRelevant))
  })
}

/**
 * The routes that an id or an entry of `known` names. Users and baselines have these only as text. Undefined if it names
 * one that is not among `names`.
 */
function routesIn(entry: string, names: readonly string[]): string[] | undefined {
  const head = (entry.startsWith('crash: ') ? /^crash: \S+ during / : /^[a-z ]+: /).exec(entry)
  if (head === null) return []
  const longestFirst = [...names, ...OTHER_ACTORS].sort((a, b) => b.length - a.length)
  const read = (text: string): string[] | undefined => {
    const name = longestFirst.find(
      (one) => text === one || [...BETWEEN_NAMES, ...AFTER_NAMES].some((next) => text.startsWith(one + next)),
    )
    if (name === undefined) return undefined
    const separator = BETWEEN_NAMES.find((one) => text.startsWith(one, name.length))
    const rest = separator === undefined ? [] : read(text.slice(name.length + separator.length))
    return rest && [name, ...rest]
  }
  return read(entry.slice(head[0].length))?.filter((name) => names.includes(name))
}

/** Joins the results of two shards of one check, which have different trials and may have equal remarks. */
export function joinShards(one: CheckResult, other: CheckResult): CheckResult {
  const [ours, theirs] = [one.operations, other.operations]
  const entries = Object.keys({ ...ours.known, ...theirs.known })
  const operations: OperationsResult = {
    ...ours,
    trials: [...ours.trials, ...theirs.trials],
    missedSteps: ours.missedSteps + theirs.missedSteps,
    known: Object.fromEntries(entries.map((entry) => [entry, (ours.known[entry] ?? 0) + (theirs.known[entry] ?? 0)])),
    resetCosts: distinct([...ours.resetCosts, ...theirs.resetCosts]),
    repaired: distinct([...ours.repaired, ...theirs.repaired]),
    omissions: distinct([...ours.omissions, ...theirs.omissions]),
    remarks: distinct([...ours.remarks, ...theirs.remarks]),
    guesses: distinct([...(ours.guesses ?? []), ...(theirs.guesses ?? [])]),
    unknown: distinct([...ours.unknown, ...theirs.unknown]),
  }
  const all = [...one.routes, ...other.routes]
  const routes = distinct(all.map(({ name }) => name)).map((name): RouteCoverage => {
    const own = all.filter((route) => route.name === name)
    return { name, gaps: own.flatMap(({ gaps }) => gaps), isExcluded: own[0]!.status === 'excluded' }
  })
  return withStatuses({ ...one, operations, routes })
}

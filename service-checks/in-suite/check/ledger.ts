/** What has been seen and checked, over all processes and runs of a suite. */
import { relative, sep } from 'node:path'
import type { DroppedIndex } from '../../../stores/contract/statements.ts'
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { matchesRoute } from '../../journeys/format/routes.ts'
import { unique } from '../../search/data/lists.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import { RivalPool } from '../rivals/pool.ts'
import type { Attempt, CheckedAttempt, Clock, SharedKnowledge } from './attempt.ts'
import { BorrowedPairs } from './borrowed-pairs.ts'
import { GoalRecord } from './goal-record.ts'
import { type Goal, listRoutes } from './goals.ts'
import { Hindsight } from './hindsight.ts'
import { KnownOrigins } from './known-origins.ts'
import type { CheckSummary } from './merge-attempts.ts'
import { isExcluded, type SuiteRules } from './options.ts'
import { PairBudget } from './pair-budget.ts'
import { RepeatedSearches } from './repeated-searches.ts'
import { DeclaredRoutes } from './route-coverage.ts'
import { findRouteGaps, type RouteRecord, unsupported } from './route-gaps.ts'
import { belongsToShard } from './shards.ts'
import { StoreClockWaits } from './store-clock.ts'
import { WrongGuesses } from './wrong-guesses.ts'

/**
 * The most kinds of write that are checked for one route on the same tables. A route with many optional fields has as
 * many kinds of write, which seldom differ in their races.
 */
const MAX_KINDS_PER_ROUTE = 3
/**
 * The most kinds of write that are checked for one route in all. A Redis key with a word in it, such as a slug, counts as
 * a table, so each request could write a further one.
 */
const MAX_KINDS_WITH_FURTHER_TABLES = 20

function listWritingSteps({ taken }: ObservedRequest): readonly string[] {
  return taken.filter((step) => isWrite(step.access())).map(({ service, key }) => JSON.stringify([service, key]))
}

function addTestFiles(attempt: Attempt, { requests }: Goal): Attempt {
  const paths = requests.map(({ original }) => original.testFile)
  if (attempt.status !== 'checked' || !paths.every((path) => path !== undefined)) return attempt
  const testFiles = unique(paths).map((path) => relative('.', path).replaceAll(sep, '/'))
  return { ...attempt, findings: attempt.findings.map((finding) => ({ ...finding, testFiles })) }
}

export class Ledger implements SharedKnowledge {
  readonly rules: SuiteRules
  /** One writing request of each kind. */
  readonly kinds = new Map<string, ObservedRequest>()
  readonly secrets = new Secrets()
  /** The paths and queries of the calls to providers. */
  readonly providerTargets = new Set<string>()
  readonly declaredRoutes = new DeclaredRoutes()
  readonly origins = new KnownOrigins()
  readonly storeClock = new StoreClockWaits()
  readonly clocks = new Map<string, Clock>()
  readonly droppedIndexes = new Map<string, DroppedIndex>()
  readonly hindsight = new Hindsight()
  readonly wrongGuesses = new WrongGuesses()
  readonly repeatedSearches = new RepeatedSearches()
  /** The routes whose outcome for one row may depend on the other rows of its parent. */
  readonly routesWithSiblings = new Set<string>()
  readonly rivals = new RivalPool()
  /** The test files in which a connection that a body has opened was still open at its end. */
  readonly filesKeepingConnections = new Set<string | undefined>()
  /** For every route that a test has sent, the steps with which it has tried to write. */
  readonly writingSteps = new Map<string, Set<string>>()
  requests = 0
  /** The number of the current run of the suite, counted from 1. */
  run = 0
  /** True once a goal was left out for lack of time, which rules out a pass. */
  isOutOfTime = false
  private readonly routes = new Map<string, RouteRecord>()
  private readonly goals = new Map<string, GoalRecord>()
  private readonly borrowedPairs = new BorrowedPairs(this.goals)
  private readonly pairBudget = new PairBudget(this.goals)
  /** The routes that change what the whole server shares. They get no further trial. */
  private readonly stoppedRoutes = new Set<string>()

  constructor(rules: SuiteRules) {
    this.rules = rules
  }

  /** The test files that another run needs, to check what this one could not. Undefined stands for an unknown one. */
  get unfinishedFiles(): ReadonlySet<string | undefined> {
    const unfinished = this.relevantGoals().filter((goal) => goal.isUnfinished)
    return new Set(unfinished.flatMap(({ files }) => [...files]))
  }

  get seenRoutes(): readonly string[] {
    return [...this.writingSteps.keys(), ...this.routes.keys()]
  }

  get skippedPairs(): number {
    return this.pairBudget.skippedCount
  }

  /** The routes in `routesWithSiblings` that were checked, but never on two rows. */
  get routesWithoutSiblingRace(): readonly string[] {
    const checked = [...this.goals.values()].filter(({ best }) => best !== undefined)
    const lacksRace = (route: string): boolean => {
      const own = checked.filter(({ routes }) => routes.every((one) => one === route))
      return own.length > 0 && !own.some(({ usesTwoRows }) => usesTwoRows)
    }
    return [...this.routesWithSiblings].filter(lacksRace).sort()
  }

  routeNamed(name: string): RouteRecord {
    if (!this.routes.has(name)) this.routes.set(name, { name, reasons: [], gaps: [] })
    return this.routes.get(name)!
  }

  noteRequest(request: ObservedRequest): void {
    const { route, status, writes, obstacle } = request
    this.requests++
    this.declaredRoutes.add(request.captured.declaredRoutes)
    for (const call of request.calls) this.providerTargets.add(call.request.path)
    this.hindsight.add(request)
    this.writingSteps.set(route, new Set([...(this.writingSteps.get(route) ?? []), ...listWritingSteps(request)]))
    if (obstacle?.kind === 'shared object') this.stopRoute(route, obstacle)
    if (writes.length === 0) return
    this.kinds.set(JSON.stringify([route, status, writes]), { ...request, before: new Map(), after: new Map() })
  }

  /** A request shares a write if another route makes it too, as with the writes of a rate limiter. */
  sharesAllWrites(request: ObservedRequest): boolean {
    const others = [...this.writingSteps].filter(([route]) => route !== request.route)
    return listWritingSteps(request).every((step) => others.some(([, steps]) => steps.has(step)))
  }

  wants(goal: Goal): boolean {
    const routes = listRoutes(goal)
    if (routes.some((route) => isExcluded(this.rules, route) || this.stoppedRoutes.has(route))) return false
    if (!belongsToShard(routes, this.rules.shard)) return false
    if (this.rules.trials === 'faults' && routes.length > 1) return false
    if (goal.isGuess && routes.some((route) => this.isUncheckable(route))) return false
    const record = this.goals.get(goal.key)
    const maySkip = this.rules.isThorough !== true && (record === undefined || record.isWrongGuess)
    if (maySkip && this.repeatedSearches.skip(goal, record !== undefined)) return false
    if (goal.adaptRival !== undefined && !this.borrowedPairs.admit(goal)) return false
    if (!this.isOpen(goal, record)) return false
    const isUnbounded = this.rules.isThorough === true || this.rules.isReplay === true
    return routes.length === 1 || isUnbounded || this.pairBudget.admit(goal)
  }

  /** Whether an earlier run has set the goals of this route. Those goals already say what is left to check. */
  isFromEarlierRun(route: string): boolean {
    return this.findOwnGoals(route).some(({ run }) => run < this.run)
  }

  wantsAgainAtOnce({ key }: Goal): boolean {
    return this.goals.get(key)!.isUnsettled
  }

  needsCheckAtRequest(goal: Goal): boolean {
    if (this.goals.get(goal.key)?.wasTooLate === true) return true
    // If a route was checked too late, its pairs would be too, which would cost yet another run.
    const ownGoals = listRoutes(goal).flatMap((route) => this.findOwnGoals(route))
    return this.run > 1 && ownGoals.some(({ wasTooLate }) => wasTooLate)
  }

  injectsFaults({ key }: Goal): boolean {
    return this.rules.trials !== 'races' && this.goals.get(key)?.hasHungAfterFault !== true
  }

  /** Records a goal and its attempt. Without an attempt, a new goal counts as not finished. */
  record(goal: Goal, attempt?: Attempt, file?: string): void {
    const routes = listRoutes(goal)
    for (const route of routes) this.routeNamed(route)
    const record = this.goals.get(goal.key) ?? new GoalRecord(routes)
    this.goals.set(goal.key, record)
    record.run = this.run
    record.isGuess = goal.isGuess
    record.usesTwoRows = goal.usesTwoRows === true
    record.writtenTables = goal.requests[0].original.writtenTables
    record.files.add(file)
    if (attempt === undefined) return
    record.attempts.push(addTestFiles(attempt, goal))
    if (attempt.status === 'checked' && attempt.result.trials.length > 0) this.repeatedSearches.noteChecked(goal)
    if (attempt.status === 'obstructed' && attempt.obstacle.kind === 'changed by trial')
      for (const route of routes) this.stoppedRoutes.add(route)
  }

  summarize(): CheckSummary {
    const attempts = [...this.goals.values()].flatMap(({ best }) => best ?? [])
    return {
      attempts: attempts.map((attempt) => this.review(attempt)),
      routes: this.describeRoutes(),
      unracedPairs: this.borrowedPairs.listUnraced(),
    }
  }

  private isOpen(goal: Goal, record: GoalRecord | undefined): boolean {
    if (record === undefined) return goal.isGuess || this.admitsKindOfWrite(goal)
    // A later run shows whether the tests pass without the trials that have been made.
    return record.run < this.run ? record.isUnfinished : record.mayImprove
  }

  private stopRoute(route: string, obstacle: Obstacle): void {
    if (!this.stoppedRoutes.has(route)) this.routeNamed(route).gaps.push(unsupported(obstacle))
    this.stoppedRoutes.add(route)
  }

  private review(attempt: CheckedAttempt): CheckedAttempt {
    const remaining = attempt.findings.filter(({ finding }) => !this.hindsight.isBookkeeping(finding))
    const findings = remaining.map((confirmed) => {
      const finding = this.hindsight.review(confirmed.finding)
      if (confirmed.obstacle?.kind !== 'timer') return { ...confirmed, finding }
      const doubt = { source: confirmed.obstacle.subject }
      return { ...confirmed, finding: { ...finding, doubt, failsCheck: false } }
    })
    const dropped = attempt.findings.filter((confirmed) => !remaining.includes(confirmed))
    const ofBookkeeping = dropped.flatMap(({ finding }) => this.hindsight.review(finding).guesses ?? [])
    const guesses = [...(attempt.result.guesses ?? []), ...ofBookkeeping]
    return { ...attempt, findings, result: { ...attempt.result, guesses } }
  }

  private findOwnGoals(route: string): readonly GoalRecord[] {
    return [...this.goals.values()].filter(({ routes, isGuess }) => routes[0] === route && !isGuess)
  }

  /**
   * A write to a further table is checked even beyond the limit. It may come from another handler, because the
   * procedures of several tRPC routers, or the methods of a JSON-RPC endpoint, can share one route name.
   */
  private admitsKindOfWrite({ requests }: Goal): boolean {
    const { route, writtenTables } = requests[0].original
    const kinds = this.findOwnGoals(route)
    if (kinds.length < MAX_KINDS_PER_ROUTE) return true
    if (kinds.length >= MAX_KINDS_WITH_FURTHER_TABLES) return false
    const coveredTables = new Set(kinds.flatMap((kind) => kind.writtenTables))
    return writtenTables.some((table) => !coveredTables.has(table))
  }

  private isUncheckable(route: string): boolean {
    const own = this.findOwnGoals(route)
    return own.length > 0 && own.every(({ last, isUnfinished }) => last?.status === 'obstructed' && !isUnfinished)
  }

  /**
   * The goals to report. An unfinished guess (see `Goal.isGuess`) is left out if one of its routes cannot be checked,
   * because it would only repeat that route's gap.
   */
  private relevantGoals(): readonly GoalRecord[] {
    const isFutile = ({ isGuess, isUnfinished, routes }: GoalRecord): boolean =>
      isGuess && isUnfinished && routes.some((route) => this.isUncheckable(route))
    return [...this.goals.values()].filter((goal) => !isFutile(goal))
  }

  private describeRoutes(): CheckSummary['routes'] {
    const allGoals = this.relevantGoals()
    const routes = [...this.routes.keys()].sort().flatMap((name): CheckSummary['routes'] => {
      const goals = allGoals.filter((goal) => goal.routes.includes(name))
      const gaps = findRouteGaps(this.routeNamed(name), goals, this.hindsight)
      const route = { name, gaps, isExcluded: isExcluded(this.rules, name) }
      if (!belongsToShard([name], this.rules.shard)) {
        const hasWritten = [...this.kinds.values()].some((kind) => kind.route === name && kind.isOk)
        const ofPairs = gaps.filter(({ rival }) => rival !== undefined)
        return hasWritten ? [{ ...route, gaps: ofPairs, isInOtherShard: true }] : []
      }
      const searched = goals.filter(({ isWrongGuess }) => !isWrongGuess)
      if (searched.length > 0 && searched.every(({ last }) => last?.isReused)) return [{ ...route, isReused: true }]
      // A wrong guess has checked nothing, so it must not list its route as passed.
      const isListed = gaps.length > 0 || route.isExcluded || searched.length > 0
      return isListed ? [route] : []
    })
    // A refused request such as `DELETE /users/invalid` belongs to the route that it fits.
    return routes.filter(({ name, gaps }) => {
      const isOnlyRefused = gaps.some(({ reason }) => reason === 'never succeeded')
      return !isOnlyRefused || !routes.some((other) => other.name !== name && matchesRoute(name, other.name))
    })
  }
}

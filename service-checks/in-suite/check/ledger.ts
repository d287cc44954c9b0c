/** What has been seen and checked, over all processes and runs of a suite. */
import type { CheckResult, RouteGap } from '../../../checks/check-result.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { failsCheck, type OperationFinding, type OperationsResult } from '../../../checks/operation-results.ts'
import type { Obstacle } from '../../../checks/suite-results.ts'
import { factsOfCause, groupFindings } from '../../journeys/check/causes.ts'
import { mergeResults } from '../../journeys/check/tally.ts'
import { matchesRoute } from '../../journeys/format/routes.ts'
import { unique } from '../../search/data/lists.ts'
import { isEntryForWarnings } from '../../search/explain/known.ts'
import { checkResultOf, gapsOf } from '../../search/explain/route-results.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import type { Attempt } from './attempt.ts'
import type { Goal } from './goals.ts'
import { Hindsight } from './hindsight.ts'
import { KnownOrigins } from './known-origins.ts'
import { isExcluded, specFor, type SuiteRules } from './options.ts'

export interface RouteFinding {
  readonly finding: OperationFinding
  readonly routes: readonly string[]
}

interface GoalRecord {
  readonly routes: readonly string[]
  readonly isGuess: boolean
  /** Empty if the time has run out before the first. */
  readonly attempts: readonly Attempt[]
  /** The run of the suite that has made the latest attempt. */
  readonly run: number
}

interface RouteRecord {
  /** Why it would not be checked, by its requests that have led to no goal. */
  readonly reasons: RouteGap[]
  /** These remain even if it is checked. */
  readonly gaps: RouteGap[]
}

/** Another request may come at a better moment, or in a state in which a guess is right. */
const MAX_ATTEMPTS = 3
const PASSING_OBSTACLES = new Set<Obstacle['kind']>([
  'busy',
  'open transaction',
  'session state',
  'schema change',
  'other client',
  'stream',
  'large body',
  'not repeatable',
  'file',
])
/** A route with many optional fields has as many kinds of write, which seldom differ in their races. */
const MAX_KINDS_PER_ROUTE = 3
/** Of the reasons why the requests of a route have led to no check, the first that applies is given. */
const TELLING_FIRST: readonly RouteGap['reason'][] = ['bookkeeping', 'no change', 'unsupported', 'never succeeded']

export function unsupported(obstacle: Obstacle): RouteGap {
  return { reason: 'unsupported', obstacle }
}

/** An anomaly that has vanished is not repaired here, since no more time has passed in its repetition. */
function isUnsettled({ unknown, repaired }: OperationsResult): boolean {
  return repaired.length > 0 || unknown.some(({ kind }) => kind === 'unconfirmed' || kind === 'steps missed')
}

function hasHungAfterFault(attempt: Attempt): boolean {
  return attempt.status === 'obstructed' && attempt.obstacle.kind === 'hang after fault'
}

export class Ledger {
  readonly rules: SuiteRules
  /** One request of each kind. */
  readonly kinds = new Map<string, ObservedRequest>()
  readonly secrets = new Secrets()
  readonly origins = new KnownOrigins()
  readonly hindsight = new Hindsight()
  requests = 0
  /** Counts from 1. */
  run = 0
  /** True once a goal was left out for lack of time, which rules out a pass. */
  isOutOfTime = false
  private readonly routes = new Map<string, RouteRecord>()
  private readonly goals = new Map<string, GoalRecord>()

  constructor(rules: SuiteRules) {
    this.rules = rules
  }

  routeNamed(name: string): RouteRecord {
    if (!this.routes.has(name)) this.routes.set(name, { reasons: [], gaps: [] })
    return this.routes.get(name)!
  }

  wants({ key, requests, isGuess }: Goal): boolean {
    const routes = requests.map(({ original }) => original.route)
    if (routes.some((route) => isExcluded(this.rules, route))) return false
    const { attempts = [], run = this.run } = this.goals.get(key) ?? {}
    const last = attempts.at(-1)
    if (last === undefined) {
      const own = routes.flatMap((route) => this.ownGoalsOf(route))
      const isUncheckable = routes.some((route) => this.ownGoalsOf(route).length > 0 && !this.isChecked(route))
      return isGuess ? !isUncheckable : this.goals.has(key) || own.length < MAX_KINDS_PER_ROUTE
    }
    // A later run shows whether the tests pass without the trials that have been made.
    if (run < this.run) return hasHungAfterFault(last)
    const mayImprove =
      last.status === 'obstructed' ? PASSING_OBSTACLES.has(last.obstacle.kind) : last.status === 'not applicable'
    return mayImprove && attempts.length < MAX_ATTEMPTS
  }

  /** Real timing can make a trial end differently once. */
  wantsAgainAtOnce({ key }: Goal): boolean {
    const { attempts } = this.goals.get(key)!
    const last = attempts.at(-1)
    return last?.status === 'checked' && last.findings.length === 0 && isUnsettled(last.result) && attempts.length < 2
  }

  injectsFaults({ key }: Goal): boolean {
    return !this.goals.get(key)?.attempts.some(hasHungAfterFault)
  }

  /** Whether another run could check something that this one could not. */
  get hasWorkLeft(): boolean {
    return [...this.goals.values()].some(({ attempts }) => attempts.length === 0 || hasHungAfterFault(attempts.at(-1)!))
  }

  /** Without an attempt, the goal counts as not finished. */
  record({ key, requests, isGuess }: Goal, attempt?: Attempt): void {
    const routes = requests.map(({ original }) => original.route)
    const attempts = [...(this.goals.get(key)?.attempts ?? []), ...(attempt ? [attempt] : [])]
    for (const route of routes) this.routeNamed(route)
    this.goals.set(key, { routes, isGuess, attempts, run: this.run })
  }

  /** `onlyFinding`: the id of the only finding to report. */
  result(onlyFinding?: string): { readonly result: CheckResult; readonly findings: readonly RouteFinding[] } {
    const checked = [...this.goals.values()]
      .flatMap(({ attempts }) => attempts.slice(-1))
      .filter((one) => one.status === 'checked')
      .map((attempt) => ({
        ...attempt,
        findings: attempt.findings.map((one) => ({ ...one, finding: this.hindsight.review(one.finding) })),
      }))
    const knownWarnings = (this.rules.known ?? []).filter(isEntryForWarnings)
    const isAccepted = ({ known }: OperationFinding): boolean => known.every((entry) => knownWarnings.includes(entry))
    const isWanted = ({ id, related }: OperationFinding): boolean =>
      [undefined, id, ...related.ids].includes(onlyFinding)
    const sure = checked
      .flatMap(({ findings }) => findings)
      .filter(({ finding, obstacle }) => !obstacle && isWanted(finding) && !isAccepted(finding))
    const causes = groupFindings(sure.map((one, depth) => ({ ...one, depth })))
    const results = checked.map(({ result, findings }) => {
      const ids = new Set(findings.filter((one) => sure.includes(one)).map(({ finding }) => finding.id))
      const trials = result.trials.map((count) => ({
        ...count,
        findings: count.findings.filter((id) => ids.has(id)),
      }))
      const unknown = [...result.unknown, ...result.repaired.map((id) => ({ kind: 'unconfirmed', id }) as const)]
      const uses = knownWarnings.map((entry) => [
        entry,
        findings.filter(({ finding }) => finding.known.includes(entry)).length,
      ])
      const known = { ...result.known, ...Object.fromEntries(uses) }
      return { result: { ...result, trials, known, unknown, repaired: [] } }
    })
    const operations = mergeResults(specFor(this.rules, new Map(), []).settleMs, results, causes)
    const routes = this.routeNames().map((name) => ({
      name,
      gaps: this.gapsOf(name),
      isExcluded: isExcluded(this.rules, name),
    }))
    const findings = causes.map((cause) => ({
      finding: { ...cause[0].finding, ...factsOfCause(cause) },
      routes: unique(cause[0].routes),
    }))
    return { result: checkResultOf({ unit: 'route', routes, operations }), findings }
  }

  private ownGoalsOf(route: string): readonly GoalRecord[] {
    return [...this.goals.values()].filter(({ routes, isGuess }) => routes[0] === route && !isGuess)
  }

  private isChecked(route: string): boolean {
    return this.ownGoalsOf(route).some(({ attempts }) => attempts.at(-1)?.status === 'checked')
  }

  /** A refused request such as `DELETE /users/invalid` belongs to the route that it fits. */
  private routeNames(): string[] {
    const isOnlyRefused = (name: string): boolean =>
      this.gapsOf(name).some(({ reason }) => reason === 'never succeeded')
    const names = [...this.routes.keys()].filter(
      (name) => this.gapsOf(name).length > 0 || this.hasGoal(name) || isExcluded(this.rules, name),
    )
    return names
      .filter((name) => !isOnlyRefused(name) || !names.some((other) => other !== name && matchesRoute(name, other)))
      .sort()
  }

  /** A guess that did not apply has checked nothing, so it must not list its route as passed. */
  private hasGoal(route: string): boolean {
    return [...this.goals.values()].some(
      ({ routes, isGuess, attempts }) =>
        routes.includes(route) && !(isGuess && attempts.at(-1)?.status === 'not applicable'),
    )
  }

  private gapsOf(route: string): RouteGap[] {
    const { reasons, gaps } = this.routeNamed(route)
    const goals = [...this.goals.values()].filter(({ routes }) => routes.includes(route))
    const ofGoals = goals.flatMap((goal) => {
      const rival = goal.routes[1 - goal.routes.indexOf(route)]
      return gapsOfGoal(goal, route, this.hindsight).map((gap) => (rival === undefined ? gap : { ...gap, rival }))
    })
    const isWriting = goals.some(
      ({ routes, isGuess, attempts }) =>
        !isGuess || (routes.length === 1 && attempts.at(-1)?.status !== 'not applicable'),
    )
    const telling = TELLING_FIRST.flatMap((reason) => reasons.filter((one) => one.reason === reason))[0]
    const isExplained = isWriting && telling?.reason !== 'never succeeded'
    const isMoot = telling === undefined || isExplained || gaps.length > 0 || this.ownGoalsOf(route).length > 0
    return [...gaps, ...ofGoals, ...(isMoot ? [] : [telling])]
  }
}

function gapsOfGoal({ attempts, isGuess }: GoalRecord, route: string, hindsight: Hindsight): RouteGap[] {
  const last = attempts.at(-1)
  if (last === undefined) return [{ reason: 'not finished' }]
  if (last.status !== 'checked') return last.status === 'obstructed' ? [unsupported(last.obstacle)] : []
  const doubts = last.findings.flatMap(({ obstacle, finding }) =>
    obstacle && failsCheck(hindsight.review(finding)) ? { ...obstacle, finding: finding.id } : [],
  )
  const hangs = attempts.some(hasHungAfterFault) ? [{ kind: 'hang after fault' } as const] : []
  const hasNoEffect = last.result.unknown.some(({ kind }) => kind === 'no effect')
  const ofSearch = isGuess && hasNoEffect ? [] : gapsOf(last.spec, last.result, route)
  return [...ofSearch, ...[...last.obstacles, ...doubts, ...hangs].map(unsupported)]
}

/** Decides, for each request of one process, whether its response waits for a check. */
import type { RouteGap } from '../../../checks/check-result.ts'
import type { SearchControl } from '../../../explore/scenario/directed-search.ts'
import type { Trial } from '../../search/data/trial.ts'
import { isWrite, withoutIds } from '../../../sim/protocols/steps.ts'
import { type ObservedRequest, routeOf } from '../hub/requests.ts'
import type { RequestListener, Watcher } from '../hub/watcher.ts'
import type { CapturedRequest, OriginId } from '../../agent/protocol.ts'
import { parsed } from '../trials/calls.ts'
import { type Attempt, attemptGoal } from './attempt.ts'
import { type Goal, goalsFor, isWriting } from './goals.ts'
import { type Ledger, unsupported } from './ledger.ts'
import { instanceGoals } from './other-instances.ts'

export interface Progress {
  trialBegan(routes: readonly string[], trial: Trial): void
  attempted(routes: readonly string[], attempt: Attempt): void
}

export interface CheckerOptions {
  readonly ledger: Ledger
  readonly control: SearchControl
  readonly progress: Progress
}

/** Bounds the memory for a suite that never cleans its database. The agent keeps more requests than this. */
const MAX_TEST_LENGTH = 50
/** A write that comes later still is taken for that of a job, which the request has only happened to start. */
const LATE_WRITE_MS = 5000
const NOT_FOUND = 404

export class Checker implements RequestListener {
  private readonly options: CheckerOptions
  /** The requests since anything else has changed the data. */
  private test: ObservedRequest[] = []
  private readonly recent: ObservedRequest[] = []
  private readonly checkedAlone = new WeakSet<ObservedRequest>()
  /** The applications that requests call, and the reasons that were noted for each before that was known. */
  private readonly providers = new Set<number>()
  private readonly retractions = new Map<number, (() => void)[]>()
  private lastCheckedRoute: string | undefined
  /** An application that has hung may have lost its connections, so a further check would only blame other routes. */
  private spoiledApp: number | undefined

  constructor(options: CheckerOptions) {
    this.options = options
  }

  get needsRows(): boolean {
    return !this.options.ledger.isOutOfTime
  }

  async answered(request: ObservedRequest, watcher: Watcher): Promise<void> {
    const { ledger } = this.options
    const { route, status, writes, captured } = request
    ledger.requests++
    ledger.hindsight.add(request)
    if (ledger.isOutOfTime) return this.noteUnfinished(request)
    if (this.recent.push(request) > MAX_TEST_LENGTH) this.recent.shift()
    const isBookkeeping = this.isBookkeeping(request)
    if (writes.length > 0)
      ledger.kinds.set(JSON.stringify([route, status, writes]), { ...request, before: new Map(), after: new Map() })
    this.noteRoute(request, isBookkeeping, watcher)
    if (request.isRead && (isBookkeeping || writes.length === 0)) return

    this.test = [...this.test.filter((one) => this.recent.includes(one)), request]
    const ofApp = this.test.filter((one) => one.captured.app === captured.app)
    const goals = goalsFor(ofApp, [...ledger.kinds.values()])
    if (isWriting(request)) goals.push(...(await instanceGoals(ofApp)))
    for (const goal of goals) {
      const isDone = goal.requests.length === 1 && this.checkedAlone.has(goal.requests[0].original)
      if (!isDone && ledger.wants(goal))
        await watcher.hub.whilePaused(() => watcher.hub.inTurn(() => this.pursue(goal, request, watcher)))
    }
  }

  dataChanged(): void {
    this.test = []
  }

  wroteLate({ id, isTrial }: OriginId, step: string): void {
    const request = isTrial ? undefined : this.recent.find(({ captured }) => captured.id === id)
    // Trials run the timers that a request has left.
    const isNews = request !== undefined && !request.mayWriteUnseen && Date.now() - request.answeredAtMs < LATE_WRITE_MS
    const route = isTrial ? this.lastCheckedRoute : isNews ? request.route : undefined
    if (route !== undefined)
      this.options.ledger.routeNamed(route).gaps.push(unsupported({ kind: 'late write', subject: step }))
  }

  calledByRequest(captured: CapturedRequest, hasWritten: boolean): void {
    this.providers.add(captured.app)
    for (const retract of this.retractions.get(captured.app)?.splice(0) ?? []) retract()
    if (hasWritten)
      this.options.ledger.routeNamed(routeOf(captured).route).reasons.push(unsupported({ kind: 'nested' }))
  }

  upgraded(path: string): void {
    this.options.ledger
      .routeNamed(`WebSocket ${withoutIds(path.split('?')[0]!, ':id')}`)
      .gaps.push({ reason: 'websocket' })
  }

  /** What several reads write alike, such as the time of a session's last use, is checked with the first of them. */
  private isBookkeeping({ isRead, route, writes }: ObservedRequest): boolean {
    const reads = [...this.options.ledger.kinds.values()].filter((other) => other.isRead && other.route !== route)
    return isRead && writes.length > 0 && writes.every((write) => reads.some((other) => other.writes.includes(write)))
  }

  /** Without its rows, nothing shows whether the request is of a kind that has been checked. */
  private noteUnfinished({ route, isOk, taken }: ObservedRequest): void {
    if (isOk && taken.some((step) => isWrite(step.access())))
      this.options.ledger.routeNamed(route).gaps.push({ reason: 'not finished' })
  }

  private noteRoute(request: ObservedRequest, isBookkeeping: boolean, { hasUsedStore }: Watcher): void {
    const { route, isRead, isOk, status, obstacle, taken, captured } = request
    const triesToWrite = taken.some((step) => isWrite(step.access()))
    const isUnknownPath = status === NOT_FOUND && captured.pattern === undefined
    const isProvider = this.providers.has(captured.app) && taken.length === 0
    if (isUnknownPath || isProvider || (isRead && !(isOk && triesToWrite && (obstacle || isWriting(request))))) return
    const { reasons, gaps } = this.options.ledger.routeNamed(route)
    const note = (list: RouteGap[], gap: RouteGap): void => {
      list.push(gap)
      if (taken.length === 0)
        this.retractions.set(captured.app, [
          ...(this.retractions.get(captured.app) ?? []),
          () => list.splice(list.indexOf(gap), 1),
        ])
    }
    if (!isOk) note(reasons, { reason: 'never succeeded' })
    else if (isBookkeeping) note(reasons, { reason: 'bookkeeping' })
    else if (isWriting(request)) return
    else if (obstacle !== undefined) note(gaps, unsupported(obstacle))
    else note(reasons, hasUsedStore ? { reason: 'no change' } : unsupported({ kind: 'no database' }))
  }

  /** `held` is the request whose response waits meanwhile. */
  private async pursue(goal: Goal, held: ObservedRequest, watcher: Watcher): Promise<void> {
    const { ledger, control, progress } = this.options
    const originals = goal.requests.map(({ original }) => original)
    const routes = originals.map(({ route }) => route)
    // Another worker may have had its turn first.
    if (!ledger.wants(goal)) return
    ledger.isOutOfTime ||= control.isStopping()
    if (ledger.isOutOfTime || held.captured.app === this.spoiledApp) return ledger.record(goal)
    const [obstacle] = originals.flatMap((one) => one.obstacle ?? one.captured.obstacle ?? [])
    if (obstacle !== undefined)
      return goal.isGuess ? undefined : ledger.record(goal, { status: 'obstructed', obstacle })

    const onTrial = (trial: Trial): void => progress.trialBegan(routes, trial)
    this.lastCheckedRoute = held.route
    do {
      const attempt = await attemptGoal(goal, {
        watcher,
        rules: ledger.rules,
        secrets: ledger.secrets,
        origins: ledger.origins,
        control,
        setupRequests: this.test.filter(isWriting).map(({ captured }) => parsed(captured.request)),
        injectsFaults: ledger.injectsFaults(goal),
        onTrial,
      })
      ledger.record(goal, attempt)
      progress.attempted(routes, attempt)
      if (attempt.status === 'obstructed' && ['hang', 'hang after fault'].includes(attempt.obstacle.kind))
        this.spoiledApp = held.captured.app
    } while (ledger.wantsAgainAtOnce(goal))
    if (originals.length === 1) this.checkedAlone.add(originals[0]!)
  }
}

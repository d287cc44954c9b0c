/** Turns the requests of one process into goals, and notes why a route has none. */
import type { RouteGap } from '../../results/check-result.ts'
import { isWrite, withoutIds } from '../../../sim/protocols/steps.ts'
import type { CapturedRequest, OriginId } from '../../agent/protocol.ts'
import type { Hub } from '../hub/hub.ts'
import { type ObservedRequest, routeOf } from '../hub/requests.ts'
import type { SuiteProcess } from '../hub/suite-process.ts'
import { type RequestListener, Watcher } from '../hub/watcher.ts'
import { hasOtherData } from '../rivals/footprint.ts'
import { findSubject, listParentColumns } from '../rivals/siblings.ts'
import { parsed } from '../trials/calls.ts'
import { borrowRivals, goalsFor, isWriting, siblingGoals } from './goals.ts'
import type { Ledger } from './ledger.ts'
import { instanceGoals } from './other-instances.ts'
import { unsupported } from './route-gaps.ts'
import { chooseRouteName } from './route-names.ts'
import { Scheduler, type SchedulerOptions } from './scheduler.ts'

/**
 * The most requests that are kept of one test. This bounds the memory for a suite that never cleans its database. The
 * agent keeps more.
 */
const MAX_TEST_LENGTH = 50
/** How long after a request a write still counts as its own. A later write is attributed to a job. */
const LATE_WRITE_MS = 5000
const NOT_FOUND = 404

function triesToWrite({ taken }: ObservedRequest): boolean {
  return taken.some((step) => isWrite(step.access()))
}

export class Checker implements RequestListener {
  readonly watcher: Watcher
  readonly scheduler: Scheduler
  private readonly ledger: Ledger
  /** The requests of the current test, and of earlier ones whose data it continues with. */
  private test: ObservedRequest[] = []
  /** The start of the test body that has sent the last request in `test`. */
  private lastBodyMs: number | undefined
  private readonly recent: ObservedRequest[] = []
  /** The applications that requests call. */
  private readonly providers = new Set<number>()
  /** For each application, the functions that retract its gaps if it turns out to be a provider. */
  private readonly retractions = new Map<number, (() => void)[]>()

  constructor(hub: Hub, process: SuiteProcess, options: SchedulerOptions) {
    this.ledger = options.ledger
    this.watcher = new Watcher(hub, process, this)
    this.scheduler = new Scheduler(this.watcher, options, this.recent)
  }

  get needsRows(): boolean {
    return !this.ledger.isOutOfTime
  }

  async answered(observed: ObservedRequest): Promise<void> {
    const { ledger, recent } = this
    const request = { ...observed, route: chooseRouteName(observed.route, ledger.rules) }
    ledger.noteRequest(request)
    if (ledger.isOutOfTime) return this.noteUnfinished(request)
    recent.push(request)
    if (recent.length > MAX_TEST_LENGTH) recent.shift()
    this.noteRoute(request)
    const onlyReads = request.isRead && (request.writes.length === 0 || this.isBookkeeping(request))
    if (!onlyReads) await this.scheduleGoals(request)
    await this.scheduler.runOverdue(request)
  }

  wroteLate({ id, isTrial }: OriginId, step: string): void {
    const route = isTrial ? this.scheduler.lastCheckedRoute : this.findLateWriter(id)
    if (route === undefined) return
    this.ledger.routeNamed(route).gaps.push(unsupported({ kind: 'late write', subject: step }))
  }

  calledByRequest(captured: CapturedRequest, hasWritten: boolean): void {
    this.providers.add(captured.app)
    for (const retract of this.retractions.get(captured.app) ?? []) retract()
    this.retractions.delete(captured.app)
    if (!hasWritten) return
    const route = chooseRouteName(routeOf(captured).route, this.ledger.rules)
    this.ledger.routeNamed(route).reasons.push(unsupported({ kind: 'nested' }))
  }

  upgraded(path: string): void {
    const route = `WebSocket ${withoutIds(path.split('?')[0]!, ':id')}`
    this.ledger.routeNamed(route).gaps.push({ reason: 'websocket' })
  }

  private async scheduleGoals(request: ObservedRequest): Promise<void> {
    this.forgetEarlierTests(request)
    this.test = [...this.test.filter((earlier) => this.recent.includes(earlier)), request]
    const setupRequests = this.test.filter(isWriting).map(({ captured }) => parsed(captured.request))
    const requestsToApp = this.test.filter(({ captured }) => captured.app === request.captured.app)
    const goals = goalsFor(requestsToApp, [...this.ledger.kinds.values()])
    if (isWriting(request)) {
      const subject = findSubject(request)
      if (subject !== undefined) {
        if (listParentColumns(subject).length > 0) this.ledger.routesWithSiblings.add(request.route)
        goals.push(...siblingGoals(requestsToApp, subject))
      }
      goals.push(...(await instanceGoals(requestsToApp)))
      goals.push(...borrowRivals(requestsToApp, this.ledger.rivals, this.watcher.process))
    }
    await this.scheduler.add(request, goals, setupRequests)
  }

  /** Detects a new test from the rows and the runner, and not from statements, which a poller sends at any time. */
  private forgetEarlierTests(request: ObservedRequest): void {
    const { phase, bodyBeganAtMs } = this.watcher.findSender(request.captured)
    const isSameBody = phase === 'body' && bodyBeganAtMs === this.lastBodyMs
    this.lastBodyMs = phase === 'body' ? bodyBeganAtMs : undefined
    if (!isSameBody && hasOtherData(request, this.test)) this.test = []
  }

  private findLateWriter(requestId: number): string | undefined {
    const request = this.recent.find(({ captured }) => captured.id === requestId)
    // Trials run the timers that a request has left, so they cover the late writes of those timers.
    if (request === undefined || request.mayWriteUnseen) return undefined
    return Date.now() - request.answeredAtMs < LATE_WRITE_MS ? request.route : undefined
  }

  /**
   * Whether a read writes only what other reads write too, such as the time of a session's last use. Such writes are
   * checked with the first of those reads.
   */
  private isBookkeeping({ isRead, route, writes }: ObservedRequest): boolean {
    if (!isRead || writes.length === 0) return false
    const otherReads = [...this.ledger.kinds.values()].filter((other) => other.isRead && other.route !== route)
    return writes.every((write) => otherReads.some((other) => other.writes.includes(write)))
  }

  /**
   * Notes a writing request that came too late to be checked. No rows are saved after the time budget, so only the
   * statements of a request show whether it writes.
   */
  private noteUnfinished(request: ObservedRequest): void {
    if (!request.isOk || !triesToWrite(request)) return
    if (this.ledger.isFromEarlierRun(request.route)) return
    const { gaps, reasons } = this.ledger.routeNamed(request.route)
    if (request.isRead && this.ledger.sharesAllWrites(request)) reasons.push({ reason: 'bookkeeping' })
    else gaps.push({ reason: 'not finished' })
  }

  private isWorthListing(request: ObservedRequest): boolean {
    const { isRead, isOk, status, obstacle, taken, captured } = request
    if (status === NOT_FOUND && captured.pattern === undefined) return false
    if (this.providers.has(captured.app) && taken.length === 0) return false
    if (!isRead) return true
    return isOk && triesToWrite(request) && (obstacle !== undefined || isWriting(request))
  }

  private noteRoute(request: ObservedRequest): void {
    if (!this.isWorthListing(request)) return
    const { reasons, gaps } = this.ledger.routeNamed(request.route)
    if (!request.isOk) return this.noteGap(request, reasons, { reason: 'never succeeded' })
    if (this.isBookkeeping(request)) return this.noteGap(request, reasons, { reason: 'bookkeeping' })
    if (isWriting(request)) return
    if (request.obstacle !== undefined) return this.noteGap(request, gaps, unsupported(request.obstacle))
    if (!this.watcher.hasUsedStore) return this.noteGap(request, reasons, unsupported({ kind: 'no database' }))
    this.noteGap(request, reasons, { reason: 'no change' })
  }

  private noteGap({ taken, captured }: ObservedRequest, list: RouteGap[], gap: RouteGap): void {
    list.push(gap)
    if (taken.length > 0) return
    const retractions = this.retractions.get(captured.app) ?? []
    retractions.push(() => list.splice(list.indexOf(gap), 1))
    this.retractions.set(captured.app, retractions)
  }
}

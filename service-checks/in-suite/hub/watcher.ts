/** Lets the requests of one process run on the suite's own data, and notes what each does and what it has found there. */
import { setTimeout as delay } from 'node:timers/promises'
import { type Obstacle, Obstructed } from '../../../stores/contract/obstacle.ts'
import { findChangedObject, type RelayedRequest, type SuiteDatabase } from '../../../stores/databases/relay.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { AgentMessage, CapturedRequest, OriginId } from '../../agent/protocol.ts'
import type { Hub } from './hub.ts'
import { accessOf, type Exchange, type Link, serviceNameOf } from './link.ts'
import { type Caller, OutsideCalls } from './outside-calls.ts'
import type { FindResponse } from './providers.ts'
import { describeRequest, type ObservedRequest, routeOf, type SavedDatabase } from './requests.ts'
import { SqliteDatabase } from './sqlite.ts'
import { type Controller, obstacleOf, type SuiteProcess } from './suite-process.ts'
import { TestRunner } from './test-runner.ts'

export interface RequestListener {
  /** False once no request will be checked any more. Saving rows is then only a delay. */
  readonly needsRows: boolean
  /** The test gets its response when this resolves. */
  answered(request: ObservedRequest): Promise<void>
  /** A request of the tests, or of a trial, has written after Petrel had taken it for finished. */
  wroteLate(origin: OriginId, step: string): void
  /** A request to this application has come from another request, so it may be the fake of a provider. */
  calledByRequest(captured: CapturedRequest, hasWritten: boolean): void
  upgraded(path: string): void
}

interface Running extends Caller {
  readonly beganMs: number
  readonly beganAtMs: number | undefined
  readonly links: Set<Link>
  /** The names of the databases that it has used. */
  readonly databases: Map<SuiteDatabase, string>
  /** Each is saved just before the first write to it, so a read costs nothing. */
  readonly before: Map<SuiteDatabase, Promise<SavedDatabase>>
  readonly storeRequests: RelayedRequest[]
  readonly writtenByOthers: Set<SuiteDatabase>
  isAnswered: boolean
  mayWriteUnseen: boolean
}

const POLL_MS = 5
/** The longest wait for the work that follows a response. */
const SETTLE_MS = 3000
/** The longest wait for other work, such as the index builds of a start. A process that outlasts it gets no second one. */
const MAX_WORK_MS = 60_000
/** A request's own timer is awaited up to this length. */
const AWAITED_TIMER_MS = 1000
/** A request that has run for longer is waiting for an event. */
const LONG_POLL_MS = 10_000
/** A pause restarts timeouts, so a shorter delay is left to count against the test. */
const UNNOTICED_MS = 100

export class Watcher implements Controller {
  readonly hub: Hub
  readonly process: SuiteProcess
  hasUsedStore = false
  private hasStayedBusy = false
  private hasKeptTransaction = false
  private readonly runner = new TestRunner()
  private readonly listener: RequestListener
  private readonly outside: OutsideCalls
  private readonly running = new Map<number, Running>()
  private lastAnswer: Promise<void> = Promise.resolve()

  constructor(hub: Hub, process: SuiteProcess, listener: RequestListener) {
    this.hub = hub
    this.process = process
    this.listener = listener
    this.outside = new OutsideCalls(hub)
  }

  receive(message: AgentMessage): void {
    const { hub, outside, runner } = this
    switch (message.type) {
      case 'listening':
        return hub.addListeningPort(message.port)
      case 'calls in background':
        return void hub.backgroundCallers.add(this.process)
      case 'open':
        if (message.localPort !== undefined) hub.runnersByPort.set(message.localPort, runner)
        return outside.opened(message)
      case 'observed':
        return outside.observed(message, this.runningOf(message.origin))
      case 'later call':
        return outside.calledLater(message)
      case 'close':
        return outside.closed(message.socket)
      case 'obstacle':
        return this.obstructed(message.obstacle, message)
      case 'upgrade':
        return this.listener.upgraded(message.path)
      case 'began':
        return this.began(message)
      case 'answered':
        return this.answered(message.captured)
      case 'test phase':
        return runner.enter(message)
      case 'body ended':
        return void this.endBody(message.test)
      case 'test failed':
        return void hub.failedTests.add(message.name)
      case 'unsupported package':
        return void hub.unsupportedPackages.push(message.unsupported)
      case 'file ended':
        // A runner with several projects can run a file more than once.
        hub.fileResults.set(message.file, message.hasPassed && hub.fileResults.get(message.file) !== false)
    }
  }

  /** The runner whose test has sent a request, which may be in another process. */
  findSender({ clientPort = -1 }: CapturedRequest): TestRunner {
    return this.hub.runnersByPort.get(clientPort) ?? this.runner
  }

  obstructed(obstacle: Obstacle, { origin }: Pick<Exchange, 'origin'>): void {
    const own = this.runningOf(origin)
    if (own !== undefined) own.obstacle ??= obstacle
    const staysInSuite = obstacle.kind === 'file' || obstacle.kind === 'unknown version'
    if (origin?.isTrial === false && !staysInSuite) this.hub.hasUnknownEffects = true
  }

  readonly findResponse: FindResponse = (link, request) => this.outside.answerWithheld(link, request)

  async handle(exchange: Exchange): Promise<void> {
    const { link, request } = exchange
    if (this.outside.isWithheld(link)) link.send(await request.execute({ usesCopy: false, fails: false }))
    else await this.hub.whileRelaying(this.process, () => this.relay(exchange))
  }

  /** Throws unless trials can begin: nothing of the tests may be in progress, since it would continue on the copy. */
  async untilAtRest(): Promise<void> {
    const { process } = this
    const isActive = ({ isAnswered, beganMs }: Running): boolean =>
      !isAnswered && performance.now() - beganMs < LONG_POLL_MS
    const isDone = (): boolean => ![...this.running.values()].some(isActive)
    const dueMs = performance.now() + (this.hasStayedBusy ? 0 : MAX_WORK_MS)
    while (!(await this.untilQuiet({ isDone }))) {
      if (performance.now() < dueMs) continue
      this.hasStayedBusy = true
      throw new Obstructed('busy', process.busyLinks[0]?.current?.step?.key)
    }
    await this.untilTransactionsHaveEnded()
  }

  /**
   * Waits until the process has no open transaction. A worker in the process may be in a transaction at any moment.
   * Throws if one stays open.
   */
  private async untilTransactionsHaveEnded(): Promise<void> {
    const isDone = (): boolean => !this.process.hasOpenTransaction
    if (isDone()) return
    // A suite that rolls back its tests would otherwise wait at each request.
    await this.untilQuiet(this.hasKeptTransaction ? {} : { isDone })
    if (isDone()) return
    this.hasKeptTransaction = true
    throw new Obstructed('open transaction')
  }

  /** Waits for the short timers of requests, because one may flush a buffer that trials would add to. */
  async untilTimersHaveFired(): Promise<void> {
    await this.untilQuiet({ awaitsTimers: true })
  }

  private began({ request, atMs }: Extract<AgentMessage, { type: 'began' }>): void {
    const own: Running = {
      storeRequests: [],
      writtenByOthers: new Set(),
      taken: [],
      calls: [],
      links: new Set(),
      databases: new Map(),
      before: new Map(),
      beganMs: performance.now(),
      beganAtMs: atMs,
      obstacle: undefined,
      isAnswered: false,
      mayWriteUnseen: false,
    }
    this.running.set(request, own)
    this.hub.runningRequests.add(own)
  }

  private async endBody(test: number): Promise<void> {
    await this.lastAnswer
    await this.runner.endBody()
    this.process.send({ type: 'continue test', test })
  }

  private async relay(exchange: Exchange): Promise<void> {
    const { link, request, step, origin } = exchange
    const { database } = request
    const service = serviceNameOf(link.peer)
    const own = this.runningOf(origin)
    const writes = step !== undefined && isWrite(accessOf(exchange))
    this.hasUsedStore ||= link.peer.isRelayed
    if (own !== undefined && step !== undefined && database !== undefined) {
      own.databases.set(database, service)
      own.links.add(link)
      own.storeRequests.push(request)
      own.taken.push({
        service,
        key: step.key,
        sent: step,
        isOnNewLink: link.openedAtMs > own.beganMs,
        isCall: false,
        access: () => accessOf(exchange),
      })
    }
    // What a trial has left behind must not reach the suite's data.
    const fails = writes && origin?.isTrial === true
    if (writes && own === undefined) this.wroteOutsideRequest(exchange, `${service} ${step.key}`)
    if (writes && !fails && database !== undefined && this.listener.needsRows)
      await this.saveBeforeWrite(exchange, database, service)
    // Other requests may end or begin while the statement runs.
    if (writes) this.noteWriteForOthers(database, own)
    link.send(await request.execute({ usesCopy: false, fails }))
    if (writes) this.noteWriteForOthers(database, own)
  }

  private noteWriteForOthers(database: SuiteDatabase | undefined, writer: Running | undefined): void {
    if (database === undefined) return
    for (const other of this.hub.runningRequests) if (other !== writer) other.writtenByOthers.add(database)
  }

  private runningOf(origin: OriginId | undefined): Running | undefined {
    return origin?.isTrial === false ? this.running.get(origin.id) : undefined
  }

  /** SQLite does not wait for the hub, which may still be reading the set-up of a test when its request has begun. */
  private listRunningAt({ request, arrivedMs }: Exchange): Running[] {
    const executedMs = request.executed === undefined ? Infinity : arrivedMs
    return [...this.running.values()].filter(({ beganMs }) => beganMs <= executedMs)
  }

  private wroteOutsideRequest(exchange: Exchange, step: string): void {
    const { origin } = exchange
    const unanswered = this.listRunningAt(exchange).filter(({ isAnswered }) => !isAnswered)
    for (const one of unanswered) one.mayWriteUnseen = true
    if (origin === undefined) return
    if (origin.isTrial || unanswered.length === 0) this.listener.wroteLate(origin, step)
  }

  private async saveBeforeWrite(exchange: Exchange, database: SuiteDatabase, service: string): Promise<void> {
    const affected = this.listRunningAt(exchange)
    let saving: Promise<SavedDatabase> | undefined
    for (const { before } of affected)
      if (!before.has(database)) before.set(database, (saving ??= this.save(database, service)))
    // A failure concerns the check of these requests, and not the statement.
    await Promise.allSettled(affected.map(({ before }) => before.get(database)))
  }

  private async save(database: SuiteDatabase, service: string): Promise<SavedDatabase> {
    return { service, image: await this.pausingIfSlow(database.image()) }
  }

  private async pausingIfSlow<Result>(work: Promise<Result>): Promise<Result> {
    const timer = setTimeout(() => void this.hub.whilePaused(() => Promise.allSettled([work])), UNNOTICED_MS)
    return await work.finally(() => clearTimeout(timer))
  }

  private answered(captured: CapturedRequest): void {
    const own = this.running.get(captured.id)
    // Its client has given up while it was waiting for the end of a check.
    if (own === undefined) return this.process.send({ type: 'release', request: captured.id })
    own.isAnswered = true
    const release = (): void => {
      this.running.delete(captured.id)
      this.hub.runningRequests.delete(own)
      this.process.send({ type: 'release', request: captured.id })
    }
    const hasWritten = own.taken.some((step) => isWrite(step.access()))
    if (this.hub.callingPorts.has(captured.clientPort ?? -1)) {
      this.listener.calledByRequest(captured, hasWritten)
      return release()
    }
    const isPlainRead = routeOf(captured).isRead && !hasWritten && this.process.busyLinks.length === 0
    const report = async (): Promise<void> =>
      await this.listener.answered(await this.observe(own, captured, isPlainRead))
    this.lastAnswer = this.lastAnswer.then(report).finally(release)
  }

  private async observe(own: Running, captured: CapturedRequest, isPlainRead: boolean): Promise<ObservedRequest> {
    const [before, after] = [new Map<SuiteDatabase, SavedDatabase>(), new Map<SuiteDatabase, SavedDatabase>()]
    try {
      if (!isPlainRead && this.listener.needsRows) {
        const isAlone = (): boolean => [...this.running.values()].every(({ isAnswered }) => isAnswered)
        await this.pausingIfSlow(this.untilQuiet({ givesUp: () => !isAlone() }))
        // Its writes may not be committed, and so not be seen.
        if (own.before.size > 0 && isAlone()) await this.pausingIfSlow(this.untilTransactionsHaveEnded())
        own.mayWriteUnseen ||= (await this.process.call('status')).nextTimerMs !== undefined
        if (own.mayWriteUnseen) await this.addUnusedDatabases(own)
        for (const [database, service] of own.databases) {
          const now = await this.save(database, service)
          before.set(database, (await own.before.get(database)) ?? now)
          after.set(database, now)
          const changed = findChangedObject(before.get(database)!.image.sharedObjects, now.image.sharedObjects)
          if (changed !== undefined) throw new Obstructed('shared object', changed)
          if (before.get(database)!.image.structure !== now.image.structure) throw new Obstructed('schema change')
        }
        const [uncopied] = own.storeRequests.flatMap((request) => request.findUncopiedState?.() ?? [])
        if (uncopied !== undefined) throw new Obstructed('uncopied state', uncopied)
      }
    } catch (error) {
      own.obstacle ??= obstacleOf(error)
    }
    this.hub.runningRequests.delete(own)
    return describeRequest({ ...own, captured, testFile: this.findSender(captured).file, before, after })
  }

  /**
   * Adds the databases that a timer of the request may use. Many suites open an SQLite database for each test and never
   * close it, so each schema gets only its newest database. A trial that uses another one makes its route unchecked.
   */
  private async addUnusedDatabases({ databases }: Running): Promise<void> {
    const links = [...this.process.links.values()]
    const candidates = [...links.map(({ database }) => database), ...databases.keys()]
    const bySchema = new Map<string, SuiteDatabase>()
    for (const database of candidates)
      if (database instanceof SqliteDatabase) bySchema.set(await database.describeSchema(), database)
    const kept = new Set(bySchema.values())
    for (const { database, peer } of links) {
      const isLeftOver = database instanceof SqliteDatabase && !kept.has(database)
      if (database !== undefined && !isLeftOver) databases.set(database, serviceNameOf(peer))
    }
  }

  /** Returns false if the process stays busy. */
  private async untilQuiet({
    isDone = (): boolean => true,
    awaitsTimers = false,
    givesUp = (): boolean => false,
  }): Promise<boolean> {
    const { process } = this
    for (const dueMs = performance.now() + SETTLE_MS; !givesUp(); await delay(POLL_MS)) {
      const { activity } = process
      const { leftTimerMs = Infinity, isConnecting } = await process.call('status')
      const isLate = performance.now() > dueMs
      const mayContinue = isConnecting || (awaitsTimers && leftTimerMs <= AWAITED_TIMER_MS)
      const isQuiet =
        process.activity === activity && process.busyLinks.length === 0 && !this.outside.isWaiting && isDone()
      if (isLate || (isQuiet && !mayContinue)) return isQuiet
    }
    return false
  }
}

/** Sends the statements of one trial to the copies, and holds or fails the step at which the trial aims. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Crash } from '../../results/operation-results.ts'
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import type { Execution } from '../../../stores/databases/relay.ts'
import type { Trial } from '../../search/data/trial.ts'
import { HOLDING_KINDS } from '../../search/run/calls.ts'
import { crashOf } from '../../search/run/observations.ts'
import { lineOf } from '../../search/run/sources.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { Hub } from '../hub/hub.ts'
import { accessOf, API, type Exchange, type Link, serviceNameOf } from '../hub/link.ts'
import { addressOf, callsLike, type FindResponse, type RecordedCall } from '../hub/providers.ts'
import type { Controller, SuiteProcess } from '../hub/suite-process.ts'
import type { AgentMessage } from '../../agent/protocol.ts'
import type { TrialDatabases } from './databases.ts'
import { lineAt, type LogEntry, type LoggedExchange, TrialLog } from './log.ts'
import { MockLog } from './mock-log.ts'
import { StatementOrder } from './statement-order.ts'
import { untilDoneOrBlocked } from './waiting.ts'

export interface Stage {
  readonly hub: Hub
  readonly process: SuiteProcess
  readonly databases: TrialDatabases
}

export interface SearchStage extends Stage {
  /** Calls with a lower id belong to the searches of earlier goals. */
  readonly firstOriginId: number
  /** Slows the trial down, which shows the values that are measured durations. */
  readonly stepDelayMs?: number | undefined
}

interface TrialCall {
  readonly index: number
  /** What its providers answered to the original, and which of that it has been given. */
  readonly recorded: readonly RecordedCall[]
  readonly replayed: Set<RecordedCall>
}

let lastOriginId = 0

export function peekNextOriginId(): number {
  return lastOriginId + 1
}

export class TrialTraffic implements Controller {
  readonly log = new TrialLog()
  readonly mocks = new MockLog(this.log)
  readonly crashes: Crash[] = []
  readonly obstacles: Obstacle[] = []
  readonly holding = Promise.withResolvers<void>()
  /** Resolves when the second call of a race has taken its first step. */
  readonly rivalBegan = Promise.withResolvers<void>()
  /** Resolves at the next crash. */
  nextCrash = Promise.withResolvers<void>()
  hit: LogEntry | undefined
  heldLink: Link | undefined
  isFollowUp = false
  /** The time that has been gained by firing timers early. */
  skippedMs = 0
  private readonly stage: SearchStage
  private readonly trial: Trial
  private readonly beganMs = performance.now()
  /** By the id of their origin. */
  private readonly calls = new Map<number, TrialCall>()
  private readonly order = new StatementOrder()
  private readonly released = Promise.withResolvers<void>()
  /** The occurrences of the target that are still to pass. Negative once it has been hit. */
  private countdown: number
  /** A fault that aims at the start of a transaction hits its first statement. */
  private sparedLink: Link | undefined
  private aimsInProcess = false
  private lastTurn: Promise<unknown> = Promise.resolve()

  constructor(stage: SearchStage, trial: Trial) {
    this.stage = stage
    this.trial = trial
    this.countdown = trial.target?.occurrence ?? (trial.kind === 'race' ? 0 : -1)
  }

  get elapsedMs(): number {
    return performance.now() - this.beganMs + this.skippedMs
  }

  /** Returns the id of the new call's origin. */
  addCall(recorded: readonly RecordedCall[]): number {
    this.calls.set(++lastOriginId, { index: this.calls.size, recorded, replayed: new Set() })
    return lastOriginId
  }

  /** Call this before the first request. */
  arm(): void {
    const { kind, target } = this.trial
    const action = HOLDING_KINDS.has(kind) ? 'hold' : 'fail'
    const services = this.stage.databases.sqliteServices
    this.aimsInProcess = this.countdown >= 0 && Object.keys(services).length > 0
    if (this.aimsInProcess)
      this.stage.process.send({
        type: 'aim',
        aim: { action, step: target?.step, occurrence: this.countdown, services },
      })
  }

  /** No later step is hit. */
  disarm(): void {
    this.countdown = -1
    if (this.aimsInProcess) this.stage.process.send({ type: 'aim', aim: undefined })
  }

  release(): void {
    this.heldLink = undefined
    this.released.resolve()
    if (this.aimsInProcess) this.stage.process.send({ type: 'end hold' })
  }

  receive(message: AgentMessage): void {
    if (message.type === 'obstacle') this.obstructed(message.obstacle)
    if (message.type === 'mock call') this.mocks.add(message.call, this.callOf(message.call)?.index)
    if (message.type !== 'crash') return
    this.crashes.push(crashOf(API, message.message, message.frame && lineOf(lineAt(message.frame))))
    this.nextCrash.resolve()
    this.nextCrash = Promise.withResolvers<void>()
  }

  obstructed(obstacle: Obstacle, exchange?: Exchange): void {
    const isOfOtherCall = exchange !== undefined && this.callOf(exchange) === undefined
    if (isOfOtherCall && this.isLeftByEarlierGoal(exchange.link)) return
    this.obstacles.push(obstacle)
  }

  /** A client that an earlier goal has left may reconnect during any trial. That says nothing about this goal. */
  private isLeftByEarlierGoal({ peer }: Link): boolean {
    return peer.reconnectOriginId !== undefined && peer.reconnectOriginId < this.stage.firstOriginId
  }

  /**
   * Resets the trial's connections that have an unknown protocol. A client may be waiting for the greeting of a server
   * that no test has reached, such as a mail server without its mock.
   */
  refuseUnknownServers(): void {
    for (const link of this.stage.process.links.values()) {
      if (link.peer.protocol !== 'other' || link.openedAtMs < this.beganMs) continue
      if (!this.isLeftByEarlierGoal(link)) this.obstructed({ kind: 'unrecorded call', subject: addressOf(link.peer) })
      link.reset()
    }
  }

  readonly findResponse: FindResponse = (link, request) => {
    const service = serviceNameOf(link.peer)
    const call = this.callOf(link.current!)
    const own = callsLike(call?.recorded ?? [], service, request)
    const next = own.find((one) => !call!.replayed.has(one)) ?? own.at(-1)
    if (next !== undefined) call!.replayed.add(next)
    else this.stage.process.borrowedResponses++
    return (next ?? callsLike([...this.stage.hub.recordedCalls.values()], service, request)[0])?.response
  }

  async handle(given: Exchange): Promise<void> {
    const { link, request, step, origin } = given
    const service = request.database ? this.stage.databases.serviceOf(request.database) : serviceNameOf(link.peer)
    if (step === undefined) return link.send(await request.execute({ usesCopy: true }))
    const call = this.callOf(given)?.index
    if (call === undefined && origin?.isTrial === true && isWrite(accessOf(given)))
      this.obstructed({ kind: 'late write', subject: step.key })
    const uncopied = call === undefined ? undefined : request.findUncopiedState?.()
    if (uncopied !== undefined) this.obstructed({ kind: 'uncopied state', subject: uncopied })
    if (this.stage.stepDelayMs !== undefined) await delay(this.stage.stepDelayMs)
    const exchange: LoggedExchange = { ...given, step, service, call, isFollowUp: this.isFollowUp }
    if (request.executed !== undefined) return this.noteExecuted(exchange, request.executed.isHit)
    const { kind, holdsCommit, status } = this.trial
    const isHit = this.reaches(exchange, 'request')
    if (isHit && !HOLDING_KINDS.has(kind)) {
      exchange.reply =
        status === undefined ? await request.execute({ usesCopy: true, fails: true }) : request.errorResponse!(status)
      return link.send(exchange.reply)
    }
    if (isHit && holdsCommit === true)
      return await this.complete(exchange, { usesCopy: true, beforeCommit: () => this.hold(link) })
    if (isHit) await this.hold(link)
    if (call === 1) this.rivalBegan.resolve()
    if (call === 1 && kind === 'race' && this.trial.target === undefined) await this.released.promise
    const complete = (): Promise<void> => this.complete(exchange, { usesCopy: true })
    const isOverlapping = kind === 'race' && this.calls.size === 2 && this.heldLink === undefined
    await (isOverlapping ? this.inTurn(link, complete) : complete())
  }

  /** The agent has applied the aim. A held request is past this step, and its connection serves others. */
  private noteExecuted(exchange: LoggedExchange, isHit: boolean): void {
    const holds = HOLDING_KINDS.has(this.trial.kind)
    const request = this.log.add(exchange, 'request', this.elapsedMs)
    const response = isHit && !holds ? undefined : this.log.add(exchange, 'response', this.elapsedMs)
    exchange.reply = Buffer.alloc(0)
    this.stage.databases.touch()
    if (exchange.call === 1) this.rivalBegan.resolve()
    if (!isHit) return
    this.hit = response ?? request
    this.countdown = -1
    if (holds) void this.hold(exchange.link)
  }

  private callOf({ origin }: Pick<Exchange, 'origin'>): TrialCall | undefined {
    return origin?.isTrial === true ? this.calls.get(origin.id) : undefined
  }

  private async complete(exchange: LoggedExchange, execution: Execution): Promise<void> {
    const { link, request } = exchange
    const execute = (): Promise<Buffer> => request.execute(execution)
    // Nothing may wait for a statement whose commit is held.
    exchange.reply = await (execution.beforeCommit === undefined ? this.order.execute(exchange, execute) : execute())
    // A function can write although its statement seems to read, so any statement counts.
    if (request.database !== undefined) this.stage.databases.touch()
    if (this.reaches(exchange, 'response')) {
      const { kind, status } = this.trial
      if (HOLDING_KINDS.has(kind)) await this.hold(link)
      else exchange.reply = status === undefined ? request.withError(exchange.reply) : request.errorResponse!(status)
    }
    link.send(exchange.reply)
  }

  /** Overlapping calls take their steps alternately, so that a race ends the same way on a fast and on a busy machine. */
  private inTurn(link: Link, work: () => Promise<void>): Promise<void> {
    const previous = this.lastTurn
    const working = previous.then(work)
    const turn = previous.then(() => untilDoneOrBlocked(working, link)).then(() => this.stage.process.call('status'))
    // The trial's own waits meet the same failure, and report it.
    this.lastTurn = Promise.allSettled([turn])
    return working
  }

  /** Without a target, the first step of a race waits for that of its rival. */
  private reaches(exchange: LoggedExchange, kind: LogEntry['kind']): boolean {
    const entry = this.log.add(exchange, kind, this.elapsedMs)
    const followsBegin = kind === 'request' && exchange.link === this.sparedLink
    if (!followsBegin && (entry.id !== (this.trial.target?.step ?? entry.id) || this.countdown-- !== 0)) return false
    // Drizzle, for one, never releases a connection whose BEGIN has failed, and the suite could then not close its pool.
    this.sparedLink = this.trial.kind === 'lose' && exchange.step.form === 'begin' ? exchange.link : undefined
    if (this.sparedLink !== undefined) return false
    if (this.trial.kind === 'lose') exchange.link.failedOrigin = exchange.origin
    this.hit = entry
    return true
  }

  private async hold(link: Link): Promise<void> {
    this.heldLink = link
    this.holding.resolve()
    // A hold stands for a short pause, however long the rival takes, so no lock or limit may run out meanwhile.
    await this.stage.databases.freezeExpiryUntil(this.released.promise)
    this.heldLink = undefined
  }
}

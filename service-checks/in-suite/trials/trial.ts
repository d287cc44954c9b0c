/** Carries out one trial on the application of a running suite. */
import { setTimeout as delay } from 'node:timers/promises'
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import type { Period } from '../../search/data/instants.ts'
import type { Operation, Spec } from '../../search/data/spec.ts'
import type {
  CallResult,
  Changes,
  MockStep,
  SeenStep,
  SentRequest,
  Trial,
  TrialResult,
} from '../../search/data/trial.ts'
import { type Caller, callInTurn, followUp, retry } from '../../search/run/calls.ts'
import { SET_COOKIE, WRITE_MS, writesIn } from '../../search/run/observations.ts'
import { API } from '../hub/link.ts'
import type { HttpResponse, MockCalls } from '../../agent/protocol.ts'
import { addressCopy, classify, copyOf, parsed, type Send, type Sendable } from './calls.ts'
import { withCookiesOf } from './cookies.ts'
import { AgedCells, planAgeing } from './leases.ts'
import { describeHit, type LogEntry } from './log.ts'
import { type SearchStage, TrialTraffic } from './traffic.ts'
import { type Rest, type Wait, waitFor } from './waiting.ts'

/** One request that was sent on the data that a trial has left. */
export interface Continuation {
  readonly response: ReturnType<typeof classify>
  readonly steps: readonly SeenStep[]
  readonly before: Changes['tables']
  readonly after: Changes['tables']
}

/** The timing of a request that runs alone. */
export interface UsualTimes {
  readonly firstStepMs: number
  readonly durationMs: number
}

export interface TrialSetting extends SearchStage {
  readonly spec: Spec
  readonly requestOf: (label: string) => Sendable
  readonly setupPeriods: readonly Period[]
  readonly clientAddress: string | undefined
  /** What `Date` shows when the trial begins. Undefined for the real time. */
  readonly startMs: number | undefined
  /** How long two calls in a row are expected to take. */
  readonly pairMs: number
  readonly keepsJournal: boolean
  readonly tracesLines: boolean
  readonly usualTimes: ReadonlyMap<Sendable, UsualTimes>
  /** How often any call repeats a step when it runs alone. */
  readonly usualRepeats: number
  /** The calls that the requests make to mocks when they run alone. Undefined in such a run. */
  readonly usualMockSteps: readonly MockStep[] | undefined
}

/** A rival that is silent for this long, and uses no CPU time, waits for the held call in memory. */
const STUCK_MS = 200
/** After a crash, a call is given up once it has been silent for this much longer than it usually takes in all. */
const CRASH_MARGIN_MS = 30
/** Answering the hub's polls takes less than this share of a core, and hashing a password more, even on a busy machine. */
const IDLE_CPU_SHARE = 0.08
/** A rival that computes for this long without a step ends the hold. That is before the held call would seem to hang. */
const MAX_SILENCE_MS = 6000
/** A shorter silence before the first step may be work on a busy machine, and costs little. */
const MIN_SLEEP_MS = 1000
/** A rival that repeats a step this much more often than usual polls for a lock. */
const POLLING_REPEATS = 3
/**
 * The extra repeats that mark a request as spinning. A rival that retries without a pause, as after a write
 * conflict, gets enough repeats for a bounded loop to give up.
 */
const SPINNING_REPEATS = 25
/** Bounds the work for a timer that always sets another. */
const MAX_TIMERS = 20
/** A call that is silent for this long hangs. It exceeds the backoff of common retries. */
const HANG_MS = 8000

const SECOND_MS = 1000

function nextSecond(ms: number): number {
  return (Math.floor(ms / SECOND_MS) + 1) * SECOND_MS
}

async function untilNextSecond(offsetMs = 0): Promise<void> {
  const dueMs = nextSecond(Date.now() + offsetMs) - offsetMs
  while (Date.now() < dueMs) await delay(dueMs - Date.now())
}

export class SuiteTrial implements Caller {
  readonly traffic: TrialTraffic
  /** Until the state was read. */
  mockCalls: readonly MockCalls[] = []
  /** What the timers that outlast the trial have done when they were fired afterwards. */
  lateSteps: readonly SeenStep[] = []
  private readonly setting: TrialSetting
  private readonly trial: Trial
  private beganWallMs = 0
  private clockOffsetMs = 0
  private readonly requests: SentRequest[] = []
  /** When each call ended, on the clock of the log. */
  private readonly endsMs: number[] = []
  private laterTimerMs: number | undefined
  /** The latest rest of the process, which stays valid until the process or a store does something. */
  private lastRest: { readonly rest: Rest; readonly activity: number } | undefined
  private setsCookie = false
  private hasTimedOut = false
  /** The responses of the calls that a fault has made fail. */
  private readonly failures: HttpResponse[] = []
  private hasCalledMocks = false
  private agedCells: AgedCells | undefined

  constructor(setting: TrialSetting, trial: Trial) {
    this.setting = setting
    this.trial = trial
    this.traffic = new TrialTraffic(setting, trial)
  }

  execute(): Promise<TrialResult> {
    return this.inControl(async () => {
      const { trial, traffic, setting } = this
      const failingMock = setting.usualMockSteps?.find(({ id }) => id === trial.target?.step)
      if (failingMock !== undefined) await setting.process.call('failMockAt', failingMock.id)
      const calls = await this.act()
      await this.settle()
      const changes = await this.readChanges(calls)
      const holdsLock = setting.process.hasOpenTransaction
      const steps = traffic.log.steps()
      const order = writesIn(steps, this.endsMs.at(-1) ?? 0)
      const timers = this.laterTimerMs === undefined ? [] : [{ service: API, delayMs: this.laterTimerMs, count: 1 }]
      if (this.hasCalledMocks || failingMock !== undefined) this.mockCalls = await setting.process.call('mockCalls')
      const mockSteps = traffic.mocks.listSteps(changes, setting.spec.idempotencyKeys, setting.usualMockSteps)
      traffic.disarm()
      traffic.isFollowUp = true
      // A call behind an open transaction would only wait for it.
      const later = holdsLock && calls.length > 0 ? undefined : await followUp(this, trial, calls, changes)
      const hit = trial.target && traffic.hit
      const isDetailed = trial.kind === 'serial' && calls.length < 2
      return {
        ...order,
        trial,
        calls,
        changes,
        later,
        holdsLock,
        timers,
        mockSteps,
        steps: isDetailed ? steps : [],
        requests: isDetailed ? this.requests : [],
        setsCookie: this.setsCookie,
        hasTimedOut: this.hasTimedOut,
        crashes: [...traffic.crashes],
        hit: hit ? describeHit(hit, hit.atMs > this.endsMs[0]!) : traffic.mocks.hit,
        journal: setting.keepsJournal ? this.writeJournal(hit, mockSteps) : undefined,
      }
    })
  }

  /** Runs the application's intervals instead of a call. */
  runIntervals(): Promise<void> {
    return this.inControl(() => this.setting.process.call('runIntervals', { id: this.traffic.addCall([]) }))
  }

  /** Runs a job instead of a call. Returns its steps, or undefined if it has not run to its end. */
  runJob(index: number): Promise<readonly SeenStep[] | undefined> {
    const { traffic, setting } = this
    return this.inControl(async () => {
      await setting.process.call('runJob', { id: traffic.addCall([]), index })
      await this.settle()
      return traffic.obstacles.length + traffic.crashes.length === 0 ? traffic.log.steps() : undefined
    })
  }

  /** Makes the trial's calls, keeps what they leave, and sends further requests. Returns what each answers and changes. */
  continueWith(requests: readonly Sendable[]): Promise<readonly Continuation[]> {
    const { databases } = this.setting
    return this.inControl(async () => {
      await this.act()
      await this.settle()
      this.traffic.disarm()
      const continuations: Continuation[] = []
      for (const request of requests) {
        const before = await databases.changes()
        const stepCount = this.traffic.log.entries.length
        const response = classify(request, await this.send(request, undefined))
        await this.settle()
        const steps = this.traffic.log.steps().slice(stepCount)
        continuations.push({ response, steps, before, after: await databases.changes() })
      }
      return continuations
    })
  }

  /** Sends a request that prepares the state, instead of the trial's calls. */
  prepare(sendable: Sendable): ReturnType<Send> {
    return this.inControl(() => this.send(sendable, undefined))
  }

  async call(operation: string): Promise<CallResult> {
    const { spec, requestOf } = this.setting
    if (this.trial.seconds === 'different' && this.endsMs.length > 0)
      await Promise.all([untilNextSecond(), untilNextSecond(this.clockOffsetMs)])
    const beganMs = this.endsMs.at(-1) ?? 0
    const response = await this.send(requestOf(operation), spec.operations[operation]!.edit)
    const { request } = requestOf(operation)
    const hasNewCookies = withCookiesOf(this.failures, request) !== request
    const answer = { ...classify(requestOf(operation), response), hasNewCookies }
    if (this.trial.kind === 'lose' && answer.outcome !== 'ok' && typeof response === 'object')
      this.failures.push(response)
    return { operation, durationMs: this.traffic.elapsedMs - beganMs, ...answer }
  }

  private async send(sendable: Sendable, edit: Operation['edit']): ReturnType<Send> {
    const { traffic } = this
    const { process, clientAddress } = this.setting
    const request = withCookiesOf(this.failures, copyOf(sendable.request, edit))
    this.requests.push(parsed(request))
    const crashes = traffic.crashes.length
    const id = traffic.addCall(sendable.original.calls)
    const answer = process.call('sendCopy', { id, ...addressCopy(sendable), request, clientAddress })
    await this.skipOpeningSleep(sendable, answer)
    const sentAtMs = performance.now()
    const isStranded = (idleMs: number): boolean => this.isStranded(sendable, idleMs, performance.now() - sentAtMs)
    // The process would have ended, and with it the connection.
    const hasCrashed = (): boolean => traffic.crashes.length > crashes && traffic.heldLink === undefined
    const usualMs = this.setting.usualTimes.get(sendable)?.durationMs ?? STUCK_MS
    const afterCrashMs = Math.min(STUCK_MS, usualMs + CRASH_MARGIN_MS)
    const isEnough = ({ idleMs }: Rest): boolean => {
      if (idleMs > STUCK_MS) traffic.refuseUnknownServers()
      return idleMs > (hasCrashed() ? afterCrashMs : HANG_MS) || isStranded(idleMs)
    }
    const answerOrCrash = Promise.race([answer, traffic.nextCrash.promise])
    let rest = await this.wait({ until: answerOrCrash, isPatient: true, isEnough })
    if (traffic.crashes.length > crashes) rest ??= await this.wait({ until: answer, isEnough })
    if (rest !== undefined && isStranded(rest.idleMs)) throw new Obstructed('unrecorded call')
    if (rest !== undefined && !hasCrashed()) throw new Obstructed('hang')
    const response = rest === undefined ? await answer : 'socket hang up'
    this.setsCookie ||=
      typeof response === 'object' && response.headers.some((field) => SET_COOKIE.test(field.join(': ')))
    this.lastRest = undefined
    this.endsMs.push(traffic.elapsedMs)
    return response
  }

  /** Fires the timer for which a request has been seen to wait before its first step, as one that slows down guessing does. */
  private async skipOpeningSleep(sendable: Sendable, answer: Promise<unknown>): Promise<void> {
    const silenceMs = this.setting.usualTimes.get(sendable)?.firstStepMs ?? 0
    if (silenceMs < MIN_SLEEP_MS) return
    const { entries } = this.traffic.log
    const stepCount = entries.length
    const isSleep = ({ nextTimerMs = 0 }: Rest): boolean => nextTimerMs >= MIN_SLEEP_MS && nextTimerMs <= silenceMs
    const rest = await this.wait({ until: answer, isEnough: (one) => isSleep(one) || one.idleMs > STUCK_MS })
    if (rest === undefined || !isSleep(rest) || entries.length > stepCount) return
    this.traffic.skippedMs += rest.nextTimerMs!
    await this.setting.process.call('runNextTimer')
  }

  /**
   * A rival from another test is stranded if it lacks a mock here, and so needs a server that trials cannot reach. Some
   * clients wait for that server forever. Unless the rival keeps a transaction open, this does not affect later checks.
   */
  private isStranded({ borrowed }: Sendable, idleMs: number, waitedMs: number): boolean {
    const { process } = this.setting
    if (borrowed === undefined || this.trial.kind !== 'serial') return false
    if (process.hasOpenTransaction) return false
    if (this.traffic.obstacles.some(({ kind }) => kind === 'unrecorded call')) return idleMs > STUCK_MS
    // A rival that uses the client of an earlier one only joins its queue, so at first it looks like a slow rival.
    // The retries of that client keep the process from being idle for long.
    return process.hasStrandedClient && waitedMs > HANG_MS
  }

  /** Time cannot be skipped, but the timers of the trial's own calls can fire early. */
  async pause(ms: number): Promise<void> {
    for (let [leftMs, timers] = [ms, 0]; ; timers++) {
      const { nextTimerMs } = await this.untilAtRest()
      this.laterTimerMs = nextTimerMs
      if (nextTimerMs === undefined || nextTimerMs > leftMs || timers === MAX_TIMERS) return
      leftMs -= nextTimerMs
      this.traffic.skippedMs += nextTimerMs
      this.lastRest = undefined
      await this.setting.process.call('runNextTimer')
    }
  }

  async settle(): Promise<void> {
    await this.pause(this.setting.spec.settleMs)
  }

  async readChanges(calls: readonly CallResult[] = []): Promise<Changes> {
    const { databases, spec, setupPeriods } = this.setting
    const serverPeriod = [this.beganWallMs, Date.now() + WRITE_MS] as const
    const period = [serverPeriod[0] + this.clockOffsetMs, serverPeriod[1] + this.clockOffsetMs] as const
    const stored = await databases.changes()
    const { tables: received, uncountedCalls } = await this.traffic.log.effects(spec.idempotencyKeys)
    const tables = { ...(this.agedCells?.restore(stored) ?? stored), ...received }
    return {
      tables,
      uncountedCalls,
      oldValues: databases.oldValuesIn([tables, calls.map(({ body }) => body)]),
      period,
      serverPeriod,
      setupPeriods,
    }
  }

  async expireLeases(): Promise<boolean> {
    const { databases, process } = this.setting
    // Ageing a row would wait for the transaction that has locked it.
    if (this.agedCells !== undefined || process.hasOpenTransaction) return false
    const ageing = planAgeing([this.beganWallMs + Math.min(0, this.clockOffsetMs), Date.now()])
    this.agedCells = new AgedCells(await databases.changes(), ageing)
    return await databases.age(ageing)
  }

  private writeJournal(hit: LogEntry | undefined, mockSteps: readonly MockStep[]): TrialResult['journal'] {
    const { log, mocks } = this.traffic
    const steps = log.journal(hit, this.trial.kind === 'lose')
    // A mock cannot be held, so it has no part in the cause of a race.
    if (this.trial.operations.length > 1 && this.trial.kind !== 'retry') return steps
    return [...steps, ...mocks.journal(mockSteps)]
  }

  private async inControl<Result>(work: () => Promise<Result>): Promise<Result> {
    const { process, tracesLines } = this.setting
    process.trial = this.traffic
    const staysInOneSecond = this.trial.seconds === 'same'
    // The clock of a database cannot be stopped, so the calls need enough of its current second.
    if (staysInOneSecond && nextSecond(Date.now()) - Date.now() < this.setting.pairMs) await untilNextSecond()
    this.beganWallMs = Date.now()
    const { startMs = this.beganWallMs } = this.setting
    this.clockOffsetMs = startMs - this.beganWallMs
    const clock = { offsetMs: this.clockOffsetMs, stopsAtMs: staysInOneSecond ? nextSecond(startMs) - 1 : undefined }
    process.send({ type: 'begin trial', tracesLines, clock })
    this.traffic.arm()
    try {
      const result = await work()
      // The remaining timers may clean up memory. What else they do comes too late to matter.
      const { length } = this.traffic.obstacles
      const { log } = this.traffic
      const stepCount = log.entries.length
      await this.pause(Infinity)
      if (log.entries.length > stepCount) this.lateSteps = log.steps().slice(stepCount)
      this.traffic.obstacles.length = length
      return result
    } finally {
      this.traffic.release()
      await process.call('endTrial')
      for (const { relay } of process.links.values()) if (relay?.isInTransaction === true) await relay.leaveCopy()
      await this.setting.databases.verify()
    }
  }

  private async act(): Promise<readonly CallResult[]> {
    const { spec } = this.setting
    const { kind, operations, target } = this.trial
    if (kind === 'race' || kind === 'delay') return await this.holdFirstCall()
    const calls = await callInTurn(this, this.trial)
    const isRetried = target !== undefined && spec.operations[operations[0]!]!.isRetryable
    return isRetried ? await retry(this, calls, spec.settleMs) : calls
  }

  /** Holds the first call at the target, and meanwhile lets the second get as far as it can. */
  private async holdFirstCall(): Promise<readonly CallResult[]> {
    const { traffic } = this
    const { operations, target, gapMs = 0 } = this.trial
    const calls = [this.call(operations[0]!)]
    await Promise.race([traffic.holding.promise, calls[0]])
    // The target may follow the response.
    if (traffic.hit === undefined) await this.settle()
    traffic.disarm()
    if (operations.length > 1) {
      const ended = this.endsMs.length
      calls.push(this.call(operations[1]!))
      const until = Promise.race([calls[1], ...(target === undefined ? [traffic.rivalBegan.promise] : [])])
      const isSpinning = (): boolean => traffic.log.mostRepeats(1) >= this.setting.usualRepeats + SPINNING_REPEATS
      const isEnough = (rest: Rest): boolean => this.isRivalStuck(rest, gapMs) || rest.idleMs > MAX_SILENCE_MS
      const rest = await this.wait({ until, isSpinning, isEnough })
      this.hasTimedOut = rest !== undefined && !this.isRivalStuck(rest, gapMs)
      // While the first call is still open, its pending timers are timeouts.
      if (target !== undefined && this.endsMs.length > ended)
        await this.pause(ended > 0 ? this.setting.spec.settleMs : 0)
    } else await this.pause(0)
    traffic.release()
    return await Promise.all(calls)
  }

  private isRivalStuck({ isBlocked, idleMs, idleCpuMs }: Rest, gapMs: number): boolean {
    const isPolling = this.traffic.log.mostRepeats(1) >= this.setting.usualRepeats + POLLING_REPEATS
    // `gapMs` exceeds the rival's whole usual duration, so it is not in a pause that it always makes.
    const isWaiting = idleMs > Math.max(STUCK_MS, gapMs) && idleCpuMs < IDLE_CPU_SHARE * idleMs
    return isBlocked || isPolling || isWaiting
  }

  private async untilAtRest(): Promise<Rest> {
    const { process } = this.setting
    if (this.lastRest?.activity === process.activity && process.busyLinks.length === 0) return this.lastRest.rest
    const rest = (await this.wait({ isEnough: () => true }))!
    this.lastRest = { rest, activity: process.activity }
    this.hasCalledMocks = rest.hasCalledMocks
    return rest
  }

  private wait(wait: Omit<Wait, 'held'>): Promise<Rest | undefined> {
    return waitFor(this.setting.process, { ...wait, held: () => this.traffic.heldLink })
  }
}

/** Carries out the experiments of a search inside a running suite. A world is the same application on restored rows. */
import { randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { Capability, OperationFinding } from '../../results/operation-results.ts'
import { type Obstacle, Obstructed } from '../../../stores/contract/obstacle.ts'
import { findStepToFix } from '../../reports/operations/parts.ts'
import type { StepRequest } from '../../../sim/protocols/steps.ts'
import { judgeConfirmation } from '../../search/confirm.ts'
import type { Evidence, Executor, ExperimentAnswer, ExperimentRequest, Planning } from '../../search/data/executor.ts'
import { SECOND_MS } from '../../search/data/instants.ts'
import type { Origin } from '../../search/data/masks.ts'
import { type Spec, withDerivations } from '../../search/data/spec.ts'
import {
  type Experiment,
  type ExperimentResult,
  type SentRequest,
  serialTrial,
  type Trial,
  type TrialResult,
} from '../../search/data/trial.ts'
import { WRITE_MS } from '../../search/run/observations.ts'
import { lineOf } from '../../search/run/sources.ts'
import type { Send, Sendable } from './calls.ts'
import { EarlyTwins, mayFollowClock, showsMoreLater } from './early-twins.ts'
import { lineAt } from './log.ts'
import { MockEffects } from './mock-effects.ts'
import { peekNextOriginId, type Stage } from './traffic.ts'
import { type Continuation, SuiteTrial, type UsualTimes } from './trial.ts'

export interface ExecutorOptions extends Stage {
  readonly spec: Spec
  /** By label. */
  readonly requests: Map<string, Sendable>
  readonly setupRequests: readonly SentRequest[]
  readonly injectsFaults: boolean
  readonly skipsRaces: boolean
  readonly knownOrigins: readonly Origin[] | undefined
  readonly keepOrigins: (origins: readonly Origin[]) => void
  /** The time at which each trial begins. Undefined for the real time. */
  readonly startMs: number | undefined
  /** False if the twin with another clock need not wait for the next second of the stores. */
  readonly awaitsStoreClock: boolean
  /** True if `knownOrigins` were learned without that wait. */
  readonly hasEarlyOrigins: boolean
  readonly mustSkip: (trial: Trial) => boolean
  readonly onTrial: (trial: Trial) => void
}

export interface Repetition extends TrialResult {
  readonly sent: readonly StepRequest[]
}

/** What differs between a test's own request and its repetitions, however complete the copy is. */
export interface Circumstances {
  readonly idOffset?: number
  readonly startMs?: number
  readonly stepDelayMs?: number
  readonly clientAddress?: string | undefined
}

/** Work of a process that no request starts. */
export interface ObservedJob {
  /** The line that schedules the job. */
  readonly source: string | undefined
  /** The job's steps. Undefined if the job could not be run, in which case it may do anything. */
  readonly steps: TrialResult['steps'] | undefined
}

export interface ConfirmedFinding {
  readonly finding: OperationFinding
  readonly routes: readonly string[]
  /** The lines that have led to its location, innermost first. */
  readonly callers: readonly SourceLocation[]
  readonly result: TrialResult
  readonly causeTrials: Evidence['causeTrials']
  /** The steps of the timers that were still pending when its state was read. */
  readonly lateSteps: TrialResult['steps']
  /** Set if its trial has made a call that could not be answered. */
  readonly obstacle: Obstacle | undefined
}

/**
 * How long the clock twin waits. The clock of a store cannot be shifted, so the twin waits until even a time in whole
 * seconds differs.
 */
const CLOCK_TWIN_MS = 1000
/**
 * The time that is allowed for two calls in a row. Most pairs are quicker, and a slower one is repeated from the start
 * of a second.
 */
const USUAL_PAIR_MS = 150
const START = { canReset: true, digest: 0, setupEvents: 0, replicas: [] }

/** Ends a search that has met an anomaly which may only be a time in whole seconds. */
export class NeedsStoreClock extends Error {}

function spansTwoSeconds({ changes }: TrialResult): boolean {
  const [fromMs, untilMs] = changes.serverPeriod!
  return Math.floor(fromMs / SECOND_MS) !== Math.floor((untilMs - WRITE_MS) / SECOND_MS)
}

export class SuiteExecutor implements Executor {
  readonly seed = 0
  readonly hasRealClock = true
  readonly skipsRaces: boolean
  readonly capabilities: readonly Capability[]
  readonly knownOrigins: ExecutorOptions['knownOrigins']
  readonly keepOrigins: ExecutorOptions['keepOrigins']
  readonly findings: ConfirmedFinding[] = []
  /** Whether each trial seems to come from another client. A session may be bound to its address, though. */
  variesAddress = true
  hasInjectedFaults = false
  /** True if waiting for the stores' next second would reveal no further values that follow their clocks. */
  knowsStoreClock: boolean
  /** The shortest timer that has outlasted a trial. */
  laterTimerMs: number | undefined
  private readonly options: ExecutorOptions
  private readonly mocks = new MockEffects()
  private readonly earlyTwins = new EarlyTwins()
  private readonly firstOriginId = peekNextOriginId()
  private beganWallMs = Date.now()
  /** The time taken by the requests that have prepared the state. Trials begin after it. */
  private preparationMs = 0
  private twinShiftMs = CLOCK_TWIN_MS
  private lastPlainRunMs = 0
  private pairMs = USUAL_PAIR_MS
  private usualRepeats = 0
  private readonly usualTimes = new Map<Sendable, UsualTimes>()
  private readonly usualMockSteps = new Map<string | undefined, TrialResult['mockSteps']>()

  constructor(options: ExecutorOptions) {
    this.options = options
    this.skipsRaces = options.skipsRaces
    this.knowsStoreClock = options.awaitsStoreClock
    this.knownOrigins = options.knownOrigins
    this.keepOrigins = options.keepOrigins
    this.capabilities = options.injectsFaults ? ['hold commits', 'fail steps', 'answer errors'] : ['hold commits']
  }

  async complete<Result>(search: Planning<Result>): Promise<Result> {
    let batch = search.next([])
    while (batch.done !== true) {
      const answers: ExperimentAnswer[] = []
      for (const request of batch.value) answers.push(await this.answer(request))
      batch = search.next(answers)
    }
    return batch.value
  }

  /** Replaces the request with this label by the one that `build` returns. Returns false if there is none. */
  async rebuild(label: string, build: (send: Send) => Promise<Sendable | undefined>): Promise<boolean> {
    const send: Send = async (request) => {
      const beganMs = Date.now()
      const response = await this.trialFor({ idleMs: 0, trials: [] }, serialTrial()).prepare(request)
      this.preparationMs += Date.now() - beganMs
      return response
    }
    const request = await this.options.databases.extendState(() => build(send))
    this.beganWallMs = Date.now()
    if (request !== undefined) this.options.requests.set(label, request)
    return request !== undefined
  }

  /** Sends one request in a new world. The search does not reuse this run, which may do work that later ones have debounced. */
  async tryAlone(label: string): Promise<Repetition> {
    await this.options.databases.load(0)
    const trial = this.trialFor({ idleMs: 0, trials: [] }, serialTrial(label))
    const result = await trial.execute()
    const [obstacle] = trial.traffic.obstacles
    if (obstacle !== undefined) throw Obstructed.by(obstacle)
    this.usualRepeats = Math.max(this.usualRepeats, trial.traffic.log.mostRepeats(0))
    if (result.calls[0]!.outcome === 'ok') this.usualMockSteps.set(label, result.mockSteps)
    const times = { firstStepMs: result.steps[0]?.atMs ?? 0, durationMs: result.calls[0]!.durationMs }
    this.usualTimes.set(this.options.requests.get(label)!, times)
    this.laterTimerMs ??= result.timers[0]?.delayMs
    return { ...result, sent: trial.traffic.log.entries.map(({ exchange }) => exchange.step) }
  }

  /** Sends one request in a new world, only to see what it writes. */
  async probe(label: string, circumstances: Circumstances): Promise<TrialResult> {
    await this.options.databases.load(circumstances.idOffset ?? 0)
    return await this.trialFor({ idleMs: 0, trials: [] }, serialTrial(label), circumstances).execute()
  }

  /** Sends requests on the data that a trial leaves. Returns undefined if that has not gone as planned. */
  async continueAfter(planned: Trial, requests: readonly Sendable[]): Promise<readonly Continuation[] | undefined> {
    await this.options.databases.load(0)
    // Two runs are compared exactly, and a request may store its client's address.
    const trial = this.trialFor({ idleMs: 0, trials: [] }, planned, { clientAddress: undefined })
    const continuations = await trial.continueWith(requests)
    const { obstacles, hit } = trial.traffic
    const hasMissed = planned.target !== undefined && hit === undefined
    return obstacles.length > 0 || hasMissed ? undefined : continuations
  }

  /** Lets the intervals flush what trials have left in memory. */
  async runIntervals(): Promise<void> {
    await this.trialFor({ idleMs: 0, trials: [] }, serialTrial()).runIntervals()
  }

  /** Runs each waiting job once, to see which data it works on. */
  async observeJobs(): Promise<readonly ObservedJob[]> {
    const observed: ObservedJob[] = []
    const jobs = await this.options.process.call('listJobs')
    for (const [index, { frame, canRun }] of jobs.entries()) {
      const steps = canRun ? await this.trialFor({ idleMs: 0, trials: [] }, serialTrial()).runJob(index) : undefined
      observed.push({ source: frame && lineOf(lineAt(frame)), steps })
    }
    return observed
  }

  /** Repeats the twins that have not waited. Throws `NeedsStoreClock` if the search may have learned too little from them. */
  async learnStoreClock(): Promise<void> {
    if (this.knowsStoreClock) return
    if (this.options.hasEarlyOrigins) throw new NeedsStoreClock()
    const { twins, endedMs } = this.earlyTwins
    await delay(Math.max(0, endedMs + CLOCK_TWIN_MS - performance.now()))
    for (const twin of twins.splice(0)) {
      const { experiment } = twin
      const late = await this.answer({ experiment, progress: '', isSkippable: false })
      if (late.status !== 'done' || showsMoreLater(this.specFor(experiment), twin, late.result.results))
        throw new NeedsStoreClock()
    }
    this.knowsStoreClock = true
  }

  private async answer(request: ExperimentRequest): Promise<ExperimentAnswer> {
    const { experiment, evidence, isSkippable } = request
    const { databases, mustSkip } = this.options
    const { trials, checks = [], variation, confirms } = experiment
    // Durations differ in every real run, so the other twins show them too.
    if (variation?.elapsed !== undefined && variation.random === undefined)
      return { status: 'done', result: { start: undefined, results: [], checks: [], costs: [] } }
    const damages = evidence?.facts?.related.damages ?? []
    if (damages.some(mayFollowClock)) await this.learnStoreClock()
    if (variation?.clock !== undefined && this.knowsStoreClock)
      await delay(Math.max(0, this.lastPlainRunMs + CLOCK_TWIN_MS - performance.now()))
    await databases.load(variation?.ids ?? 0)
    const results: TrialResult[] = []
    let judged: Pick<ExperimentResult, 'finding' | 'isConfirmed'> = {}
    for (const planned of [...trials, ...checks]) {
      if (isSkippable && mustSkip(planned)) return { status: 'skipped' }
      await databases.reset()
      const trial = this.trialFor(experiment, planned)
      const result = this.mocks.addTo(await trial.execute(), trial.mockCalls)
      if (this.hasExpiredInTwin(experiment, result)) {
        this.twinShiftMs = -CLOCK_TWIN_MS
        return await this.answer(request)
      }
      if (planned.seconds === 'same' && this.pairMs < SECOND_MS && spansTwoSeconds(result)) {
        this.pairMs = SECOND_MS
        return await this.answer(request)
      }
      this.refuseIfUnsound(result, trial.traffic.obstacles)
      results.push(result)
      if (confirms === undefined) continue
      judged = judgeConfirmation(this.specFor(experiment), confirms, evidence!, result)
      if (judged.isConfirmed === true) this.keep(judged.finding!, experiment, trial, result, evidence!)
    }
    if (variation === undefined) this.lastPlainRunMs = performance.now()
    const result = {
      start: { ...START, setupRequests: this.options.setupRequests },
      results: results.slice(0, trials.length),
      checks: results.slice(trials.length),
      costs: [],
    }
    if (!this.knowsStoreClock) this.earlyTwins.note(experiment, result.results)
    return { status: 'done', result: { ...result, ...judged } }
  }

  /**
   * Whether a request has failed in a twin whose clock is ahead. A code in its last second is refused by a twin with a
   * later clock, but not by one with an earlier clock.
   */
  private hasExpiredInTwin({ variation }: Experiment, { trial, calls: [first] }: TrialResult): boolean {
    const isLater = variation?.clock !== undefined && this.options.startMs !== undefined && this.twinShiftMs > 0
    return isLater && trial.kind === 'serial' && first !== undefined && first.outcome !== 'ok'
  }

  /** A call that nobody answers is only a further fault. Anything else means that the trial has not run as planned. */
  private refuseIfUnsound({ trial, calls: [first] }: TrialResult, obstacles: readonly Obstacle[]): void {
    const obstacle = obstacles.find(({ kind }) => kind !== 'unrecorded call')
    if (obstacle !== undefined) throw Obstructed.by(obstacle)
    const hasWorkedBefore = trial.kind === 'serial' && first !== undefined && this.options.requests.has(first.operation)
    if (hasWorkedBefore && first.outcome !== 'ok') throw new Obstructed('not repeatable', first.text)
  }

  private keep(
    found: OperationFinding,
    experiment: Experiment,
    { traffic, mockCalls, lateSteps }: SuiteTrial,
    result: TrialResult,
    { causeTrials }: Evidence,
  ): void {
    const cause = found.cause && { ...found.cause, steps: found.cause.steps.map((step) => traffic.log.withReply(step)) }
    const routes = result.trial.operations.map((label) => this.specFor(experiment).operations[label]!.name)
    const keepsConnection = result.trial.kind === 'lose' && traffic.hit?.exchange.request.database !== undefined
    const called = mockCalls.filter(({ calls }) => calls > 0)
    const mocks = called.map(({ name, caller }) => ({ name, source: caller && lineOf(lineAt(caller)) }))
    const finding = { ...found, cause, ...(mocks.length > 0 && { mocks }), trial: { ...found.trial, keepsConnection } }
    const step = findStepToFix(finding)
    const callers = step === undefined ? [] : traffic.log.listCallers(step)
    this.findings.push({ finding, routes, callers, result, causeTrials, lateSteps, obstacle: traffic.obstacles[0] })
  }

  private specFor({ derivations, settleMs = this.options.spec.settleMs }: Experiment): Spec {
    return withDerivations({ ...this.options.spec, settleMs }, derivations)
  }

  private trialFor(experiment: Experiment, trial: Trial, circumstances?: Circumstances): SuiteTrial {
    const { trials, variation, derivations, confirms } = experiment
    // Numbers of equal length keep the shape of a stored address.
    const octets = Array.from({ length: 3 }, () => randomInt(100, 255))
    this.hasInjectedFaults ||= trial.kind === 'lose'
    this.options.onTrial(trial)
    const { startMs } = this.options
    const shiftMs = this.preparationMs + (variation?.clock === undefined ? 0 : this.twinShiftMs)
    const setting = {
      ...this.options,
      startMs: startMs === undefined ? undefined : startMs + shiftMs,
      spec: this.specFor(experiment),
      requestOf: (label: string) => this.options.requests.get(derivations?.[label]?.from ?? label)!,
      setupPeriods: [[performance.timeOrigin, this.beganWallMs] as const],
      clientAddress: this.variesAddress ? `127.${octets.join('.')}` : undefined,
      keepsJournal: trials.length === 1 && variation === undefined,
      tracesLines: confirms !== undefined,
      firstOriginId: this.firstOriginId,
      pairMs: this.pairMs,
      usualTimes: this.usualTimes,
      usualRepeats: this.usualRepeats,
      usualMockSteps: this.usualMockSteps.get(trial.operations[0]),
      ...circumstances,
    }
    return new SuiteTrial(setting, trial)
  }
}

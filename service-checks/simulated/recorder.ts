import type { Crash } from '../results/operation-results.ts'
import { isConnectionFailure, messageOf } from '../../nodejs/client-errors.ts'
import { eventLoopsOf, processOf } from '../../nodejs/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { userFrame } from '../../sim/process/user-frame.ts'
import { isWrite } from '../../sim/protocols/steps.ts'
import { isHttpHead } from '../script/candidates.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { accessOf, type Step } from '../script/step.ts'
import { TEST_NODE } from '../script/test-node.ts'
import { unique } from '../search/data/lists.ts'
import { OBSERVED } from '../search/data/paths.ts'
import {
  type CallResult,
  type Changes,
  HANG_MS,
  MAX_MESSAGE_LENGTH,
  type SeenStep,
  type SentRequest,
  type Target,
  type Trial,
  type TrialResult,
} from '../search/data/trial.ts'
import { autocommitOf, crashOf, sentRequestOf, SET_COOKIE, WRITE_MS, writesIn } from '../search/run/observations.ts'
import type { PreparedWorld } from './prepared-world.ts'
import { responseOf, within } from './call.ts'
import { holdsCoveredBy, type TimedStep } from '../search/run/covered-holds.ts'
import { isLong, type Rounds } from './rounds.ts'

/** Bounds the memory that a service with a busy loop can take. */
const MAX_STEPS = 20_000

type Recorded = Pick<
  TrialResult,
  'steps' | 'requests' | 'setsCookie' | 'order' | 'interleaving' | 'hasLateWrites' | 'crashes'
>

/** The HTTP requests that the test has sent, from the one with this index among all requests of the run. */
export function sentRequests(run: ScriptRun, firstIndex: number): readonly SentRequest[] {
  const own = run.traffic
    .requests()
    .slice(firstIndex)
    .filter(({ from }) => from === TEST_NODE)
  return own.map(sentRequestOf)
}

/** Records what happens during one trial. */
export class Recorder {
  readonly crashes: Crash[] = []
  private readonly prepared: PreparedWorld
  private readonly trial: Trial
  private readonly rounds: Rounds
  /** Only the runs that the planner learns from need their steps and requests. */
  private readonly isDetailed: boolean
  private readonly seen: (TimedStep & { readonly round: number })[] = []
  private readonly beganMs: number
  private readonly beganWallMs = Date.now()
  private readonly firstRequest: number
  private lastStepMs = 0
  private callsEndedMs = 0
  private setsCookie = false
  /** Indexes in `seen`. */
  private hold: { readonly held: number; readonly released: number } | undefined

  constructor(prepared: PreparedWorld, trial: Trial, rounds: Rounds) {
    this.rounds = rounds
    this.prepared = prepared
    this.trial = trial
    this.isDetailed = trial.kind === 'serial' && trial.operations.length < 2
    this.beganMs = prepared.run.world.nowMs
    this.firstRequest = this.isDetailed ? prepared.run.traffic.requests().length : 0
  }

  private get elapsedMs(): number {
    return this.prepared.run.world.nowMs - this.beganMs + this.rounds.skippedMs
  }

  saw(step: Step): void {
    const { message } = step
    this.lastStepMs = this.elapsedMs
    // A message without calls continues an earlier one.
    if (message?.calls.length !== 0 && this.seen.length < MAX_STEPS)
      this.seen.push({ step, atMs: this.elapsedMs, round: this.rounds.count })
    if (this.isDetailed && step.from === TEST_NODE && message?.status !== undefined)
      this.setsCookie ||= message.flow.segments.some(({ bytes }) =>
        SET_COOKIE.test(Buffer.from(bytes).toString('latin1')),
      )
  }

  released(held: Step): void {
    this.hold = { held: this.seen.findIndex(({ step }) => step === held), released: this.seen.length }
  }

  /** A call that has failed may have met a deadlock or a timeout, which another hold could avoid. */
  covers(calls: readonly CallResult[]): readonly Target[] {
    const { hold, trial, seen } = this
    const isUndisturbed = calls.every(({ outcome }) => outcome !== 'unknown') && this.crashes.length === 0
    return trial.kind === 'race' && trial.holdsCommit !== true && hold && isUndisturbed
      ? holdsCoveredBy(seen, hold.held, hold.released)
      : []
  }

  callEnded(): void {
    this.callsEndedMs = this.elapsedMs
  }

  crashed(node: SimulatedNode, error: unknown): void {
    const service = this.prepared.run.services.nameOf(node)
    const frame = userFrame(error)?.replace(`${processOf(node.machine)!.program.place.root}/`, '')
    const { code } = Object(error) as { readonly code?: unknown }
    this.crashes.push({ ...crashOf(service, messageOf(error), frame), ...(typeof code === 'string' && { code }) })
  }

  /** What has been recorded so far. Call it after `read`, when the servers have reported what each step did. */
  recorded(): Recorded {
    const links = new Map(unique(this.seen.map(({ step }) => step.message?.link)).map((link, index) => [link, index]))
    const steps = this.seen.map(({ step, atMs, round }): SeenStep => {
      const { id, kind, from, to, request, message } = step
      const { key, form, expiresMs } = request
      const connection = links.get(message?.link)!
      const primary = this.prepared.run.services.primaryOf(to)
      return {
        id,
        kind,
        from,
        to: primary ?? to,
        ...(primary !== undefined && { isOnReplica: true }),
        key,
        form,
        expiresMs,
        connection,
        ...accessOf(step),
        ...(this.isDetailed && autocommitOf(request)),
        ...(message !== undefined && isHttpHead(message) && { isHttp: true }),
        sizeBytes: message?.sizeBytes ?? 0,
        atMs,
        round,
        replica: message?.link.client ?? step.node.id,
      }
    })
    return {
      steps: this.isDetailed ? steps : [],
      requests: this.isDetailed ? sentRequests(this.prepared.run, this.firstRequest) : [],
      setsCookie: this.setsCookie,
      ...writesIn(steps, this.callsEndedMs),
      crashes: [...this.crashes],
    }
  }

  /** The timers that keep the services' programs running, and the long ones that do not. */
  timers(): TrialResult['timers'] {
    const { run, spec } = this.prepared
    const timers = run.services.replicas.flatMap(({ node, plan }) => {
      const loops = node.up && !spec.fakes.includes(plan.name) ? eventLoopsOf(node.machine) : []
      const active = loops.flatMap(({ timeouts }) => timeouts).filter((timer) => timer.hasRef() || isLong(timer))
      return active.map((timer) => ({ service: plan.name, delayMs: Math.round(timer._idleTimeout) }))
    })
    const groups = Map.groupBy(timers, (timer) => JSON.stringify(timer))
    return Array.from(groups.values(), (equal) => ({ ...equal[0]!, count: equal.length }))
  }

  async read(calls: readonly CallResult[]): Promise<{ changes: Changes; holdsLock: boolean }> {
    const { stores, spec, setupPeriods } = this.prepared
    const { tables, uncountedCalls, holdsLock } = await stores.changes()
    if (spec.observe !== undefined) tables[OBSERVED] = { key: [], removed: [], added: [await this.observe()] }
    const oldValues = stores.oldValuesIn([tables, calls.map(({ body }) => body)])
    const period = [this.beganWallMs, this.beganWallMs + Math.ceil(this.activeUntilMs())] as const
    return { changes: { tables, uncountedCalls, oldValues, period, setupPeriods }, holdsLock }
  }

  /** The last moment at which a program can have read a time that ended up in the state. */
  private activeUntilMs(): number {
    // Writes to memory have no steps.
    if (this.prepared.spec.observe !== undefined) return this.elapsedMs
    if (this.seen.length === MAX_STEPS) return this.lastStepMs + WRITE_MS
    const writes = this.seen.filter(({ step }) => {
      const access = accessOf(step)
      return isWrite(access) && access.changed?.length !== 0
    })
    return Math.max(this.callsEndedMs, writes.at(-1)?.atMs ?? 0) + WRITE_MS
  }

  /** Calls the user's `observe`. Never do so before a trial: it would fill caches and hide races on them. */
  private async observe(): Promise<Record<string, unknown>> {
    const { run, spec, sim, context } = this.prepared
    const look = async (): Promise<object> => {
      const result = await spec.observe!(context, sim)
      if (typeof result !== 'object') return { value: String(result) }
      const { status = 200, body } = await responseOf(result)
      return { ...(status >= 400 && { status }), ...(body?.constructor?.name === 'Object' ? body : { value: body }) }
    }
    const failed = (error: unknown): object => {
      if (this.trial.kind === 'serial' || (error as Error | undefined)?.name === 'ReferenceError') throw error
      return { [isConnectionFailure(error) ? 'failed' : 'threw']: messageOf(error).slice(0, MAX_MESSAGE_LENGTH) }
    }
    const { watcher } = run
    run.watcher = undefined
    const row = (await within(run, HANG_MS, look().catch(failed))) ?? failed(new Error('observe did not finish'))
    run.watcher = watcher
    return { ...row }
  }
}

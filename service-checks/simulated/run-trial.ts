import { messageOf } from '../../nodejs/client-errors.ts'
import { processOf } from '../../nodejs/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { Candidates } from '../script/candidates.ts'
import type { StoreRequest } from '../../stores/contract/data-access.ts'
import type { Interception } from '../script/fault-window.ts'
import { beginLag, readReplicas } from '../script/replication.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { DRAIN_MS } from '../script/service-handle.ts'
import { type Step, stepName } from '../script/step.ts'
import { TEST_NODE } from '../script/test-node.ts'
import {
  type CallResult,
  type Changes,
  HANG_MS,
  MAX_MESSAGE_LENGTH,
  LAG_MS,
  LEAK_REPEATS,
  STALL_MS,
  type Trial,
  type TrialResult,
} from '../search/data/trial.ts'
import { type Caller, callInTurn, followUp, HOLDING_KINDS, LATER_ATTEMPTS, retry } from '../search/run/calls.ts'
import type { PreparedWorld } from './prepared-world.ts'
import { callOperation } from './call.ts'
import { phaseOf } from './outside.ts'
import { Journal } from './journal.ts'
import { Recorder } from './recorder.ts'
import { editNextRequest } from './request-editor.ts'
import { MAX_ROUND_MS, Rounds } from './rounds.ts'

/** How long a killed process stays down. */
const RESTART_MS = 100
/** The most waits in one trial: for its step, its retries, and before each reading of the state. */
const MAX_SETTLES = 8

/** Carries out one trial, from the state after `setup`. */
export async function runTrial(prepared: PreparedWorld, trial: Trial): Promise<TrialResult> {
  const { run, spec } = prepared
  const longestWaitMs = Math.max(spec.settleMs, trial.waitMs ?? 0) + prepared.rounds * MAX_ROUND_MS
  run.extendTimeLimit(MAX_SETTLES * longestWaitMs + (LEAK_REPEATS + 2 * LATER_ATTEMPTS) * HANG_MS)
  run.followPromises()
  const turns = new Map<string, number>()
  run.services.chooseReplica = (service) => {
    const turn = turns.get(service) ?? 0
    turns.set(service, turn + 1)
    return trial.isSpread === true ? turn : 0
  }
  await disconnect(prepared)
  return await new TrialRun(prepared, trial).execute()
}

/** Kills each program that may be killed, except the `spared` ones. They start again shortly. */
export function restartPrograms(run: ScriptRun, spared: readonly string[]): void {
  for (const { node, plan } of run.services.replicas)
    if (plan.provider === undefined && !plan.isSpared && !node.lost && !spared.includes(plan.name))
      run.injector.begin({ kind: 'kill', node: node.id, restartAfterMs: RESTART_MS })
}

/** Closes idle HTTP connections, which would otherwise decide which replica gets the next call. */
async function disconnect({ run }: PreparedWorld): Promise<void> {
  if (run.aliases.length === 0) return
  await run.act(() => run.traffic.closeIdleHttp())
  await run.sleep(DRAIN_MS)
}

class TrialRun implements Caller {
  private readonly prepared: PreparedWorld
  private readonly trial: Trial
  private readonly rounds: Rounds
  private readonly recorder: Recorder
  private readonly journal: Journal | undefined
  /** The occurrences of the target that are still to pass. Negative once it has been hit. */
  private countdown: number
  /** The same for the step at which the job begins. */
  private jobCountdown: number
  private hit: Step | undefined
  private hasResponse = false
  private isHitAfterResponse = false
  outage: string | undefined
  private unsupported: TrialResult['unsupported']
  private release: (() => void) | undefined
  private releaseJob: (() => void) | undefined

  constructor(prepared: PreparedWorld, trial: Trial) {
    this.prepared = prepared
    this.trial = trial
    this.rounds = new Rounds(prepared)
    this.recorder = new Recorder(prepared, trial, this.rounds)
    // A job that is held at its target needs no second hold.
    this.jobCountdown = trial.kind === 'background' ? -1 : (trial.job?.occurrence ?? -1)
    this.journal = prepared.keepsJournal ? new Journal(prepared.run, prepared.spec) : undefined
    this.countdown = trial.target?.occurrence ?? 0
  }

  async execute(): Promise<TrialResult> {
    const { trial, recorder } = this
    const { run } = this.prepared
    run.onCrash = (node, error) => recorder.crashed(node, error)
    run.onStop = (node, error) => this.toleratesStop(node, error)
    run.watcher = (step) => this.at(step)
    run.outside.enter(phaseOf(trial))
    run.listener = this.journal
    const calls = await this.act()
    await this.settle()
    await this.passRounds()
    const { changes, holdsLock } = await recorder.read(calls)
    const { hasLateWrites } = recorder.recorded()
    const timers = recorder.timers()
    run.outside.enter('start')
    this.countdown = -1
    this.journal?.followUpBegan()
    const later = await (this.prepared.rounds > 0 ? this.readAfterNextRound() : followUp(this, trial, calls, changes))
    run.watcher = run.listener = undefined
    const { outage } = this
    return {
      ...recorder.recorded(),
      trial,
      calls,
      changes,
      later,
      holdsLock,
      hasLateWrites,
      timers,
      maxSkipMs: this.rounds.maxSkipMs,
      unreadableSchedules: [...this.rounds.unreadableSchedules],
      unsupported: this.unsupported,
      outage,
      hit: this.describeHit(),
      covers: recorder.covers(calls),
      journal: this.journal?.steps(this.hit, trial.kind === 'lose'),
    }
  }

  private toleratesStop(node: SimulatedNode, error: unknown): boolean {
    const { run, isSurvey } = this.prepared
    if (!isSurvey || this.rounds.skippedMs === 0) return false
    this.unsupported ??= { service: run.services.nameOf(node), reason: messageOf(error).slice(0, MAX_MESSAGE_LENGTH) }
    return true
  }

  private describeHit(): TrialResult['hit'] {
    if (this.hit === undefined) return undefined
    const { kind, to, source } = this.hit
    const step = `${kind === 'response' ? 'the response to ' : ''}${stepName(this.hit)}`
    return {
      step,
      service: to,
      isAfterResponse: this.isHitAfterResponse,
      source: source && `${source.file}:${source.line}`,
    }
  }

  private async act(): Promise<readonly CallResult[]> {
    const { run, spec } = this.prepared
    const { kind, operations, target, pauseMs } = this.trial
    if (this.jobCountdown >= 0) await this.runJobsUntil(() => this.jobCountdown < 0)
    this.jobCountdown = -1
    if (pauseMs !== undefined) await run.sleep(pauseMs)
    if (kind === 'serial' && this.releaseJob !== undefined) return await this.callBeforeJob()
    if (kind === 'race' || kind === 'delay') return await this.holdFirstCall()
    if (kind === 'background') return await this.callDuringHold()
    if (kind === 'lag')
      await run.act(() => readReplicas(run).forEach((one) => beginLag(run, one, LAG_MS + (this.trial.gapMs ?? 0))))
    if (kind === 'restart') await run.act(() => restartPrograms(run, spec.fakes))
    const calls = await callInTurn(this, this.trial)
    if (kind === 'leak') return await this.repeatFault(calls)
    const isRetried = target !== undefined && calls.length > 0 && spec.operations[operations[0]!]!.isRetryable
    return isRetried ? await retry(this, calls, spec.settleMs) : calls
  }

  async pause(ms: number): Promise<void> {
    await this.prepared.run.sleep(ms)
  }

  async disconnect(): Promise<void> {
    await disconnect(this.prepared)
  }

  async readChanges(): Promise<Changes> {
    return (await this.recorder.read([])).changes
  }

  private async repeatFault(calls: CallResult[]): Promise<readonly CallResult[]> {
    const { operations, target } = this.trial
    const canContinue = (): boolean =>
      this.countdown < 0 && this.recorder.crashes.length === 0 && calls.at(-1)!.hangs !== true
    while (calls.length < LEAK_REPEATS && canContinue()) {
      this.countdown = target!.occurrence
      calls.push(await this.call(operations[0]!))
    }
    return calls
  }

  /** Holds the first operation at the target, and meanwhile calls the second, if there is one. */
  private async holdFirstCall(): Promise<readonly CallResult[]> {
    const { run, spec } = this.prepared
    const { operations, waitMs = spec.settleMs } = this.trial
    let giveUpUs = Infinity
    const first = this.call(operations[0]!).finally(() => (giveUpUs = run.world.nowUs + 1000 * waitMs))
    await run.until(() => (this.countdown < 0 ? 0 : giveUpUs))
    this.releaseJob?.()
    const others = await this.whileHeld(operations.slice(1))
    return await Promise.all([first, ...others])
  }

  private async callDuringHold(): Promise<readonly CallResult[]> {
    await this.runJobsUntil(() => this.countdown < 0)
    return await Promise.all(await this.whileHeld(this.trial.operations))
  }

  private async callBeforeJob(): Promise<readonly CallResult[]> {
    this.release = this.releaseJob
    return await Promise.all(await this.whileHeld(this.trial.operations))
  }

  /** Lets time pass as it does in an idle trial, until a job has reached some step. */
  private async runJobsUntil(isReached: () => boolean): Promise<void> {
    const { run, spec } = this.prepared
    const giveUpUs = run.world.nowUs + 1000 * spec.settleMs
    await run.until(() => (isReached() ? 0 : giveUpUs))
    await this.rounds.pass(isReached)
  }

  private async passRounds(): Promise<void> {
    if (this.prepared.rounds === 0 || this.outage !== undefined) return
    await this.rounds.pass()
    await this.settle(0)
  }

  /** Starts the calls, and releases the held step after the gap, because they may be waiting for its locks. */
  private async whileHeld(operations: readonly string[]): Promise<readonly Promise<CallResult>[]> {
    this.countdown = -1
    const calls = operations.map((operation) => this.call(operation))
    await this.prepared.run.sleep(this.trial.gapMs ?? 0)
    if (this.hit !== undefined) this.recorder.released(this.hit)
    this.release?.()
    return calls
  }

  /** Shows which work recurs. No call follows skipped time, in which its login and its data may have expired. */
  private async readAfterNextRound(): Promise<TrialResult['later']> {
    const { kind, operations, job } = this.trial
    if (kind !== 'serial' || operations.length > 1 || job !== undefined) return undefined
    await this.rounds.next(this.prepared.rounds)
    return { changes: await this.readChanges() }
  }

  async call(label: string): Promise<CallResult> {
    const { run, spec, context } = this.prepared
    const { edit } = spec.operations[label]!
    run.world.note(run.test, 'step', `operation ${label}`)
    this.journal?.callBegan()
    const cancelEdit = edit && editNextRequest(run, edit)
    const result = await callOperation(run, spec, label, context)
    cancelEdit?.()
    this.hasResponse = true
    this.recorder.callEnded()
    return result
  }

  private at(step: Step): Interception | undefined {
    const { kind, target, job, pauseMs } = this.trial
    this.journal?.saw(step)
    if (step.request.effect === 'routine') return undefined
    this.recorder.saw(step)
    this.rounds.saw(step)
    if (step.id === job?.step && this.jobCountdown-- === 0 && pauseMs === undefined)
      return () => {
        this.releaseJob = this.prepared.run.hold(step)
        return false
      }
    // Until the job begins, the step of the call can only be taken by something else.
    if (this.jobCountdown >= 0) return undefined
    // Without a target, the first request waits for the second, so that both arrive in the same instant.
    const isArrival = kind === 'race' && target === undefined && step.from === TEST_NODE && step.kind === 'request'
    if (isArrival) this.release?.()
    const isPoll = target?.idleSizes?.includes(step.message?.sizeBytes ?? 0) === true
    const isTarget = isArrival || (step.id === target?.step && !isPoll)
    if (!isTarget || this.countdown-- !== 0) return undefined
    return () => {
      this.hit = step
      this.isHitAfterResponse = this.hasResponse
      if (this.trial.holdsCommit === true && this.holdCommit(step)) return true
      if (kind === 'replicas') this.prepared.run.injector.delay(step.message!.flow, this.trial.gapMs!)
      else if (HOLDING_KINDS.has(kind)) this.release = this.prepared.run.hold(step)
      else this.injectAt(step)
      return false
    }
  }

  /** Returns false if the statement no longer commits by itself, as when a token is replayed after a fix. */
  private holdCommit({ request, node, message }: Step): boolean {
    const { services, injector } = this.prepared.run
    const hold = (request as Partial<StoreRequest>).holdCommit?.()
    const server = { machine: node.machine!, socket: message!.flow.to.id }
    const commit = hold && services.planOf(node)?.provider?.holdCommit?.(server, hold)
    if (commit !== undefined) this.release = () => injector.defer(commit)
    return commit !== undefined
  }

  private injectAt(step: Step): void {
    const { run } = this.prepared
    const { kind, status } = this.trial
    const victim = step.kind === 'file' ? 'process' : step.from === TEST_NODE ? 'sender' : 'receiver'
    const id = kind === 'kill' ? `kill:${victim}` : kind === 'stall' ? 'delay' : 'lose'
    const fault = new Candidates(run, ['network', 'kill']).at(step).find((candidate) => candidate.id === id)
    if (status !== undefined) run.injector.answer(step.message!.flow, status)
    else fault?.inject(kind === 'stall' ? STALL_MS : RESTART_MS)
    run.evidence.injected(stepName(step))
  }

  async settle(shortWaitMs?: number): Promise<void> {
    const { run, spec } = this.prepared
    const { waitMs = spec.settleMs, kind } = this.trial
    await run.until(() => run.injector.lateUntilUs)
    await run.sleep(shortWaitMs ?? waitMs)
    const isAfterFault = kind !== 'serial' && kind !== 'race' && shortWaitMs === undefined
    const mayRetry = ({ machine, up }: SimulatedNode): boolean => {
      const timeouts = up ? (processOf(machine)?.timers.timeouts ?? []) : []
      return timeouts.some((timer) => timer._repeat === null && timer._idleTimeout <= spec.settleMs)
    }
    if (isAfterFault && run.services.replicas.some(({ node }) => mayRetry(node)))
      await run.sleep(Math.max(0, spec.settleMs - waitMs))
    const [late] = await run.untilReady(() => run.services.replicas.filter(({ node }) => !node.lost))
    this.outage ??= late && run.services.explain(late)[0]
  }
}

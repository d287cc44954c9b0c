import { withoutNames } from '../../../explore/run/fingerprint.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import { userFrame } from '../../../sim/process/user-frame.ts'
import { isConnectionFailure, messageOf } from '../../../programs/client-errors.ts'
import { processOf } from '../../../programs/machine.ts'
import { Candidates } from '../../script/candidates.ts'
import type { Interception } from '../../script/fault-window.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { DRAIN_MS } from '../../script/service-handle.ts'
import { TEST_NODE } from '../../script/service-plan.ts'
import { type Step, stepName } from '../../script/step.ts'
import type { Simulation } from '../../script/types.ts'
import { callOperation, HANG_MS, responseOf, within } from './call.ts'
import type { Stores } from './stores.ts'
import type { CallResult, Changes, SeenStep, Spec, Trial, TrialResult } from '../trial.ts'

/** A world in which `setup` has run. */
export interface Bench {
  readonly run: ScriptRun
  readonly sim: Simulation
  readonly spec: Spec
  readonly stores: Stores
  readonly context: unknown
}

/**
 * How often a fault is repeated to expose a leak. It exceeds the default pool size of pg, mysql2, Knex and Sequelize.
 */
export const LEAK_REPEATS = 12
export const STALL_MS = 40_000
const RESTART_MS = 100
const FIRST_RETRY_MS = 500
/** A pooled connection that a fault has broken may fail one more request. */
const LATER_ATTEMPTS = 3
const MAX_STEPS = 20_000
const MAX_MESSAGE_LENGTH = 200

/** Carries out one trial. */
export class TrialRun {
  private readonly bench: Bench
  private readonly trial: Trial
  private beganMs = 0
  private readonly steps: SeenStep[] = []
  private readonly crashes: TrialResult['crashes'][number][] = []
  /** The occurrences of the target that are still to pass. Negative once it has been hit. */
  private countdown: number
  private hit: Step | undefined
  private outage: string | undefined
  private release: (() => void) | undefined

  constructor(bench: Bench, trial: Trial) {
    this.bench = bench
    this.trial = trial
    this.countdown = trial.target?.occurrence ?? 0
  }

  async execute(): Promise<TrialResult> {
    const { trial, steps, crashes } = this
    const { run, spec } = this.bench
    const { kind, operations } = trial
    run.extendTimeLimit(8 * spec.settleMs + (LEAK_REPEATS + 2 * LATER_ATTEMPTS) * HANG_MS)
    run.onCrash = (node, error) => this.crashed(node, error)
    run.followPromises()
    const turns = new Map<string, number>()
    run.services.chooseReplica = (service) =>
      trial.isSpread === true ? turns.set(service, (turns.get(service) ?? -1) + 1).get(service)! : 0
    await this.disconnect()
    this.beganMs = run.world.nowMs
    run.watcher = (step) => this.at(step)
    const calls = await this.act()
    await this.settle()
    const { changes, holdsLock } = await this.read(calls)
    this.countdown = -1
    let later: TrialResult['later']
    // The call that lost a race may have run error handling that no serial run reaches.
    const loser = kind === 'race' ? calls.find(({ outcome, hangs }) => outcome !== 'ok' && hangs !== true) : undefined
    if (loser !== undefined) {
      later = { call: await this.call(loser.operation), changes }
      await this.settle()
    } else if (
      this.outage === undefined &&
      kind !== 'restart' &&
      (operations.length === 0 || (trial.target !== undefined && kind !== 'race'))
    ) {
      const call = operations.length === 0 ? undefined : await this.callAgain()
      await this.settle(trial.laterWaitMs)
      later = { call, changes: (await this.read([])).changes }
    }
    run.watcher = undefined
    const { hit } = this
    const step = hit && `${hit.kind === 'response' ? 'the response to ' : ''}${stepName(hit)}`
    const source = hit?.source && `${hit.source.file}:${hit.source.line}`
    return {
      trial,
      calls,
      changes,
      later,
      steps,
      crashes,
      holdsLock,
      outage: this.outage,
      hit: step === undefined ? undefined : { step, source },
    }
  }

  private async act(): Promise<readonly CallResult[]> {
    const { run, spec } = this.bench
    const { kind, operations, gapMs = 0, target } = this.trial
    if (kind === 'race') return await this.race()
    if (kind === 'restart') await run.act(() => this.restartPrograms())
    const calls: CallResult[] = []
    for (const operation of operations) {
      if (calls.length > 0) await run.sleep(gapMs)
      if (calls.length > 0) await this.disconnect()
      calls.push(await this.call(operation))
    }
    if (kind === 'leak')
      while (
        calls.length < LEAK_REPEATS &&
        this.countdown < 0 &&
        this.crashes.length === 0 &&
        calls.at(-1)!.hangs !== true
      ) {
        this.countdown = target!.occurrence
        calls.push(await this.call(operations[0]!))
      }
    else if (target !== undefined && spec.operations[operations[0]!]!.retryable === true)
      // A refusal can mean that the first attempt is still in progress.
      for (let waitMs = FIRST_RETRY_MS; waitMs < spec.settleMs; waitMs *= 2) {
        if (calls.at(-1)!.outcome === 'ok' || calls[0]!.outcome === 'refused') break
        await run.sleep(waitMs)
        await this.disconnect()
        calls.push(await this.call(operations[0]!))
      }
    return calls
  }

  private restartPrograms(): void {
    const { run, spec } = this.bench
    for (const { node, plan } of run.services.replicas)
      if (plan.provider === undefined && !plan.isSpared && !spec.fakes.includes(plan.name))
        run.injector.begin({ kind: 'kill', node: node.id, restartAfterMs: RESTART_MS })
  }

  private async race(): Promise<readonly CallResult[]> {
    const { run, spec } = this.bench
    const { operations, gapMs = 0, waitMs = spec.settleMs } = this.trial
    let giveUpUs = Infinity
    const first = this.call(operations[0]!).finally(() => (giveUpUs = run.world.nowUs + 1000 * waitMs))
    await run.until(() => (this.countdown < 0 ? 0 : giveUpUs))
    this.countdown = -1
    const second = this.call(operations[1]!)
    await run.sleep(gapMs)
    this.release?.()
    return await Promise.all([first, second])
  }

  private async callAgain(): Promise<CallResult> {
    for (let attempt = 1; ; attempt++) {
      const call = await this.call(this.trial.operations[0]!)
      if (call.outcome !== 'unknown' || call.hangs === true || attempt === LATER_ATTEMPTS) return call
      await this.bench.run.sleep(FIRST_RETRY_MS)
    }
  }

  private call(operation: string): Promise<CallResult> {
    const { run, spec, context } = this.bench
    run.world.note(run.test, 'step', `operation ${operation}`)
    return callOperation(run, spec, operation, context)
  }

  private at(step: Step): Interception | undefined {
    const { run } = this.bench
    const { kind, target, operations } = this.trial
    const sizeBytes = step.message?.sizeBytes ?? 0
    const { key, effect, tables, expiresMs } = step.request
    if (effect === 'routine') return undefined
    if (
      kind === 'serial' &&
      operations.length < 2 &&
      this.steps.length < MAX_STEPS &&
      step.message?.calls.length !== 0
    ) {
      const { id, from, to } = step
      const all = step.message?.calls.every((call) => call.tables)
        ? step.message.calls.flatMap((call) => call.tables!)
        : undefined
      this.steps.push({
        id,
        kind: step.kind,
        from,
        to,
        key,
        effect,
        tables: tables && all,
        expiresMs,
        sizeBytes,
        atMs: run.world.nowMs - this.beganMs,
      })
    }
    // Without a target, the first request waits for the second, so that both arrive in the same instant.
    const isArrival = kind === 'race' && target === undefined && step.from === TEST_NODE && step.kind === 'request'
    if (isArrival) this.release?.()
    const isTarget = isArrival || (step.id === target?.step && target.idleSizes?.includes(sizeBytes) !== true)
    if (!isTarget || this.countdown-- !== 0) return undefined
    return () => {
      this.hit = step
      const victim = step.kind === 'file' ? 'process' : step.from === TEST_NODE ? 'sender' : 'receiver'
      const id = kind === 'kill' ? `kill:${victim}` : kind === 'stall' ? 'delay' : 'lose'
      if (kind === 'race') this.release = run.hold(step)
      else {
        const fault = new Candidates(run, ['network', 'kill']).at(step).find((candidate) => candidate.id === id)
        fault?.inject(kind === 'stall' ? STALL_MS : RESTART_MS)
        run.evidence.injected(stepName(step))
      }
      return false
    }
  }

  private crashed(node: SimulatedNode, error: unknown): void {
    const service = this.bench.run.services.nameOf(node)
    const message = messageOf(error).split('\n')[0]!.slice(0, MAX_MESSAGE_LENGTH)
    const frame = userFrame(error)?.replace(`${processOf(node.machine)!.program.place.root}/`, '')
    const shape = withoutNames(message)
      .replaceAll(/'[^']*'|"[^"]*"/g, '·')
      .slice(0, 60)
      .trim()
    const place = frame === undefined ? `${service}: ${shape}` : `${service} at ${frame.replace(/:\d+$/, '')}`
    this.crashes.push({
      place,
      text: `${service} crashes with an uncaught error: ${message}${frame ? ` (${frame})` : ''}`,
    })
  }

  /** Closes idle HTTP connections, which would otherwise decide which replica gets the next call. */
  private async disconnect(): Promise<void> {
    const { run } = this.bench
    if (run.aliases.length === 0) return
    await run.act(() => run.traffic.closeIdleHttp())
    await run.sleep(DRAIN_MS)
  }

  private async settle(shortWaitMs?: number): Promise<void> {
    const { run, spec } = this.bench
    const { waitMs = spec.settleMs, kind } = this.trial
    await run.until(() => run.injector.lateUntilUs)
    await run.sleep(shortWaitMs ?? waitMs)
    const isAfterFault = kind !== 'serial' && kind !== 'race' && shortWaitMs === undefined
    const mayRetry = ({ machine, up }: SimulatedNode): boolean =>
      up &&
      processOf(machine)?.timers.timeouts.some(
        (timer) => timer._repeat === null && timer._idleTimeout <= spec.settleMs,
      ) === true
    if (isAfterFault && run.services.replicas.some(({ node }) => mayRetry(node)))
      await run.sleep(Math.max(0, spec.settleMs - waitMs))
    const [late] = await run.untilReady(() => run.services.replicas.filter(({ node }) => !node.lost))
    this.outage ??= late && run.services.explain(late)[0]
  }

  private read(calls: readonly CallResult[]): ReturnType<Stores['changes']> {
    return this.bench.stores.changes(
      () => this.observe(),
      calls.map(({ body }) => body),
    )
  }

  /** Calls the user's `observe`. Never do so before a trial: it would fill caches and hide races on them. */
  private async observe(): Promise<Changes['tables']> {
    const { run, spec, sim, context } = this.bench
    if (spec.observe === undefined) return {}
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
    return { observe: { key: [], removed: [], added: [{ ...row }] } }
  }
}

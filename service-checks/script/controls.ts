import { remark } from '../../checks/remarks.ts'
import { END_OF_FAULT_WINDOW } from '../../sim/events/trace.ts'
import { inspect } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { aFault } from '../../sim/faults/checked-faults.ts'
import type { Fault, FaultNow } from '../../sim/faults/faults.ts'
import { rejectUnknownNodes } from '../../sim/faults/unknown-nodes.ts'
import type { HistoryRecorder, PlainData } from '../../sim/machine/machine.ts'
import { isWrite } from '../../sim/protocols/steps.ts'
import {
  aCount,
  aFlag,
  aFunction,
  type Check,
  fits,
  listOf,
  mustPass,
  oneOf,
  record,
} from '../../sim/validation/checked.ts'
import { bugBehind, isConnectionFailure, messageOf } from '../../nodejs/client-errors.ts'
import { adopt } from '../../nodejs/host/realm/adopt.ts'
import { FAULT_GROUPS } from './candidates.ts'
import { toMs } from './duration.ts'
import { FaultWindow } from './fault-window.ts'
import { manualFaults } from './manual-faults.ts'
import { listPendingTimers, type PendingTimer } from './pending-timers.ts'
import type { ScriptRun } from './script-run.ts'
import { DRAIN_MS, serviceHandle, type Track } from './service-handle.ts'
import { aSelector, effectOf } from './step.ts'
import { TEST_NODE } from './test-node.ts'
import type { Duration, FaultGroup, FaultOptions, Simulation } from './types.ts'
import { stalled } from './failures.ts'

const DEFAULT_FAULTS: readonly FaultGroup[] = ['network', 'crash', 'deploy', 'pause', 'http-error']
/** Matches the source of a check that calls `find` and asserts nothing, so that undefined means "not found". */
const ENDS_IN_SEARCH = /^(?![^]*(?:expect|assert|throw|should))[^]*\.find(?:Last)?\(/
/** A timer that has been set again this often since the faults ended belongs to a poll, and not to a retry. */
const MAX_TIMER_ROUNDS = 3
const FIRST_RETRY_MS = 50
const RETRIES_AT_LONGEST_INTERVAL = 30

const aDuration = fits('a duration', (value) => toMs(value as Duration) >= 0)
const someSelectors: Check = (value) => (Array.isArray(value) ? listOf(aSelector) : aSelector)(value)
const FAULT_ARGUMENTS = record({
  required: { faults: listOf(oneOf(FAULT_GROUPS)), work: aFunction },
  optional: { maxFaults: aCount, expectsErrors: aFlag, only: someSelectors, except: someSelectors },
})
const SETTLE_OPTIONS = record({ optional: { quiet: aDuration, max: aDuration } })
const EVENTUALLY_ARGUMENTS = record({ required: { check: aFunction }, optional: { timeout: aDuration } })

class Refused extends Error {}

/** Implements the `sim` object of one run. */
export class Controls {
  /** The calls that have not settled. */
  readonly pending = new Set<{ readonly name: string }>()
  sleeping = 0
  private readonly run: ScriptRun
  private readonly fail: (error: unknown) => void
  private readonly manualFaults: Fault[] = []
  /** Recorders that are free for reuse. Each allows one pending operation, so concurrent operations need one each. */
  private readonly idleRecorders: HistoryRecorder[] = []
  private recorders = 0
  private operations = 0

  constructor(run: ScriptRun, fail: (error: unknown) => void) {
    this.run = run
    this.fail = fail
  }

  /** The `sim` object. Its methods do not use `this`, so the test body can destructure it. */
  get sim(): Simulation {
    const { run, track } = this
    const nodesOf = (name: string): readonly string[] =>
      name === TEST_NODE ? [name] : run.services.named(name).map(({ node }) => node.id)
    return {
      withFaults: <Result>(faults: readonly FaultGroup[] | (() => Result), work?: object, options?: object) =>
        track('sim.withFaults()', () =>
          typeof faults === 'function'
            ? this.withFaults(DEFAULT_FAULTS, faults, work)
            : this.withFaults(faults, work as () => Result, options),
        ),
      settle: (options) => track('sim.settle()', () => this.settle(options)),
      sleep: (duration) => this.sleep(toMs(duration)),
      eventually: (check, options) => track('sim.eventually()', () => this.retry('eventually', check, options)),
      waitFor: (check, options) =>
        track('sim.waitFor()', () => this.retry('waitFor', check, options) as Promise<never>),
      allSettled: (values) => this.allSettled(values),
      steps: () =>
        adopt(
          run.steps!.map((step) => ({
            from: step.from,
            to: step.to,
            request: step.request.name ?? step.request.key,
            isWrite: isWrite({ effect: effectOf(step) }),
          })),
        ),
      service: (name) => serviceHandle(run, name, track),
      ...manualFaults(run, track),
      partition: (one, other, duration) =>
        this.inject({
          kind: 'partition',
          groups: [nodesOf(one), nodesOf(other)],
          forMs: duration === undefined ? Infinity : toMs(duration),
        }),
      inject: (fault) => this.inject(fault),
      record: (input, work) => track('sim.record()', () => this.record(input, work)),
    }
  }

  private readonly track: Track = async (name, work) => {
    const call = { name }
    this.pending.add(call)
    try {
      return await work()
    } finally {
      this.pending.delete(call)
    }
  }

  private async withFaults<Result>(
    faults: readonly FaultGroup[],
    work: () => Result,
    options: FaultOptions = {},
  ): Promise<Awaited<Result>> {
    mustPass(FAULT_ARGUMENTS, { faults, work, ...options }, 'bad-option', 'sim.withFaults')
    const { run } = this
    const window = new FaultWindow(run, run.evidence.opened(), faults, options)
    if (options.expectsErrors === true) run.evidence.add('expects errors', window.number)
    this.mark(`withFaults(${faults.join(', ')})`)
    run.windows.add(window)
    run.followPromises()
    try {
      return await work()
    } finally {
      run.windows.delete(window)
      run.evidence.closed(window.number, window.candidates.groups, window.targets)
      await this.recover(window.candidates.begun)
      this.mark(END_OF_FAULT_WINDOW)
    }
  }

  /** Ends faults and waits out their after-effects, which would otherwise fail the requests that follow. */
  private async recover(faults: Fault[]): Promise<void> {
    const { run } = this
    const { world, injector, services } = run
    await run.act(() => faults.splice(0).forEach((fault) => injector.end(fault)))
    await run.until(() => injector.lateUntilUs)
    const isStopped = (disk: unknown): boolean => world.nodes.some((node) => node.lost && node.disk === disk)
    await run.ready(() =>
      services.replicas.filter(({ node }) => !node.lost && !(node.awaitsPower && isStopped(node.disk))),
    )
    // Reset only the test's connections. A service must detect a rebooted peer by itself, as in production.
    await run.act(() => world.kernels.connections.resetHalfOpen(run.test))
    await run.sleep(DRAIN_MS)
  }

  private async settle(options: Parameters<Simulation['settle']>[0] = {}): Promise<void> {
    mustPass(SETTLE_OPTIONS, options, 'bad-option', 'the options of sim.settle')
    const { run } = this
    const quietUs = Math.round(1000 * toMs(options.quiet ?? '10s'))
    const maxUs = options.max === undefined ? 3 * quietUs : Math.round(1000 * toMs(options.max))
    run.extendTimeLimit(maxUs / 1000)
    this.mark('settle')
    for (const release of run.holds) release()
    run.injector.defer(() => {
      for (const replica of run.services.replicas) if (!replica.node.ended) run.services.start(replica)
    })
    await this.recover(this.manualFaults)
    const untilQuiet = (): Promise<void> => {
      const fromUs = run.world.nowUs
      return run.until(() => Math.min(fromUs + maxUs, Math.max(fromUs, run.lastActiveUs) + quietUs))
    }
    await untilQuiet()
    const pendingTimers = (): readonly PendingTimer[] =>
      listPendingTimers(run, run.evidence.firstWindowUs, quietUs / 1000)
    if (options.max !== undefined) return pendingTimers().forEach((timer) => this.noteCutOff(timer))
    for (let round = 0; round < MAX_TIMER_ROUNDS && pendingTimers().length > 0; round++) {
      const waitMs = pendingTimers().reduce((longestMs, { leftMs }) => Math.max(longestMs, leftMs), 0)
      run.extendTimeLimit(waitMs + maxUs / 1000)
      await run.sleep(waitMs)
      await untilQuiet()
    }
  }

  private noteCutOff({ service, durationMs }: PendingTimer): void {
    const seconds = Number(durationMs.toPrecision(2)) / 1000
    const text = `sim.settle() returned while ${service} had a timer of ${seconds} s pending. Without "max", it waits for that.`
    this.run.evidence.remark('warning', remark('user choice', text))
  }

  private async sleep(ms: number): Promise<void> {
    const { run } = this
    run.slept()
    run.extendTimeLimit(ms)
    this.sleeping++
    await run.sleep(ms)
    this.sleeping--
  }

  private allSettled<Value>(values: Iterable<Value>): Promise<PromiseSettledResult<Awaited<Value>>[]> {
    const settle = async (value: Value): Promise<PromiseSettledResult<Awaited<Value>>> => {
      try {
        if (typeof value === 'function')
          throw new TypeError('sim.allSettled takes promises, but got a function. Call it.')
        return { status: 'fulfilled', value: await value }
      } catch (reason) {
        if (!isConnectionFailure(reason)) throw reason
        return { status: 'rejected', reason }
      }
    }
    return Promise.all(Array.from(values, settle))
  }

  private async retry<Result>(
    method: 'eventually' | 'waitFor',
    check: () => Result,
    options: { readonly timeout?: Duration } = {},
  ): Promise<Awaited<Result>> {
    mustPass(EVENTUALLY_ARGUMENTS, { check, ...options }, 'bad-option', `sim.${method}`)
    const { run } = this
    const timeoutMs = toMs(options.timeout ?? '60s')
    const deadlineUs = run.world.nowUs + Math.round(1000 * timeoutMs)
    run.extendTimeLimit(timeoutMs)
    const call = new Error('called')
    for (let waitMs = FIRST_RETRY_MS; ; waitMs *= 2) {
      try {
        const result = await check()
        if (
          method === 'eventually' &&
          (result === null || result === 0 || (result === undefined && ENDS_IN_SEARCH.test(String(check))))
        )
          run.evidence.doubt({
            problem: `sim.eventually accepted ${String(result)}, so it may not have waited at all.`,
            remedy: 'To wait for a truthy value, use sim.waitFor. Otherwise return true.',
          })
        if (method === 'waitFor' ? result : result !== false) return result
        throw new Error(`sim.${method}: the check still returned ${inspect(result)} after ${timeoutMs} ms`)
      } catch (error) {
        if (run.world.nowUs >= deadlineUs) throw stalled(error, call)
      }
      const longestMs = Math.max(1, timeoutMs / RETRIES_AT_LONGEST_INTERVAL)
      await run.sleep(Math.min(waitMs, longestMs, (deadlineUs - run.world.nowUs) / 1000))
    }
  }

  private inject(given: FaultNow): Promise<void> {
    const { run } = this
    mustPass(aFault, given, 'bad-fault', 'the fault to inject')
    rejectUnknownNodes(given as Fault, run.world.nodes, (id) => run.world.find(id) !== undefined)
    if ('node' in given && given.node === TEST_NODE)
      throw new TypeError('sim.inject: choose a service, not the test itself.')
    run.evidence.hasManualFaults = true
    const staysDown = (given.kind === 'kill' || given.kind === 'power-loss') && given.restartAfterMs === undefined
    if (staysDown) run.world.node(given.node).lost = true
    return run.act(() => this.manualFaults.push(run.injector.begin(given)))
  }

  private async record<Result>(
    input: unknown,
    work: (refuse: (reason?: string) => never) => Result,
  ): Promise<Awaited<Result>> {
    const { world, test } = this.run
    const recorder =
      this.idleRecorders.pop() ?? world.history.recorderFor({ id: `c${++this.recorders}`, index: test.index })
    const id = this.operations++
    recorder.invoke(id, this.snapshot(input))
    try {
      const output = await work((reason = 'refused') => {
        throw new Refused(reason)
      })
      recorder.ok(id, this.snapshot(output))
      return output
    } catch (error) {
      recorder[error instanceof Refused ? 'fail' : 'info'](id, messageOf(error))
      // Report programming errors here, because the caller may swallow them along with the errors that faults cause.
      const bug = bugBehind(error)
      if (bug !== undefined) this.fail(bug)
      throw error
    } finally {
      this.idleRecorders.push(recorder)
    }
  }

  /** A copy in Petrel's realm, which later changes by the body do not affect. */
  private snapshot(value: unknown): PlainData {
    try {
      if (Object.prototype.toString.call(value) === '[object Response]') throw new TypeError('got a Response')
      return deserialize(serialize(value ?? null)) as PlainData
    } catch (error) {
      this.fail(new TypeError(`sim.record: the input and the result must be plain data: ${messageOf(error)}`))
      return null
    }
  }

  private mark(step: string): void {
    this.run.world.note(this.run.test, 'step', step)
  }
}

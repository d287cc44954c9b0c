/**
 * Runs the jobs that are due in an hour or a day, without simulating the polls in between. Tokens store a number of
 * rounds, so a change to the rounds changes what they replay.
 */
import type { ProgramTimers, Timeout } from '../../nodejs/host/timers.ts'
import { eventLoopsOf } from '../../nodejs/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { Step } from '../script/step.ts'
import { MINUTE_MS } from '../search/data/instants.ts'
import { unique } from '../search/data/lists.ts'
import { GAPS, MAX_SKIP_MS } from '../search/data/skips.ts'
import { LONG_TIMER_MS } from '../search/data/trial.ts'
import type { PreparedWorld } from './prepared-world.ts'
import { schedulesIn } from './schedules.ts'

/** A skip ends this early, so that expired leases are renewed by the time that a job is due. */
const LEAD_MS = 15_000
/** How long the services run after the time of a stop. It covers a poll every half minute. */
const STOP_MS = 40_000
/** A timer that was set more recently may be a watchdog. One that was set at the time of a stop is older. */
const MIN_AGE_MS = 31_000
/** How long they run after an unusual step, because a job may be under way. */
const JOB_MS = 2 * MINUTE_MS
/** A step that a trial has taken this often belongs to a poll or a heartbeat. */
const USUAL_OCCURRENCES = 3
/** Bounds the cost of a service that has a timer or a schedule for each of many rows. */
const MAX_STOPS = 24
/** A generous bound on the simulated time of a round. */
export const MAX_ROUND_MS = (MAX_STOPS + 1) * 3 * JOB_MS
/** Time is skipped when nothing has been sent for this long, so that no exchange is cut in two. */
const QUIET_US = 200_000
const MAX_WAIT_FOR_QUIET_US = 5_000_000
/**
 * Some schedulers go through every turn that they have missed. With a job for each second, a skipped day would look like
 * an endless loop. This many steps of a program allow for a job that runs every minute.
 */
const MAX_CATCH_UP_STEPS = 2_000_000

/** The passing of time in one trial. */
export class Rounds {
  /** How many have begun. */
  count = 0
  /** How far the wall clocks are ahead of the simulated time. */
  skippedMs = 0
  /** About the most that one skip may cover. Unless the world sets it, it shrinks if a program has to catch up. */
  maxSkipMs: number
  readonly unreadableSchedules = new Set<string>()
  private readonly prepared: PreparedWorld
  private readonly occurrences = new Map<string, number>()
  private busyUntilUs = 0
  /** The most steps that a program took for one event after the gap of the previous round. */
  private previousSteps = Infinity
  /** The intervals that a skip of this round has made due. */
  private readonly overdue = new Set<Timeout>()

  constructor(prepared: PreparedWorld) {
    this.prepared = prepared
    this.maxSkipMs = prepared.maxSkipMs ?? MAX_SKIP_MS
  }

  saw({ id }: Step): void {
    if (this.prepared.rounds === 0) return
    const occurrences = this.occurrences.get(id) ?? 0
    this.occurrences.set(id, occurrences + 1)
    if (occurrences < USUAL_OCCURRENCES && this.count > 0)
      this.busyUntilUs = this.prepared.run.world.nowUs + 1000 * JOB_MS
  }

  /** Runs the rounds of this world, or ends as soon as `isDone` holds. */
  async pass(isDone = (): boolean => false): Promise<void> {
    for (let round = 0; round < this.prepared.rounds && !isDone(); round++) await this.next(round, isDone)
  }

  /** Skips the gap of a round, and then lets each pending timer and each stored schedule fire once, on time. */
  async next(round: number, isDone = (): boolean => false): Promise<void> {
    const gaps = GAPS.filter(({ minMs }, index) => index === 0 || (index <= round && minMs <= this.maxSkipMs))
    const { minMs, unitMs } = gaps.at(-1)!
    const gapEndMs = Math.ceil((Date.now() + minMs) / unitMs) * unitMs
    const gapMs = gapEndMs - Date.now()
    this.count++
    if (this.maxSkipMs === 0) return await this.stopAt(Date.now() + LONG_TIMER_MS, isDone)
    this.overdue.clear()
    for (const { loop } of this.loops()) loop.program.peakSteps = 0
    await this.stopAt(gapEndMs, isDone)
    if (isDone()) return

    const schedules = schedulesIn(await this.prepared.stores.currentRows(), Date.now())
    for (const expression of schedules.unreadable) this.unreadableSchedules.add(expression)
    let stops = 0
    for (const dueMs of unique([...this.timersDue(), ...schedules.dueMs]).sort((a, b) => a - b)) {
      if (dueMs + STOP_MS / 2 <= Date.now()) continue
      if (isDone() || dueMs > gapEndMs + this.maxSkipMs || stops++ === MAX_STOPS) break
      await this.stopAt(dueMs, isDone)
    }
    if (this.prepared.maxSkipMs === undefined) this.limitSkips(gapMs)
  }

  private limitSkips(gapMs: number): void {
    const steps = Math.max(0, ...this.loops().map(({ loop }) => loop.program.peakSteps))
    const growsWithGap = steps > 2 * this.previousSteps
    if (growsWithGap) this.maxSkipMs = Math.min(this.maxSkipMs, Math.round((gapMs * MAX_CATCH_UP_STEPS) / steps))
    this.previousSteps = this.count === 1 ? steps : Infinity
  }

  private loops(): readonly { node: SimulatedNode; loop: ProgramTimers }[] {
    const { world, test } = this.prepared.run
    const nodes = world.nodes.filter((node) => node.up && node !== test)
    return nodes.flatMap((node) => eventLoopsOf(node.machine).map((loop) => ({ node, loop })))
  }

  /** When the timers are due that the stop after the gap has not covered. */
  private timersDue(): readonly number[] {
    return this.loops().flatMap(({ loop }) =>
      loop.timeouts
        .filter(
          (timer) => timer._idleTimeout > (timer._repeat === null ? LEAD_MS : STOP_MS) && !this.overdue.has(timer),
        )
        .map((timer) => Date.now() + loop.remainingMs(timer)),
    )
  }

  private async stopAt(dueMs: number, isDone: () => boolean): Promise<void> {
    const { run } = this.prepared
    const until = (dueUs: () => number): Promise<void> => run.until(() => (isDone() ? 0 : dueUs()))
    if (dueMs - Date.now() > LONG_TIMER_MS) {
      await until(() => run.injector.lateUntilUs)
      const giveUpUs = run.world.nowUs + MAX_WAIT_FOR_QUIET_US
      await until(() => Math.min(giveUpUs, run.lastActiveUs + QUIET_US))
      if (isDone()) return
      await this.skip(Math.max(0, Math.floor(dueMs - LEAD_MS - Date.now())))
    }
    const endUs = run.world.nowUs + Math.round(1000 * (dueMs + STOP_MS - Date.now()))
    await until(() => Math.max(endUs, Math.min(this.busyUntilUs, endUs + 1000 * JOB_MS)))
  }

  /**
   * Moves all wall clocks and the long timers. Short timers keep their pace, so that no request times out. So does a
   * timer that has just been set, which is how a watchdog looks while it is being fed.
   */
  private async skip(ms: number): Promise<void> {
    const { run } = this.prepared
    const { world } = run
    world.note(run.test, 'step', `skip ${Math.round(ms / MINUTE_MS)} minutes`)
    this.skippedMs += ms
    await run.act(() => {
      for (const { clock } of world.nodes) clock.shiftWall(1000 * ms)
      for (const { node, loop } of this.loops())
        for (const timer of loop.timeouts.filter(isLong)) {
          const remainingMs = loop.remainingMs(timer)
          if (timer._idleTimeout - remainingMs < MIN_AGE_MS) continue
          if (timer._repeat !== null && remainingMs <= ms) this.overdue.add(timer)
          loop.bringForward(timer, ms, (name, afterMs) => world.timers.set(node, name, afterMs))
        }
    })
  }
}

export function isLong(timer: Timeout): boolean {
  return timer._idleTimeout > LONG_TIMER_MS
}

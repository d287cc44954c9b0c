import type { Millis, TimerName } from '../../../sim/machine/machine.ts'
import { timerDelayUs, timerKey } from '../../../sim/encoding/timer-key.ts'
import type { HostClock } from './clock.ts'
import { Deadlines } from './deadlines.ts'
import type { TimerLook } from './input-tap.ts'

interface ArmedTimer {
  readonly key: string
  timer: TimerName
  /** On the node's monotonic clock. Undefined if the timer is not set. */
  deadline: Millis | undefined
  /** The time of its current heap entry, which can be before the deadline. Undefined if it has none. */
  lookAt: Millis | undefined
  /** Whether the timer has expired but its event has not been handled yet. */
  isDue: boolean
  draws: number
}

/** Stays below the maximum delay of `setTimeout`. */
const LONGEST_WAIT_MS = 2_000_000_000

/** Multiplexes a node's timers onto one `setTimeout`. Postponing a timer does not touch the heap until its old time. */
export class HostTimers {
  private readonly clock: HostClock
  private readonly luck: number
  private readonly fired: (timer: TimerName) => void
  private readonly armed = new Map<string, ArmedTimer>()
  private readonly deadlines = new Deadlines<ArmedTimer>()
  private alarm: NodeJS.Timeout | undefined
  private alarmAt = Infinity

  /** `fired` is called from the event loop for each expired timer, never early. See `claim`. */
  constructor(clock: HostClock, luck: number, fired: (timer: TimerName) => void) {
    this.clock = clock
    this.luck = luck
    this.fired = fired
  }

  /** Sets a timer and returns the chosen delay. */
  set(timer: TimerName, after: Millis | readonly [min: Millis, max: Millis]): Millis {
    const key = timerKey(timer)
    let armed = this.armed.get(key)
    if (armed === undefined) {
      armed = { key, timer, deadline: undefined, lookAt: undefined, isDue: false, draws: 0 }
      this.armed.set(key, armed)
    }
    const draws = typeof after === 'number' ? 0 : armed.draws++
    const delayMs = timerDelayUs(after, this.luck, key, draws) / 1000
    armed.timer = timer
    armed.isDue = false
    armed.deadline = this.clock.now + delayMs
    if (armed.lookAt === undefined || armed.lookAt > armed.deadline) this.await(armed)
    return delayMs
  }

  cancel(timer: TimerName): void {
    const armed = this.armed.get(timerKey(timer))
    if (armed === undefined) return
    armed.deadline = undefined
    armed.isDue = false
  }

  /** Call before handling an expired timer. Returns false if it has since been reset or cancelled. */
  claim(timer: TimerName): boolean {
    const armed = this.armed.get(timerKey(timer))
    if (armed?.isDue !== true) return false
    armed.isDue = false
    // Object timers are numerous and rarely reused, so forget them. Named timers keep their draw count.
    if (typeof timer !== 'string') this.armed.delete(armed.key)
    return true
  }

  stop(): void {
    clearTimeout(this.alarm)
    this.alarmAt = -1
  }

  look(): readonly TimerLook[] {
    const now = this.clock.present()
    return [...this.armed.values()].map(({ timer, deadline, draws }) => ({
      timer,
      leftMs: deadline === undefined ? undefined : Math.max(0, deadline - now),
      draws,
    }))
  }

  private await(armed: ArmedTimer): void {
    armed.lookAt = armed.deadline!
    this.deadlines.put(armed.lookAt, armed)
    this.arm()
  }

  private arm(): void {
    const next = this.deadlines.next
    if (next >= this.alarmAt) return
    clearTimeout(this.alarm)
    this.alarmAt = next
    const waitMs = Math.min(LONGEST_WAIT_MS, Math.max(0, Math.ceil(next - this.clock.present())))
    this.alarm = setTimeout(() => this.ring(), waitMs)
  }

  private ring(): void {
    this.alarmAt = Infinity
    const now = this.clock.present()
    while (this.deadlines.next <= now && this.alarmAt !== -1) {
      const at = this.deadlines.next
      const armed = this.deadlines.take()
      // This heap entry was superseded by an earlier one.
      if (armed.lookAt !== at) continue
      armed.lookAt = undefined
      this.due(armed, at)
    }
    this.arm()
  }

  private due(armed: ArmedTimer, at: Millis): void {
    // Requeue a postponed timer even if it is due by now, so that timers fire in deadline order.
    if (armed.deadline !== undefined && armed.deadline > at) {
      this.await(armed)
      return
    }
    if (armed.deadline === undefined) {
      if (typeof armed.timer !== 'string' && !armed.isDue) this.armed.delete(armed.key)
      return
    }
    armed.deadline = undefined
    armed.isDue = true
    this.fired(armed.timer)
  }
}

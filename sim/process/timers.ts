import type { Millis, TimerName } from '../machine/machine.ts'
import type { EventQueue } from '../events/event-queue.ts'
import { mixText } from '../random/mix.ts'
import type { ArmedTimer, SimulatedNode } from '../node/node.ts'
import { drawnDelayUs, timerKey, toUs } from '../encoding/timer-key.ts'

/** The parts of the world that timers use. */
export interface TimerHost {
  readonly nowUs: number
  readonly queue: EventQueue
  readonly hash: { readonly events: number }
  readonly handlers: { wake(node: SimulatedNode, armed: ArmedTimer): void }
}

interface LateTimer {
  readonly node: SimulatedNode
  readonly armed: ArmedTimer
  readonly setAtUs: number
}

/** A real timer waits for the event loop's next millisecond, so messages can overtake it. */
const ZERO_DELAY_MS = [0.001, 1] as const
/** `setTimeout` waits at least this long, so a node that polls with zero delays lets time pass. */
const POLLING_DELAY_US = 1_000

/**
 * The timers of all nodes. Postponing a timer queues nothing: its existing event finds the new deadline when it fires.
 */
export class Timers {
  private readonly host: TimerHost
  /** Whether the running handler is that of a timer with a delay of zero. */
  private isPolling = false
  /** The timers with a delay of zero that may not have fired yet, in the order in which they were set. */
  private readonly lateTimers = new Map<ArmedTimer, LateTimer>()

  constructor(host: TimerHost) {
    this.host = host
  }

  /** Returns the deadline in microseconds of global time. */
  set(node: SimulatedNode, timer: TimerName, after: Millis | readonly [Millis, Millis]): number {
    const armed = typeof timer === 'string' ? this.named(node, timer) : this.armedOf(node, timer)
    const delayUs =
      typeof after === 'number' ? toUs(after) : drawnDelayUs(after, randomKeyOf(node, armed), armed.draws++)
    // A program has an event loop of its own.
    armed.isZero = delayUs === 0 && node.machine?.onKernel === undefined
    const localUs = armed.isZero ? this.zeroDelayUs(node, armed) : delayUs
    armed.timer = timer
    armed.deadlineUs = Math.max(this.host.nowUs, node.busyUntilUs) + node.clock.worldDurationUs(localUs)
    armed.cause = this.host.hash.events
    if (armed.isZero) this.addLate(node, armed)
    if (armed.eventAtUs > armed.deadlineUs) this.schedule(node, armed)
    return armed.deadlineUs
  }

  /** Restores a timer and its draw count from saved state. */
  goOn(
    node: SimulatedNode,
    past: { readonly timer: TimerName; readonly leftMs: Millis | undefined; readonly draws: number },
  ): void {
    if (past.leftMs !== undefined) this.set(node, past.timer, past.leftMs)
    else this.armedOf(node, past.timer)
    this.armedOf(node, past.timer).draws = past.draws
  }

  cancel(node: SimulatedNode, timer: TimerName): void {
    const armed = node.timers.get(timerKey(timer))
    if (armed !== undefined) armed.deadlineUs = -1
  }

  /** Makes an active timer the next event. */
  fireNow(node: SimulatedNode, key: string): void {
    const armed = node.timers.get(key)
    if (armed === undefined || armed.deadlineUs < 0) return
    const { queue, nowUs } = this.host
    armed.deadlineUs = nowUs
    this.schedule(node, armed)
    const event = queue.waiting.find(({ body, number }) => body === armed && number === armed.generation)
    queue.hurry(event!, nowUs)
  }

  /** Handles a `timer` event. The timer may have been postponed, reset or cancelled since it was queued. */
  fire(node: SimulatedNode, incarnation: number, generation: number, body: unknown): void {
    const armed = body as ArmedTimer
    if (!node.up || node.incarnation !== incarnation || armed.generation !== generation) return
    armed.eventAtUs = Infinity
    if (armed.deadlineUs > this.host.nowUs) {
      this.schedule(node, armed)
      return
    }
    if (this.lateTimers.size > 0 && armed.deadlineUs >= 0 && this.hurryEarlier(node, armed)) {
      this.schedule(node, armed)
      return
    }
    // Object timers are numerous and rarely reused. String timers are kept for their count of random draws.
    if (typeof armed.timer !== 'string') node.timers.delete(armed.key)
    if (armed.deadlineUs < 0) return
    armed.deadlineUs = -1
    this.isPolling = armed.isZero === true
    this.host.handlers.wake(node, armed)
    this.isPolling = false
  }

  private addLate(node: SimulatedNode, armed: ArmedTimer): void {
    // A timer that is set again moves to the end.
    this.lateTimers.delete(armed)
    this.lateTimers.set(armed, { node, armed, setAtUs: this.host.nowUs })
  }

  /**
   * A real node's timers fire in the order of their deadlines, however late. Makes the timers of zero that precede this
   * one due now, and returns whether there are any.
   */
  private hurryEarlier(node: SimulatedNode, armed: ArmedTimer): boolean {
    const { nowUs } = this.host
    let hasEarlier = false
    for (const late of this.lateTimers.values()) {
      if (!isPending(late)) {
        this.lateTimers.delete(late.armed)
        continue
      }
      if (late.armed === armed) break
      const wasDueFirst = armed.isZero === true || late.setAtUs < armed.deadlineUs
      if (late.node !== node || !wasDueFirst) continue
      late.armed.deadlineUs = nowUs
      // Queueing it again would put it behind another timer of this instant, which would then do the same.
      if (late.armed.eventAtUs > nowUs) this.schedule(node, late.armed)
      hasEarlier = true
    }
    return hasEarlier
  }

  private zeroDelayUs(node: SimulatedNode, armed: ArmedTimer): number {
    if (this.isPolling) return POLLING_DELAY_US
    // The timer's own count of draws must stay that of a real host.
    return drawnDelayUs(ZERO_DELAY_MS, randomKeyOf(node, armed), this.host.nowUs)
  }

  private named(node: SimulatedNode, name: string): ArmedTimer {
    const last = node.lastArmed
    return last?.timer === name ? last : (node.lastArmed = this.armedOf(node, name))
  }

  /** Returns the timer's entry, creating it if necessary. */
  private armedOf(node: SimulatedNode, timer: TimerName): ArmedTimer {
    const key = timerKey(timer)
    let armed = node.timers.get(key)
    if (armed === undefined) {
      armed = {
        key,
        label: mixText(0, key) & 0xfff,
        timer,
        deadlineUs: -1,
        eventAtUs: Infinity,
        isZero: false,
        generation: 0,
        draws: 0,
        luck: 0,
        nodeLuck: undefined,
        cause: 0,
      }
      node.timers.set(key, armed)
    }
    return armed
  }

  private schedule(node: SimulatedNode, armed: ArmedTimer): void {
    // The deadline has passed if a slow or paused node's timer gives way to an earlier one.
    armed.eventAtUs = Math.max(armed.deadlineUs, this.host.nowUs)
    armed.generation++
    this.host.queue.pushTimer(armed.eventAtUs, node, armed)
  }
}

/** False once the timer has fired, been cancelled or set to another delay, or its process has ended. */
function isPending({ node, armed }: LateTimer): boolean {
  return node.up && armed.isZero === true && armed.deadlineUs >= 0 && node.timers.get(armed.key) === armed
}

/** The timer's random key, recomputed if a fork has changed the node's key. */
function randomKeyOf({ luck }: SimulatedNode, armed: ArmedTimer): number {
  if (armed.nodeLuck !== luck) {
    armed.nodeLuck = luck
    armed.luck = mixText(luck, armed.key)
  }
  return armed.luck
}

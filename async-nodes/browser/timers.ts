/** The timer functions of a window, on top of those of the node. */
import { adopt } from '../../nodejs/host/realm/adopt.ts'
import { isWindow } from './events.ts'

type Start = (callback: () => void, ms?: number, ...items: unknown[]) => unknown

/** A screen of 60 Hz, rounded to the resolution of timers. */
const FRAME_MS = 16
/** The longest idle period that the standard allows. */
const IDLE_PERIOD_MS = 50

export function createTimers(globals: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const after = globals['setTimeout'] as Start
  const cancel = globals['clearTimeout']
  const clock = globals['performance'] as typeof performance
  const onWindow = (start: Start): Start =>
    Object.assign(function startTimer(this: unknown, callback: () => void, ms?: number, ...items: unknown[]): unknown {
      if (!isWindow(this)) throw adopt(new TypeError('Illegal invocation'))
      return start(callback, Math.max(0, Number(ms) | 0), ...items)
    }, start)
  const idleDeadline = { didTimeout: false, timeRemaining: (): number => IDLE_PERIOD_MS }
  return {
    setTimeout: onWindow(after),
    setInterval: onWindow(globals['setInterval'] as Start),
    requestAnimationFrame: (callback: (nowMs: number) => void): number =>
      Number(after(() => callback(clock.now()), FRAME_MS - (Math.floor(clock.now()) % FRAME_MS))),
    cancelAnimationFrame: cancel,
    requestIdleCallback: (callback: (deadline: object) => void): number => Number(after(() => callback(idleDeadline))),
    cancelIdleCallback: cancel,
  }
}

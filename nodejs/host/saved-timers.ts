import type timers from 'node:timers'
import { running } from './current.ts'

type Callback = (...items: unknown[]) => void

/** The fields that Node's `Timeout` and `Immediate` have while they are being constructed. */
interface RealTimer {
  _onImmediate?: Callback | null
  _onTimeout?: Callback | null
  _idleTimeout: number
  _repeat: number | null
  readonly _argv?: unknown[]
  readonly _timerArgs?: unknown[]
}

const standIns = new WeakMap<object, object>()

/** The simulated timer that does the work of a real one. Anything else is returned as it is. */
export function standInOf(timer: unknown): unknown {
  return standIns.get(timer as object) ?? timer
}

/** Moves a new real timer onto the simulated clock. Clients such as amqplib save `setImmediate` when they are imported. */
export function simulateTimer(given: object, clock: typeof timers): void {
  const real = given as RealTimer
  const field = '_onImmediate' in real ? '_onImmediate' : '_onTimeout'
  const callback = real[field]!
  let isCleared = false
  const fire = (): void =>
    isCleared
      ? clock.clearInterval(standIn as NodeJS.Timeout)
      : callback.apply(real, real._argv ?? real._timerArgs ?? [])
  const standIn =
    field === '_onImmediate'
      ? clock.setImmediate(fire)
      : (real._repeat ? clock.setInterval : clock.setTimeout)(fire, real._idleTimeout)
  standIns.set(real, standIn)
  // The real timer expires without effect. Node empties the field then too, but only a program can have cleared it.
  Object.defineProperty(real, field, {
    get: () => () => {},
    set: () => {
      isCleared ||= running !== undefined
    },
  })
  if (field === '_onTimeout')
    Object.assign(real, {
      _idleTimeout: 1,
      _repeat: null,
      refresh: () => ((standIn as NodeJS.Timeout).refresh(), real),
    })
}

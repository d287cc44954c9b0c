/** Gives the code of a trial its own `Date`. All other code sees the real time. */
import { intercept, wallMs } from './native.ts'
import type { TrialClock } from './protocol.ts'
import { isInTrial, state } from './state.ts'

type Realm = Pick<typeof globalThis, 'Date'>

const installed = new WeakSet<object>()
let clock: TrialClock | undefined

export function setTrialClock(given: TrialClock | undefined): void {
  clock = given
}

function readClock(): number {
  if (clock === undefined || !isInTrial()) return wallMs()
  return Math.min(wallMs() + clock.offsetMs, clock.stopsAtMs ?? Infinity)
}

/** Call this before the realm runs any code, since libraries keep `Date` and compare types with it. */
export function installTrialClock(realm: Realm): void {
  const { Date: RealDate } = realm
  intercept(RealDate, 'now', readClock)
  realm.Date = new Proxy(RealDate, {
    construct: (target, given, subclass) =>
      Reflect.construct(target, given.length === 0 ? [readClock()] : given, subclass),
  })
  RealDate.prototype.constructor = realm.Date
  installed.add(realm.Date).add(RealDate.now)
}

export function isClockFaked(): boolean {
  const { Date: RealmDate } = state.realm
  return !installed.has(RealmDate) || !installed.has(RealmDate.now)
}

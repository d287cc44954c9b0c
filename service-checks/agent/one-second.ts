/** Keeps the calls of a trial within one second of the wall clock, however slow the machine is. */
import { isInTrial, state } from './state.ts'

const SECOND_MS = 1000

/** For a trial, `Date` stops at the end of the current second. Returns the undoing. */
export function stayInThisSecond(realMs: number): () => void {
  const { realm } = state
  const { Date: RealmDate } = realm
  const lastMs = (Math.floor(realMs / SECOND_MS) + 1) * SECOND_MS - 1
  // A test that fakes the date has its own clock.
  const isFaked = Math.abs(RealmDate.now() - realMs) > SECOND_MS
  if (isFaked) return () => {}
  const now = (): number => (isInTrial() ? Math.min(lastMs, RealmDate.now()) : RealmDate.now())
  realm.Date = new Proxy(RealmDate, {
    get: (target, name, receiver) => (name === 'now' ? now : Reflect.get(target, name, receiver)),
    construct: (target, given, subclass) => Reflect.construct(target, given.length === 0 ? [now()] : given, subclass),
  })
  return () => void (realm.Date = RealmDate)
}

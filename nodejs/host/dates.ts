import { inline } from './guards.ts'
import { dateArguments } from './realm/time-zone.ts'

/** The real `Date`, saved because a test runner's fake timers replace the global one. */
const Real = Date
/** The `constructor` of dates outside a run. */
let hostDate = Real

/** A `Date` class that reads the given clock. */
export function dateBy(wallClock: () => number): DateConstructor {
  const now = (): number => Math.floor(wallClock())
  const simulated: DateConstructor = new Proxy(Real, {
    apply: () => new Real(now()).toString(),
    construct: (target, parts, newTarget) =>
      Reflect.construct(
        target,
        parts.length === 0 ? [now()] : dateArguments(parts),
        newTarget === simulated ? target : newTarget,
      ) as object,
    get: (target, name) => (name === 'now' ? now : (Reflect.get(target, name) as unknown)),
  })
  return simulated
}

/** Sets the `constructor` of all dates, by which libraries compare and clone them. Returns the previous one. */
export function setDateConstructor(constructor: DateConstructor): DateConstructor {
  const previous = Real.prototype.constructor as DateConstructor
  Real.prototype.constructor = constructor
  return previous
}

/** Runs Petrel's own work with the real clock, in the turn of an inline program. */
export function withHostDate<Result>(work: () => Result): Result {
  const programDate = setDateConstructor(hostDate)
  try {
    return work()
  } finally {
    setDateConstructor(programDate)
  }
}

/** Makes code that saves or extends `Date` from now on read the clock of the async node that is running. */
export function forwardSavedDate(): void {
  const currentDate = (): DateConstructor => {
    const constructor = Real.prototype.constructor as DateConstructor
    return inline.kind === 'async node' && constructor !== forwarding ? constructor : Real
  }
  const forwarding: DateConstructor = new Proxy(Real, {
    apply: () => currentDate()(),
    construct: (target, parts, newTarget) =>
      Reflect.construct(currentDate(), parts, newTarget === forwarding ? target : newTarget) as object,
  })
  let value = forwarding
  // Fake timers put back the real class, which would no longer be the `constructor` of dates.
  const set = (given: DateConstructor): void => void (value = given === Real ? forwarding : given)
  Object.defineProperty(globalThis, 'Date', { get: () => value, set, configurable: true })
  hostDate = forwarding
  setDateConstructor(forwarding)
}

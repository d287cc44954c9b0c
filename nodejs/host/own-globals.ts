import { dateArguments } from './realm/time-zone.ts'

type Globals = Record<string, unknown>

/** The globals of the running inline program, if any. */
let programGlobals: Globals | undefined

/**
 * Returns a function that runs code with a program's globals in place of the host's. Inline clients need this because
 * they have no realm of their own.
 */
export function amongOurs(globals: object, random: () => number, scope = globalThis): (work: () => void) => void {
  for (const owner of new Set([globalThis, scope])) for (const name of Object.keys(globals)) share(owner, name)
  return (work) => {
    const { random: hostRandom } = scope.Math
    const { nextTick } = scope.process
    programGlobals = globals as Globals
    scope.Math.random = random
    // Jest gives a test file a copy of `process`.
    scope.process.nextTick = process.nextTick
    try {
      work()
    } finally {
      scope.Math.random = hostRandom
      scope.process.nextTick = nextTick
      programGlobals = undefined
    }
  }
}

const hostMathRandom = Math.random

/** Runs `work` with the host's globals, in the turn of an inline program. */
export function withHostGlobals<Result>(work: () => Result): Result {
  const globals = programGlobals
  const { random } = Math
  programGlobals = undefined
  Math.random = hostMathRandom
  try {
    return work()
  } finally {
    programGlobals = globals
    Math.random = random
  }
}

const shared = new WeakSet<() => unknown>()

/**
 * Turns a global into an accessor that returns the running program's value, or else the host's. Swapping the value on
 * every turn would make V8 deoptimize all code that uses it.
 */
function share(scope: object, name: string): void {
  let original: PropertyDescriptor = Object.getOwnPropertyDescriptor(scope, name) ?? { value: undefined }
  // Check the getter itself, because other code may have redefined the global since.
  if (original.get !== undefined && shared.has(original.get)) return
  const get = (): unknown => {
    if (programGlobals !== undefined && name in programGlobals) return programGlobals[name]
    return original.get === undefined ? (original.value as unknown) : (original.get.call(scope) as unknown)
  }
  const set = (value: unknown): void => {
    if (programGlobals !== undefined && name in programGlobals) programGlobals[name] = value
    else if (original.set === undefined) original = { value }
    else original.set.call(scope, value)
  }
  shared.add(get)
  Object.defineProperty(scope, name, { get, set, enumerable: original.enumerable === true, configurable: true })
}

/** The real `Date`, saved because a test runner's fake timers replace the global one. */
const Real = Date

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

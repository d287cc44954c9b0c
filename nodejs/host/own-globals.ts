import { runInNewContext } from 'node:vm'
import { setDateConstructor, withHostDate } from './dates.ts'
import { inline } from './guards.ts'

type Globals = Record<string, unknown>
export type Scope = typeof globalThis

/** The globals of the running inline program, if any. */
let programGlobals: Globals | undefined

/**
 * Returns a function that runs code with a program's globals in place of the host's. Inline clients need this because
 * they have no realm of their own. `scopes` are the global objects of the realms in which their code was written.
 */
export function amongOurs(
  globals: Globals,
  random: () => number,
  scopes: readonly Scope[],
): (work: () => void) => void {
  for (const owner of new Set([globalThis, ...scopes])) for (const name of Object.keys(globals)) share(owner, name)
  const programDate = globals['Date'] as DateConstructor
  return (work) => {
    const restores = scopes.map((scope) => enterScope(scope, random))
    const hostDate = setDateConstructor(programDate)
    programGlobals = globals
    try {
      work()
    } finally {
      programGlobals = undefined
      setDateConstructor(hostDate)
      for (const restore of restores) restore()
    }
  }
}

/** Returns a function that undoes the changes. */
function enterScope({ Math: math, process: scopeProcess }: Scope, random: () => number): () => void {
  const { random: hostRandom } = math
  const { nextTick } = scopeProcess
  math.random = random
  // Jest gives a test file a copy of `process`.
  scopeProcess.nextTick = process.nextTick
  return () => {
    math.random = hostRandom
    scopeProcess.nextTick = nextTick
  }
}

/** The global object of the realm in which a function was written. Under jest, that is the test file's sandbox. */
export function globalScopeOf(code: object): Scope {
  return (code.constructor.constructor as FunctionConstructor)('return globalThis')() as Scope
}

const hostMathRandom = Math.random

/** Runs `work` with the host's globals, in the turn of an inline program. */
export function withHostGlobals<Result>(work: () => Result): Result {
  const globals = programGlobals
  const { random } = Math
  programGlobals = undefined
  Math.random = hostMathRandom
  try {
    return withHostDate(work)
  } finally {
    programGlobals = globals
    Math.random = random
  }
}

/** Jest gives a test file its own copies of these. */
const OWN_IN_SANDBOX = new Set(['global', 'process'])
let languageNames: ReadonlySet<string> | undefined

/** Makes a test file's sandbox show Node's globals, and the further `names`, as the running async node has them. */
export function mirrorGlobals(sandbox: Scope, names: readonly string[]): void {
  languageNames ??= new Set(runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[])
  for (const name of [...Object.getOwnPropertyNames(globalThis), ...names])
    if (!languageNames.has(name) && !OWN_IN_SANDBOX.has(name)) share(sandbox, name)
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
  const isMirror = scope !== globalThis
  const get = (): unknown => {
    if (programGlobals !== undefined && name in programGlobals) return programGlobals[name]
    if (isMirror && programGlobals !== undefined && inline.kind === 'async node') return Reflect.get(globalThis, name)
    return original.get === undefined ? (original.value as unknown) : (original.get.call(scope) as unknown)
  }
  const set = (value: unknown): void => {
    if (programGlobals !== undefined && name in programGlobals) programGlobals[name] = value
    else if (original.set === undefined) original = { value }
    else original.set.call(scope, value)
  }
  shared.add(get)
  // A window of jsdom refuses this for `window`, `document`, `location` and `top`.
  Reflect.defineProperty(scope, name, { get, set, enumerable: original.enumerable === true, configurable: true })
}

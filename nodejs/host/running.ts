import crypto from 'node:crypto'
import process from 'node:process'
import { inspect, type InspectOptions } from 'node:util'
import { isNativeError } from 'node:util/types'
import { mustBeFunction } from './arguments.ts'
import { running, type Running, setRunning } from './current.ts'
import { formTakers, type FormTakers } from './forms.ts'
import { guardSockets } from './guards.ts'
import { type AnyFunction, intercept } from './intercept.ts'
import { adoptResultsOfSharedClasses } from './realm/adopt.ts'
import { localize } from './realm/locale.ts'
import { swapSettings } from './settings.ts'
import { beginTurn, endTurn } from './stop-gate.ts'
import { rememberSource, resumeSource } from './source-lines.ts'
import { watchUnseededCalls } from './unseeded.ts'

/** The cost of a tick, in loop iterations. */
const TICK_STEPS = 20

/** Fake timers may replace `Date` and `Intl` before the first run. */
const HOST = { String, Number, BigInt, Date, Intl }

let isInstalled = false

export const forms: FormTakers = formTakers((limit) => running?.drawBelow(limit) ?? 0)

/** Runs code with this program as the current one. Calls nest only for a synchronous child process. */
export function runAs(program: Running, work: () => void): void {
  install()
  const outer = running
  if (outer === undefined) beginTurn()
  setRunning(program)
  swapSettings(program.settings)
  const { prepareStackTrace } = Error
  Error.prepareStackTrace = program.stackOf
  // Replaced on every turn, because test runners replace these too and later restore the originals.
  const { nextTick, emit, cwd } = process
  setMembers(WHILE_RUNNING as never)
  forms.standIn(true)
  try {
    work()
  } finally {
    forms.standIn(outer !== undefined)
    setMembers({ nextTick, emit, cwd })
    swapSettings(program.settings)
    setRunning(outer)
    Error.prepareStackTrace = prepareStackTrace
    if (outer === undefined) endTurn()
  }
}

/** Faster than `Object.assign`, which matters twice in every turn. */
function setMembers({ nextTick, emit, cwd }: Pick<NodeJS.Process, 'nextTick' | 'emit' | 'cwd'>): void {
  process.nextTick = nextTick
  process.emit = emit
  process.cwd = cwd
}

const { nextTick: realNextTick, emit: realEmit, cwd: realCwd } = process

/** Replacements for members of the real `process` that Node's library calls on behalf of a program. */
const WHILE_RUNNING = {
  cwd: (): string => running?.cwd ?? realCwd(),
  nextTick(callback: (...items: unknown[]) => void, ...items: unknown[]): void {
    const program = running
    if (program === undefined) return realNextTick(callback, ...items)
    mustBeFunction(callback)
    // Node's library also schedules ticks, even for a program that has just ended.
    if (!program.hasEnded) program.step(TICK_STEPS)
    rememberSource(items)
    // An exception must not escape a tick: it would corrupt Node's async hook stack.
    return realNextTick(() => {
      resumeSource(items)
      program.call(callback, undefined, items)
    })
  },
  emit(event: string, ...items: unknown[]): boolean {
    if (running !== undefined && event === 'unhandledRejection') running.rejected(items[0], items[1])
    else if (running !== undefined && event === 'rejectionHandled') running.rejectionHandled(items[0])
    else return Reflect.apply(realEmit as (...all: unknown[]) => boolean, process, [event, ...items])
    return true
  },
}

/** These patches change nothing while no program runs. */
function install(): void {
  if (isInstalled) return
  isInstalled = true
  guardSockets()
  streamBlobsAtOnce()
  acceptCrossRealmErrors()
  seedFormBoundaries()
  simulateEventTimestamps()
  formatSimulatedDates()
  watchUnseededCalls()
  forwardWarnings()
  localize(HOST as typeof globalThis)
  adoptResultsOfSharedClasses()
}

/**
 * Before version 24, Node also encodes objects that merely resemble `FormData`. It looks up `crypto.randomInt` for each
 * boundary, so patching that function makes them deterministic.
 */
function seedFormBoundaries(): void {
  const { randomInt } = crypto
  crypto.randomInt = ((...items: readonly [unknown, unknown]): unknown => {
    const isBelow = items.length === 2 && items[0] === 0 && Number.isSafeInteger(items[1]) && Number(items[1]) > 0
    return running !== undefined && isBelow
      ? running.drawBelow(Number(items[1]))
      : Reflect.apply(randomInt as (...all: unknown[]) => unknown, crypto, items)
  }) as typeof randomInt
}

/** Makes `instanceof Error` in Node's events and streams accept errors from a program's realm. */
function acceptCrossRealmErrors(): void {
  const isInstance = Function.prototype[Symbol.hasInstance]
  Object.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    value(this: unknown, value: unknown) {
      return (
        isInstance.call(this as () => void, value) || (this === Error && running !== undefined && isNativeError(value))
      )
    },
  })
}

/** Without a date, `Intl.DateTimeFormat` reads the real clock. An inline client has the host's class, but its own `Date`. */
function formatSimulatedDates(): void {
  const { prototype } = HOST.Intl.DateTimeFormat
  const orNow = (date: unknown): unknown => (date === undefined && running !== undefined ? Date.now() : date)
  const real = Object.getOwnPropertyDescriptor(prototype, 'format')!
  function get(this: object): unknown {
    const format = real.get!.call(this) as (date: unknown) => string
    return running === undefined ? format : (date: unknown) => format(orNow(date))
  }
  Object.defineProperty(prototype, 'format', { ...real, get })
  intercept(prototype, 'formatToParts', (formatToParts, self, [date]) => formatToParts.call(self, orNow(date)))
}

/** Makes `Event.timeStamp` use the simulated clock instead of the real one. */
function simulateEventTimestamps(): void {
  const real = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')!
  const known = new WeakMap<Event, number>()
  const get = function (this: Event): number {
    const time = Reflect.apply(real.get!, this, []) as number
    if (running === undefined) return time
    if (!known.has(this)) known.set(this, running.nowMs)
    return known.get(this)!
  }
  Object.defineProperty(Event.prototype, 'timeStamp', { ...real, get })
  // Node prints the private field, and not the result of the getter.
  const print = Reflect.get(Event.prototype, inspect.custom) as AnyFunction
  Reflect.set(Event.prototype, inspect.custom, function (this: Event, depth: number, options: InspectOptions): unknown {
    if (running === undefined || depth < 0) return print.call(this, depth, options)
    const { type, defaultPrevented, cancelable, timeStamp } = this
    return `${this.constructor.name} ${inspect({ type, defaultPrevented, cancelable, timeStamp }, options)}`
  })
}

/** Node streams a blob with real immediates, which never fire during a run. */
function streamBlobsAtOnce(): void {
  const { stream } = Blob.prototype
  Blob.prototype.stream = function streamOf(this: Blob): ReturnType<typeof stream> {
    if (running === undefined) return stream.call(this)
    const pull = async (controller: ReadableByteStreamController): Promise<void> => {
      if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()))
      controller.close()
    }
    return new ReadableStream({ type: 'bytes', pull }) as ReturnType<typeof stream>
  }
}

/** Passes repeatable warnings on to the program. Those that Node raises once would appear only in the first run. */
function forwardWarnings(): void {
  const { emitWarning } = process
  // Every run loads its packages again, and with them their once-only deprecation warnings.
  const printed = new Set<string>()
  process.emitWarning = (...items: unknown[]): void => {
    const name = (items[0] as Partial<Error> | undefined)?.name ?? items[1]
    if (running !== undefined && (name === 'MaxListenersExceededWarning' || name === 'TimeoutOverflowWarning'))
      running.warn(items)
    else if (running === undefined || printed.size < printed.add(String(items[0])).size)
      Reflect.apply(emitWarning, process, items)
  }
}

import crypto from 'node:crypto'
import process from 'node:process'
import { isNativeError } from 'node:util/types'
import { mustBeFunction } from './arguments.ts'
import { running, type Running, setRunning } from './current.ts'
import { formTakers, type FormTakers } from './forms.ts'
import { guardSockets } from './guards.ts'
import { adoptResultsOfSharedClasses } from './realm/adopt.ts'
import { localize } from './realm/locale.ts'
import { swapSettings } from './settings.ts'
import { beginTurn, endTurn } from './stop-gate.ts'
import { rememberSource, resumeSource } from './source-lines.ts'

/** A tick takes so many times as long as a round of a loop. */
const TICK_STEPS = 20

/** Fake timers may replace `Date` and `Intl` before the first run. */
const HOST = { String, Number, BigInt, Date, Intl }

let isInstalled = false

export const forms: FormTakers = formTakers((limit) => running?.drawBelow(limit) ?? 0)

/** Does something as this program; only a synchronous child runs within another's turn. */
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
  Object.assign(process, WHILE_RUNNING)
  forms.standIn(true)
  try {
    work()
  } finally {
    forms.standIn(outer !== undefined)
    Object.assign(process, { nextTick, emit, cwd })
    swapSettings(program.settings)
    setRunning(outer)
    Error.prepareStackTrace = prepareStackTrace
    if (outer === undefined) endTurn()
  }
}

const { nextTick: realNextTick, emit: realEmit, cwd: realCwd } = process

/** Node's library calls these on behalf of whoever uses it: for ticks, rejected promises and relative paths. */
const WHILE_RUNNING = {
  cwd: (): string => running?.cwd ?? realCwd(),
  nextTick(callback: (...items: unknown[]) => void, ...items: unknown[]): void {
    const program = running
    if (program === undefined) return realNextTick(callback, ...items)
    mustBeFunction(callback)
    // Node itself asks for ticks as well, also on behalf of a program that has just ended.
    if (!program.hasEnded) program.step(TICK_STEPS)
    rememberSource(items)
    // Nothing may be thrown out of a tick: Node would lose count of its async hooks.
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
  knowTheirErrors()
  drawBoundaries()
  dateEvents()
  forwardWarnings()
  localize(HOST as typeof globalThis)
  adoptResultsOfSharedClasses()
}

/** Before version 24 Node also encodes what only looks like a form, and asks anew each time for what draws the boundary. */
function drawBoundaries(): void {
  const { randomInt } = crypto
  crypto.randomInt = ((...items: readonly [unknown, unknown]): unknown => {
    const isBelow = items.length === 2 && items[0] === 0 && Number.isSafeInteger(items[1]) && Number(items[1]) > 0
    return running !== undefined && isBelow
      ? running.drawBelow(Number(items[1]))
      : Reflect.apply(randomInt as (...all: unknown[]) => unknown, crypto, items)
  }) as typeof randomInt
}

/** Node's events and streams ask whether something is an error: those of a program's own realm are as well. */
function knowTheirErrors(): void {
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

/** Node tells in each event when it was made, by the real clock. */
function dateEvents(): void {
  const real = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')!
  const known = new WeakMap<Event, number>()
  const get = function (this: Event): number {
    const time = Reflect.apply(real.get!, this, []) as number
    if (running === undefined) return time
    if (!known.has(this)) known.set(this, running.nowMs)
    return known.get(this)!
  }
  Object.defineProperty(Event.prototype, 'timeStamp', { ...real, get })
}

/** Newer versions of Node stream a blob by real immediates, which never come in a run. */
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

/** Node raises other warnings once per process, so only the first run would see them. */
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

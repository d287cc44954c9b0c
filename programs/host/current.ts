import type { StackOf } from './stacks.ts'
import type { Place } from '../modules/place.ts'

/** The default locale and the time zone of a program. */
export interface Region {
  locale: string
  timeZone: string
}

/** What Node's own library needs of the program on whose behalf it works. */
export interface Running {
  /** Calls back, unless the program is dead by then; what is thrown is the program's. */
  call(callback: (...items: never[]) => unknown, self: unknown, items: readonly unknown[]): void
  /** What the stack of an error says. */
  readonly stackOf: StackOf
  readonly hasEnded: boolean
  readonly cwd: string
  readonly family: { readonly lastThreadId: number }
  readonly place: Place
  readonly region: Region
  /** Its values of the process-wide settings of Node's modules. */
  readonly settings: unknown[]
  /** A prototype of its realm, by the name of the class; undefined if it runs in Petrel's realm. */
  prototypeOf: ((name: string) => object) | undefined
  sleep(ms: number): Promise<void>
  /** It needs something that Petrel cannot provide. */
  unsupported(error: Error): void
  /** Takes the arguments of `process.emitWarning`. */
  warn(items: readonly unknown[]): void
  /** By its own clock, which began with it. */
  readonly nowMs: number
  /** It has done so much more without waiting; throws where that has no end. */
  step(weight: number): void
  /** An integer from 0 on that is less than this, as the seed has it. */
  drawBelow(limit: number): number
  /** A promise was rejected, and nobody has taken care of it. */
  rejected(reason: unknown, promise: unknown): void
  /** Somebody has taken care of it after all. */
  rejectionHandled(promise: unknown): void
}

/** The program whose code is executing. */
export let running: Running | undefined

export function setRunning(program: Running | undefined): void {
  running = program
}

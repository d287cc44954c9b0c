import type { StackOf } from './stacks.ts'
import type { Place } from '../helpers/place.ts'
import type { Doubt, RemarkKind } from '../../checks/remarks.ts'

/** The default locale and the time zone of a program. */
export interface Region {
  locale: string
  timeZone: string
}

/** The running program, as seen by the patches to Node's shared library. */
export interface Running {
  /** Runs a callback unless the program has ended. An exception counts as uncaught in the program. */
  call(callback: (...items: never[]) => unknown, self: unknown, items: readonly unknown[]): void
  /** Formats the program's stack traces. */
  readonly stackOf: StackOf
  readonly hasEnded: boolean
  readonly cwd: string
  readonly family: { readonly lastThreadId: number }
  readonly place: Place
  readonly region: Region
  /** The program's own values for the process-wide settings of Node's modules. */
  readonly settings: unknown[]
  /** Looks up a class's prototype in the program's realm. Undefined if the program runs in Petrel's realm. */
  prototypeOf: ((name: string) => object) | undefined
  sleep(ms: number): Promise<void>
  /** Reports that the program used a feature that Petrel cannot simulate. */
  unsupported(error: Error): void
  /** Adds a note about the program to the result. */
  notice(kind: RemarkKind, predicate: string): void
  /** Makes the verdict of the test UNKNOWN. */
  doubt(doubt: Doubt): void
  /** Takes the arguments of `process.emitWarning`. */
  warn(items: readonly unknown[]): void
  /** Milliseconds since the program started, on its own clock. */
  readonly nowMs: number
  /** Counts work done without yielding. Throws if the program appears to be in an infinite loop. */
  step(weight: number): void
  /** Returns a seeded random integer in [0, limit). */
  drawBelow(limit: number): number
  /** Reports an unhandled rejection. */
  rejected(reason: unknown, promise: unknown): void
  /** Reports that an unhandled rejection has since been handled. */
  rejectionHandled(promise: unknown): void
}

/** The program whose code is executing. */
export let running: Running | undefined

export function setRunning(program: Running | undefined): void {
  running = program
}

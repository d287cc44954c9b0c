import type { Script } from 'node:vm'
import { dateBy, withHostGlobals } from '../../host/own-globals.ts'
import type { Program } from '../../host/program.ts'
import type { InlineScope } from '../../machine.ts'
import { type Bindings, bindModule } from '../../modules/bound-modules.ts'
import type { Compiled } from '../../modules/compile.ts'
import { watchdog } from './watchdog.ts'
import { currentTurn } from '../../helpers/own-work.ts'
import { asPetrel } from '../../host/inline-client.ts'

/** Code that was imported plainly has no loop counters, so reads of the clock count: two million end a busy wait. */
const STEPS_PER_CLOCK_READ = 25

/** When memory is reclaimed must not show, so these two never release anything. */
class StrongRef {
  readonly #target: object

  constructor(target: object) {
    this.#target = target
  }

  deref(): object {
    return this.#target
  }
}

class InertRegistry {
  register(): void {}

  unregister(): boolean {
    return false
  }
}

/**
 * The modules and added globals of one process of an async node. They live in the test file's realm. In a realm of
 * their own, libraries would reject the test's object literals, whose constructor is not their `Object`.
 */
export class NodeScope implements InlineScope {
  /** Whether the node has defined a global in a turn after its start. */
  hasLateGlobals = false
  private isStarting = true
  private checksEveryTurn = true
  /** The globals that the node's code has defined. They exist only during its turns. */
  private readonly added = new Map<PropertyKey, PropertyDescriptor>()
  private readonly bindings: Bindings
  private keysBefore: readonly PropertyKey[] | undefined
  private readonly window: object | undefined
  private readonly hostPrototype = Object.getPrototypeOf(globalThis) as object

  /** `window` has the further globals of a tab. */
  constructor(program: Program, globals: Record<string, unknown>, window?: object) {
    this.window = window
    const counted = (readClock: () => number) => (): number => {
      program.step(STEPS_PER_CLOCK_READ)
      return readClock()
    }
    const clock = globals['performance'] as { now: () => number }
    clock.now = counted(clock.now.bind(clock))
    globals['Date'] = dateBy(counted(() => program.ctx.wallClock))
    this.bindings = {
      // Bundlers for browsers fill in `process.env`, and provide nothing else of Node.
      process:
        window === undefined ? program.process : { env: { NODE_ENV: 'production', ...program.spec.environment } },
      Buffer: window === undefined ? Buffer : undefined,
      Date: globals['Date'],
      performance: clock,
      WeakRef: StrongRef,
      FinalizationRegistry: InertRegistry,
      petrelRegExp: (expression: unknown) => expression,
    }
  }

  evaluate(script: Script, compiled?: Compiled): unknown {
    if (compiled === undefined) return script.runInThisContext()
    this.keysBefore ??= Reflect.ownKeys(globalThis)
    watchdog.progress()
    return bindModule(compiled, this.bindings)
  }

  /** Looking for new globals costs more than the rest of a turn, so it continues only if some are expected. */
  finishStart(expectsGlobals: boolean): void {
    this.isStarting = false
    this.checksEveryTurn = expectsGlobals
  }

  enter(work: () => void): void {
    const isLate = !this.isStarting
    const countBefore = this.added.size
    this.resume(this.checksEveryTurn)
    currentTurn.suspend = this.suspend
    try {
      work()
    } finally {
      currentTurn.suspend = undefined
      this.leave()
      this.hasLateGlobals ||= isLate && this.added.size > countBefore
    }
  }

  private readonly suspend = <Result>(work: () => Result): Result => {
    this.leave()
    try {
      return asPetrel(() => withHostGlobals(work))
    } finally {
      this.resume(this.keysBefore !== undefined)
    }
  }

  private resume(findsNewKeys: boolean): void {
    if (this.window !== undefined) Object.setPrototypeOf(globalThis, this.window)
    for (const [key, property] of this.added) Reflect.defineProperty(globalThis, key, property)
    this.keysBefore = findsNewKeys ? Reflect.ownKeys(globalThis) : undefined
    watchdog.progress()
  }

  private leave(): void {
    watchdog.rest()
    if (this.window !== undefined) Object.setPrototypeOf(globalThis, this.hostPrototype)
    for (const key of this.findNewKeys()) this.added.set(key, {})
    for (const key of this.added.keys()) this.takeAway(key)
  }

  private findNewKeys(): readonly PropertyKey[] {
    const { keysBefore } = this
    if (keysBefore === undefined) return []
    const keys = Reflect.ownKeys(globalThis)
    return keys.length === keysBefore.length ? [] : keys.filter((key) => !keysBefore.includes(key))
  }

  private takeAway(key: PropertyKey): void {
    const property = Reflect.getOwnPropertyDescriptor(globalThis, key)
    if (property !== undefined && Reflect.deleteProperty(globalThis, key)) this.added.set(key, property)
    else this.added.delete(key)
  }
}

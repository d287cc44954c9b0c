import type { Script } from 'node:vm'
import { dateBy } from '../../nodejs/host/dates.ts'
import { mirrorGlobals, type Scope, withHostGlobals } from '../../nodejs/host/own-globals.ts'
import type { Program } from '../../nodejs/host/program.ts'
import type { InlineScope } from '../../nodejs/machine.ts'
import { type Bindings, bindModule } from '../../nodejs/modules/bound-modules.ts'
import type { Compiled } from '../../nodejs/modules/compile.ts'
import { encodeNodeName, watchdog } from './watchdog.ts'
import { currentTurn } from '../../nodejs/helpers/own-work.ts'
import { asPetrel } from '../../nodejs/host/inline-client.ts'
import { AddedGlobals } from './added-globals.ts'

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
  private checksEveryTurn = false
  readonly realms: readonly Scope[]
  private readonly encodedName: Uint8Array
  private readonly added: AddedGlobals
  private readonly createBindings: () => Bindings
  private bindings: Bindings | undefined
  private readonly window: object | undefined
  private readonly hostPrototype = Object.getPrototypeOf(globalThis) as object

  /** `label` names the node and its run. `testRealm` is the global object of the role's functions. `window` has the further globals of a tab. */
  constructor(program: Program, label: string, globals: Record<string, unknown>, testRealm: Scope, window?: object) {
    this.window = window
    this.encodedName = encodeNodeName(label)
    this.realms = [...new Set([globalThis, testRealm])]
    this.added = new AddedGlobals(this.realms)
    if (testRealm !== globalThis) mirrorGlobals(testRealm, Object.getOwnPropertyNames(window ?? {}))
    const counted = (readClock: () => number) => (): number => {
      program.step(STEPS_PER_CLOCK_READ)
      return readClock()
    }
    const clock = globals['performance'] as { now: () => number }
    clock.now = counted(clock.now.bind(clock))
    globals['Date'] = dateBy(counted(() => program.ctx.wallClock))
    const ownDate = globals['Date']
    this.createBindings = () => ({
      // Bundlers for browsers fill in `process.env`, and provide nothing else of Node.
      process:
        window === undefined ? program.process : { env: { NODE_ENV: 'production', ...program.spec.environment } },
      Buffer: window === undefined ? Buffer : undefined,
      Date: ownDate,
      performance: clock,
      WeakRef: StrongRef,
      FinalizationRegistry: InertRegistry,
      petrelRegExp: (expression: unknown) => expression,
    })
  }

  /** No code of the user runs before this, so there are no globals to look for. */
  beginStart(): void {
    this.checksEveryTurn = true
    this.added.watch()
  }

  evaluate(script: Script, compiled?: Compiled): unknown {
    if (compiled === undefined) return script.runInThisContext()
    this.added.watch()
    watchdog.progress(this.encodedName)
    return bindModule(compiled, (this.bindings ??= this.createBindings()))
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
    const { isWatching } = this.added
    this.leave()
    try {
      return asPetrel(() => withHostGlobals(work))
    } finally {
      this.resume(isWatching)
    }
  }

  private resume(findsNewKeys: boolean): void {
    if (this.window !== undefined) Object.setPrototypeOf(globalThis, this.window)
    this.added.install()
    if (findsNewKeys) this.added.watch()
    watchdog.progress(this.encodedName)
  }

  private leave(): void {
    watchdog.rest()
    if (this.window !== undefined) Object.setPrototypeOf(globalThis, this.hostPrototype)
    this.added.remove()
  }
}

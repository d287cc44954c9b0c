/**
 * Holds a request whose statements are synchronous. In production, another request can only run when this one returns to
 * the event loop, so the hold begins there: from then on, the promises of the request do not continue.
 */
import { promiseHooks } from 'node:v8'
import { type AnyFunction, nextTick } from '../native.ts'
import { type Origin, origins } from '../state.ts'

interface Hold {
  readonly origin: Origin | undefined
  readonly released: Promise<void>
  readonly release: () => void
  isInForce: boolean
}

/** Node has no event for the end of a task. A library needs a few rounds of ticks and microtasks for a query. */
const ROUNDS_IN_A_TASK = 500

const standIns = new WeakMap<object, object>()
let stopWatching: (() => void) | undefined
let hold: Hold | undefined

/** Call this before the request begins: it may wait for a promise that is older than its hold. */
export function prepareHolds(): void {
  stopWatching ??= promiseHooks.onInit((promise) => {
    const origin = origins.getStore()
    if (origin?.isTrial === true) makeHoldable(promise, origin)
  }) as () => void
}

export function holdAtNextWait(origin: Origin | undefined): void {
  origins.run(undefined, () => {
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    const own: Hold = { origin, released, release, isInForce: false }
    const afterRounds = (left: number): void =>
      left === 0 ? void (own.isInForce = true) : void Promise.resolve().then(() => nextTick(afterRounds, left - 1))
    hold = own
    afterRounds(ROUNDS_IN_A_TASK)
  })
}

export function isHeld(origin: Origin | undefined): boolean {
  return origin !== undefined && hold?.origin === origin && hold.isInForce
}

export function releaseHold(): void {
  stopWatching?.()
  hold?.release()
  hold = stopWatching = undefined
}

/** `await` skips the `then` of a promise unless its `constructor` is another than `Promise`. */
function makeHoldable(promise: Promise<unknown>, origin: Origin): void {
  const { constructor, then } = promise
  if (!standIns.has(constructor)) standIns.set(constructor, new Proxy(constructor, {}))
  const deferring = (callback: unknown): unknown => {
    if (typeof callback !== 'function') return callback
    const proceed = callback as AnyFunction
    return (value: unknown) => (isHeld(origin) ? hold!.released.then(() => proceed(value)) : proceed(value))
  }
  const heldThen = (...callbacks: unknown[]): unknown => Reflect.apply(then, promise, callbacks.map(deferring))
  const replace = (name: string, value: unknown): unknown =>
    Object.defineProperty(promise, name, { value, writable: true, configurable: true })
  replace('constructor', standIns.get(constructor))
  replace('then', heldThen)
}

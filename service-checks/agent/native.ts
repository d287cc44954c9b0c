/** Functions as they were before any test could fake them, and the one way in which the agent replaces a function. */
import timers from 'node:timers'

export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate } = timers
export const { nextTick } = process
export const nowMs: () => number = performance.now.bind(performance)
export const wallMs: () => number = Date.now

// oxlint-disable-next-line typescript/no-explicit-any -- each hook knows the parameters of the function that it wraps
export type Arguments = any[]
export type AnyFunction = (...parameters: Arguments) => unknown
type Around<Self> = (proceed: (parameters?: Arguments) => unknown, parameters: Arguments, self: Self) => unknown

/** A proxy keeps the name, the length and the properties of the function. Returns a function that undoes this. */
export function intercept<Self extends object>(object: Self, name: string, around: Around<Self>): () => void {
  const methods = object as Record<string, unknown>
  const original = methods[name]
  if (typeof original !== 'function') return () => {}
  const proxy = new Proxy(original, {
    apply: (target, self: Self, given: Arguments) =>
      around((parameters = given) => Reflect.apply(target, self, parameters), given, self),
  })
  methods[name] = proxy
  return () => {
    if (methods[name] === proxy) methods[name] = original
  }
}

export function bytesOf(chunk: string | Uint8Array, encoding?: unknown): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding as BufferEncoding) : Buffer.from(chunk)
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function'
}

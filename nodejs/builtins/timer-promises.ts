import real from 'node:timers/promises'
import { promisify } from 'node:util'
import { abortError } from '../host/errors.ts'
import type { ProgramTimers, Timeout } from '../host/timers.ts'

interface WaitOptions {
  readonly signal?: AbortSignal
  readonly ref?: boolean
}

/** `node:timers/promises`, also used for the `util.promisify` forms of the timers. */
export function timerPromises(timers: ProgramTimers): object {
  const wait = async (
    begin: (done: () => void) => Timeout,
    value: unknown,
    options: WaitOptions = {},
  ): Promise<unknown> => {
    if (!areValid(options)) return await real.setTimeout(1, value, options)
    const { signal, ref } = options
    if (signal?.aborted === true) throw abortError(signal)
    return await new Promise((resolve, reject) => {
      const stop = (): void => {
        timers.clear(timer)
        reject(abortError(signal!))
      }
      const timer = begin(() => {
        signal?.removeEventListener('abort', stop)
        resolve(value)
      })
      if (ref === false) timer.unref()
      signal?.addEventListener('abort', stop, { once: true })
    })
  }
  const setTimeout = (afterMs?: number, value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setTimeout(done, afterMs), value, options)
  const setImmediate = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
    wait((done) => timers.setImmediate(done), value, options)
  Object.defineProperty(timers.setTimeout, promisify.custom, { value: setTimeout })
  Object.defineProperty(timers.setImmediate, promisify.custom, { value: setImmediate })
  const scheduler = {
    wait: (afterMs?: number, options?: WaitOptions) => setTimeout(afterMs, undefined, options),
    yield: () => setImmediate(),
  }
  return { setTimeout, setImmediate, setInterval: intervalBy(timers), scheduler }
}

/** Ticks that occur while the consumer is busy are queued. */
function intervalBy(timers: ProgramTimers) {
  const isAborted = (signal: AbortSignal | undefined): boolean => signal?.aborted === true
  return async function* setInterval(
    afterMs?: number,
    value?: unknown,
    options: WaitOptions = {},
  ): AsyncGenerator<unknown> {
    if (!areValid(options)) yield* real.setInterval(1, value, options)
    const { signal, ref } = options
    if (isAborted(signal)) throw abortError(signal!)
    let rounds = 0
    let resume: (() => void) | undefined
    const timer = timers.setInterval(() => {
      rounds++
      resume?.()
    }, afterMs)
    if (ref === false) timer.unref()
    const stop = (): void => {
      timers.clear(timer)
      resume?.()
    }
    signal?.addEventListener('abort', stop, { once: true })
    try {
      for (;;) {
        if (rounds === 0 && !isAborted(signal)) await new Promise<void>((resolve) => (resume = resolve))
        for (; rounds > 0; rounds--) yield value
        if (isAborted(signal)) throw abortError(signal!)
      }
    } finally {
      timers.clear(timer)
      signal?.removeEventListener('abort', stop)
    }
  }
}

/** Callers pass invalid options to Node's own function, which rejects them before it sets a timer. */
function areValid(options: unknown): boolean {
  if (typeof options !== 'object' || options === null) return false
  const { signal, ref } = options as { readonly signal?: unknown; readonly ref?: unknown }
  const isSignal = signal === undefined || (typeof signal === 'object' && signal !== null && 'aborted' in signal)
  return isSignal && (ref === undefined || typeof ref === 'boolean')
}

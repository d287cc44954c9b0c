import { createRequire } from 'node:module'

export const MOCHA_RUNNABLE = /[\\/]node_modules[\\/]mocha[\\/]lib[\\/]runnable\.[cm]?js$/

/** Besides its timer, mocha compares the duration of a finished test with its timeout. `file` matches the pattern above. */
export function leaveOutOfDurations(file: string, pausedMs: () => number): void {
  const loaded = createRequire(file)(file)
  const prototype: object | undefined = (loaded.Runnable ?? loaded.default ?? loaded).prototype
  if (prototype === undefined || Object.hasOwn(prototype, 'duration')) return
  // Tests and hooks run one after another, so each gets the pauses since the end of the previous one.
  let countedMs = pausedMs()
  const durationsMs = new WeakMap<object, number>()
  Object.defineProperty(prototype, 'duration', {
    get(): number | undefined {
      return durationsMs.get(this)
    },
    set(durationMs: number) {
      durationsMs.set(this, Math.max(0, Math.round(durationMs - (pausedMs() - countedMs))))
      countedMs = pausedMs()
    },
  })
}

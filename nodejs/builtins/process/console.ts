import { Console } from 'node:console'
import type { Outputs } from './process.ts'

/** Node's `Console`, writing to the trace. `console.time` uses the simulated clock. */
export function consoleOf(outputs: Outputs, now: () => number): Console {
  const own = new Console({ ...outputs, colorMode: false })
  const startTimes = new Map<string, number>()
  const logElapsed = (label: string, items: readonly unknown[]): void => {
    const since = startTimes.get(label)
    if (since !== undefined) own.log(`${label}: ${(now() - since).toFixed(3)}ms`, ...items)
  }
  return Object.assign(own, {
    Console,
    // These act only in a debugger.
    ...Object.fromEntries(['profile', 'profileEnd', 'timeStamp'].map((name) => [name, () => {}])),
    context: () => own,
    createTask: () => ({ run: (work: () => unknown) => work() }),
    time: (label = 'default') => void startTimes.set(label, now()),
    timeLog: (label = 'default', ...items: unknown[]) => logElapsed(label, items),
    timeEnd: (label = 'default') => {
      logElapsed(label, [])
      startTimes.delete(label)
    },
  })
}

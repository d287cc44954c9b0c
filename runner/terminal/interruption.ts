import { constants } from 'node:os'
import { wishes } from '../../runtime/host/wishes.ts'
import { ExitCode } from './exit-code.ts'

const SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM']
/** Shells report a process that a signal ended as this plus the signal's number. */
const SIGNAL_EXIT_BASE = 128

/** The first signal aborts the work, so that partial results can be printed. A second one exits the process. */
export function listenForInterruption(signals: readonly NodeJS.Signals[] = SIGNALS): AbortController {
  const controller = new AbortController()
  const isNewInterrupt = wishes()
  for (const signal of signals)
    process.on(signal, () => {
      if (!isNewInterrupt()) return
      if (controller.signal.aborted) process.exit(ExitCode.interrupted)
      controller.abort()
    })
  return controller
}

/**
 * While `work` runs, a signal ends the process with the code that a shell would report for it. Unlike the default
 * action, this runs the `exit` listeners, which remove unfinished files.
 */
export async function exitingOnSignals<Result>(work: () => Promise<Result>): Promise<Result> {
  const signals: readonly NodeJS.Signals[] = [...SIGNALS, 'SIGHUP']
  const exit = (signal: NodeJS.Signals): never => process.exit(SIGNAL_EXIT_BASE + constants.signals[signal])
  for (const signal of signals) process.on(signal, exit)
  try {
    return await work()
  } finally {
    for (const signal of signals) process.off(signal, exit)
  }
}

/** Makes signals end the process when it is PID 1 in a container, where the kernel ignores unhandled signals. */
export function endAsFirstProcess(): void {
  if (process.pid !== 1) return
  for (const signal of SIGNALS)
    process.on(signal, () => {
      // Leave it to the command if that has its own handler.
      if (process.listenerCount(signal) === 1) process.exit(ExitCode.interrupted)
    })
}

/** Resolves when the signal aborts. `until` removes the listener, after which the promise stays pending. */
export function aborted(signal: AbortSignal, until?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    signal.addEventListener('abort', () => resolve(), { once: true, ...(until && { signal: until }) })
  })
}

/** The task's result, or undefined if the signal aborts first. */
export async function unlessAborted<Result>(task: Promise<Result>, signal: AbortSignal): Promise<Result | undefined> {
  // The signal outlives many tasks, so each must remove its listener.
  const over = new AbortController()
  const end = new Promise<undefined>((resolve) => {
    if (signal.aborted) resolve(undefined)
    signal.addEventListener('abort', () => resolve(undefined), { once: true, signal: over.signal })
  })
  try {
    return await Promise.race([task, end])
  } finally {
    over.abort()
  }
}

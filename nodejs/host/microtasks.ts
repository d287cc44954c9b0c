import process from 'node:process'
import timers from 'node:timers'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { withoutDom } from './dom-environment.ts'

// Fake timers replace both the global function and the module's.
const { setImmediate } = timers

/**
 * Runs all pending ticks and microtasks, as Node does between callbacks. There is no public API for this, but
 * `_tickCallback` exists in every supported version.
 */
export function drainMicrotasks(): void {
  ;(runTicks ??= findTickCallback())()
}

let runTicks: (() => void) | undefined

function findTickCallback(): () => void {
  const { _tickCallback: tick } = process as { _tickCallback?: () => void }
  if (typeof tick !== 'function')
    throw new UsageError(
      'unsupported-node',
      `Node ${process.version} has no process._tickCallback, which Petrel needs to run programs. Use Node 26.`,
    )
  // With --pending-deprecation, `_tickCallback` is a wrapper that warns. Its prototype is the original function.
  const original = Object.getPrototypeOf(tick) as () => void
  return original.name === '' ? tick : original
}

/** Calls `work` outside any microtask. Runs with Node.js programs need this so that their microtasks can be drained. */
export async function outsidePromises<Result>(work: () => Result): Promise<Result> {
  return await new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(withoutDom(work))
      } catch (error) {
        reject(error as Error)
      }
    })
  })
}

export function isOutsidePromises(): boolean {
  let ran = false
  void Promise.resolve().then(() => (ran = true))
  drainMicrotasks()
  return ran
}

/**
 * Throws if called inside a microtask, where the queue cannot be drained and a program's promises would never settle.
 */
export function mustBeOutsidePromises(): void {
  if (isOutsidePromises()) return
  throw new UsageError(
    'inside-a-promise',
    'A run with Node.js programs was started inside an async function, where their promises cannot settle. ' +
      'Use simulate() or simulationTest() from petrel/vitest, or wrap the call: await outsidePromises(() => executeRun(…)).',
  )
}

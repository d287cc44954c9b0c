/** Tells the hub where the runner is, and keeps it between a test's body and its teardown while the hub checks. */
import { resolve as resolvePath } from 'node:path'
import { isConnected, keepAlive, send } from '../channel.ts'
import type { AnyFunction } from '../native.ts'
import { origins, state } from '../state.ts'

/** The names that the four runners have for the hooks before a test. */
const SET_UP_HOOKS = new Set(['before', 'beforeAll', 'beforeEach'])
const FINAL_HOOKS = new Set(['after', 'afterAll'])

const waitingTests = new Map<number, () => void>()
const poolsOfTests = new WeakSet<object>()
/** The number of running test bodies, which exceeds one with subtests or concurrent tests. */
let runningBodies = 0
let begunBodies = 0
let lastTestId = 0

/** Returns the number of the running test, not counting subtests. Returns undefined outside the body of a test. */
export function currentBody(): number | undefined {
  return runningBodies === 0 ? undefined : begunBodies
}

export function hookBegan(name: string, file: string | undefined): void {
  state.isAmongTests = runningBodies > 0 || !FINAL_HOOKS.has(name)
  if (runningBodies === 0) send({ type: 'test phase', phase: SET_UP_HOOKS.has(name) ? 'set-up' : 'none', file })
}

export function bodyBegan(file: string | undefined): void {
  state.isAmongTests = true
  if (runningBodies++ === 0) begunBodies++
  send({ type: 'test phase', phase: 'body', file })
}

/** Notes that the body of a test has ended. Returns a promise if the runner must wait. */
export function bodyEnded(): Promise<void> | undefined {
  runningBodies = Math.max(0, runningBodies - 1)
  state.isAmongTests = runningBodies > 0
  if (runningBodies === 0) send({ type: 'test phase', phase: 'none', file: undefined })
  return runPostponedChecks()
}

/** Returns a promise if the hub may have checks that wait for the end of the test. */
export function runPostponedChecks(): Promise<void> | undefined {
  const mayHaveChecks = state.hasNewRequests || waitingTests.size > 0
  state.hasNewRequests = false
  return mayHaveChecks && isConnected() ? waitForChecks(++lastTestId) : undefined
}

async function waitForChecks(test: number): Promise<void> {
  const checked = new Promise<void>((resolve) => waitingTests.set(test, resolve))
  send({ type: 'body ended', test })
  keepAlive(checked, true)
  await checked
  keepAlive(checked, false)
}

export function continueTest(test: number): void {
  waitingTests.get(test)?.()
  waitingTests.delete(test)
}

export async function runBody(file: string | undefined, body: () => unknown): Promise<unknown> {
  bodyBegan(file)
  try {
    return await body()
  } finally {
    await bodyEnded()
    // Vitest does not announce the afterEach hooks that follow.
    state.isAmongTests = true
  }
}

/** Wraps the callback with which a body ends. A test may call it twice, which its runner reports. */
export function endingBody(resume: AnyFunction): AnyFunction {
  let hasEnded = false
  return (...results) => {
    const checked = hasEnded ? undefined : bodyEnded()
    hasEnded = true
    return checked === undefined ? resume(...results) : void checked.then(() => resume(...results))
  }
}

export function testFailed(name: string): void {
  send({ type: 'test failed', name })
}

export function fileEnded(file: string, hasPassed: boolean): void {
  send({ type: 'file ended', file, hasPassed })
}

export function isSkippedFile(file: string | undefined): boolean {
  if (file === undefined) return false
  return state.skippedFiles.includes(file) || state.onlyFiles?.includes(resolvePath(file)) === false
}

export function poolCreated(pool: object): void {
  if (runningBodies > 0) poolsOfTests.add(pool)
}

/**
 * Notes whether the current request uses a pool that outlives its test. A pool connects on demand, so the age of a
 * connection does not show that its pool outlives the test.
 */
export function poolUsed(pool: object): void {
  const origin = origins.getStore()
  if (origin !== undefined && runningBodies > 0) origin.usesLastingPool = !poolsOfTests.has(pool)
}

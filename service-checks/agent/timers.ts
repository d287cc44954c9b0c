/** Stops the suite's timers while trials run, and runs the timers of a trial without waiting for them. */
import { createHook } from 'node:async_hooks'
import type { Frame } from './protocol.ts'
import { runAsJob } from './buffered-calls.ts'
import { isOwnFile, nearFrames } from './frames.ts'
import { leaveOutOfDurations, MOCHA_RUNNABLE } from './runners/mocha.ts'
import { currentBody } from './runners/test-phases.ts'
import * as native from './native.ts'
import { isBackground, isInTrial, type Origin, origins, state } from './state.ts'
import { suiteClock } from './suite-clock.ts'

/** The fields that Node has kept on its timers since version 11. */
interface Timeout extends NodeJS.Timeout {
  _onTimeout: native.AnyFunction
  _idleTimeout: number
  readonly _idleStart: number
  readonly _timerArgs: native.Arguments | undefined
  _repeat: number | null
  readonly _destroyed: boolean
}

interface TrackedTimer {
  readonly timer: Timeout
  readonly callback: native.AnyFunction
  readonly origin: Origin | undefined
  readonly frame: Frame
}

/** A shorter timer paces work, and a longer one may be the timeout of a test. */
const MIN_TIMEOUT_MS = 500
/**
 * A pause restarts a timeout until it has run for this many times its length outside pauses. The excess covers the cost of
 * relaying. Without a limit, a test that polls would keep the very timer from firing that it waits for.
 */
const MAX_STRETCH = 2
/** Keeps a timer that is almost due from spinning while the suite's clock stands still. */
const MIN_WAIT_MS = 10
/** A test may be waiting for a shorter timeout, if that keeps the process alive. */
const MIN_JOB_DELAY_MS = 30_000
const TIMER_MODULE = /^node:(?:internal\/)?(?:timers|async_hooks)/
/** These read the clock before they run a job, so firing their timers early would show nothing. */
const SCHEDULER =
  /[\\/]node_modules[\\/](cron|croner|node-cron|long-timeout|toad-scheduler|pg-boss|graphile-worker|agenda|@nestjs[\\/]schedule)[\\/]/
/** Finished timers are dropped when this many more have been set. */
const SWEEP_INTERVAL = 1000

const known = new WeakSet<object>()
let tracked: TrackedTimer[] = []
let totalPausedMs = 0
let pausedSinceMs: number | undefined

export function watchTimers(): void {
  createHook({
    init: (_id, type, _trigger, resource) => {
      if (type === 'Timeout' && !known.has(resource)) adopt(resource as Timeout)
    },
  }).enable()
}

export function setPaused(isPaused: boolean): void {
  suiteClock.setPaused(isPaused)
  totalPausedMs = pausedMs()
  pausedSinceMs = isPaused ? native.nowMs() : undefined
}

export function pausedMs(): number {
  return totalPausedMs + (pausedSinceMs === undefined ? 0 : native.nowMs() - pausedSinceMs)
}

function callerOfTimer(): Frame | undefined {
  return nearFrames().find(({ file }) => !TIMER_MODULE.test(file))
}

function adopt(timer: Timeout): void {
  const { _onTimeout: callback, _idleTimeout: delayMs, _repeat: repeatMs } = timer
  known.add(timer)
  if (typeof callback !== 'function') return
  const origin = origins.getStore()
  const mayBeJob = state.callsInBackground && isBackground(origin)
  const needsFrame = origin !== undefined || repeatMs !== null || delayMs >= MIN_TIMEOUT_MS
  const frame = needsFrame || mayBeJob ? callerOfTimer() : undefined
  const isOwn = frame !== undefined && isOwnFile(frame.file)
  if (needsFrame && frame !== undefined && (isOwn || SCHEDULER.test(frame.file)))
    if (tracked.push({ timer, callback, origin, frame }) % SWEEP_INTERVAL === 0) pending()
  if (frame !== undefined && MOCHA_RUNNABLE.test(frame.file)) leaveOutOfDurations(frame.file, pausedMs)
  if (state.isChecking) return
  if (repeatMs !== null) return keepIntervalToSuiteClock(timer)

  const fire = mayBeJob && isOwn ? keepTimeoutToSuiteClock(timer) : callback
  const mayBeTimeout = delayMs >= MIN_TIMEOUT_MS && !(isOwn && origin !== undefined)
  let pausedBeforeMs = pausedMs()
  let unpausedMs = 0
  let restartedAtMs: number | undefined
  timer._onTimeout = (...parameters) => {
    const interruptionMs = Math.min(delayMs, pausedMs() - pausedBeforeMs)
    pausedBeforeMs = pausedMs()
    // Its owner may have refreshed it too, as a socket does whenever it is active.
    if (timer._idleStart !== restartedAtMs) unpausedMs = 0
    unpausedMs += delayMs - interruptionMs
    const isPostponed = mayBeTimeout && interruptionMs > 0 && unpausedMs < MAX_STRETCH * delayMs
    if (!state.isChecking && !isPostponed) fire.apply(timer, parameters)
    else restartedAtMs = timer.refresh()._idleStart
  }
}

/**
 * An interval may call a provider, so it must not fire more often because Petrel makes the suite last longer. A short one
 * may instead pace the work that Petrel is waiting for, and keeps real time unless the process makes such calls.
 */
function keepIntervalToSuiteClock(interval: Timeout): void {
  const { _onTimeout: callback, _idleTimeout: periodMs } = interval
  // A test's own interval polls for a result.
  const isJob = currentBody() === undefined
  let dueMs = suiteClock.nowMs() + periodMs
  interval._onTimeout = (...parameters) => {
    const keepsRealTime = periodMs < MIN_TIMEOUT_MS && !state.callsInBackground
    const waitMs = keepsRealTime ? undefined : waitUntil(dueMs)
    interval._repeat = waitMs ?? periodMs
    if (state.isChecking || waitMs !== undefined) return
    dueMs = suiteClock.nowMs() + periodMs
    if (isJob) runAsJob(() => callback.apply(interval, parameters))
    else callback.apply(interval, parameters)
  }
}

/** The same for a job that sets a new timeout after each turn. Returns the callback. */
function keepTimeoutToSuiteClock(timer: Timeout): native.AnyFunction {
  const { _onTimeout: callback, _idleTimeout: delayMs } = timer
  const dueMs = suiteClock.nowMs() + delayMs
  return (...parameters) => {
    const waitMs = waitUntil(dueMs)
    if (waitMs === undefined) return callback.apply(timer, parameters)
    timer._idleTimeout = waitMs
    timer.refresh()._idleTimeout = delayMs
    return undefined
  }
}

/** Undefined if the suite's clock has reached that time. */
function waitUntil(dueMs: number): number | undefined {
  const leftMs = Math.floor(dueMs - suiteClock.nowMs())
  return leftMs <= 0 ? undefined : Math.max(leftMs, MIN_WAIT_MS)
}

function pending(): readonly TrackedTimer[] {
  return (tracked = tracked.filter(({ timer }) => !timer._destroyed))
}

/** The timers of the current trial or, outside a check, of the requests whose responses are held. */
function ofCurrentRequests(): readonly Timeout[] {
  const isCurrent = ({ origin }: TrackedTimer): boolean =>
    origin?.isOver === false && origin.isTrial === state.isChecking
  return pending()
    .filter(isCurrent)
    .map(({ timer }) => timer)
}

function nextTimer(): Timeout | undefined {
  return ofCurrentRequests()
    .filter((timer) => timer._repeat === null)
    .sort((a, b) => a._idleTimeout - b._idleTimeout)[0]
}

export function nextTimerMs(): number | undefined {
  return nextTimer()?._idleTimeout
}

export function leftTimerMs(): number | undefined {
  const left = pending().filter(({ origin, timer }) => origin?.isTrial === false && timer._repeat === null)
  return left.length === 0 ? undefined : Math.min(...left.map(({ timer }) => timer._idleTimeout))
}

export async function runNextTimer(): Promise<void> {
  const timer = nextTimer()
  if (timer === undefined) return
  timer._idleTimeout = 1
  timer.refresh()
  // Timers of equal length fire in their order.
  await new Promise((resolve) => native.setTimeout(resolve, 1))
}

export function cancelTrialTimers(): void {
  for (const timer of ofCurrentRequests()) native.clearTimeout(timer)
}

function isOwnInterval({ timer, frame }: TrackedTimer): boolean {
  return timer._repeat !== null && isOwnFile(frame.file)
}

/** A sleep passes the `resolve` of its promise, which has no source text, and calling that would end the sleep. */
function isDelayedJob({ timer, frame, callback }: TrackedTimer): boolean {
  const isSleep = callback.name === '' && String(callback).includes('[native code]')
  return isOwnFile(frame.file) && !isSleep && (!timer.hasRef() || timer._idleTimeout >= MIN_JOB_DELAY_MS)
}

export function runIntervals(): void {
  const intervals = pending().filter(isOwnInterval)
  for (const { timer, callback } of intervals) native.nextTick(() => callback.apply(timer, timer._timerArgs ?? []))
}

export interface BackgroundTimer {
  readonly frame: Frame
  /** The package that has set the timer. Undefined if the application has set it. */
  readonly scheduler: string | undefined
  /** Runs the timer's callback once more. Undefined if that would disturb the suite. */
  readonly run: (() => unknown) | undefined
}

/** The application's intervals, and the timers that no request has set. */
export function listBackgroundTimers(): readonly BackgroundTimer[] {
  const background = pending().filter((one) => one.origin === undefined || isOwnInterval(one))
  return background.map((one) => {
    const { timer, callback, frame } = one
    const run = (): unknown => {
      // A job that sets its next timeout forgets this one, which must then not keep the process alive.
      if (timer._repeat === null) timer.unref()
      return callback.apply(timer, timer._timerArgs ?? [])
    }
    return {
      frame,
      scheduler: SCHEDULER.exec(frame.file)?.[1],
      run: isOwnInterval(one) || isDelayedJob(one) ? run : undefined,
    }
  })
}

/** A test that advances its fake timers later would run the work of a trial on its own data. Returns the undoing. */
export function bypassFakeTimers(): () => void {
  const { realm } = state
  if (realm.setTimeout === native.setTimeout) return () => {}
  const setters = [native.setTimeout, native.setInterval].map((real) =>
    native.intercept(realm, real.name, (proceed, parameters) =>
      isInTrial() && isOwnFile(callerOfTimer()?.file ?? '') ? Reflect.apply(real, undefined, parameters) : proceed(),
    ),
  )
  const clearers = ['clearTimeout', 'clearInterval'].map((name) =>
    native.intercept(realm, name, (proceed, [timer]) => (known.has(timer) ? native.clearTimeout(timer) : proceed())),
  )
  return () => [...setters, ...clearers].forEach((undo) => undo())
}

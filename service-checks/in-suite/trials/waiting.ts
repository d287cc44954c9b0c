/** Decides from what a process does, and not from how long it takes, when it has nothing more to do. */
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import type { Link } from '../hub/link.ts'
import type { SuiteProcess } from '../hub/suite-process.ts'
import type { AgentStatus } from '../../agent/protocol.ts'

export interface Rest extends AgentStatus {
  /** True if a statement waits for a lock. */
  readonly isBlocked: boolean
  /** How long nothing has been sent, and how much CPU time the process has used meanwhile. */
  readonly idleMs: number
  readonly idleCpuMs: number
}

/**
 * The delay before the first poll for locks. No server says by itself that a statement waits for a lock, so it is asked
 * once a usual statement would have ended.
 */
const FIRST_POLL_MS = 2
const MAX_POLL_MS = 120
/** Outlasts the timeouts of common pools and clients, even on a busy machine. */
const LIMIT_MS = 20_000

/** Resolves with true if `work` settles within that time. */
export function settlesWithin(work: Promise<unknown>, limitMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, limitMs, false)
    void Promise.allSettled([work]).then(() => {
      clearTimeout(timer)
      return resolve(true)
    })
  })
}

/** Waits until `work` has settled, or its statement waits for another client. */
export async function untilDoneOrBlocked(work: Promise<unknown>, { relay }: Link): Promise<void> {
  for (let pollMs = FIRST_POLL_MS; !(await settlesWithin(work, pollMs)); pollMs = Math.min(2 * pollMs, MAX_POLL_MS))
    if (await relay!.isBlocked()) return
}

export interface Wait {
  /** Ends the wait at once. */
  readonly until?: Promise<unknown>
  /** A patient wait ends only on `until`, or after a long silence. */
  readonly isPatient?: boolean
  /** Is asked whenever the process has nothing to do. */
  readonly isEnough: (rest: Rest) => boolean
  /** Ends the wait for a process that would never come to rest. */
  readonly isSpinning?: () => boolean
  /** The connection whose step is held. */
  readonly held: () => Link | undefined
}

/**
 * Waits until the process is at rest. Returns undefined if `until` or `isSpinning` has ended the wait. Throws if the
 * process never comes to rest.
 */
export async function waitFor(process: SuiteProcess, wait: Wait): Promise<Rest | undefined> {
  const { until, isPatient, isEnough, isSpinning, held } = wait
  const dueMs = performance.now() + LIMIT_MS
  const ending = until ?? new Promise(() => {})
  let since: { readonly activity: number; readonly atMs: number; readonly cpuMs: number } | undefined
  const firstPollMs = isPatient === true ? MAX_POLL_MS : FIRST_POLL_MS
  let pollMs = firstPollMs
  let isSilent = until === undefined
  while (performance.now() < dueMs) {
    const { activity } = process
    const status = isSilent ? await askIfAtRest(process, held) : undefined
    if (status !== undefined) {
      if (since?.activity !== activity) since = { activity, atMs: performance.now(), cpuMs: status.cpuMs }
      const rest = { ...status, idleMs: performance.now() - since.atMs, idleCpuMs: status.cpuMs - since.cpuMs }
      if (isEnough(rest)) return rest
    }
    if (isSpinning?.() === true) return undefined
    if (await settlesWithin(ending, pollMs)) return undefined
    isSilent = process.activity === activity
    pollMs = isSilent ? Math.min(2 * pollMs, MAX_POLL_MS) : firstPollMs
  }
  throw new Obstructed('hang')
}

/** Returns undefined if the process or one of its statements is still working. */
async function askIfAtRest(
  process: SuiteProcess,
  held: Wait['held'],
): Promise<Omit<Rest, 'idleMs' | 'idleCpuMs'> | undefined> {
  const { activity } = process
  const status = await process.call('status')
  if (process.activity !== activity || status.isConnecting) return undefined
  const busy = process.busyLinks.filter((link) => link !== held())
  const blocked = await Promise.all(busy.map(({ relay }) => relay?.isBlocked()))
  if (process.activity !== activity || !blocked.every(Boolean)) return undefined
  return { ...status, isBlocked: busy.length > 0 }
}

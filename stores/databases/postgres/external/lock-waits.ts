/** Finds out which backends wait for each other, and keeps the operating system from choosing among them. */
import { LOCK_TYPES } from '../reports.ts'
import type { Backend } from './backend.ts'
import { integers } from './client-socket.ts'
import type { Progress, Runner } from './runner.ts'

/** Most statements are answered sooner. These times affect only the speed of a run. */
const FIRST_POLL_MS = 2
const UNCONTENDED_POLL_MS = 20
const MAX_POLL_MS = 100

function waitsQuery(runners: readonly Runner[]): string {
  return `SELECT array_to_string(pg_blocking_pids(p) || pg_safe_snapshot_blocking_pids(p), ' '), locktype,
      concat_ws(' ', transactionid, virtualxid, relation, page, tuple, classid, objid), pg_safe_snapshot_blocking_pids(p) <> '{}'
    FROM unnest('{${runners.map(({ backend }) => backend.pid).join()}}'::int[]) WITH ORDINALITY asked(p, n)
    LEFT JOIN pg_locks ON pid = p AND NOT granted ORDER BY n`
}

function noteWait(runner: Runner, blockers: readonly Runner[], type: string, target: string, nowUs: number): void {
  const known = [runner.wait, runner.earlierWait].find((wait) => wait?.type === type && wait.target === target)
  runner.wait = known ?? { type, target, blockers, sinceUs: nowUs, hasLookedForDeadlock: false }
  runner.wait.blockers = blockers
  if (known === undefined)
    runner.socket.emit('blocked', integers(blockers.map(({ socket }) => socket.id)), LOCK_TYPES.indexOf(type))
}

/** Waits until each backend has answered, sleeps, or waits for another. Returns one that is still computing after `limitMs`. */
export async function comeToRest(
  runners: readonly Runner[],
  control: Backend,
  progress: Progress,
  nowUs: number,
  limitMs: number,
): Promise<Runner | undefined> {
  const deadlineMs = performance.now() + limitMs
  const mayHoldLocks = runners.filter(
    ({ backend, isMidBatch }) => backend.isBusy || backend.status !== 'idle' || isMidBatch,
  )
  let pollMs = mayHoldLocks.length > 1 ? FIRST_POLL_MS : UNCONTENDED_POLL_MS
  let computing = runners.filter(({ wait }) => wait === undefined)
  let previous = ''
  for (;;) {
    if (computing.some(({ isActive }) => isActive) && !(await progress.within(pollMs)))
      pollMs = Math.min(MAX_POLL_MS, 2 * pollMs)
    const active = runners.filter(({ isActive }) => isActive)
    if (active.length === 0) return undefined
    const rows = await control.query(waitsQuery(active))
    // The parts of the answer are read at different instants. So a wait needs both a lock and a holder, and several must repeat.
    const blockers = rows.map(([pids, type, , awaitsSnapshot]) =>
      type === '' && awaitsSnapshot !== 't'
        ? []
        : runners.filter(({ backend }) => pids!.split(' ').includes(String(backend.pid))),
    )
    computing = active.filter((_, at) => blockers[at]!.length === 0)
    if (computing.length === 0 && (active.length === 1 || previous === JSON.stringify(rows))) {
      for (const [at, [, type, target]] of rows.entries()) noteWait(active[at]!, blockers[at]!, type!, target!, nowUs)
      return undefined
    }
    previous = JSON.stringify(rows)
    const endless = computing.find(({ isActive }) => isActive)
    if (endless !== undefined && performance.now() > deadlineMs) return endless
  }
}

/** The waiters that one commit would wake together with another, so that they would race in real time. The latest is first. */
export function rivalWaiters(runners: readonly Runner[]): readonly Runner[] {
  const waiters = runners.filter(({ wait, backend }) => wait !== undefined && backend.isBusy)
  const wakesWith = ({ wait }: Runner, other: Runner): boolean =>
    // The first waiter for a row holds its tuple lock, and releases it while it is still running.
    (wait!.type === 'tuple' && wait!.blockers.includes(other)) ||
    other.wait!.blockers.some((blocker) => wait!.blockers.includes(blocker))
  return waiters
    .filter((one) => one.wait!.type !== 'advisory' && waiters.some((other) => other !== one && wakesWith(one, other)))
    .sort((a, b) => b.requestNumber - a.requestNumber)
}

export function isDeadlocked(runner: Runner): boolean {
  const reached = new Set(runner.wait?.blockers)
  for (const { wait } of reached) for (const blocker of wait?.blockers ?? []) reached.add(blocker)
  return reached.has(runner)
}

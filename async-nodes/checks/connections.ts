/** Compares how a client uses the network after the faults with how its role uses it without faults. */
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Usage } from '../run/connection-log.ts'
import type { Finding } from './finding.ts'

export type Symptom = 'loops' | 'leaks' | 'disconnected' | 'silent'

/** The period over which attempts are counted. It is twice a common cap on the delay between reconnects. */
export const PERIOD_MS = 60_000
/** Jitter and a different state change the rate of a correct poller, but not by this factor. */
const LOOP_FACTOR = 3
/** Fewer attempts than this in a period are neither a loop nor polling. */
const MIN_REPEATS = 3
/** One late request may be a retry. A second one is polling. */
export const MIN_POLLS = 2
/** Jitter stretches a delay by less than this. */
export const JITTER_FACTOR = 1.5
/** A client that polls more often than this does not wait between its requests. */
const MIN_POLL_INTERVAL_MS = 200

/** `usual` has the usage of each node of the role, over a period of the same length without faults. */
export function findSymptom(usage: Usage, usual: readonly Usage[], periodMs: Millis): Symptom | undefined {
  if (usual.length === 0) return undefined
  const polls = hasFallenBack(usage, usual) ? countPatientPolls(usage, periodMs) : 0
  if (isLoop(usage.attempts - polls, maxOf(usual, 'attempts'))) return 'loops'
  return findLastingSymptom(usage, usual)
}

export function isLoop(attempts: number, usualAttempts: number): boolean {
  return attempts >= LOOP_FACTOR * usualAttempts + MIN_REPEATS
}

/** The symptoms that show at a single point in time. */
export function findLastingSymptom(usage: Usage, usual: readonly Usage[]): Symptom | undefined {
  if (usual.length === 0) return undefined
  if (usage.parallel > Math.max(1, maxOf(usual, 'parallel'))) return 'leaks'
  // A client that renews its connection periodically can be between two of them.
  const isRenewing = usage.attempts > 0 && maxOf(usual, 'attempts') > 0
  const isAway = usage.standing === 0 && !isRenewing && !hasFallenBack(usage, usual)
  if (isAway && usual.every(({ standing }) => standing > 0)) return 'disconnected'
  const usuallyPolls = usual.every(({ attempts }) => attempts >= MIN_REPEATS)
  return usuallyPolls && usage.open === 0 && usage.attempts === 0 ? 'silent' : undefined
}

/** Whether the client polls successfully in place of a standing connection that it has lost. */
export function hasFallenBack({ standing, polls }: Usage, usual: readonly Usage[]): boolean {
  return polls >= MIN_POLLS && usual.every((one) => standing < one.standing)
}

export function countPatientPolls({ polls }: Usage, periodMs: Millis): number {
  return Math.min(polls, periodMs / MIN_POLL_INTERVAL_MS)
}

/** Whether the attempts of a short period could be part of a loop, so that the run must continue. */
export function mayBeLooping(attempts: number, periodMs: Millis, usual: readonly Usage[]): boolean {
  const expected = (maxOf(usual, 'attempts') * periodMs) / PERIOD_MS
  return attempts > Math.ceil(LOOP_FACTOR * expected)
}

export function describeSymptom(
  symptom: Symptom,
  node: NodeId,
  usage: Usage,
  usual: readonly Usage[],
  periodMs: Millis,
): Finding {
  const attempts = `${usage.attempts} connections or requests in the last ${Math.round(periodMs / 1000)} s, and ${maxOf(usual, 'attempts')} without faults`
  const summaries: Readonly<Record<Symptom, string>> = {
    loops: `${node} keeps reconnecting or retrying: ${attempts}`,
    leaks: `${node} keeps ${usage.parallel} connections open to one address, and ${maxOf(usual, 'parallel')} without faults`,
    disconnected: `${node} has no connection and does not reconnect, although it stays connected without faults`,
    silent: `${node} has stopped polling: ${attempts}`,
  }
  const finding: Finding = { shape: symptom, summary: summaries[symptom], nodes: [node] }
  if (symptom !== 'disconnected') return finding
  return { ...finding, because: ['If its actions should leave it without one, it leaks a connection without faults.'] }
}

function maxOf(usages: readonly Usage[], field: keyof Usage): number {
  return Math.max(0, ...usages.map((usage) => usage[field]))
}

import type { Millis } from '../../sim/machine/machine.ts'

/**
 * Failure detection with gossiped heartbeats (A Gossip-Style Failure Detection Service, van Renesse, Minsky and Hayden,
 * 1998; On Scalable and Efficient Distributed Failure Detectors, Gupta, Chandra and Goldszmidt, PODC 2001). A member is
 * suspected if no new heartbeat has arrived for too long. Suspicion is local, ends with the next heartbeat, and does
 * not change membership.
 */
export interface Heartbeats {
  /** The local time at which each member's latest heartbeat arrived. */
  readonly heardMs: Map<string, Millis>
}

export function newHeartbeats(): Heartbeats {
  return { heardMs: new Map() }
}

/** Records a new heartbeat, whether it came directly or through another node. */
export function heard(heartbeats: Heartbeats, member: string, nowMs: Millis): void {
  heartbeats.heardMs.set(member, nowMs)
}

/** Starts tracking a member, unless it is already tracked. */
export function expectToHear(heartbeats: Heartbeats, member: string, nowMs: Millis): void {
  if (!heartbeats.heardMs.has(member)) heartbeats.heardMs.set(member, nowMs)
}

export function forget(heartbeats: Heartbeats, member: string): void {
  heartbeats.heardMs.delete(member)
}

/** Whether the member is untracked or has had no new heartbeat for more than `afterMs`. */
export function isSuspected(heartbeats: Heartbeats, member: string, nowMs: Millis, afterMs: Millis): boolean {
  const heardMs = heartbeats.heardMs.get(member)
  return heardMs === undefined || nowMs - heardMs > afterMs
}

/** Suspects a member until its next heartbeat, for example after a request timed out. */
export function suspect(heartbeats: Heartbeats, member: string): void {
  heartbeats.heardMs.set(member, -Infinity)
}

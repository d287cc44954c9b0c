import type { AdjustablePlan, PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { FINAL_READS_AFTER_MS } from './handover-races.ts'

/** The share of the plans that is replaced. Clients notice a failed handover only if each key has one replica. */
const AIMED_SHARE = { oneReplica: 0.8, several: 0.2 }
/** Enough for the removed node to hold some. */
const KEYS = 24
/** The ring has formed by then, and the writes have ended by the time of the crash. */
const WRITES_AT_MS = 1_500
const CRASH_AT_MS = 3_000
/** A node can be removed only once it is suspected. */
const REMOVAL_AT_MS = 4_500
const RESTARTS_AT_MS = [5_200, 6_500] as const
const RESTART_SHARE = 0.7
const RESTART_MS = 100
const RETURN_AT_MS = 7_000

/**
 * Replaces some plans that have crashes. An operator removes a crashed node as dead, other nodes restart, and the node
 * returns. In the end a client reads every key, whose only copy may have been on that node. It needs the scenario's
 * default duration.
 */
export function withRemovedNode(
  plan: AdjustablePlan,
  seed: number,
  servers: readonly NodeId[],
  replicas: number,
): AdjustablePlan {
  const random = independentStream(seed, 'removed node')
  const share = replicas === 1 ? AIMED_SHARE.oneReplica : AIMED_SHARE.several
  if (!plan.faults.some(({ kind }) => kind === 'kill') || !random.chance(share)) return plan
  const removed = random.pick(servers.slice(1))
  const keys = Array.from({ length: KEYS }, (_, index) => `kept ${index + 1}`)
  const readAtMs = plan.calmAtMs + FINAL_READS_AFTER_MS
  const operations: readonly Omit<PlannedOperation, 'id'>[] = [
    ...keys.map((key) => ({
      client: 0,
      atMs: WRITES_AT_MS,
      input: { action: 'put', key, value: key, isBlind: false },
    })),
    { client: 1, atMs: REMOVAL_AT_MS, input: { action: 'remove', node: removed } },
    ...keys.map((key) => ({
      client: 2,
      atMs: readAtMs,
      input: { action: 'get', key, via: servers[0]!, isAfterReturn: true },
    })),
  ]
  const restarts = servers
    .filter((node) => node !== removed && random.chance(RESTART_SHARE))
    .map((node) => ({ node, atMs: random.integer(...RESTARTS_AT_MS), restartAfterMs: RESTART_MS }))
  const crashes = [{ node: removed, atMs: CRASH_AT_MS, restartAfterMs: RETURN_AT_MS - CRASH_AT_MS }, ...restarts]
  return {
    ...plan,
    operations: operations.map((operation, id) => ({ ...operation, id })),
    faults: crashes
      .sort((one, other) => one.atMs - other.atMs)
      .map((crash, index): Fault => ({ ...crash, id: index + 1, kind: 'kill' })),
  }
}

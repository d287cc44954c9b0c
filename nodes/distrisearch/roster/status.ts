import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { isSuspected } from '../../failure-detection/heartbeats.ts'
import type { ServiceStatus } from '../control/registry.ts'
import type { SearchNode } from '../state/search-node.ts'
import { expectArrivals, noteArrival, silenceMs, type Memory } from '../../phi-accrual/phi-accrual.ts'

/** A node counts as down after this multiple of `suspectAfterMs`. */
const DOWN_AFTER = 3
/** The suspicion level that a member must also have reached. Cassandra and Akka default to it. */
const PHI_THRESHOLD = 8

/** Derives a node's status from the gossiped heartbeats. Returns null if it has left the ring. */
export function statusOf(node: SearchNode, name: NodeId): ServiceStatus | null {
  const { state, ctx, dht } = node
  const { history, heartbeats, identity } = state.storage
  const { suspectAfterMs } = dht.options
  const member = [...history.members.values(), ...history.leavers.values()].find(({ uri }) => uri === name)
  if (member === undefined) return null
  if (member.id === identity.id || !isSuspected(heartbeats, member.id, ctx.now, suspectAfterMs)) return 'HEALTHY'
  return isSuspected(heartbeats, member.id, ctx.now, downAfterMs(node, member.id)) ? 'DOWN' : 'DEGRADED'
}

/** The time since a node's last heartbeat, or 0 if unknown. */
export function silentMsOf({ state, ctx }: SearchNode, name: NodeId): Millis {
  const { history, heartbeats } = state.storage
  const member = Array.from(history.members.values()).find(({ uri }) => uri === name)
  const heardMs = member === undefined ? undefined : heartbeats.heardMs.get(member.id)
  return heardMs === undefined || heardMs === -Infinity ? 0 : ctx.now - heardMs
}

/** The silence after which a member counts as down: the fixed timeout, or longer if φ has not reached its threshold. */
function downAfterMs(node: SearchNode, member: string): Millis {
  const fixedMs = DOWN_AFTER * node.dht.options.suspectAfterMs
  const arrivals = node.state.arrivals.get(member)
  return arrivals === undefined ? fixedMs : Math.max(fixedMs, silenceMs(arrivals, PHI_THRESHOLD, memoryOf(node)))
}

/** Samples the ring's heartbeats. An interval that passed the fixed timeout was an outage, and is not learned from. */
export function recordArrivals(node: SearchNode): void {
  const { arrivals, storage } = node.state
  const { gossipEveryMs, suspectAfterMs } = node.dht.options
  for (const member of arrivals.keys()) if (!storage.heartbeats.heardMs.has(member)) arrivals.delete(member)
  for (const [member, heardMs] of storage.heartbeats.heardMs) {
    const known = arrivals.get(member)
    if (heardMs <= (known?.lastMs ?? -Infinity)) continue
    if (known === undefined) arrivals.set(member, expectArrivals(heardMs, gossipEveryMs))
    else noteArrival(known, heardMs, memoryOf(node), heardMs - known.lastMs < DOWN_AFTER * suspectAfterMs)
  }
}

function memoryOf({ dht }: SearchNode): Memory {
  return { gaps: 100, leastDeviationMs: dht.options.gossipEveryMs / 10 }
}

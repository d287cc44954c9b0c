/** The readiness and the gauges of a `dht-kv` node. */
import type { NodeId } from '../../sim/machine/machine.ts'
import type { DhtParameters } from '../deployments/dht-kv.ts'
import { countStrays } from '../dht/state/strays.ts'
import type { DhtState } from '../dht/state/state.ts'
import { isSuspected } from '../failure-detection/heartbeats.ts'
import type { Gauge } from '../system/system.ts'

export function findUnreachable(state: DhtState, { SUSPECT_AFTER }: DhtParameters): readonly NodeId[] {
  const { history, identity, severed, heartbeats, gossipedMs } = state
  const others = [...history.members.values()].filter(({ id }) => id !== identity.id)
  return others
    .filter(({ id, uri }) => severed.has(uri) || isSuspected(heartbeats, id, gossipedMs, SUSPECT_AFTER))
    .map(({ uri }) => uri)
}

function countReachable(state: DhtState, parameters: DhtParameters): number {
  return state.history.members.size - findUnreachable(state, parameters).length
}

export function whyNotReady(state: DhtState, parameters: DhtParameters): string | undefined {
  const { standing, history, quorums } = state
  if (standing !== 'member') return `the node is ${standing}`
  const needed = Math.min(history.members.size, Math.max(quorums.readQuorum, quorums.writeQuorum))
  return countReachable(state, parameters) < needed ? `fewer than ${needed} members are reachable` : undefined
}

export const gauges: Readonly<Record<string, Gauge<DhtParameters>>> = {
  petrel_dht_members: { help: 'Members of the ring', read: ({ history }: DhtState) => history.members.size },
  petrel_dht_reachable_members: { help: 'Members that respond, including this node', read: countReachable },
  petrel_dht_handover_keys: {
    help: 'Keys that this node has yet to hand over',
    read: countStrays,
  },
  petrel_dht_full: {
    help: '1 while the node is at its quota and refuses growth',
    read: ({ isFull }: DhtState) => Number(isFull),
  },
}

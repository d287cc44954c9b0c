import type { DhtState } from '../../nodes/dht/state/state.ts'
import { isSuspected } from '../../nodes/failure-detection/heartbeats.ts'
import { addGauges } from '../../runtime/host/metrics.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { DhtParameters } from './parameters.ts'

/** Readiness and gauges of a DHT node. */
export function dhtHealth({ SUSPECT_AFTER }: DhtParameters): PeerService {
  let host: ServiceHost
  const state = (): DhtState => host.state() as DhtState
  const countReachable = (): number => {
    const { history, identity, severed, heartbeats, gossipedMs } = state()
    return [...history.members.values()].filter(
      ({ id, uri }) =>
        id === identity.id || !(severed.has(uri) || isSuspected(heartbeats, id, gossipedMs, SUSPECT_AFTER)),
    ).length
  }
  return {
    ...passiveService,
    attach: (attached) => {
      host = attached
    },
    whyNotReady: () => {
      const { standing, history, quorums } = state()
      if (standing !== 'member') return `the node is ${standing}`
      const needed = Math.min(history.members.size, Math.max(quorums.readQuorum, quorums.writeQuorum))
      return countReachable() < needed ? `fewer than ${needed} members are reachable` : undefined
    },
    addMetrics: (registry) =>
      addGauges(registry, {
        petrel_dht_members: ['Members of the ring', () => state().history.members.size],
        petrel_dht_reachable_members: ['Members that respond, including this node', countReachable],
        petrel_dht_handover_keys: ['Keys that this node has yet to hand over', () => state().strays.size],
      }),
  }
}

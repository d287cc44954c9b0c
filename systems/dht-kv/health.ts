import type { DhtState } from '../../nodes/dht/state/state.ts'
import { isSuspected } from '../../nodes/failure-detection/heartbeats.ts'
import { addGauges } from '../../runtime/host/metrics.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { DhtParameters } from '../../nodes/deployments/dht-kv.ts'
import type { Log } from '../../runtime/log/log.ts'
import { describeSilent } from '../cluster/deadline.ts'
import type { Panel } from '../cluster/system/containers.ts'

/** How often a leaving node looks for members that hold it up. */
const CHECK_LEAVE_EVERY_MS = 1_000

/** Readiness and gauges of a DHT node. */
export function dhtHealth({ SUSPECT_AFTER }: DhtParameters, log: Log): PeerService {
  let host: ServiceHost
  const state = (): DhtState => host.state() as DhtState
  const findUnreachable = (): readonly string[] => {
    const { history, identity, severed, heartbeats, gossipedMs } = state()
    const others = [...history.members.values()].filter(({ id }) => id !== identity.id)
    return others
      .filter(({ id, uri }) => severed.has(uri) || isSuspected(heartbeats, id, gossipedMs, SUSPECT_AFTER))
      .map(({ uri }) => uri)
  }
  const countReachable = (): number => state().history.members.size - findUnreachable().length
  let timer: NodeJS.Timeout | undefined
  let lastSilent: string | undefined
  const explainSlowLeave = (): void => {
    const isLeaving = host.state() !== undefined && state().standing === 'leaving'
    const silent = isLeaving ? describeSilent(findUnreachable()) : undefined
    if (silent !== undefined && silent !== lastSilent)
      log.warn(
        {},
        `Waiting to leave: ${silent}. Start the missing members, or remove them with petrel client dht-kv remove`,
      )
    lastSilent = silent
  }
  return {
    ...passiveService,
    start: async () => {
      timer = setInterval(explainSlowLeave, CHECK_LEAVE_EVERY_MS).unref()
    },
    stop: async () => clearInterval(timer),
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

/** The dashboard of those gauges. */
export const DHT_PANELS: readonly Panel[] = [
  { title: 'Members', query: 'petrel_dht_members' },
  { title: 'Reachable members', query: 'petrel_dht_reachable_members' },
  { title: 'Keys to hand over', query: 'petrel_dht_handover_keys' },
]

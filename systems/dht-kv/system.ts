import type { DhtParameters } from '../../nodes/deployments/dht-kv.ts'
import { RING_LIMITS } from '../../nodes/deployments/ring.ts'
import { defineDhtKv, type DhtKvVariant } from '../../nodes/dht-kv/definition.ts'
import { replicasAsParameters } from '../../nodes/dht-kv/parameters.ts'
import { LEFT_RING } from '../../nodes/dht/membership/join-and-leave.ts'
import { JOURNAL_PATH } from '../../nodes/dht/state/persistence.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import type { SystemNode } from '../../nodes/system/system-node.ts'
import { edgeOf } from '../../runtime/http/routes-edge.ts'
import { parseNodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Panel } from '../cluster/system/containers.ts'
import { RingMembership } from '../ring/membership.ts'
import { ringMembers } from '../ring/ring-members.ts'
import type { NodeEdge, NodeEnvironment, OpenSystem } from '../ring/system.ts'
import { dhtClient } from './client.ts'
import { ringPage } from './page/document.ts'
import { slowLeaveWarnings } from './slow-leave.ts'

const ON_REAL_HOSTS: DhtKvVariant = { nameAt: parseNodeUrl, page: ringPage }
/** Makes the HTTP server's timeout longer than the DHT's own. */
const SLACK_MS = 5_000
/** A request can have many megabytes. */
const RECEIVE_REQUEST_MS = 60_000

const DHT_PANELS: readonly Panel[] = [
  { title: 'Members', query: 'petrel_dht_members' },
  { title: 'Reachable members', query: 'petrel_dht_reachable_members' },
  { title: 'Keys to hand over', query: 'petrel_dht_handover_keys' },
]

/** The DHT key-value store. Nodes and clients share one port. */
export const dhtKvSystem: OpenSystem<DhtParameters> = {
  name: 'dht-kv',
  definition: defineDhtKv(ON_REAL_HOSTS),
  membership: new RingMembership(),
  scheme: 'http',
  defaultClients: 0,
  membersIn: (state) => ringMembers(state as DhtState),
  journalPath: JOURNAL_PATH,
  client: dhtClient,
  http: dhtEdge,
  backupFiles: async () => ({
    entries: (await import('./backup.ts')).dhtEntries,
    disks: (await import('./restore.ts')).restoredDhtDisks,
  }),
  panels: DHT_PANELS,
  limits: RING_LIMITS,
  replicated: replicasAsParameters,
  replicasOf: ({ REPLICAS }) => REPLICAS,
  withBugs: async () => {
    const { dhtBugs, dhtNodeWithBug } = await import('../../nodes/dht/bugs/index.ts')
    return {
      ...dhtKvSystem,
      bugs: dhtBugs.map(({ id }) => id),
      definition: defineDhtKv({ ...ON_REAL_HOSTS, create: (options, bug) => dhtNodeWithBug({ ...options, bug }) }),
    }
  },
  headline: (event, detail) => {
    switch (event) {
      case 'is member':
        return 'is a member of the ring'
      case 'is leaving':
        return 'is leaving and handing over its data'
      case 'is gone':
        return 'has left the ring'
      case 'membership event':
        return `has heard of ${describeEvent(detail)}`
      case 'another ring':
        return describeOtherRing(detail)
      default:
        return undefined
    }
  },
  sentence: (event, detail) => {
    if (event === 'membership event') return `New event received: ${describeEvent(detail)}`
    if (event === 'another ring') return describeOtherRing(detail)
    if (event !== 'forwarding') return undefined
    const { request, key, to } = detail as { readonly request: string; readonly key: string; readonly to: string }
    return `Forwarding ${request.toLowerCase()} request ${JSON.stringify(key)} to ${to}`
  },
  hasJoined: (event) => event === 'is member' || event === 'is leaving',
  hasLeft: (reason) => reason === LEFT_RING,
}

function describeOtherRing(detail: unknown): string {
  const { at, keeps, here } = detail as { readonly at: string; readonly keeps: string; readonly here: string }
  return `stays apart from the ring of ${at}, which keeps ${keeps}; this one keeps ${here}`
}

function describeEvent(detail: unknown): string {
  const { type, name, uri } = detail as { readonly type: string; readonly name: string; readonly uri: string }
  return `${type} ${name} ${uri}`
}

function dhtEdge(parameters: DhtParameters, { log }: NodeEnvironment, member: SystemNode): NodeEdge {
  return {
    ...edgeOf(member.http()!),
    limits: { answerMs: 2 * parameters.REQUEST_TIMEOUT + SLACK_MS, requestMs: RECEIVE_REQUEST_MS },
    services: { leave: slowLeaveWarnings(parameters, log) },
  }
}

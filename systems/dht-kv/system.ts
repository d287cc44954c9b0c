import { LEFT_RING } from '../../nodes/dht/membership/join-and-leave.ts'
import { dhtNode } from '../../nodes/dht/node.ts'
import { DHT_KV_PROTOCOL, dhtKvOptions, type DhtParameters } from '../../nodes/deployments/dht-kv.ts'
import { RING_LIMITS } from '../../nodes/deployments/ring.ts'
import { type OpenSystem, ringInputOf } from '../ring/system.ts'
import { dhtHttp } from './http.ts'
import { defaultDhtParameters, dhtParametersSchema, replicasAsParameters } from './parameters.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { ringMembers } from '../ring/ring-members.ts'
import { JOURNAL_PATH } from '../../nodes/dht/state/persistence.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { DHT_PANELS, dhtHealth } from './health.ts'
import { dhtClient } from './client.ts'
import { RingMembership } from '../ring/membership.ts'
import { defineSystem } from '../../nodes/system/define-system.ts'
import type { System } from '../../nodes/system/system.ts'
import type { DhtOptions } from '../../nodes/dht/state/dht.ts'

/** The DHT key-value store. Nodes and clients share one port. */
export const dhtKvSystem: OpenSystem<DhtParameters> = {
  name: 'dht-kv',
  definition: define((options) => dhtNode(options)),
  membership: new RingMembership(),
  scheme: 'http',
  defaultClients: 0,
  membersIn: (state) => ringMembers(state as DhtState),
  journalPath: JOURNAL_PATH,
  client: dhtClient,
  http: (parameters, { log }) => ({ ...dhtHttp(parameters), services: { health: dhtHealth(parameters, log) } }),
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
      definition: define((options, bug) => dhtNodeWithBug({ ...options, bug })),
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

function define(create: (options: DhtOptions, bug?: string) => AnyMachine): System<DhtParameters> {
  return defineSystem({
    name: 'dht-kv',
    about: 'a Dynamo-style key-value store with dynamic membership',
    protocol: DHT_KV_PROTOCOL,
    parameters: dhtParametersSchema,
    defaultParameters: defaultDhtParameters,
    roles: { server: { count: 3, machine: (setup) => create(dhtKvOptions(ringInputOf(setup)), setup.bug) } },
  })
}

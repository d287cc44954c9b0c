import type { History } from '../../../checks/history.ts'
import { afterwards, always, type Property } from '../../../checks/property.ts'
import type { NodeSpec, ScenarioInput, Topology } from '../../../explore/scenario/scenario.ts'
import type { Lesson } from '../../../explore/session/lesson.ts'
import { describeInput, dhtClient, type DhtInput, type DhtOperation, type Wish } from '../../../nodes/dht/client.ts'
import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import type { DhtMessage } from '../../../nodes/dht/messages/messages.ts'
import type { TraceEvent } from '../../../sim/events/trace.ts'
import { asciiCase } from '../../../sim/protocols/decoder.ts'
import { dhtProtocol } from '../../../nodes/dht/messages/protocol.ts'
import { type DhtConfiguration, setupOf } from '../../../nodes/dht/node.ts'
import { dhtState } from '../../../nodes/dht/properties/dht-state.ts'
import { positionOf } from '../../../nodes/dht/state/items.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { replicasEqual } from '../../../nodes/dht/properties/liveness.ts'
import { noNeedlessMoves, onlyMissingSent } from '../../../nodes/dht/properties/waste.ts'
import { type LessonRun, names, oneRun } from './one-run.ts'
import { dhtNodeWithBug, plantDhtBug } from '../../../nodes/dht/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'

/** Lesson options for the bundled DHT. */
export interface DhtCluster extends LessonRun<Wish> {
  /** The number of initial members. The other servers may join. */
  readonly members: number
  /** Selects the members' positions on the ring. */
  readonly ring?: number
  /** The variants by name. The lesson starts with the first. */
  readonly variants: { readonly [name: string]: DhtConfiguration & BugOption }
  /** The keys that are stored initially. */
  readonly keys: readonly string[]
  /** The properties to check. */
  readonly properties: readonly (KnownProperty | Property)[]
  /** Returns the status text shown beside a server's name. */
  readonly shows: (server: DhtGlance) => string
}

/** A summary of a DHT server's state. */
export interface DhtGlance {
  readonly id: string
  /** Sorted alphabetically. */
  readonly keys: readonly string[]
  readonly readsAnswered: number
  /** The number of keys sent to other replicas during anti-entropy. */
  readonly keysSent: number
}

type KnownProperty = 'nothing is lost' | 'replicas are equal' | 'no key moves in vain' | 'only what is missing is sent'

const propertiesOf = ({ keys }: DhtCluster): Readonly<Record<KnownProperty, Property>> => ({
  'nothing is lost': nothingLost(keys),
  'replicas are equal': { ...replicasEqual, name: 'replicas are equal' },
  'no key moves in vain': noNeedlessMoves,
  'only what is missing is sent': onlyMissingSent,
})

/** Checked whenever all servers are up, not just at the end, so that the learner sees when a key is lost. */
const nothingLost = (keys: readonly string[]): Property =>
  always('nothing is lost', ({ nodes }) => {
    const servers = nodes.filter(({ role }) => role === 'server').map(dhtState)
    if (servers.includes(undefined)) return undefined
    const lost = keys.find((key) => servers.every((state) => !state!.items.has(positionOf(key))))
    return lost === undefined ? undefined : `no server has ${lost} any more`
  })

/** The fields of a lesson that its cluster provides. */
type DhtLesson = Required<Pick<Lesson, 'scenario' | 'plan' | 'nodeWords' | 'eventWords' | 'areWordsBeside'>>

/** Builds a lesson run with the bundled DHT's servers and clients. */
export function dhtCluster(cluster: DhtCluster): DhtLesson {
  const { variants, keys, ring = 0 } = cluster
  const servers = names('n', cluster.servers)
  const members = servers.slice(0, cluster.members)
  const known = propertiesOf(cluster)
  const [first] = Object.keys(variants)
  const topology = ({ settings, operations }: ScenarioInput): Topology => {
    const options = { ...quietOptions, seeds: members.slice(0, 1), ...variants[settings.bug ?? first!] }
    const { options: all, rules } = setupOf(...plantDhtBug(options))
    const contents = { keys, replicas: all.replicas, ringFrom: rules.ringOf }
    const disks = foundedDisks(members, all.tokens, ring, contents)
    const server = (id: string): NodeSpec => ({
      id,
      role: 'server',
      machine: () => dhtNodeWithBug({ ...options, joinsAtStart: disks.has(id) }),
      ...(disks.has(id) ? { disk: disks.get(id)! } : {}),
    })
    const client = (id: string, place: number): NodeSpec => {
      const own = operations.filter((operation) => operation.client === place) as unknown as readonly DhtOperation[]
      const machine = () => dhtClient({ servers: members, operations: own, serverTimeoutMs: 400, timeToRetryMs: 1_000 })
      return { id, role: 'client', machine }
    }
    return {
      protocol: dhtProtocol('datagram'),
      nodes: [...servers.map(server), ...names('c', settings.clients).map(client)],
    }
  }
  const properties = (): readonly Property[] =>
    cluster.properties.map((one) => (typeof one === 'string' ? known[one] : one))
  const nodeWords = (state: unknown, id: string): readonly string[] =>
    servers.includes(id) ? [cluster.shows(glanceAt(id, state as DhtState))] : []
  return { ...oneRun(cluster, first!, { topology, properties }), nodeWords, eventWords, areWordsBeside: true }
}

/** Keeps background traffic low, so that the lesson's events stand out. */
const quietOptions: DhtConfiguration & BugOption = {
  exitsWhenGone: false,
  tokens: 1,
  gossipEveryMs: 300,
  suspectAfterMs: 1_500,
  choresEveryMs: 200,
  repairEveryMs: 5_000,
}

/** Checks the running servers at the end of the run. The check returns an error message, or undefined. */
export function dhtAfterwards(
  name: string,
  check: (servers: readonly DhtGlance[], history: History<DhtInput>) => string | undefined,
): Property {
  return afterwards(name, (history, { nodes }) => {
    const servers = nodes.flatMap((node) => {
      const state = dhtState(node)
      return state === undefined ? [] : [glanceAt(node.id, state)]
    })
    const summary = check(servers, history as History<DhtInput>)
    return summary === undefined ? undefined : { summary }
  })
}

function glanceAt(id: string, { items, tally }: DhtState): DhtGlance {
  const keys = [...items.values()].map(({ key }) => key).sort()
  return { id, keys, readsAnswered: tally.readsAnswered, keysSent: tally.repaired }
}

/** Follows the keys, and leaves out gossip and acknowledgements. */
function eventWords({ kind, label, body, notes, message: number }: TraceEvent): string | undefined {
  if (kind === 'invoke') return describeInput(body as DhtInput)
  if (kind === 'return') return label
  const standing = notes.find(({ event }) => ['is member', 'is leaving', 'is removed'].includes(event))
  if (standing !== undefined && kind !== 'start') return standing.event
  const message = number === undefined ? undefined : (body as DhtMessage)
  switch (message?.type) {
    case 'Forward':
      return 'key' in message.request ? `${asciiCase(message.request.type, 'lower')} ${message.request.key}` : undefined
    case 'Store':
      return `store ${message.item.key}`
    case 'Compare':
      return message.parts.every(({ part }) => 'digest' in part) ? 'compare hashes' : 'compare keys'
    case 'Pulled':
    case 'Handover': {
      const keys = message.items.map(({ key }) => key)
      return keys.length === 0 ? undefined : `copy ${keys.length > 2 ? `${keys.length} keys` : keys.join(', ')}`
    }
    default:
      return undefined
  }
}

import { bounded } from '../explore/scenario/bounded.ts'
import type {
  AdjustablePlan,
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { DHT_PARAMETERS, dhtKvOptions } from '../nodes/deployments/dht-kv.ts'
import { DEFAULT_TOKENS, majorityQuorums, RING_LIMITS, ringPeers } from '../nodes/deployments/ring.ts'
import { scaleTime } from '../nodes/deployments/scale-time.ts'
import { defineDhtKv, type DhtKvPlan } from '../nodes/dht-kv/definition.ts'
import { dhtBugs, dhtNodeWithBug } from '../nodes/dht/bugs/index.ts'
import { dhtClient, type DhtOperation, type Wish } from '../nodes/dht/client.ts'
import { defaultDhtOptions, type DhtOptions } from '../nodes/dht/state/dht.ts'
import { foundedDisks } from '../nodes/dht/membership/founding.ts'
import { countedIsHeld } from '../nodes/dht/properties/acknowledged.ts'
import { dhtInvariants } from '../nodes/dht/properties/invariants.ts'
import {
  clientsServed,
  noGhosts,
  replicasEqual,
  requestsAnswered,
  ringsAgree,
  ringSettles,
} from '../nodes/dht/properties/liveness.ts'
import { dhtMoments } from '../nodes/dht/properties/moments.ts'
import { dhtProtocol } from '../nodes/dht/messages/protocol.ts'
import {
  nothingLost,
  readsAreTrue,
  seesWrites,
  finalReadsAreComplete,
  returnedKeysAreRead,
} from '../nodes/dht/properties/sees-writes.ts'
import { dhtSightings } from '../nodes/dht/properties/sightings.ts'
import { protocolOf, SystemNode } from '../nodes/system/system-node.ts'
import type { AnyMachine, NodeId, Random } from '../sim/machine/machine.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import { dhtNodeWords } from './summaries/dht.ts'
import { suspicionProperties } from '../nodes/dht/properties/suspicion.ts'
import { choicesFor, FINAL_READS_AFTER_MS, withHandoverRaces } from './plans/handover-races.ts'
import { reportedDhtBugs } from './reported-bugs/dht.ts'
import { plantReportedBug } from './reported-bugs/reported-bug.ts'
import { chooserOf } from '../explore/scenario/topology.ts'
import { type ConfiguredNode, deployedSeeds, hasDeployedSettings } from './deployed.ts'
import { oddWishes } from './plans/odd-dht-requests.ts'
import { roomReturns } from '../nodes/dht/properties/room.ts'
import {
  hasLargeValues,
  HEAP_BYTES,
  LIMIT_BYTES,
  LONG_RUN_OPTIONS,
  longRunOf,
  type PlannedWish,
  SMALL_DISK_BYTES,
  withLargeValues,
  withPassingKey,
} from './plans/dht-capacity.ts'
import { withRemovedNode } from './plans/removed-node.ts'

const DEFAULTS = { nodes: 6, clients: 3, operations: 240, durationMs: 16_000 }
const CALM_AT = 0.45
const SUSPECT_AFTER_MS = 1_000
/** Deployed nodes then suspect each other after the same time as the varied ones. */
const TIME_SCALE = SUSPECT_AFTER_MS / DHT_PARAMETERS.SUSPECT_AFTER
const KEYS = ['apple', 'birch', 'cedar', 'daisy', 'elder', 'ferns', 'grass', 'hazel']
const LARGE_KEY = KEYS[0]!
const KEY_COUNTS = [1, 3, 8]
/** Each client draws its write fraction. Some writes are deletes, and some are blind: they carry no read context. */
const WRITE_SHARES = [0.2, 0.5, 0.8]
const DELETES = 0.15
const BLIND = 0.15
/** The probability that an operation is a membership change. */
const CHANGES = 0.06
/** Membership changes stop at this fraction of the run, so that the ring can settle. */
const LAST_CHANGE_AT = 0.5
/** The first members never leave, so every key has enough replicas. One other node may be removed as dead. */
const STAYING = 3
const GIVEN_UP = 'n4'
/** Operations stop at this fraction of the run, so that replicas can converge. */
const LAST_OPERATION_AT = 0.6
/** Seeds for the ring positions of the initial members. */
const RINGS = Array.from({ length: 256 }, (_, ring) => ring)
/**
 * N, W, R and how many of the W must be owners. Covers strict and sloppy quorums, reads that can miss the last write,
 * and a single replica.
 */
const QUORUMS = [
  { replicas: 3, writeQuorum: 2, readQuorum: 2, ownWrites: 2 },
  { replicas: 3, writeQuorum: 2, readQuorum: 2, ownWrites: 1 },
  { replicas: 3, writeQuorum: 2, readQuorum: 3, ownWrites: 1 },
  { replicas: 3, writeQuorum: 2, readQuorum: 1, ownWrites: 1 },
  { replicas: 2, writeQuorum: 2, readQuorum: 1, ownWrites: 2 },
  { replicas: 1, writeQuorum: 1, readQuorum: 1, ownWrites: 1 },
] as const

type RingChange = 'join' | 'add' | 'leave'
const VARIED_CHANGES: readonly RingChange[] = ['join', 'join', 'add', 'leave']
/** A deployed node exits when it has left, so nobody adds it again. */
const DEPLOYED_CHANGES: readonly RingChange[] = ['join', 'join', 'join', 'leave']

const DEPLOYED_PROTOCOL = protocolOf(defineDhtKv(), DHT_PARAMETERS)

const LATE_OPERATIONS = 40
const LATE_EVERY_MS = 60

function workload(
  client: number,
  count: number,
  random: Random,
  settings: Settings,
  choose: ScenarioInput['choose'],
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const { durationMs, nodes, isLong = false } = settings
  const isDeployed = hasDeployedSettings({ choose })
  const actions = isDeployed ? DEPLOYED_CHANGES : VARIED_CHANGES
  const sometimesOdd = isDeployed && !isLong ? oddWishes(random.named('odd requests')) : undefined
  const spacingMs = (durationMs * LAST_OPERATION_AT) / count
  const writeShare = random.pick(WRITE_SHARES)
  const keys = KEYS.slice(0, random.pick(KEY_COUNTS))
  const givesUp = lossOf(choose) === 'a live member'
  const operations = Array.from({ length: count }, (_, place): PlannedWish => {
    const atMs = Math.round(1_000 * spacingMs * (place + random.float())) / 1_000
    const value = `${client + 1}.${place + 1}`
    if (isLong) return { atMs, input: withPassingKey(drawRequest(random, writeShare, keys, value), value, random) }
    const changes = nodes > STAYING && random.chance(CHANGES) && atMs < durationMs * LAST_CHANGE_AT
    const input = changes ? change(random, actions, nodes, givesUp) : drawRequest(random, writeShare, keys, value)
    return { atMs, input: sometimesOdd?.(input) ?? input }
  })
  if (isLong || !hasLargeValues({ choose })) return operations
  return withLargeValues(operations, LARGE_KEY, durationMs * CALM_AT, random.named('large values'))
}

/** A run may lose one replica of a key, either with a disk or by removing a live member as dead. */
function lossOf(choose: ScenarioInput['choose']): 'a disk' | 'a live member' | 'nothing' {
  return choose('quorums', QUORUMS).replicas === 1 ? 'nothing' : choose('loss', ['a disk', 'a live member'] as const)
}

function change(random: Random, actions: readonly RingChange[], nodes: number, givesUp: boolean): Wish {
  if (givesUp && random.chance(0.3)) return { action: 'remove', node: GIVEN_UP }
  const action = random.pick(actions)
  return { action, node: `n${random.integer(STAYING + 1, nodes)}` }
}

function drawRequest(random: Random, writeShare: number, keys: readonly string[], value: string): Wish {
  const key = random.pick(keys)
  if (!random.chance(writeShare)) return { action: 'get', key }
  const isBlind = random.chance(BLIND)
  return random.chance(DELETES) ? { action: 'delete', key, isBlind } : { action: 'put', key, value, isBlind }
}

function createServer(configuration: Overrides): ReturnType<typeof dhtNodeWithBug> {
  return plantReportedBug(dhtNodeWithBug(configuration), reportedDhtBugs, configuration.bug)
}

function serversOf({ nodes }: Settings): readonly NodeId[] {
  return Array.from({ length: nodes }, (_, place) => `n${place + 1}`)
}

type Overrides = Parameters<typeof dhtNodeWithBug>[0]

/** How a run builds one of its servers. */
interface ServerRecipe {
  readonly options: DhtOptions
  readonly machine: (overrides: Overrides) => AnyMachine
}

/** A server as its process builds it, with its routes. Only its times are shorter. */
function deployedServer({ settings, choose, timeoutFactor = 1 }: ScenarioInput, id: NodeId): ServerRecipe {
  const isLimited = hasLargeValues({ choose })
  const plan: DhtKvPlan = {
    seeds: deployedSeeds(id, serversOf(settings), choose),
    tokens: DEFAULT_TOKENS,
    heapBytes: isLimited ? choose('heap', HEAP_BYTES) : undefined,
    parameters: {
      ...DHT_PARAMETERS,
      ...majorityQuorums(choose('quorums', QUORUMS).replicas),
      ...(isLimited && { MAX_BYTES: LIMIT_BYTES }),
    },
  }
  const scaled = (options: DhtOptions): DhtOptions => scaleTime(options, TIME_SCALE * timeoutFactor)
  return {
    options: scaled(dhtKvOptions(plan)),
    machine: (overrides) => {
      const system = defineDhtKv({ create: (options) => createServer({ ...scaled(options), ...overrides }) })
      return new SystemNode(system, plan, id).machine()
    },
  }
}

function variedServer(input: ScenarioInput): ServerRecipe {
  const options = variedOptions(input)
  return { options, machine: (overrides) => createServer({ ...options, ...overrides }) }
}

/** Nodes join only when a client asks them to, and stay up when they have left, so that they can join again. */
function variedOptions({ settings, choose, timeoutFactor = 1 }: ScenarioInput): DhtOptions {
  return {
    ...defaultDhtOptions,
    seeds: serversOf(settings).slice(0, 2),
    joinsAtStart: false,
    exitsWhenGone: false,
    tokens: choose('tokens', [1, 2, 3]),
    ...choose('quorums', QUORUMS),
    gossipEveryMs: timeoutFactor * choose('gossip every', [100, 250]),
    suspectAfterMs: timeoutFactor * SUSPECT_AFTER_MS,
    choresEveryMs: (settings.isLong === true ? timeoutFactor : 1) * choose('chores every', [50, 150]),
    repairEveryMs: timeoutFactor * 200,
    retryMs: timeoutFactor * choose('retry after', [40, 120]),
    requestTimeoutMs: timeoutFactor * choose('request timeout', [300, 800]),
    maxDigestsPerMessage: choose('digests a message', [2, 100]),
    maxItemsPerMessage: choose('items a message', [1, 100]),
    compactAfterBytes: choose('compact after', [2_000, Infinity]),
    // Short enough for tombstones to be collected within a run. A removed node also gives up after this time.
    collectAfterMs: timeoutFactor * 6_000,
  }
}

/** `changed` overrides the options of all nodes, and `ofJoiners` those of the nodes that are not yet members. */
export function dhtKvTopology(
  given: ScenarioInput,
  changed: Partial<DhtOptions> = {},
  ofJoiners: Partial<DhtOptions> = {},
): Topology {
  const isDeployed = hasDeployedSettings(given)
  const input = isDeployed ? given : { ...given, choose: choicesFor(given) }
  const { settings, operations, choose, timeoutFactor = 1 } = input
  const servers = serversOf(settings)
  const varied = isDeployed ? undefined : variedServer(input)
  const recipeOf = (id: NodeId): ServerRecipe => varied ?? deployedServer(input, id)
  const first = servers.slice(0, choose('first members', [3, 4, settings.nodes]))
  const disks = foundedDisks(first, changed.tokens ?? recipeOf('n1').options.tokens, choose('ring', RINGS))
  const ofLongRun = settings.isLong === true ? LONG_RUN_OPTIONS : {}
  const node = (id: string): ConfiguredNode => {
    const recipe = recipeOf(id)
    const overrides = {
      ...changed,
      ...ofLongRun,
      ...(disks.has(id) ? { joinsAtStart: true } : ofJoiners),
      bug: settings.bug,
    }
    const options = { ...recipe.options, ...overrides }
    return {
      id,
      role: 'server',
      options,
      peers: ringPeers(id, options.seeds),
      machine: () => recipe.machine(overrides),
      upgraded: () => recipe.machine({ ...overrides, maxItemsPerMessage: 3, retryMs: timeoutFactor * 70 }),
      ...(disks.has(id) ? { disk: disks.get(id)! } : {}),
    }
  }
  const serverTimeoutMs = timeoutFactor * choose('server timeout', [400, 1_200])
  const client = (place: number, own: readonly DhtOperation[]): NodeSpec => ({
    id: `c${place + 1}`,
    role: 'client',
    machine: () =>
      dhtClient({
        servers,
        operations: own,
        usesHttp: isDeployed,
        serverTimeoutMs,
        timeToRetryMs: timeoutFactor * 2_500,
        catchesUp: timeoutFactor > 1,
        endsAtMs: settings.durationMs * LAST_OPERATION_AT,
      }),
  })
  return {
    protocol: isDeployed
      ? DEPLOYED_PROTOCOL
      : dhtProtocol(choose('transport of contents', ['datagram', 'stream'] as const)),
    deployment: { namesAreAddresses: true, limits: RING_LIMITS },
    nodes: [
      ...servers.map(node),
      ...Array.from({ length: settings.clients }, (_, place) => client(place, operationsOf(operations, place))),
    ],
    faults: {
      // A cluster of one or two nodes cannot lose any.
      lostForGood: lossOf(choose) === 'a disk' && settings.nodes > 2 ? 1 : 0,
      // The varied runs use datagrams, which no deployment does, so that any message can be lost.
      ...(!isDeployed && { without: ['fragment-loss'] }),
    },
    spawn: (index) => client(settings.clients + index, lateOperations(settings.operations + settings.clients, index)),
  }
}

function operationsOf(operations: readonly PlannedOperation[], client: number): readonly DhtOperation[] {
  return operations.filter((operation) => operation.client === client) as unknown as readonly DhtOperation[]
}

/** A spawned client is not in the plan, so its operation ids follow all planned ones. */
function lateOperations(firstId: number, index: number): readonly DhtOperation[] {
  return Array.from({ length: LATE_OPERATIONS }, (_, place) => {
    const key = KEYS[(place >> 1) % KEYS.length]!
    const input: Wish =
      place % 2 === 0
        ? { action: 'get', key }
        : { action: 'put', key, value: `late ${index + 1}.${place + 1}`, isBlind: false }
    return { id: firstId + index * LATE_OPERATIONS + place, atMs: place * LATE_EVERY_MS, input }
  })
}

function adjustPlan(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const { settings } = plan
  if (!Object.entries(DEFAULTS).every(([name, size]) => settings[name as keyof Settings] === size)) return plan
  const choose = chooserOf(seed)
  if (!hasDeployedSettings({ choose })) return withHandoverRaces(plan, seed)
  return withRemovedNode(plan, seed, serversOf(settings), choose('quorums', QUORUMS).replicas)
}

/** A Dynamo-style store. By default three clients read and write a few keys while some of six nodes join and leave. */
export const dhtKv: Scenario = {
  name: 'dht-kv',
  about: 'Dynamo-style key-value store: no acknowledged write is lost while nodes join and leave',
  defaults: DEFAULTS,
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  system: 'dht',
  bugs: describeBugs([...dhtBugs, ...reportedDhtBugs]),
  workload,
  isOperatorCommand: (input) => 'node' in (input as Wish),
  topology: dhtKvTopology,
  adjustPlan,
  faults: {
    quorumRole: 'server',
    emptyDiskRoles: ['server', 'client'],
    oldDiskRoles: ['client'],
    rollbacks: true,
    diskBytes: { server: SMALL_DISK_BYTES },
    moments: dhtMoments,
  },
  properties: ({ durationMs }) => [
    ...dhtInvariants,
    countedIsHeld,
    seesWrites,
    readsAreTrue,
    nothingLost,
    finalReadsAreComplete(durationMs * CALM_AT + FINAL_READS_AFTER_MS),
    returnedKeysAreRead(durationMs * CALM_AT + FINAL_READS_AFTER_MS),
    ...suspicionProperties(SUSPECT_AFTER_MS),
    ringsAgree,
    noGhosts,
    ringSettles,
    replicasEqual,
    requestsAnswered,
    clientsServed(durationMs * CALM_AT),
    roomReturns(LARGE_KEY, durationMs * CALM_AT),
    bounded(longRunOf(DEFAULTS)),
    ...dhtSightings,
  ],
  evidence: 0.6,
  nodeWords: dhtNodeWords,
  real: { looksInside: true },
}

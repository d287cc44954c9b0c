import type {
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { dhtBugs, dhtNodeWithBug } from '../nodes/dht/bugs/index.ts'
import { dhtClient, type DhtOperation, type Wish } from '../nodes/dht/client.ts'
import type { DhtOptions } from '../nodes/dht/state/dht.ts'
import { foundedDisks } from '../nodes/dht/membership/founding.ts'
import { countedIsHeld } from '../nodes/dht/properties/acknowledged.ts'
import { dhtInvariants } from '../nodes/dht/properties/invariants.ts'
import { clientsServed, noGhosts, replicasEqual, ringsAgree, ringSettles } from '../nodes/dht/properties/liveness.ts'
import { dhtMoments } from '../nodes/dht/properties/moments.ts'
import { dhtProtocol } from '../nodes/dht/messages/protocol.ts'
import { nothingLost, readsAreTrue, seesWrites, finalReadsAreComplete } from '../nodes/dht/properties/sees-writes.ts'
import { dhtSightings } from '../nodes/dht/properties/sightings.ts'
import type { Random } from '../sim/machine/machine.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import { dhtNodeWords } from './summaries/dht.ts'
import { suspicionProperties } from '../nodes/dht/properties/suspicion.ts'
import { choicesFor, FINAL_READS_AFTER_MS, withHandoverRaces } from './plans/handover-races.ts'
import { reportedDhtBugs } from './reported-bugs/dht.ts'
import { plantReportedBug } from './reported-bugs/reported-bug.ts'

const DEFAULTS = { nodes: 6, clients: 3, operations: 240, durationMs: 16_000 }
const CALM_AT = 0.45
const SUSPECT_AFTER_MS = 1_000
const KEYS = ['apple', 'birch', 'cedar', 'daisy', 'elder', 'ferns', 'grass', 'hazel']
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

const LATE_OPERATIONS = 40
const LATE_EVERY_MS = 60

function workload(
  client: number,
  count: number,
  random: Random,
  { durationMs, nodes }: Settings,
  choose: ScenarioInput['choose'],
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (durationMs * LAST_OPERATION_AT) / count
  const writeShare = random.pick(WRITE_SHARES)
  const keys = KEYS.slice(0, random.pick(KEY_COUNTS))
  const givesUp = lossOf(choose) === 'a live member'
  return Array.from({ length: count }, (_, place) => {
    const atMs = Math.round(1_000 * spacingMs * (place + random.float())) / 1_000
    const changes = nodes > STAYING && random.chance(CHANGES) && atMs < durationMs * LAST_CHANGE_AT
    const input = changes
      ? change(random, nodes, givesUp)
      : drawRequest(random, writeShare, keys, `${client + 1}.${place + 1}`)
    return { atMs, input }
  })
}

/** A run may lose one replica of a key, either with a disk or by removing a live member as dead. */
function lossOf(choose: ScenarioInput['choose']): 'a disk' | 'a live member' | 'nothing' {
  return choose('quorums', QUORUMS).replicas === 1 ? 'nothing' : choose('loss', ['a disk', 'a live member'] as const)
}

function change(random: Random, nodes: number, givesUp: boolean): Wish {
  if (givesUp && random.chance(0.3)) return { action: 'remove', node: GIVEN_UP }
  const action = random.pick(['join', 'join', 'add', 'leave'] as const)
  return { action, node: `n${random.integer(STAYING + 1, nodes)}` }
}

function drawRequest(random: Random, writeShare: number, keys: readonly string[], value: string): Wish {
  const key = random.pick(keys)
  if (!random.chance(writeShare)) return { action: 'get', key }
  const isBlind = random.chance(BLIND)
  return random.chance(DELETES) ? { action: 'delete', key, isBlind } : { action: 'put', key, value, isBlind }
}

function createServer(configuration: Parameters<typeof dhtNodeWithBug>[0]): ReturnType<typeof dhtNodeWithBug> {
  return plantReportedBug(dhtNodeWithBug(configuration), reportedDhtBugs, configuration.bug)
}

/** `changed` overrides the options of all nodes, and `ofJoiners` those of the nodes that are not yet members. */
export function dhtKvTopology(
  input: ScenarioInput,
  changed: Partial<DhtOptions> = {},
  ofJoiners: Partial<DhtOptions> = {},
): Topology {
  const { settings, operations, timeoutFactor = 1 } = input
  const choose = choicesFor(input)
  const servers = Array.from({ length: settings.nodes }, (_, place) => `n${place + 1}`)
  const tokens = choose('tokens', [1, 2, 3])
  const options: Partial<DhtOptions> = {
    seeds: servers.slice(0, 2),
    exitsWhenGone: false,
    tokens,
    ...choose('quorums', QUORUMS),
    gossipEveryMs: timeoutFactor * choose('gossip every', [100, 250]),
    suspectAfterMs: timeoutFactor * SUSPECT_AFTER_MS,
    choresEveryMs: choose('chores every', [50, 150]),
    repairEveryMs: timeoutFactor * 200,
    retryMs: timeoutFactor * choose('retry after', [40, 120]),
    requestTimeoutMs: timeoutFactor * choose('request timeout', [300, 800]),
    maxDigestsPerMessage: choose('digests a message', [2, 100]),
    maxItemsPerMessage: choose('items a message', [1, 100]),
    compactAfterBytes: choose('compact after', [2_000, Infinity]),
    collectAfterMs: timeoutFactor * 6_000,
    ...changed,
  }
  const first = servers.slice(0, choose('first members', [3, 4, settings.nodes]))
  const disks = foundedDisks(first, tokens, choose('ring', RINGS))
  const optionsOf = (id: string): Partial<DhtOptions> => (disks.has(id) ? options : { ...options, ...ofJoiners })
  const node = (id: string): NodeSpec => ({
    id,
    role: 'server',
    machine: () => createServer({ ...optionsOf(id), joinsAtStart: disks.has(id), bug: settings.bug }),
    upgraded: () =>
      createServer({
        ...optionsOf(id),
        joinsAtStart: disks.has(id),
        maxItemsPerMessage: 3,
        retryMs: timeoutFactor * 70,
        bug: settings.bug,
      }),
    ...(disks.has(id) ? { disk: disks.get(id)! } : {}),
  })
  const serverTimeoutMs = timeoutFactor * choose('server timeout', [400, 1_200])
  const client = (place: number, own: readonly DhtOperation[]): NodeSpec => ({
    id: `c${place + 1}`,
    role: 'client',
    machine: () =>
      dhtClient({
        servers,
        operations: own,
        serverTimeoutMs,
        timeToRetryMs: timeoutFactor * 2_500,
        catchesUp: timeoutFactor > 1,
        endsAtMs: settings.durationMs * LAST_OPERATION_AT,
      }),
  })
  return {
    protocol: dhtProtocol(choose('transport of contents', ['datagram', 'stream'] as const)),
    nodes: [
      ...servers.map(node),
      ...Array.from({ length: settings.clients }, (_, place) => client(place, operationsOf(operations, place))),
    ],
    // A cluster of one or two nodes cannot lose any.
    faults: { lostForGood: lossOf(choose) === 'a disk' && settings.nodes > 2 ? 1 : 0 },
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
  adjustPlan: (plan, seed) =>
    Object.entries(DEFAULTS).every(([name, size]) => plan.settings[name as keyof Settings] === size)
      ? withHandoverRaces(plan, seed)
      : plan,
  faults: {
    quorumRole: 'server',
    emptyDiskRoles: ['server', 'client'],
    oldDiskRoles: ['client'],
    moments: dhtMoments,
  },
  properties: ({ durationMs }) => [
    ...dhtInvariants,
    countedIsHeld,
    seesWrites,
    readsAreTrue,
    nothingLost,
    finalReadsAreComplete(durationMs * CALM_AT + FINAL_READS_AFTER_MS),
    ...suspicionProperties(SUSPECT_AFTER_MS),
    ringsAgree,
    noGhosts,
    ringSettles,
    replicasEqual,
    clientsServed(durationMs * CALM_AT),
    ...dhtSightings,
  ],
  evidence: 0.6,
  nodeWords: dhtNodeWords,
  real: { looksInside: true },
}

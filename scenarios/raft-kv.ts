import { tabulate } from '../sim/machine/lists.ts'
import { extended } from '../sim/machine/records.ts'
import type { MembersChange } from '../sim/faults/faults.ts'
import type { Address, NodeId, PlainData, Random } from '../sim/machine/machine.ts'
import { linearizable } from '../checks/linearizability/linearizable.ts'
import type {
  AdjustablePlan,
  FaultMenu,
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { dictionary, type DictionaryCommand, MAX_VALUE_LENGTH } from '../nodes/dictionary/dictionary.ts'
import {
  RAFT_KV_CLIENT_TIMES,
  type RaftKvClientTimes,
  type RaftKvOptions,
  raftKvOptions,
  raftKvProtocol,
} from '../nodes/deployments/raft-kv.ts'
import { scaleTime } from '../nodes/deployments/scale-time.ts'
import { dictionaryModel } from '../nodes/dictionary/model.ts'
import { raftBugs, raftControls, raftServerWithBug } from '../nodes/raft/bugs/index.ts'
import { CLUSTER_ACTIONS, type ClusterChange, isClusterChange } from '../nodes/raft/messages/cluster-change.ts'
import { type ClientOperation, raftClient } from '../nodes/raft/clients/client.ts'
import { raftOperator } from '../nodes/raft/clients/operator.ts'
import { raftInvariants } from '../nodes/raft/properties/invariants.ts'
import {
  clientsServed,
  followersCatchUp,
  joiningEnds,
  leaderCommits,
  leaderKnown,
} from '../nodes/raft/properties/liveness.ts'
import { formatServer } from '../nodes/raft/storage/persistence.ts'
import { defaultRaftOptions, type RaftOptions } from '../nodes/raft/state/raft.ts'
import type { RaftServerConfiguration } from '../nodes/raft/server.ts'
import { raftMoments } from '../nodes/raft/properties/moments.ts'
import { raftSightings } from '../nodes/raft/properties/sightings.ts'
import type { Dictionary } from '../nodes/dictionary/dictionary.ts'
import { raftKvGoingOn } from './raft-kv-going-on.ts'
import { type BugDescription, type BugOption, describeBugs } from '../nodes/planted-bug.ts'
import { sessionOrder } from '../nodes/raft/properties/session-order.ts'
import { reportedRaftBugs } from './reported-bugs/raft.ts'
import { plantReportedBug } from './reported-bugs/reported-bug.ts'
import { chooserOf } from '../explore/scenario/topology.ts'
import { type ConfiguredNode, hasDeployedSettings } from './deployed.ts'
import { withMissedChange } from './plans/missed-change.ts'
import { bounded } from '../explore/scenario/bounded.ts'

const CALM_AT = 0.65
const KEYS = ['x', 'y', 'z', 'u', 'v']
/** Each client draws its write fraction and key count. A reader and a writer on one key expose the most bugs. */
const WRITE_SHARES = [0.1, 0.5, 0.5, 0.9]
const KEY_COUNTS = [1, 2, 5]
/** The write actions, with `set` weighted double, and the probability that a compare-and-set expects no value. */
const WRITES = ['set', 'set', 'delete', 'cas'] as const
const EXPECTS_NOTHING = 0.3
/** The probability of a membership change in runs that have them, and the minimum cluster size. */
const CHANGES = 0.06
const MIN_MEMBERS = 3
/** The workload of a spawned client. */
const LATE_OPERATIONS = 40
const LATE_EVERY_MS = 50

/** The deployed heartbeat then has the interval of the varied runs. */
const TIME_SCALE = 2 / 3
/** In some deployed runs, one value in this many is as long as a value may be, and so longer than an IP packet. */
const LONG_VALUE_EVERY = 3
/** In some of those runs, the quota that follows from the disks has room for only two to four such values. */
const SMALL_DISK_BYTES = [112 * 1024, 192 * 1024] as const

/** This bug is in the deployed protocol, and not in a machine. */
const largeDatagrams: BugDescription = {
  id: 'large-datagrams',
  about: 'Servers send entries in datagrams of any size, so a network that drops IP fragments stops the log',
  violates: 'clients are served in the calm',
  rarity: 'common',
}

/** A run has too few entries for the deployed snapshots, so half of the deployed runs take them at a 25th of that. */
const DEPLOYED_SNAPSHOTS = [{}, { snapshotAfterEntries: 40, snapshotTrailingEntries: 4 }]

/**
 * About equally many reads and writes on a few contended keys. Every value is unique. A compare-and-set expects either
 * no value or the client's own last write, which matches unless another client wrote in between.
 */
function workload(
  client: number,
  count: number,
  random: Random,
  { durationMs, nodes }: Settings,
  choose: ScenarioInput['choose'],
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const changes = changesMembers(nodes, choose)
  const spacingMs = (durationMs * 0.95) / count
  const writeShare = random.pick(WRITE_SHARES)
  const keys = KEYS.slice(0, random.pick(KEY_COUNTS))
  const wrote = new Map<string, string>()
  return new Array<null>(count).fill(null).map((_, place) => {
    const atMs = Math.round(1_000 * spacingMs * (place + random.float())) / 1_000
    if (changes && random.chance(CHANGES)) return { atMs, input: clusterChange(random, nodes) }
    const action = random.chance(writeShare) ? random.pick(WRITES) : 'get'
    const key = random.pick(keys)
    const value = `${client + 1}.${place + 1}`
    const expected = random.chance(EXPECTS_NOTHING) ? null : (wrote.get(key) ?? null)
    if (action === 'set' || action === 'cas') wrote.set(key, value)
    return { atMs, input: command(action, key, value, expected) }
  })
}

/** Membership changes in half of the runs that have spare servers. */
function changesMembers(nodes: number, choose: ScenarioInput['choose']): boolean {
  return choose('members', ['stay', 'change']) === 'change' && nodes > MIN_MEMBERS
}

function clusterChange(random: Random, nodes: number): PlainData {
  return { action: random.pick(CLUSTER_ACTIONS), server: `n${random.integer(1, nodes)}` }
}

function command(
  action: DictionaryCommand['action'],
  key: string,
  value: string,
  expected: string | null,
): DictionaryCommand {
  switch (action) {
    case 'get':
    case 'delete':
      return { action, key }
    case 'set':
      return { action, key, value }
    case 'cas':
      return { action, key, expected, value }
  }
}

function serversOf({ nodes }: Settings): readonly NodeId[] {
  return Array.from({ length: nodes }, (_, place) => `n${place + 1}`)
}

function firstMembers(settings: Settings, choose: ScenarioInput['choose']): readonly NodeId[] {
  const servers = serversOf(settings)
  return changesMembers(settings.nodes, choose) ? servers.slice(0, choose('first members', [3, 4])) : servers
}

/** What the servers and clients of one run are configured with. */
interface RunSettings {
  readonly options: RaftKvOptions
  readonly clientTimes: RaftKvClientTimes
  readonly readsFrom: 'leader' | 'any server'
  readonly clientTransport: 'datagram' | 'stream'
  readonly serverTransport: 'datagram' | 'stream'
}

function deployedSettings({ settings, choose, timeoutFactor = 1 }: ScenarioInput): RunSettings {
  const factor = TIME_SCALE * timeoutFactor
  const members = { servers: firstMembers(settings, choose), known: serversOf(settings) }
  const options = scaleTime(raftKvOptions(members), factor)
  return {
    options: {
      ...options,
      ...choose('deployed snapshots', DEPLOYED_SNAPSHOTS),
      // The clients remove servers at random, which an operator would not.
      ...(changesMembers(settings.nodes, choose) && { minServers: MIN_MEMBERS }),
    },
    clientTimes: scaleTime(RAFT_KV_CLIENT_TIMES, factor),
    readsFrom: 'leader',
    clientTransport: 'stream',
    serverTransport: settings.bug === largeDatagrams.id ? 'datagram' : 'stream',
  }
}

function variedSettings({ settings, choose, timeless = false, timeoutFactor = 1 }: ScenarioInput): RunSettings {
  const sessionTtlMs = timeless ? Infinity : timeoutFactor * choose('session time to live', [600, 5_000, Infinity])
  const members = { servers: firstMembers(settings, choose), known: serversOf(settings) }
  // Both depend on the time since the last message from a leader.
  const checksLeader = !timeless && !isPlainRaft(settings, choose)
  return {
    options: {
      ...raftKvOptions(members),
      stateMachine: dictionary,
      minServers: MIN_MEMBERS,
      ...timesOf(timeoutFactor),
      // Logs are short under model checking.
      snapshotAfterEntries: timeless
        ? 2
        : Math.min(choose('snapshot after', [10, 40, 100, Infinity]), settings.isLong ? 100 : Infinity),
      snapshotSliceBytes: timeless ? Infinity : choose('bytes of a snapshot at a time', [Infinity, Infinity, 200]),
      snapshotTrailingEntries: choose('entries behind a snapshot', [0, 5, 20]),
      maxInFlightMessages: choose('messages in flight', [2, 16]),
      maxRepeatedEntries: choose('repeated entries', [0, 8]),
      sessionTtlMs,
      unopenedSessions: false,
      preVote: checksLeader,
      checkQuorum: checksLeader,
    },
    clientTimes: {
      serverTimeoutMs: timeoutFactor * choose('server timeout', [60, 150, 400]),
      timeToRetryMs: timeoutFactor * choose('time to retry', [400, 2_000]),
      sessionTtlMs,
    },
    readsFrom: choose('reads from', ['leader', 'any server'] as const),
    clientTransport: choose('client transport', ['datagram', 'datagram', 'datagram', 'stream'] as const),
    serverTransport: 'datagram',
  }
}

/** Raft as in the paper, without PreVote or CheckQuorum. It need not stay live under a permanent one-way partition. */
function isPlainRaft(settings: Settings, choose: ScenarioInput['choose']): boolean {
  if (hasDeployedSettings({ choose }) || changesMembers(settings.nodes, choose)) return false
  return choose('leader checks', ['both', 'none']) === 'none'
}

/** `changed` overrides a server's options. */
export function raftKvTopology(input: ScenarioInput, changed?: (server: NodeId) => Partial<RaftOptions>): Topology {
  const { settings, operations, timeoutFactor = 1 } = input
  const servers = serversOf(settings)
  const run = hasDeployedSettings(input) ? deployedSettings(input) : variedSettings(input)
  const { readsFrom } = run
  const { serverTimeoutMs, timeToRetryMs, sessionTtlMs } = run.clientTimes
  const client = (place: number, own: readonly ClientOperation[]): NodeSpec => ({
    id: `c${place + 1}`,
    role: 'client',
    peers: servers,
    machine: () =>
      raftClient({
        servers,
        operations: own,
        stateMachine: dictionary,
        readsFrom,
        serverTimeoutMs,
        timeToRetryMs,
        sessionTtlMs,
        usesStreams: hasLongValues(input),
      }),
  })
  // Under `petrel chaos`, which slows the clocks, every node has the real address of every other.
  const givesAddresses = timeoutFactor === 1
  // Deployed founders are configured only with each other, and learn the addresses of later servers from the log.
  const founders = givesAddresses && hasDeployedSettings(input) ? run.options.servers : []
  const configuration = { ...run.options, bug: settings.bug }
  const serverOf = (id: NodeId): ConfiguredNode => {
    const own = founders.includes(id) ? { ...configuration, known: founders } : configuration
    return server(id, changed === undefined ? own : { ...own, ...changed(id) })
  }
  const addressed = founders.length > 0 ? operations.map(withAddress) : operations
  const planned = hasLongValues(input) ? addressed.map(withLongValue) : addressed
  return {
    protocol: raftKvProtocol(run.clientTransport, run.serverTransport),
    nodes: [
      ...servers.map(serverOf),
      ...Array.from({ length: settings.clients }, (_, place) => client(place, operationsOf(planned, place))),
    ],
    faults: faultsOf(input),
    changeMembers: ({ index, change, node }) => {
      // A new server is configured with the addresses of all earlier ones, but they learn its address from the log.
      const earlier = serversOf({ ...settings, nodes: settings.nodes + index })
      const added = `n${earlier.length + 1}`
      const operator = raftOperator({
        servers,
        changes: changesFor(change, node, added, givesAddresses ? { address: addressOf(added) } : {}),
        stateMachine: dictionary,
        serverTimeoutMs,
        timeToRetryMs,
      })
      return [
        ...(change === 'add' || change === 'replace' ? [{ ...serverOf(added), peers: earlier }] : []),
        { id: `operator${index + 1}`, role: 'operator', peers: servers, machine: () => operator },
      ]
    },
    spawn: (index) => client(settings.clients + index, lateOperations(settings, index)),
  }
}

function faultsOf(input: ScenarioInput): Partial<FaultMenu> {
  const { settings, choose } = input
  return {
    // The varied runs send everything in datagrams, which no deployment does, so that any message can be lost.
    ...(!hasDeployedSettings(input) && { without: ['fragment-loss'] }),
    ...(hasLongValues(input) && { diskBytes: { server: SMALL_DISK_BYTES } }),
    // The cluster can shrink to any three members, which tolerate only one loss.
    ...(changesMembers(settings.nodes, choose) && { lostForGood: 1 }),
    // In plain Raft, a server that never learns of its removal, or that its addition was undone, disrupts the cluster
    // with elections forever.
    ...(isPlainRaft(settings, choose) && { partialCutsForGood: false, memberChanges: ['transfer'] }),
  }
}

function hasLongValues(input: ScenarioInput): boolean {
  return hasDeployedSettings(input) && input.choose('long values', [false, true])
}

function withLongValue(operation: PlannedOperation): PlannedOperation {
  const input = operation.input as DictionaryCommand
  if (input.action !== 'set' || operation.id % LONG_VALUE_EVERY !== 0) return operation
  return { ...operation, input: { ...input, value: input.value.padEnd(MAX_VALUE_LENGTH, '.') } }
}

/** Each server has a host of its own. */
export function addressOf(id: NodeId): Address {
  return { host: id, port: 1 }
}

function withAddress(operation: PlannedOperation): PlannedOperation {
  const { action, server: added } = operation.input as Partial<ClusterChange>
  if (action !== 'add server') return operation
  return { ...operation, input: { action, server: added, address: { ...addressOf(added!) } } }
}

/** A replacement adds the new server before removing the old one. */
function changesFor(
  change: MembersChange,
  node: NodeId,
  added: NodeId,
  place: Pick<ClusterChange, 'address'>,
): readonly ClusterChange[] {
  if (change === 'transfer') return [{ action: 'transfer leadership', server: node }]
  return [
    ...(change === 'remove' ? [] : [{ action: 'add server', server: added, ...place } as const]),
    ...(change === 'add' ? [] : [{ action: 'remove server', server: node } as const]),
  ]
}

function adjustPlan(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const { settings } = plan
  const choose = chooserOf(seed)
  if (!hasDeployedSettings({ choose }) || !changesMembers(settings.nodes, choose)) return plan
  return withMissedChange(plan, seed, firstMembers(settings, choose), `n${settings.nodes}`)
}

function timesOf(timeoutFactor: number): Pick<RaftOptions, 'electionTimeoutMs' | 'heartbeatMs'> {
  const {
    heartbeatMs,
    electionTimeoutMs: [minMs, maxMs],
  } = defaultRaftOptions
  return {
    electionTimeoutMs: [timeoutFactor * minMs, timeoutFactor * maxMs],
    heartbeatMs: timeoutFactor * heartbeatMs,
  }
}

function createServer(
  configuration: RaftServerConfiguration<Dictionary> & BugOption,
): ReturnType<typeof raftServerWithBug> {
  return plantReportedBug(raftServerWithBug(configuration), reportedRaftBugs, configuration.bug)
}

/** The upgraded version sends smaller batches and faster heartbeats, which is compatible with the original. */
function server(id: string, configuration: RaftServerConfiguration<Dictionary> & BugOption): ConfiguredNode {
  // Not `* 0.8`: V8 would store the product as a double and deoptimize all of Raft at the first upgrade.
  const heartbeatMs = (4 * configuration.heartbeatMs!) / 5
  return {
    id,
    role: 'server',
    options: configuration,
    peers: configuration.known,
    address: addressOf(id),
    machine: () => createServer(configuration),
    upgraded: () => createServer(extended(configuration, { maxEntriesPerMessage: 8, heartbeatMs })),
    disk: formatServer(id),
  }
}

function operationsOf(operations: readonly PlannedOperation[], client: number): readonly ClientOperation[] {
  return operations.filter((operation) => operation.client === client) as unknown as readonly ClientOperation[]
}

/** A spawned client is not in the plan, so its operation ids follow all planned ones. */
function lateOperations({ operations, clients }: Settings, index: number): readonly ClientOperation[] {
  return tabulate(LATE_OPERATIONS, (place) => ({
    id: operations + clients + index * LATE_OPERATIONS + place,
    // Unused, but gives these the same object shape as planned operations, for which V8 has optimized the client.
    client: clients + index,
    atMs: place * LATE_EVERY_MS,
    input: command(
      place % 2 === 0 ? 'set' : 'get',
      KEYS[(place >> 1) % KEYS.length]!,
      `late ${index + 1}.${place + 1}`,
      null,
    ),
  }))
}

/** Raft's replicated dictionary: five servers, three clients, reads and writes of a handful of keys. */
export const raftKv: Scenario = {
  name: 'raft-kv',
  about: 'Key-value store replicated by Raft: reads and writes are linearizable',
  defaults: { nodes: 5, clients: 3, operations: 300, durationMs: 10_000 },
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  system: 'raft',
  bugs: describeBugs([...raftBugs, ...reportedRaftBugs, largeDatagrams]),
  controls: raftControls.map(({ id, about, nodes }) => ({
    id,
    about,
    ...(nodes === undefined ? {} : { settings: { nodes } }),
  })),
  workload,
  isOperatorCommand: (input) => isClusterChange(input as object),
  topology: raftKvTopology,
  adjustPlan,
  // A server that has lost its disk stays down. Servers never get an old disk, because Raft cannot tolerate forgotten
  // votes and entries.
  faults: {
    quorumRole: 'server',
    emptyDiskRoles: ['server', 'client'],
    oldDiskRoles: ['client'],
    rollbacks: true,
    partialCutsForGood: true,
    moments: raftMoments,
    leads: 'became leader',
    memberChanges: ['add', 'remove', 'replace', 'transfer'],
  },
  goingOn: raftKvGoingOn(KEYS),
  properties: ({ durationMs }) => [
    ...raftInvariants,
    linearizable(dictionaryModel, { concerns: (input) => !isClusterChange(input as object) }),
    sessionOrder,
    leaderKnown,
    leaderCommits,
    followersCatchUp,
    joiningEnds,
    clientsServed(durationMs * CALM_AT, dictionary),
    bounded(),
    ...raftSightings,
  ],
  // In 40% of runs, fewer than 250 operations succeed. A threshold near the median would fail short sweeps by chance.
  evidence: 0.5,
  real: { model: dictionaryModel.name, concerns: (input) => !isClusterChange(input as object) },
}

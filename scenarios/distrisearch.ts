import { bounded } from '../explore/scenario/bounded.ts'
import { ofPart } from '../checks/of-part.ts'
import type {
  AdjustablePlan,
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { clientsServedIn } from '../nodes/clients-served.ts'
import { SEARCH_PARAMETERS, SEARCH_PROTOCOL } from '../nodes/deployments/distrisearch.ts'
import { majorityQuorums, RING_LIMITS, ringPeers } from '../nodes/deployments/ring.ts'
import type { DhtOptions } from '../nodes/dht/state/dht.ts'
import { foundedDisks } from '../nodes/dht/membership/founding.ts'
import { dhtInvariants } from '../nodes/dht/properties/invariants.ts'
import { noGhosts, replicasEqual, ringsAgree, ringSettles } from '../nodes/dht/properties/liveness.ts'
import { dhtMoments } from '../nodes/dht/properties/moments.ts'
import { dhtSightings, fileSightings } from '../nodes/dht/properties/sightings.ts'
import { searchBugs, searchNodeWithBug } from '../nodes/distrisearch/bugs/index.ts'
import { searchClient } from '../nodes/distrisearch/client/client.ts'
import { PIECE_BYTES, type SearchInput, type SearchOperation } from '../nodes/distrisearch/client/operations.ts'
import { distriSearchProtocol } from '../nodes/distrisearch/messages/protocol.ts'
import { heedsLatest } from '../nodes/distrisearch/properties/heeds-latest.ts'
import { indexFollows } from '../nodes/distrisearch/properties/index-follows.ts'
import {
  downloadsAreWhole,
  filesAreKept,
  searchesAreTrue,
  finalSearchesAreComplete,
} from '../nodes/distrisearch/properties/sees-files.ts'
import { searchSightings } from '../nodes/distrisearch/properties/sightings.ts'
import type { SearchNodeState } from '../nodes/distrisearch/state/state.ts'
import { raftInvariants } from '../nodes/raft/properties/invariants.ts'
import type { RaftState } from '../nodes/raft/state/state.ts'
import { formatServer } from '../nodes/raft/storage/persistence.ts'
import { embedFiles } from '../sim/machine/embed.ts'
import type { Millis, NodeId, Random } from '../sim/machine/machine.ts'
import type { Protocol, Transport } from '../sim/machine/protocol.ts'
import type { Deployment } from '../sim/sockets/deployment.ts'
import { hasDeployedSettings } from './deployed.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import { suspicionProperties } from '../nodes/dht/properties/suspicion.ts'
import { statusProperties } from '../nodes/distrisearch/properties/statuses.ts'
import { breakersFollowAnswers } from '../nodes/distrisearch/properties/breakers.ts'
import { catchesUpFirst, catchUpEnds } from '../nodes/distrisearch/properties/catches-up.ts'
import { evictedNodeReturns, healingProperties } from '../nodes/distrisearch/properties/healing.ts'
import { searchesRankAsOneIndex } from '../nodes/distrisearch/properties/one-ranking.ts'
import { independentStream } from '../sim/random/random.ts'
import { LONG_RUN_OPTIONS, longRunOf } from './plans/dht-capacity.ts'
import { withFoundersReplaced, withLongOutage } from './plans/healing.ts'
import { searchNodeWords } from './summaries/distrisearch.ts'
import { SETTLED_AFTER_MS, withBriefOutages, withVariedSearches } from './plans/recovery-searches.ts'

export const CALM_AT = 0.36
const DEFAULTS = { nodes: 6, clients: 3, operations: 120, durationMs: 20_000 }
const RETRY_AFTER_MS = [40, 120]
const SUSPECT_AFTER_MS = 1_000
/** A node is down after 3 s of silence, so its copies are replaced after about 4 s, unless failover is turned off. */
const REPLACE_AFTER_MS = [1_000, 1_000, Infinity]
/** Five roster intervals, after which `status` fails. */
const HEARD_WITHIN_MS = 2_500
const FILES = ['birch.txt', 'trees/cedar.txt', 'trees/old/daisy.txt']
/** The fraction of operations that change a client's own files, and the fraction of those that are deletes. */
const WRITE_SHARES = [0.3, 0.6]
const DELETES = 0.2
const SEARCHES = 0.6
const THOROUGH = 0.8
/** The probability of a membership change, when such changes stop, and how many initial members never leave. */
const CHANGES = 0.05
const LAST_CHANGE_AT = 0.4
const STAYING = 3
/** Operations stop at this fraction of the run, so that replicas can converge. */
const LAST_OPERATION_AT = 0.56
/** The nodes that replicate the registry at first. */
export const VOTERS = 3
export const RINGS = Array.from({ length: 256 }, (_, ring) => ring)

/** Half of the runs send file contents by datagram, where an oversized message would never arrive. */
const MAX_BYTES_PER_MESSAGE = 32_768
/** No upload of a long run is idle for this long, unless it has failed. */
const LONG_UPLOAD_MS = 20_000
/** The journals outgrow these disks unless they are compacted in time. */
const SMALL_DISK_BYTES = [256 * 1024, 512 * 1024] as const
const LATE_OPERATIONS = 20
const LATE_EVERY_MS = 120
/** Further spawned clients only search. A leaving node could not hand over more files within the recovery phase. */
const MAX_LATE_WRITERS = 10

/** Each client uploads, changes and deletes its own files, and searches those of all clients. */
function workload(
  client: number,
  count: number,
  random: Random,
  { durationMs, nodes, clients, isLong = false }: Settings,
  choose: ScenarioInput['choose'],
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (durationMs * LAST_OPERATION_AT) / count
  const writeShare = random.pick(WRITE_SHARES)
  const isNumbered = choose('versions are numbered by', ['their writer', 'the node']) === 'their writer'
  return Array.from({ length: count }, (_, place) => {
    const atMs = Math.round(1_000 * spacingMs * (place + random.float())) / 1_000
    const changes = !isLong && nodes > STAYING && random.chance(CHANGES) && atMs < durationMs * LAST_CHANGE_AT
    const input: SearchInput = changes
      ? { action: random.pick(['join', 'join', 'leave'] as const), node: `n${random.integer(STAYING + 1, nodes)}` }
      : random.chance(writeShare)
        ? { action: random.chance(DELETES) ? 'delete' : 'upload', file: fileOf(random, client), isNumbered }
        : random.chance(SEARCHES)
          ? { action: 'search', isThorough: random.chance(THOROUGH) }
          : { action: 'download', file: fileOf(random, random.integer(0, clients - 1)) }
    return { atMs, input }
  })
}

function fileOf(random: Random, client: number): string {
  return `c${client + 1}/${random.pick(FILES)}`
}

export const SEARCH_DEPLOYMENT: Deployment = { namesAreAddresses: true, limits: RING_LIMITS }

interface Variation {
  readonly replicas?: number
  /** Default: no failover. */
  readonly replaceAfterMs?: Millis
  readonly computer?: string
}

export function searchTopology(input: ScenarioInput, variation: Variation = {}): Topology {
  const { replicas = SEARCH_PARAMETERS.REPLICAS, replaceAfterMs = Infinity, computer } = variation
  const quorums = majorityQuorums(replicas)
  const { settings, choose, timeoutFactor = 1 } = input
  const { isLong = false } = settings
  const servers = Array.from({ length: settings.nodes }, (_, place) => `n${place + 1}`)
  const tokens = choose('tokens', [1, 2, 3])
  const storage: Partial<DhtOptions> = {
    // If founders leave, a node must be able to find the ring through their successors.
    seeds: servers,
    exitsWhenGone: false,
    tokens,
    replicas,
    writeQuorum: quorums.WRITE_QUORUM,
    readQuorum: quorums.READ_QUORUM,
    gossipEveryMs: timeoutFactor * choose('gossip every', [200, 400]),
    suspectAfterMs: timeoutFactor * SUSPECT_AFTER_MS,
    choresEveryMs: (isLong ? timeoutFactor : 1) * choose('chores every', [100, 250]),
    // A node repairs with one peer at a time, so larger rings need a shorter interval for replicas to meet as often.
    repairEveryMs: (timeoutFactor * 14_400) / (settings.nodes * settings.nodes),
    retryMs: timeoutFactor * choose('retry after', RETRY_AFTER_MS),
    requestTimeoutMs: timeoutFactor * choose('request timeout', [300, 800]),
    maxDigestsPerMessage: choose('digests a message', [20, 100]),
    maxItemsPerMessage: choose('items a message', [20, 100]),
    maxBytesPerMessage: MAX_BYTES_PER_MESSAGE,
    collectAfterMs: timeoutFactor * 4_000,
    compactAfterBytes: choose('compact after', [20_000, Infinity]),
    largeValueBytes: choose('values in files above', [PIECE_BYTES - 1, Infinity]),
    ...(isLong && LONG_RUN_OPTIONS),
  }
  const first = servers.slice(0, choose('first members', [3, 4, settings.nodes]))
  const disks = foundedDisks(first, tokens, choose('ring', RINGS))
  const voters = servers.slice(0, VOTERS)
  const shared = {
    computer,
    replaceAfterMs: timeoutFactor * replaceAfterMs,
    control: {
      voters,
      heartbeatMs: timeoutFactor * 150,
      electionTimeoutMs: [timeoutFactor * 300, timeoutFactor * 600],
      serverTimeoutMs: timeoutFactor * 300,
      snapshotAfterEntries: isLong ? 10 : choose('snapshot after', [10, Infinity]),
    },
    rosterEveryMs: timeoutFactor * 500,
    forgetUploadsAfterMs:
      timeoutFactor * (isLong ? LONG_UPLOAD_MS : choose('uploads forgotten after', [1_200, Infinity])),
    bug: settings.bug,
  } as const
  const node = (id: string): NodeSpec => {
    const disk = disks.get(id)
    const options = { ...storage, joinsAtStart: disk !== undefined }
    return {
      id,
      role: 'server',
      peers: ringPeers(id, storage.seeds!, voters),
      machine: () => searchNodeWithBug({ ...shared, storage: options }),
      upgraded: () => searchNodeWithBug({ ...shared, storage: { ...options, maxItemsPerMessage: 10 } }),
      disk: new Map([
        ...(disk === undefined ? [] : embedFiles('storage', disk)),
        ...(voters.includes(id) ? embedFiles('control', formatServer(id)) : []),
      ]),
    }
  }
  const { clients, spawn } = searchClients(input, servers)
  return {
    protocol: searchProtocolOf(input, choose('transport of contents', ['datagram', 'stream'] as const)),
    deployment: SEARCH_DEPLOYMENT,
    nodes: [...servers.map(node), ...clients],
    // One or two voters, or replicas, cannot lose any.
    // Some runs gossip in datagrams, which no deployment does, so that any message can be lost.
    faults: { lostForGood: voters.length > 2 && replicas > 2 ? 1 : 0, without: ['fragment-loss'] },
    spawn,
  }
}

/** Some runs have the deployed transports. In the others, gossip and Raft use datagrams. */
export function searchProtocolOf(input: ScenarioInput, contents: Transport): Protocol {
  return hasDeployedSettings(input) ? SEARCH_PROTOCOL : distriSearchProtocol(contents)
}

/** The clients of a run, which send their requests to `servers`. */
export function searchClients(
  { settings, operations, choose, timeoutFactor = 1 }: ScenarioInput,
  servers: readonly NodeId[],
  avoidsSevered = false,
): { readonly clients: readonly NodeSpec[]; readonly spawn: (index: number) => NodeSpec } {
  const serverTimeoutMs = timeoutFactor * choose('server timeout', [400, 1_200])
  const client = (place: number, own: readonly SearchOperation[]): NodeSpec => ({
    id: `c${place + 1}`,
    role: 'client',
    machine: () =>
      searchClient({ servers, operations: own, serverTimeoutMs, timeToRetryMs: timeoutFactor * 2_500, avoidsSevered }),
  })
  return {
    clients: Array.from({ length: settings.clients }, (_, place) => client(place, operationsOf(operations, place))),
    spawn: (index) => client(settings.clients + index, lateOperations(settings, index)),
  }
}

function operationsOf(operations: readonly PlannedOperation[], client: number): readonly SearchOperation[] {
  return operations.filter((operation) => operation.client === client) as unknown as readonly SearchOperation[]
}

/** A spawned client is not in the plan, so its operation ids follow all planned ones. */
function lateOperations({ operations, clients }: Settings, index: number): readonly SearchOperation[] {
  const firstId = operations + clients + index * LATE_OPERATIONS
  return Array.from({ length: LATE_OPERATIONS }, (_, place) => {
    const file = `c${clients + index + 1}/${FILES[(place >> 1) % FILES.length]!}`
    const uploads = place % 2 === 0 && index < MAX_LATE_WRITERS
    const input: SearchInput = uploads
      ? { action: 'upload', file, isNumbered: true }
      : { action: 'search', isThorough: true }
    return { id: firstId + place, atMs: place * LATE_EVERY_MS, input }
  })
}

const SEEN_IN_STORAGE: ReadonlySet<string> = new Set([
  'request forwarded',
  'another view refused',
  'a copy handed over',
  'a copy fetched',
  'read repair',
  'replicas compared and repaired',
  'quorums in several rings',
  'a deletion forgotten',
  'a member left',
])

/** Raft's invariants assume one group, so they follow the initial voters until other voters succeed them. */
function initialRaftState({ control }: SearchNodeState): RaftState | undefined {
  return control.succession === undefined ? (control.server ?? undefined) : undefined
}

const MOMENTS: readonly string[] = [
  // DistriSearch has strict quorums, so no node stands in for another.
  ...dhtMoments.filter((moment) => moment !== 'stands in').map((moment) => `storage/${moment}`),
  'coordinates',
  'refuses a stale coordinator',
  'voters changed',
]

/** What all scenarios of DistriSearch share: clients store, search and download files while nodes join and leave. */
export const searchScenario: Omit<Scenario, 'name' | 'about' | 'defaults' | 'topology'> = {
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  workload,
  faults: {
    quorumRole: 'server',
    emptyDiskRoles: ['server', 'client'],
    oldDiskRoles: ['client'],
    rollbacks: true,
    moments: MOMENTS,
    leads: 'control/became leader',
  },
  properties: ({ durationMs }) => [
    ...ofPart(
      (state: SearchNodeState) => state.storage,
      [
        ...dhtInvariants,
        ...suspicionProperties(SUSPECT_AFTER_MS),
        ringsAgree,
        noGhosts,
        ringSettles,
        replicasEqual,
        ...dhtSightings.filter(({ name }) => SEEN_IN_STORAGE.has(name)),
        ...fileSightings,
      ],
    ),
    ...ofPart(initialRaftState, raftInvariants),
    heedsLatest,
    ...statusProperties(SUSPECT_AFTER_MS),
    breakersFollowAnswers(SUSPECT_AFTER_MS, Math.min(...RETRY_AFTER_MS)),
    searchesAreTrue,
    downloadsAreWhole,
    filesAreKept,
    indexFollows,
    catchesUpFirst,
    catchUpEnds,
    ...healingProperties(HEARD_WITHIN_MS),
    finalSearchesAreComplete(durationMs * CALM_AT + SETTLED_AFTER_MS),
    searchesRankAsOneIndex(durationMs * CALM_AT),
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: 1_500,
      answersWithinMs: 1_500,
      isAsked: (input) => !('node' in (input as SearchInput)) && !('isFinal' in (input as SearchInput)),
      word: 'requests',
    }),
    ...searchSightings,
  ],
  // Clients spend much of the fault phase waiting. A threshold near the median, 0.7, would fail short sweeps by chance.
  evidence: 0.4,
  nodeWords: searchNodeWords,
  // The full-text index lives outside the machine state.
  hiddenState: true,
}

type Adjustment = (plan: AdjustablePlan, random: Random) => AdjustablePlan

/** What a run is aimed at. Random faults seldom reach catching up, failover or the change of all voters. */
const AIMS: readonly (readonly Adjustment[])[] = [
  [],
  [],
  [],
  [withFoundersReplaced],
  [withBriefOutages],
  [withLongOutage],
  [withFoundersReplaced, withLongOutage],
]

function adjustPlan(plan: AdjustablePlan, seed: number): AdjustablePlan {
  const random = independentStream(seed, 'aim')
  const adjustments = [...random.pick(AIMS), withVariedSearches]
  return adjustments.reduce((adjusted, adjust) => adjust(adjusted, random), plan)
}

export const distriSearch: Scenario = {
  ...searchScenario,
  name: 'distrisearch',
  about: 'Replicated file store with full-text search, while nodes join, leave, fail and are replaced',
  defaults: DEFAULTS,
  bugs: describeBugs(searchBugs),
  faults: {
    ...searchScenario.faults,
    diskBytes: { server: SMALL_DISK_BYTES },
    moments: [...MOMENTS, 'replaces the copies of a node'],
  },
  topology: (input) => searchTopology(input, { replaceAfterMs: input.choose('replace after', REPLACE_AFTER_MS) }),
  adjustPlan,
  properties: (settings) => [...searchScenario.properties(settings), evictedNodeReturns, bounded(longRunOf(DEFAULTS))],
}

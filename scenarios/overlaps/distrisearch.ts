import type { Property } from '../../checks/property.ts'
import type { PlannedOperation, Scenario } from '../../explore/scenario/scenario.ts'
import { COMMON_WORD, piecesOf, type SearchInput, uploadOf } from '../../nodes/distrisearch/client/operations.ts'
import { sha256Of } from '../../nodes/distrisearch/files/version.ts'
import type { FileRequest } from '../../nodes/distrisearch/messages/requests.ts'
import { catchesUpAfterSilence } from '../../nodes/distrisearch/properties/catches-up.ts'
import { searchState } from '../../nodes/distrisearch/properties/search-state.ts'
import type { Millis, Random, Tagged } from '../../sim/machine/machine.ts'
import { distriSearchCheckpoints, withAdministrator } from '../distrisearch-checkpoints.ts'
import { CALM_AT, searchTopology } from '../distrisearch.ts'
import { SILENCE_MS, withLongAbsence, withSearchBurst } from '../plans/long-absence.ts'
import { withDashboard } from './dashboard.ts'
import { storageOverlaps } from './dht-kv.ts'
import { overlapsOf, serversOf, withChoices, withDecay, withSlowDisks } from './overlap.ts'
import { PROSE, PROSE_QUERIES } from './prose.ts'

/** An upload takes a sync per chunk, and must still fit into the client's timeout. */
const MAX_SYNC_MS = 15
const CHOICES = { 'compact after': [4_000, 20_000], 'items a message': [3, 20], 'digests a message': [5, 20] }

const FILE = { node: 'c2', path: 'trees/cedar.txt' }
const SEARCH = { type: 'SEARCH', words: COMMON_WORD, limit: 5 } as const
/** What the web page and the operator's commands ask. */
const REQUESTS: readonly FileRequest[] = [
  { type: 'NODES' },
  { type: 'HEALTH' },
  { type: 'MERKLE ROOT' },
  { type: 'FIND COPIES', ...FILE },
  { type: 'FIND FILE', ...FILE, consistency: 'eventual' },
  { type: 'FIND FILE', ...FILE, consistency: 'strong' },
  { ...SEARCH, words: '', isThorough: true, list: { keyPrefix: '', afterKey: '' } },
  { ...SEARCH, words: `"${COMMON_WORD} number"`, folder: 'trees', needsAllReplicas: true },
  { ...SEARCH, words: 'num* 1*', types: ['txt'], within: [{ node: 'c2', path: 'trees' }] },
  { ...SEARCH, words: 'Pe\u0301trel ﬁle 海燕 鳥' },
  { ...SEARCH, words: '', folder: 'c3/trees' },
  ...PROSE_QUERIES.map((words) => ({ ...SEARCH, words })),
  { ...SEARCH, trace: { traceparent: 'dashboard' } },
  { type: 'STORE PIECE', upload: 'damaged', hash: sha256Of(Uint8Array.of(1)), bytes: Uint8Array.of(2) },
]
/** A subscription outlasts most of a run, so it is seldom renewed. */
const SUBSCRIBE_SHARE = 0.03

const PROSE_SHARE = 0.2
/** If its file was replaced soon, a chunk of this age has a tombstone that is about to be collected. */
const LATE_CHUNK_AGE_MS = [4_500, 6_500] as const
const LATE_CHUNK_SHARE = 0.5
/** The replicas must have time to converge afterwards. */
const LATE_CHUNKS_UNTIL_MS = 7_500

function isUpload(input: unknown): boolean {
  return (input as SearchInput).action === 'upload'
}

/** Sends a chunk of an old upload again, like a retry that was stuck in a proxy. */
function drawLateChunk(
  random: Random,
  operations: readonly PlannedOperation[],
  nowMs: Millis,
): FileRequest | undefined {
  if (nowMs > LATE_CHUNKS_UNTIL_MS || !random.chance(LATE_CHUNK_SHARE)) return undefined
  const [minMs, maxMs] = LATE_CHUNK_AGE_MS
  const old = operations.filter(({ input, atMs }) => isUpload(input) && nowMs - atMs >= minMs && nowMs - atMs <= maxMs)
  if (old.length === 0) return undefined
  const { id } = random.pick(old)
  const bytes = random.pick(piecesOf(id))
  return { type: 'STORE PIECE', upload: uploadOf(id), hash: sha256Of(bytes), bytes }
}

function drawRequest(random: Random, id: number, lateChunk: FileRequest | undefined): Tagged {
  if (random.chance(SUBSCRIBE_SHARE)) return { type: 'Subscribe' }
  return { type: 'Request', id, request: lateChunk ?? random.pick(REQUESTS) } as Tagged
}

const overlap = overlapsOf(searchState)

const OVERLAPS: readonly Property[] = [
  ...storageOverlaps((node) => searchState(node)?.storage),
  overlap(
    'a checkpoint was recorded while its node caught up',
    ({ checkpoints, catchUp }) => checkpoints.recordings.size > 0 && !catchUp.isDone,
  ),
  overlap(
    'a checkpoint was read during a ring change',
    ({ checkpoints, storage }) => checkpoints.readings.size > 0 && storage.inForce.length > 1,
  ),
  overlap(
    'a checkpoint kept a replaced chunk on disk',
    ({ storage: { files } }) => files.arePinned && files.unused.length > 0,
  ),
  overlap(
    'a search ran during a ring change',
    ({ searches, storage }) => searches.size > 0 && storage.inForce.length > 1,
  ),
  overlap('a node caught up during a ring change', ({ catchUp }) => catchUp.endedDuringChange === true),
]

/** Checkpoints and catching up together, with slow disks and transfers of a few chunks at a time. */
export const distriSearchOverlaps: Scenario = {
  ...distriSearchCheckpoints,
  name: 'distrisearch-overlaps',
  about: 'distrisearch with checkpoints, catch-up, slow handovers and compaction that overlap uploads',
  defaults: { nodes: 5, clients: 4, operations: 120, durationMs: 12_000 },
  // The planted bugs are measured in the original scenarios.
  bugs: [],
  workload: (client, count, random, settings, choose) =>
    distriSearchCheckpoints.workload(client, count, random, settings, choose).map((one) => {
      const hasProse = isUpload(one.input) && random.chance(PROSE_SHARE)
      return hasProse ? { ...one, input: { ...(one.input as object), prose: random.pick(PROSE) } } : one
    }),
  topology: (input) => {
    const topology = searchTopology(withChoices(input, CHOICES), { computer: 'host' })
    const servers = serversOf(input.settings)
    const searched = withSearchBurst(topology, servers, input.settings.durationMs * CALM_AT)
    return withDashboard(withAdministrator(input, searched), servers, (random, id, upMs) =>
      drawRequest(random, id, drawLateChunk(random, input.operations, upMs)),
    )
  },
  adjustPlan: (plan, seed) => {
    const servers = serversOf(plan.settings)
    return withSlowDisks(withDecay(withLongAbsence(plan, seed, servers), seed), seed, servers, MAX_SYNC_MS)
  },
  properties: (settings) => [
    ...distriSearchCheckpoints.properties(settings),
    catchesUpAfterSilence(SILENCE_MS),
    ...OVERLAPS,
  ],
}

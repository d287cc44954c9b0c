import type { Property } from '../../checks/property.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { COMMON_WORD } from '../../nodes/distrisearch/client/operations.ts'
import type { FileRequest } from '../../nodes/distrisearch/messages/requests.ts'
import { searchState } from '../../nodes/distrisearch/properties/search-state.ts'
import { checkpointsAreCuts } from '../../nodes/distrisearch/properties/sees-files.ts'
import { checkpointSightings } from '../../nodes/distrisearch/properties/sightings.ts'
import type { Random, Tagged } from '../../sim/machine/machine.ts'
import { distriSearchCheckpoints, withAdministrator } from '../distrisearch-checkpoints.ts'
import { AS_DEPLOYED, distriSearchRecovery, searchTopology } from '../distrisearch.ts'
import { withDashboard } from './dashboard.ts'
import { storageOverlaps } from './dht-kv.ts'
import { overlapsOf, serversOf, withChoices, withSlowDisks } from './overlap.ts'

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
]
/** A subscription outlasts most of a run, so it is seldom renewed. */
const SUBSCRIBE_SHARE = 0.03

function drawRequest(random: Random, id: number): Tagged {
  if (random.chance(SUBSCRIBE_SHARE)) return { type: 'Subscribe' }
  return { type: 'Request', id, request: random.pick(REQUESTS) } as Tagged
}

const overlap = overlapsOf(searchState)

const OVERLAPS: readonly Property[] = [
  ...storageOverlaps((node) => searchState(node)?.storage),
  overlap(
    'a checkpoint was recorded while its node caught up',
    ({ checkpoints, catchUp }) => checkpoints.recordings.size > 0 && catchUp?.isDone === false,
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
  overlap('a node caught up during a ring change', ({ catchUp }) => catchUp?.endedDuringChange === true),
]

/** Checkpoints and catching up together, as in a deployment, with slow disks and transfers of a few chunks at a time. */
export const distriSearchOverlaps: Scenario = {
  ...distriSearchCheckpoints,
  name: 'distrisearch-overlaps',
  about: 'distrisearch with checkpoints, catch-up, slow handovers and compaction that overlap uploads',
  defaults: { nodes: 5, clients: 4, operations: 120, durationMs: 12_000 },
  // The planted bugs are measured in the original scenarios.
  bugs: [],
  topology: (input) => {
    const topology = searchTopology(withChoices(input, CHOICES), { ...AS_DEPLOYED, computer: 'host' })
    return withDashboard(withAdministrator(input, topology), serversOf(input.settings), drawRequest)
  },
  adjustPlan: (plan, seed) => withSlowDisks(plan, seed, serversOf(plan.settings), MAX_SYNC_MS),
  properties: (settings) => [
    ...distriSearchRecovery.properties(settings),
    checkpointsAreCuts,
    ...checkpointSightings,
    ...OVERLAPS,
  ],
}

import type { NodeView, Property } from '../../checks/property.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Wish } from '../../nodes/dht/client.ts'
import type { AdminRequest, DhtRequest } from '../../nodes/dht/messages/requests.ts'
import { dhtState } from '../../nodes/dht/properties/dht-state.ts'
import { clockSightings, fileSightings } from '../../nodes/dht/properties/sightings.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { dhtKv, dhtKvTopology } from '../dht-kv.ts'
import { withDashboard } from './dashboard.ts'
import { overlapsOf, serversOf, withChoices, withDecay, withSlowDisks } from './overlap.ts'

/** Keys that are seldom written make handovers longer, and keep a tombstone until it is collected. */
const COLD_KEYS = 16
const COLD_SHARE = 0.5
const COLD_DELETE_SHARE = 0.3
/** Values above this size are stored in files, which turns on group commit. */
const LARGE_VALUE_BYTES = 10
const LARGE_SHARE = 0.5
/** Several syncs still fit into the shortest request timeout. */
const MAX_SYNC_MS = 20

/** Each value in a file counts as a whole block. */
const SMALL_DISK_BYTES = [512 * 1024, 768 * 1024] as const

/** A few requests have a key over the limit, and are refused. */
const MAX_KEY_BYTES = 90
const OVERSIZED_KEY = 'k'.repeat(MAX_KEY_BYTES + 1)
const OVERSIZED_SHARE = 0.005
/** A node started without quorum settings, which must learn those of the ring. */
const ADOPTS_QUORUMS = { insistsOn: 'nothing', replicas: 3, writeQuorum: 2, readQuorum: 2, ownWrites: 1 } as const

const CHOICES = { 'compact after': [500, 2_000], 'items a message': [1, 3], 'digests a message': [2, 5] }

function varied(wish: Wish, random: Random): Wish {
  if (!('key' in wish)) return wish
  if (random.chance(OVERSIZED_SHARE)) return { ...wish, key: OVERSIZED_KEY }
  const isCold = random.chance(COLD_SHARE)
  const key = isCold ? `cold ${random.integer(1, COLD_KEYS)}` : wish.key
  if (wish.action !== 'put') return { ...wish, key }
  if (isCold && random.chance(COLD_DELETE_SHARE)) return { action: 'delete', key, isBlind: true }
  return {
    ...wish,
    key,
    value: random.chance(LARGE_SHARE) ? wish.value.padEnd(LARGE_VALUE_BYTES + 1, '+') : wish.value,
  }
}

/** Clients write only text. The dashboard adds binary values, early enough for the replicas to converge. */
const BINARY_KEY = 'binary'
const BINARY_SHARE = 0.3
const BINARY_UNTIL_MS = 3_000

function drawRequest(random: Random, upMs: Millis): DhtRequest {
  if (!random.chance(BINARY_SHARE)) return drawAdminRequest(random)
  if (upMs > BINARY_UNTIL_MS) return { type: 'GET', key: BINARY_KEY }
  const length = random.pick([1, LARGE_VALUE_BYTES + 1, MAX_KEY_BYTES + 1])
  return { type: 'PUT', key: BINARY_KEY, value: new Uint8Array(length).fill(random.integer(0xfe, 0xff)) }
}

function drawAdminRequest(random: Random): AdminRequest {
  const key = `cold ${random.integer(1, COLD_KEYS)}`
  return random.pick<AdminRequest>([
    { type: 'RING' },
    { type: 'ITEMS' },
    { type: 'ITEMS', limit: 2, cut: 3 },
    { type: 'COPIES', key },
  ])
}

/** The overlaps in a DHT node, which DistriSearch embeds too. */
export function storageOverlaps(stateOf: (node: NodeView) => DhtState | undefined): readonly Property[] {
  const overlap = overlapsOf(stateOf)
  return [
    overlap('a write waited for a group commit', ({ commits }) => commits.waiting.length > 0),
    overlap(
      'a write waited while its node was leaving',
      ({ commits, standing }) => commits.waiting.length > 0 && standing === 'leaving',
    ),
    overlap(
      'a request ran while its node fetched keys',
      ({ operations, sync }) => operations.size > 0 && sync !== null,
    ),
    overlap(
      'a node handed keys over while it fetched others',
      ({ handovers, sync }) => handovers.size > 0 && sync !== null,
    ),
    overlap('a key changed while it was being handed over', ({ handovers, items }) =>
      [...handovers.values()].some(({ digests }) =>
        [...digests].some(([position, digest]) => (items.get(position)?.digest ?? digest) !== digest),
      ),
    ),
    overlap('a key was written while its tombstone was being collected', ({ deletions, items }) =>
      [...deletions].some(
        ([position, { digest, agreed }]) => agreed.size > 0 && (items.get(position)?.digest ?? digest) !== digest,
      ),
    ),
  ]
}

const OVERLAPS = [
  ...storageOverlaps(dhtState),
  overlapsOf(dhtState)('a key changed after a compaction had copied it', ({ compaction }) => {
    const after = compaction?.after
    return typeof after === 'string' && compaction!.pending.values().some((position) => position <= after)
  }),
]

/** `dht-kv` with more keys, values in files, slow disks and transfers of a few keys at a time. */
export const dhtKvOverlaps: Scenario = {
  ...dhtKv,
  name: 'dht-kv-overlaps',
  about: 'dht-kv with slow handovers, group commits, compaction and tombstone collection that overlap writes',
  // The planted bugs are measured in the original scenario.
  bugs: [],
  workload: (client, count, random, settings, choose) =>
    dhtKv
      .workload(client, count, random, settings, choose)
      .map((one) => ({ ...one, input: varied(one.input as Wish, random) })),
  topology: (input) => {
    const { choose, settings, timeoutFactor = 1 } = input
    const topology = dhtKvTopology(
      withChoices(input, CHOICES),
      {
        largeValueBytes: choose('values in files above', [LARGE_VALUE_BYTES, LARGE_VALUE_BYTES, Infinity]),
        maxBytesPerMessage: choose('bytes a message', [100, 32_768]),
        readsAt: choose('reads at', ['the owner', 'any replica'] as const),
        collectAfterMs: timeoutFactor * 4_000,
        maxOldWriters: choose('old writers', [0, 1, 12]),
        maxStraysAtOnce: choose('strays at once', [2, 200]),
        compactSliceBytes: choose('bytes a slice', [200, 32_768]),
        maxBytes: MAX_KEY_BYTES,
        maxItemBytes: choose('bytes of a key', [80, 1_000_000, 1_000_000]),
      },
      choose('joining nodes', [{}, ADOPTS_QUORUMS]),
    )
    return withDashboard(topology, serversOf(settings), (random, id, upMs) => ({
      type: 'Request',
      id,
      request: drawRequest(random, upMs),
    }))
  },
  adjustPlan: (plan, seed) => withSlowDisks(withDecay(plan, seed), seed, serversOf(plan.settings), MAX_SYNC_MS),
  faults: { ...dhtKv.faults, diskBytes: { server: SMALL_DISK_BYTES } },
  properties: (settings) => [
    // The original scenario makes the long runs.
    ...dhtKv.properties(settings).filter(({ kind }) => kind !== 'bounded'),
    ...fileSightings,
    ...clockSightings,
    ...OVERLAPS,
  ],
  // Slow disks leave fewer operations time to succeed.
  evidence: 0.4,
}

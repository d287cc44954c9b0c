/**
 * How much a node may store. Clients' writes end at the quota. The reserve above it is for deletions, and for the copies
 * of writes that other nodes have accepted. What lies above the reserve stays free, so that the node can always compact
 * its journal and start again.
 */
import type { Position } from '../../ring/ring.ts'
import type { Dht } from './dht.ts'
import { asKept } from './long-values.ts'
import type { AnyItem, DhtState, Usage } from './state.ts'
import { addUsage, noUsage, usageOf } from './usage.ts'

export type Level = 'quota' | 'reserve'
export type Resource = 'memory' | 'disk'

interface Limits {
  /** A starting node holds its whole journal in memory, which can be twice the size of its items. */
  readonly heapShare: number
  /** The journal is read in one piece, and a file can be read only up to 2 GiB. */
  readonly journalBytes: number
  /** The share of the disk that stays free, but no more than `maxSpareBytes`. */
  readonly spareShare: number
  readonly maxSpareBytes: number
}

const MIB = 1024 * 1024

const LIMITS: Readonly<Record<Level, Limits>> = {
  quota: { heapShare: 0.3, journalBytes: 640 * MIB, spareShare: 0.25, maxSpareBytes: 1024 * MIB },
  reserve: { heapShare: 0.36, journalBytes: 768 * MIB, spareShare: 0.1, maxSpareBytes: 256 * MIB },
}

/** The journal doubles before it is compacted, and the compacted one is written beside it. */
const JOURNAL_COPIES = 3
/** Deleting a key can first add this much to it. */
const SMALL_GROWTH_BYTES = 1_024

/** Returns what the node would run out of if it stored this item in place of the present one. */
export function lackOfRoom(dht: Dht, position: Position, item: AnyItem, level: Level): Resource | undefined {
  const { state, rules } = dht
  const before = state.items.get(position)
  const added = usageOf({ key: item.key, siblings: asKept(dht, item.siblings) }, rules)
  const growth = { ...added }
  if (before !== undefined) addUsage(growth, usageOf(before, rules), -1)
  const growthBytes = growth.journalBytes + growth.fileBytes
  if (level === 'reserve' && before !== undefined && growthBytes <= SMALL_GROWTH_BYTES) return undefined
  if (!leavesRoomToCompact(dht, added)) return 'disk'
  return growthBytes > 0 ? exceeded(dht, growth, LIMITS[level]) : undefined
}

/** Whether the node is at its quota. */
export function isAtQuota(dht: Dht): boolean {
  return exceeded(dht, noUsage(), LIMITS.quota) !== undefined
}

/** Whether a member has said that it is at its quota. */
export function isFull({ records }: DhtState, member: string): boolean {
  return records.get(member)?.content.isFull === true
}

function exceeded(dht: Dht, growth: Usage, limits: Limits): Resource | undefined {
  const usage = { ...dht.state.index.usage }
  addUsage(usage, growth)
  if (usage.heapBytes > limits.heapShare * dht.options.heapBytes) return 'memory'
  if (usage.journalBytes > limits.journalBytes) return 'memory'
  const roomBytes = diskRoom(dht)
  const spareBytes = Math.min(limits.spareShare * roomBytes, limits.maxSpareBytes)
  return JOURNAL_COPIES * usage.journalBytes + usage.fileBytes > roomBytes - spareBytes ? 'disk' : undefined
}

/** The bytes of the disk that this store has, or can get. */
function diskRoom({ state, ctx }: Dht): number {
  const { journal, compaction, index } = state
  return ctx.disk.freeBytes() + journal.length + (compaction?.length ?? 0) + index.usage.fileBytes
}

/** Even a write that replaces a value fills the disk until the next compaction. */
function leavesRoomToCompact({ state, ctx }: Dht, added: Usage): boolean {
  const stillToCopyBytes = state.index.usage.journalBytes - (state.compaction?.length ?? 0)
  const neededBytes = Math.max(0, stillToCopyBytes) + 2 * added.journalBytes + added.fileBytes
  const freeBytes = ctx.disk.freeBytes()
  return neededBytes <= freeBytes * (1 - LIMITS.reserve.spareShare)
}

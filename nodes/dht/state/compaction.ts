/**
 * Replaces the journal by one that has only the present state. The new journal is written in slices, between which the
 * node serves requests and appends to the old one. An item that changes after it was copied is copied again.
 */
import type { PlainData } from '../../../sim/machine/machine.ts'
import { entriesIn } from '../../merkle/tree.ts'
import type { Position } from '../../ring/ring.ts'
import { discardFile, extendFile, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import { journalImage } from '../../storage/journal.ts'
import type { Dht } from './dht.ts'
import { spanAfter } from './item-index.ts'
import { bytesOf } from './items.ts'
import { firstRecords, JOURNAL_PATH, lastRecords, recordsAt } from './persistence.ts'
import type { Compaction, DhtState } from './state.ts'

/** The approximate size of a record that only drops a key. */
const DROP_BYTES = 120
/** On a small disk, the journal is compacted once its outdated records take this share of the free space. */
const MAX_OUTDATED_SHARE = 0.25

/** Notes a change of an item, or of what is remembered about its key. */
export function noteChange({ compaction }: DhtState, position: Position): void {
  compaction?.pending.add(position)
}

/** Begins a compaction once the journal has both doubled and grown by `compactAfterBytes`, or the disk runs short. */
export function compact(dht: Dht): void {
  const { state, ctx, options } = dht
  const { journal, compacted, index } = state
  if (state.compaction !== null) return
  const deletedBytes = Math.max(0, compacted.itemBytes - index.usage.journalBytes)
  const baseBytes = Math.max(0, compacted.length - deletedBytes)
  const grownBytes = journal.length - baseBytes
  const freeBytes = ctx.disk.freeBytes()
  const isDue = grownBytes >= Math.max(baseBytes, options.compactAfterBytes)
  const isUrgent = grownBytes > MAX_OUTDATED_SHARE * freeBytes
  const neededBytes = index.usage.journalBytes + DROP_BYTES * state.collected.size
  if (!(isDue || isUrgent) || neededBytes >= freeBytes) return
  state.compaction = { length: 0, after: '', pending: new Set(state.collected.keys()), seenLength: journal.length }
  continueCompaction(dht)
}

/** Writes the next slice. It runs once the previous one is durable, so a slow disk builds up no queue. */
export function continueCompaction(dht: Dht): void {
  const { state, ctx } = dht
  const { compaction, journal } = state
  if (compaction === null) return
  const isFirst = compaction.length === 0
  const records = [...(isFirst ? firstRecords(state) : []), ...nextSlice(dht, compaction)]
  const isLast = compaction.after === null && compaction.pending.size === 0
  if (isLast) records.push(...lastRecords(state))
  const image = journalImage(records, compaction.length)
  if (image.length > ctx.disk.freeBytes()) {
    abandonCompaction(dht)
    return
  }
  if (isFirst) prepareFile(ctx.disk, JOURNAL_PATH, image)
  else extendFile(ctx.disk, JOURNAL_PATH, image)
  ctx.disk.sync()
  compaction.length += image.length
  if (!isLast) {
    ctx.send(ctx.self, { type: 'Compacted' })
    return
  }
  publishFile(ctx.disk, JOURNAL_PATH)
  ctx.disk.sync()
  journal.length = compaction.length
  journal.syncedLength = compaction.length
  state.compacted = { length: compaction.length, itemBytes: state.index.usage.journalBytes }
  state.compaction = null
}

/** Removes an unfinished journal, also one that an earlier process has left. */
export function abandonCompaction({ state, ctx }: Dht): void {
  state.compaction = null
  discardFile(ctx.disk, JOURNAL_PATH)
}

function nextSlice({ state, options }: Dht, compaction: Compaction): readonly PlainData[] {
  const { items, journal, index } = state
  // Copying twice as much as has been written meanwhile ends under any load.
  let leftBytes = options.compactSliceBytes + 2 * (journal.length - compaction.seenLength)
  compaction.seenLength = journal.length
  const records: PlainData[] = []
  const copy = (position: Position): void => {
    const item = items.get(position)
    leftBytes -= item === undefined ? DROP_BYTES : bytesOf(item)
    compaction.pending.delete(position)
    records.push(...recordsAt(state, position))
  }
  if (compaction.after !== null) {
    for (const [position] of entriesIn(index.all, spanAfter(compaction.after))) {
      if (leftBytes <= 0) return records
      copy(position)
      compaction.after = position
    }
    compaction.after = null
  }
  for (const position of compaction.pending) {
    if (leftBytes <= 0) break
    copy(position)
  }
  return records
}

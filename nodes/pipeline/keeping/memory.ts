import type { Batch, End } from '../batches/parcel.ts'
import type { KeptSession } from './keeper.ts'

/** The estimated memory overhead per row: a small object, its key, and its share of a journal snapshot. */
const ROW_OVERHEAD_BYTES = 200

/** Records the size of a batch, from which the size of the rows in memory is estimated. */
export function measure(session: KeptSession, parcel: Batch | End, bytes: number): void {
  if (parcel.kind === 'end' || parcel.rows.length === 0) return
  session.received ??= { rows: 0, bytes: 0 }
  session.received.rows += parcel.rows.length
  session.received.bytes += bytes
}

function estimatedBytes({ kept, received }: KeptSession): number {
  let rows = kept.merged.size
  for (const list of kept.lists.values()) rows += list.length
  const encodedBytes = received === undefined ? 0 : received.bytes * Math.min(1, rows / received.rows)
  return rows * ROW_OVERHEAD_BYTES + 2 * encodedBytes
}

/** Spills what can go to disk, and throws if the rest is still too large: one session must not exhaust a shared node. */
export function limitMemory(
  session: KeptSession,
  { rowsInMemory, maxStageBytes }: { readonly rowsInMemory: number; readonly maxStageBytes: number },
  spillAbove: (rows: number) => void,
): void {
  spillAbove(rowsInMemory)
  if (estimatedBytes(session) <= maxStageBytes) return
  spillAbove(0)
  if (estimatedBytes(session) <= maxStageBytes) return
  throw new RangeError(
    `the session exceeds its memory limit of ${Math.ceil(maxStageBytes / 1024 / 1024)} MiB per stage. Send fewer distinct keys, or give the nodes more memory`,
  )
}

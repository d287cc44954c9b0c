/** A node keeps a reserve on its disk, so that it can always end a session and free the session's space. */
import type { Disk } from '../../../sim/machine/machine.ts'
import type { Keeper } from './keeper.ts'

export const DISK_IS_FULL =
  "the session does not fit on the node's disk. Send less data or fewer sessions at once, or give the node a larger disk"

const MIN_RESERVE_BYTES = 16 * 1024
/** A journal without sessions has little but tombstones, and the reserve must hold a second copy of it. */
const TOMBSTONE_BYTES = 256

/** The free space beyond the reserve. */
export function spareBytes(disk: Disk, keepers: ReadonlyMap<string, Keeper>): number {
  let reserveBytes = MIN_RESERVE_BYTES
  for (const { ended } of keepers.values()) reserveBytes += TOMBSTONE_BYTES * ended.size
  return disk.freeBytes() - reserveBytes
}

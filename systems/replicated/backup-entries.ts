/** Converts between replicated data and the entries of a backup file. */
import { stampAt } from '../../nodes/raft/state/log.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import type { Replication } from '../../nodes/replicated/replication.ts'
import { beginImage, encodeSlice, type SlicedImage } from '../../nodes/storage/sliced-image.ts'
import { decodePlain } from '../../sim/encoding/encoding.ts'
import type { Millis, PlainData } from '../../sim/machine/machine.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'

/** The data with the time of its log. Deadlines in the data would be wrong in a log whose time began again. */
export interface BackedUp {
  readonly data: object
  readonly logTimeMs: Millis
}

export type Entry = [key: string, value: string]

const BLOCK_BYTES = 256 * 1024

/** Captures the data now, and encodes it as the entries are read. Without keys of its own, it gives numbered blocks. */
export function entriesOf({ definition }: Replication, { data, log, lastApplied }: RaftState): IteratorObject<Entry> {
  if (definition.backup !== undefined) return Iterator.from(definition.backup.entriesOf(data))
  const backedUp: BackedUp = { data, logTimeMs: stampAt(log, lastApplied) }
  return blocksOf(beginImage(backedUp as unknown as PlainData, 2))
}

function* blocksOf(image: SlicedImage): Generator<Entry, undefined> {
  let number = 0
  for (let isDone = false; !isDone;) {
    isDone = encodeSlice(image, BLOCK_BYTES)
    const bytes = Buffer.concat(image.pieces.splice(0))
    for (let start = 0; start < bytes.length; start += BLOCK_BYTES)
      yield [String(++number), bytes.toString('base64', start, start + BLOCK_BYTES)]
  }
}

export function backedUpIn({ definition }: Replication, entries: readonly BackupEntry[]): BackedUp {
  const pairs = entries.map(([key, value]) => [key, value!] as const)
  if (definition.backup !== undefined) return { data: definition.backup.dataOf(pairs), logTimeMs: 0 }
  const bytes = Buffer.concat(pairs.map(([, block]) => Buffer.from(block, 'base64')))
  return decodePlain(new Uint8Array(bytes)) as unknown as BackedUp
}

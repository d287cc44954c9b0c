import { utf8Length } from '../../../sim/encoding/utf8.ts'
import type { Rules } from './dht.ts'
import { isFiled, lengthOf } from './kept-value.ts'
import type { AnyItem, Usage } from './state.ts'

/** The size of a record's parts without their texts: the header, a writer in the clock, a version and a file's name. */
const JOURNAL_BYTES = { item: 56, writer: 48, version: 72, file: 72 }
/** The same for the objects in memory, including the item's entries in the node's maps and trees. */
const HEAP_BYTES = { item: 600, writer: 80, version: 160, file: 120 }
/** A text that has any character beyond Latin-1 takes two bytes for each. */
const HEAP_BYTES_PER_CHARACTER = 2
const DISK_BLOCK_BYTES = 4_096

export function noUsage(): Usage {
  return { heapBytes: 0, journalBytes: 0, fileBytes: 0 }
}

export function usageOf(item: AnyItem, rules: Pick<Rules, 'heapBytesBesides'>): Usage {
  const { clock, versions } = item.siblings
  const sizeOfParts = (bytes: typeof HEAP_BYTES): number =>
    bytes.item + bytes.writer * clock.size + bytes.version * versions.length
  // The quota allows for a start, which holds items twice. What is built from them exists only once.
  const besidesBytes = Math.ceil(rules.heapBytesBesides(item) / 2)
  const usage: Usage = {
    heapBytes: sizeOfParts(HEAP_BYTES) + HEAP_BYTES_PER_CHARACTER * item.key.length + besidesBytes,
    journalBytes: sizeOfParts(JOURNAL_BYTES) + utf8Length(item.key),
    fileBytes: 0,
  }
  for (const { value } of versions) {
    if (isFiled(value)) {
      usage.heapBytes += HEAP_BYTES.file
      usage.journalBytes += JOURNAL_BYTES.file
      usage.fileBytes += Math.ceil(value.length / DISK_BLOCK_BYTES) * DISK_BLOCK_BYTES
    } else {
      usage.heapBytes += HEAP_BYTES_PER_CHARACTER * (value?.length ?? 0)
      usage.journalBytes += lengthOf(value)
    }
  }
  return usage
}

export function addUsage(sum: Usage, { heapBytes, journalBytes, fileBytes }: Usage, sign: 1 | -1 = 1): void {
  sum.heapBytes += sign * heapBytes
  sum.journalBytes += sign * journalBytes
  sum.fileBytes += sign * fileBytes
}

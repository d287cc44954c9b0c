/**
 * Tells a journal's damaged record from a torn one, where no later record shows that it was synced.
 *
 * A power loss leaves a record short, or leaves other bytes in whole sectors or up to its end. It does not change one
 * byte amid correct ones, whereas a decaying disk does. The record's checksum is enough to find such a byte.
 */
import { findChangedByte } from '../../sim/encoding/checksum.ts'
import { CHECKSUM_AT, checksumOf, HEADER_BYTES, OFFSET_AT, UNSYNCED_AT } from './journal-format.ts'

const SECTOR_BYTES = 512
/** More zeros than this are a hole. Its checksum is random, and would now and then point at an innocent byte. */
const MAX_BLANK_BYTES = 8
/** A larger record counts as decayed only for a single bit, since a random checksum would often point at some byte. */
const MAX_BYTES_FOR_SEVERAL_BITS = 4096
const SINGLE_BITS: readonly number[] = [1, 2, 4, 8, 16, 32, 64, 128]
const BYTES_OF_A_FIELD: readonly number[] = [0, 1, 2, 3]

/** The first invalid record of a file. */
interface Suspect {
  /** A copy of the file from this record on. */
  readonly bytes: Uint8Array
  readonly view: DataView
  readonly offset: number
  readonly earlierOffsets: readonly number[]
}

/** The bits that differ in one byte of a record. */
interface Change {
  readonly at: number
  readonly bits: number
}

type Range = readonly [from: number, to: number]

/** Whether one changed byte explains the invalid record at `offset`, and an interrupted write does not. */
export function hasDecayed(file: Uint8Array, offset: number, earlierOffsets: readonly number[]): boolean {
  if (offset + HEADER_BYTES > file.length) return false
  const bytes = new Uint8Array(file.subarray(offset))
  const suspect: Suspect = { bytes, view: new DataView(bytes.buffer), offset, earlierOffsets }
  const changes = [...listChangesOfLength(suspect), ...listChangesOfContents(suspect)]
  const causes = changes.flatMap((change) => findCause(suspect, change) ?? [])
  return causes.length > 0 && !causes.includes('tear')
}

/** A wrong length hides where the record ends, so each likely one has to be tried. */
function listChangesOfLength({ bytes, view }: Suspect): readonly Change[] {
  const differenceToEnd = view.getUint32(0) ^ (bytes.length - HEADER_BYTES)
  return BYTES_OF_A_FIELD.flatMap((at) => [...SINGLE_BITS, byteOf(differenceToEnd, at)].map((bits) => ({ at, bits })))
}

/** The checksum combines those of the header and the data, so the same difference can point into both. */
function listChangesOfContents({ bytes, view }: Suspect): readonly Change[] {
  const dataBytes = view.getUint32(0)
  if (HEADER_BYTES + dataBytes > bytes.length) return []
  const difference = view.getUint32(CHECKSUM_AT) ^ checksumOf(bytes, 0, HEADER_BYTES + dataBytes)
  const within = (from: number, length: number): readonly Change[] => {
    const found = findChangedByte(difference, length)
    return found === undefined ? [] : [{ at: from + found.index, bits: found.bits }]
  }
  const inChecksum = BYTES_OF_A_FIELD.map((index) => ({ at: CHECKSUM_AT + index, bits: byteOf(difference, index) }))
  return [...inChecksum, ...within(0, CHECKSUM_AT), ...within(HEADER_BYTES, dataBytes)]
}

function byteOf(field: number, index: number): number {
  return (field >>> (24 - 8 * index)) & 0xff
}

/** Says what made a change, if undoing it gives a record that the journal could have written. */
function findCause(suspect: Suspect, change: Change): 'tear' | 'decay' | undefined {
  const { bytes, view } = suspect
  bytes[change.at]! ^= change.bits
  const end = HEADER_BYTES + view.getUint32(0)
  const isRestored = end <= bytes.length && isValid(suspect, end)
  bytes[change.at]! ^= change.bits
  if (!isRestored) return undefined
  return couldBeTorn(suspect, change, end) ? 'tear' : 'decay'
}

function isValid({ bytes, view, offset, earlierOffsets }: Suspect, end: number): boolean {
  if (view.getUint32(OFFSET_AT) !== offset >>> 0) return false
  if (view.getUint32(CHECKSUM_AT) !== checksumOf(bytes, 0, end)) return false
  // A sync ends between two records.
  const syncedLength = offset - view.getUint32(UNSYNCED_AT)
  return offset === 0 || syncedLength === offset || earlierOffsets.includes(syncedLength)
}

function couldBeTorn(suspect: Suspect, { at, bits }: Change, end: number): boolean {
  const { bytes } = suspect
  const blanks = listBlanks(suspect, end)
  if (!SINGLE_BITS.includes(bits))
    return blanks.length > 0 || at === end - 1 || bytes[end - 1] === 0 || end > MAX_BYTES_FOR_SEVERAL_BITS
  return blanks.some(([from, to]) => (at >= from && at < to) || to - from > MAX_BLANK_BYTES)
}

/** The parts of a record that look unwritten: only zeros in a sector, or zeros from some byte up to a later write. */
function listBlanks({ bytes, offset }: Suspect, end: number): readonly Range[] {
  const blanks: Range[] = []
  for (let from = 0; from < end;) {
    const to = Math.min(end, from + SECTOR_BYTES - ((offset + from) % SECTOR_BYTES))
    if (bytes.subarray(from, to).every((byte) => byte === 0)) blanks.push([from, to])
    from = to
  }
  const zerosFrom = bytes.subarray(0, end).findLastIndex((byte) => byte !== 0) + 1
  if (zerosFrom < end && end < bytes.length) blanks.push([zerosFrom, end])
  return blanks
}

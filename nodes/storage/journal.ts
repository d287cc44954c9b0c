import type { AnyPlainData, Disk, PlainData } from '../../sim/machine/machine.ts'
import { CorruptDataError } from '../../sim/machine/corrupt-data.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'
import { decodeBetween, encodeForNow } from '../../sim/encoding/encoding.ts'
import { slabCopy } from '../../sim/encoding/slab.ts'
import { prepareFile, publishFile } from './atomic-file.ts'
import { hasDecayed } from './journal-damage.ts'
import { CHECKSUM_AT, checksumOf, HEADER_BYTES, isWholeRecord, OFFSET_AT, UNSYNCED_AT } from './journal-format.ts'

/**
 * An append-only file of records that survives a power loss at any byte.
 *
 * Each record has a header with the data length, the record's offset, the number of preceding bytes that were not yet
 * synced, and a CRC-32 of the header and data. Unsynced records can be missing, torn or persisted out of order, so
 * recovery ends the journal at the first invalid record. But if a later valid record shows that this offset had been
 * synced, the disk has lost durable data, and recovery fails instead of silently dropping it (Protocol-Aware Recovery,
 * Alagappan et al., FAST 2018, section 3.3). So does a record that shows decay instead of a tear, and a file that
 * is shorter than the piece with which it began. A file that has lost appended records from its end looks like one to
 * which they were never written.
 */

/** A reusable buffer for encoding small journals. */
const scratch = new Uint8Array(16_384)

/** An open write-ahead journal. It is plain data, so keep it in the machine's state. Lengths are in bytes. */
export interface Journal {
  readonly path: string
  length: number
  /** The bytes before this offset are durable before any further output of the node takes effect. */
  syncedLength: number
}

/** Thrown when synced journal data is missing or corrupted. */
export class JournalDamaged extends CorruptDataError {
  override readonly name = 'JournalDamaged'
  readonly path: string
  /** Where the damage begins, in bytes. */
  readonly offset: number

  constructor(path: string, offset: number) {
    super(`${path} is damaged at byte ${offset}, in what was durable`)
    this.path = path
    this.offset = offset
  }
}

/** The recovered records in write order, and the journal, open for appending. */
export interface Recovered {
  readonly journal: Journal
  readonly records: readonly PlainData[]
  /** The byte offset of each record. */
  readonly offsets: readonly number[]
  /** The length that was already durable when the last record was written. */
  readonly durableLength: number
  /** Bytes of torn records that were cut off. */
  readonly cutBytes: number
}

/** Appends a record. Call {@link syncJournal} to make it durable; several appends can share one sync. */
export function appendRecord(journal: Journal, disk: Disk, record: AnyPlainData): void {
  appendEncoded(journal, disk, encodeTransient(record))
}

/** An encoded record whose header has not been filled in yet. */
export interface EncodedRecord {
  /** Space for the header, followed by the data. */
  readonly bytes: Uint8Array
  readonly dataChecksum: number
}

/** Encodes a record once, so that it can be appended to several journals. */
export function encodeRecord(record: AnyPlainData): EncodedRecord {
  const { bytes, dataChecksum } = encodeTransient(record)
  return { bytes: slabCopy(bytes), dataChecksum }
}

export function appendEncoded(journal: Journal, disk: Disk, record: EncodedRecord): void {
  // An earlier sync may still be pending, so a crash could keep this record and lose earlier ones.
  const durableLength = disk.durableLength(journal.path)
  const bytes = withHeader(record, journal.length, Math.min(journal.syncedLength, durableLength))
  // The disk copies the bytes, so the shared buffer can be reused.
  disk.append(journal.path, bytes)
  journal.length += bytes.length
}

/** Holds back the node's later output until every record is durable. Does nothing if they already are. */
export function syncJournal(journal: Journal, disk: Disk): void {
  if (journal.syncedLength === journal.length) return
  disk.sync()
  journal.syncedLength = journal.length
}

/**
 * Encodes records as a journal file, for example for a node's initial disk. With `offset`, encodes the part of a
 * file that starts at that byte. Sync the file before it gets the journal's name: recovery takes a part of it for damage.
 */
export function journalImage(records: readonly AnyPlainData[], offset = 0): Uint8Array {
  const image = journalImageForNow(records, offset)
  return image.buffer === scratch.buffer ? image.slice() : image
}

/** Creates or replaces a whole journal, atomically and durably. */
export function replaceJournal(disk: Disk, path: string, records: readonly AnyPlainData[]): Journal {
  const image = journalImage(records)
  prepareFile(disk, path, image)
  disk.sync()
  publishFile(disk, path)
  disk.sync()
  return { path, length: image.length, syncedLength: image.length }
}

/** Like `journalImage`, but may return a shared buffer that the next call overwrites. */
export function journalImageForNow(records: readonly AnyPlainData[], offset: number): Uint8Array {
  let image: Uint8Array = scratch
  let length = 0
  for (const record of records) {
    const bytes = withHeader(encodeTransient(record), offset + length, offset + length)
    if (length + bytes.length > image.length) image = grown(image, length + bytes.length)
    image.set(bytes, length)
    length += bytes.length
  }
  if (offset === 0 && length > 0) recordFirstPiece(image, length)
  return image.subarray(0, length)
}

function recordFirstPiece(image: Uint8Array, pieceBytes: number): void {
  const dataBytes = new DataView(image.buffer, image.byteOffset).getUint32(0)
  putUint32(image, UNSYNCED_AT, pieceBytes)
  putUint32(image, CHECKSUM_AT, checksumOf(image, 0, HEADER_BYTES + dataBytes))
}

function grown(image: Uint8Array, atLeast: number): Uint8Array {
  const larger = new Uint8Array(Math.max(atLeast, 2 * image.length))
  larger.set(image)
  return larger
}

/**
 * Reads a journal at startup and makes the recovered records durable. Returns undefined if the file does not exist. Throws
 * {@link JournalDamaged} if synced data is missing, and DecodeError if an intact record cannot be decoded.
 * `isWhole` checks whether an intact record starts at an offset.
 */
export function recoverJournal(disk: Disk, path: string, isWhole = isWholeRecord): Recovered | undefined {
  const bytes = disk.read(path)
  if (bytes === undefined) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const records: PlainData[] = []
  const offsets: number[] = []
  let end = 0
  let durableLength = 0
  while (isWhole(bytes, view, end)) {
    const next = end + HEADER_BYTES + view.getUint32(end)
    offsets.push(end)
    durableLength = Math.max(durableLength, end - view.getUint32(end + UNSYNCED_AT))
    records.push(decodeBetween(bytes, end + HEADER_BYTES, next))
    end = next
  }
  const cutBytes = bytes.length - end
  if (end < firstPieceBytes(view, end > 0)) throw new JournalDamaged(path, end)
  if (cutBytes > 0) {
    if (wasSyncedBeyond(bytes, view, end) || hasDecayed(bytes, end, offsets)) throw new JournalDamaged(path, end)
    disk.truncate(path, end)
  }
  // The last records may be only in the page cache. After a failed sync, Linux does not write them unless they change.
  if (end > durableLength) disk.write(path, durableLength, bytes.subarray(durableLength, end))
  disk.sync()
  return { journal: { path, length: end, syncedLength: end }, records, offsets, durableLength, cutBytes }
}

/**
 * Like {@link recoverJournal}, but returns an empty journal if the file does not exist. Do not use it in a system
 * that must detect a lost disk.
 */
export function openJournal(disk: Disk, path: string): Recovered {
  return (
    recoverJournal(disk, path) ?? {
      journal: { path, length: 0, syncedLength: 0 },
      records: [],
      offsets: [],
      durableLength: 0,
      cutBytes: 0,
    }
  )
}

/** Decodes the record at an offset. Throws {@link JournalDamaged} if it is not intact. */
export function recordAt(bytes: Uint8Array, offset: number, path: string): PlainData {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (!isWholeRecord(bytes, view, offset)) throw new JournalDamaged(path, offset)
  const start = offset + HEADER_BYTES
  return decodeBetween(bytes, start, start + view.getUint32(offset))
}

/** Decodes the last intact record of a damaged journal, for one in which each record replaces those before it. */
export function lastIntactRecord(bytes: Uint8Array, path: string): PlainData {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  for (let offset = bytes.length - HEADER_BYTES; offset >= 0; offset--)
    if (isWholeRecord(bytes, view, offset)) return recordAt(bytes, offset, path)
  return undefined
}

/** Encodes into a shared buffer that the next call overwrites. */
function encodeTransient(record: AnyPlainData): EncodedRecord {
  const bytes = encodeForNow(record, HEADER_BYTES)
  return { bytes, dataChecksum: crc32(bytes, HEADER_BYTES, bytes.length) | 0 }
}

function withHeader({ bytes, dataChecksum }: EncodedRecord, offset: number, syncedLength: number): Uint8Array {
  putUint32(bytes, 0, bytes.length - HEADER_BYTES)
  putUint32(bytes, OFFSET_AT, offset)
  putUint32(bytes, UNSYNCED_AT, offset - syncedLength)
  putUint32(bytes, CHECKSUM_AT, crc32(bytes, 0, CHECKSUM_AT) ^ dataChecksum)
  return bytes
}

function putUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24
  bytes[at + 1] = value >>> 16
  bytes[at + 2] = value >>> 8
  bytes[at + 3] = value
}

/**
 * The length of the piece with which the file began, or 0 if it began with an append. A header that has lost its data
 * cannot be verified, so it has to be plausible.
 */
function firstPieceBytes(view: DataView, hasFirstRecord: boolean): number {
  if (view.byteLength < HEADER_BYTES) return 0
  const pieceBytes = view.getUint32(UNSYNCED_AT)
  const recordBytes = HEADER_BYTES + view.getUint32(0)
  const isCutShort = view.getUint32(OFFSET_AT) === 0 && view.byteLength < recordBytes && recordBytes <= pieceBytes
  return hasFirstRecord || isCutShort ? pieceBytes : 0
}

/** Whether an intact later record shows that more than `end` bytes had been synced. */
function wasSyncedBeyond(bytes: Uint8Array, view: DataView, end: number): boolean {
  for (let offset = end + 1; offset + HEADER_BYTES <= bytes.length; offset++) {
    if (view.getUint32(offset + OFFSET_AT) !== offset >>> 0) continue
    if (offset - view.getUint32(offset + UNSYNCED_AT) > end && isWholeRecord(bytes, view, offset)) return true
  }
  return false
}

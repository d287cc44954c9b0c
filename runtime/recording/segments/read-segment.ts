import { readFileSync } from 'node:fs'
import { deserialize } from 'node:v8'
import { decodePlain } from '../../../sim/encoding/encoding.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { refuseLonger } from '../../text/read-text.ts'
import { blocksOf } from './blocks.ts'
import { ByteReader } from './bytes.ts'
import { eventsOf } from './event-reader.ts'
import {
  FORMAT_VERSION,
  MAGIC,
  PREAMBLE_BYTES,
  RecordKind,
  OLDEST_VERSION,
  type RecordedEvent,
  type SegmentHead,
  type SegmentImage,
} from './layout.ts'

/** The most that Node can read at once. */
const MAX_SEGMENT_BYTES = 2 ** 31 - 1

export interface Segment {
  readonly path: string
  readonly head: SegmentHead
  readonly image: SegmentImage
  readonly events: readonly RecordedEvent[]
  /** Why the incarnation ended, if this segment records that. */
  readonly ended: string | undefined
  /** The size of an incomplete final block. */
  readonly tornBytes: number
}

/**
 * Reads a segment. Returns undefined if its process was killed before writing the header. Throws a UsageError if it is
 * damaged or has an unsupported version.
 */
export function readSegment(path: string): Segment | undefined {
  refuseLonger(path, MAX_SEGMENT_BYTES)
  const bytes = readFileSync(path)
  if (bytes.length < PREAMBLE_BYTES) {
    if (`${MAGIC}${String.fromCharCode(FORMAT_VERSION)}`.startsWith(bytes.toString('latin1'))) return undefined
    throw damaged(path, 'it has no recording header')
  }
  if (bytes.toString('latin1', 0, MAGIC.length) !== MAGIC) throw damaged(path, 'it has no recording header')
  const version = bytes[MAGIC.length]!
  if (version < OLDEST_VERSION || version > FORMAT_VERSION) {
    throw new UsageError(
      'recording-version',
      `${path} has format version ${version}, but this release reads versions ${OLDEST_VERSION} to ${FORMAT_VERSION}. Replay it with the release of Petrel that recorded it.`,
    )
  }
  const { blocks, tornBytes, damagedAt } = blocksOf(bytes, PREAMBLE_BYTES)
  if (damagedAt !== undefined) throw damaged(path, `the data at byte ${damagedAt} is corrupt`)
  const [first, ...rest] = blocks
  if (first === undefined) return undefined
  const { head, imageBytes } = readPart(path, () => beginningOf(first))
  const image = (): SegmentImage => readPart(path, () => deserialize(imageBytes) as SegmentImage)
  const part = readPart(path, () => eventsOf(head, rest, version))
  return {
    path,
    head,
    // Deserialized on each access, because a replay mutates it.
    get image() {
      return image()
    },
    ...part,
    tornBytes,
  }
}

/** Decodes the header and snapshot records. Throws a RangeError if either is missing. */
function beginningOf(block: Uint8Array): { readonly head: SegmentHead; readonly imageBytes: Uint8Array } {
  const reader = new ByteReader(block)
  if (reader.byte() !== RecordKind.head) throw new RangeError('its first record is missing')
  const head = decodePlain(reader.bytesOf()) as unknown as SegmentHead
  if (reader.byte() !== RecordKind.image) throw new RangeError('its snapshot is missing')
  return { head, imageBytes: reader.bytesOf() }
}

function readPart<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw damaged(path, `it cannot be read: ${(error as Error).message}`)
  }
}

function damaged(path: string, why: string): UsageError {
  return new UsageError(
    'recording-damaged',
    `${path} is damaged: ${why}. To replay the rest, move all segments with the same name prefix out of the folder.`,
  )
}

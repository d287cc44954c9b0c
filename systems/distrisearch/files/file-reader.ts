import type { FileName, FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import type { Consistency, FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'
import type { ByteRange } from './byte-range.ts'
import type { Desk } from './desk.ts'
import { insist, patience } from './patience.ts'
import { findFile } from './lookup.ts'

const TIMEOUT_MS = 10_000
/** Limits the retries for a file that keeps being replaced during the lookup. */
const MAX_ATTEMPTS = 5

/** A file version and a stream of the requested bytes. */
export interface OpenFile {
  readonly file: FileVersion
  readonly bytes: AsyncIterable<Uint8Array>
}

/** Selects the byte range to read, or null for none. */
type RangeSelector = (file: FileVersion) => ByteRange | null

/**
 * Looks up a file and fetches its first chunk. Later chunks are fetched one ahead of the reader. If the file is
 * replaced before the first chunk arrives, the lookup is retried. After that, a missing chunk fails the stream, so that
 * a partial file cannot pass for a complete one.
 */
export async function openFile(
  desk: Desk,
  name: FileName,
  choose: RangeSelector,
  level?: Consistency,
): Promise<OpenFile | FileAnswer> {
  for (let tries = 1; ; tries++) {
    const answer = await findFile(desk, name, tries > 1 && level === 'eventual' ? 'quorum' : level)
    const { file } = answer
    if (file === undefined) return answer
    const range = choose(file)
    if (range === null || range.last < range.first) return { file, bytes: nothing() }
    const first = await fetchChunk(desk, file, chunkIndexOf(file, range.first))
    if (first.bytes !== undefined) return { file, bytes: bytesIn(desk, file, range, first) }
    if (first.status !== 404 || tries === MAX_ATTEMPTS) return { ...first, status: 503 }
  }
}

function chunkIndexOf({ content }: FileVersion, byte: number): number {
  return Math.floor(byte / content!.pieceBytes)
}

function fetchChunk(desk: Desk, { upload, content }: FileVersion, index: number): Promise<FileAnswer> {
  return insist(desk, { type: 'FETCH PIECE', upload, hash: content!.pieces[index]! }, patience(TIMEOUT_MS))
}

async function* nothing(): AsyncIterable<Uint8Array> {}

async function* bytesIn(
  desk: Desk,
  file: FileVersion,
  { first, last }: ByteRange,
  firstChunk: FileAnswer,
): AsyncIterable<Uint8Array> {
  const { pieceBytes } = file.content!
  const end = chunkIndexOf(file, last)
  let next = Promise.resolve(firstChunk)
  for (let index = chunkIndexOf(file, first); index <= end; index++) {
    const { bytes, message } = await next
    if (bytes === undefined) throw new Error(`a chunk is missing: ${message ?? 'it was not found'}`)
    if (index < end) next = fetchChunk(desk, file, index + 1)
    const start = index * pieceBytes
    yield bytes.subarray(Math.max(0, first - start), last - start + 1)
  }
}

import { closeSync, createReadStream, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'

/** Pass this instead of a path to read standard input. */
export const STANDARD_INPUT = Symbol('standard input')

const CHUNK_BYTES = 1 << 18
/** Enough to detect the encoding and to hold a header row with any preamble. */
const HEAD_BYTES = 1 << 16
const GZIP = Buffer.from([0x1f, 0x8b])

/**
 * Reads a file in chunks, decompressing it if it is gzipped (RFC 1952, section 2.3.1). The first chunk has at least 64
 * KiB, or the whole file.
 */
export async function* fileBytes(path: string | typeof STANDARD_INPUT): AsyncGenerator<Buffer, void> {
  const small = path === STANDARD_INPUT ? undefined : readIfSmall(path)
  if (small !== undefined && !isGzip(small)) {
    yield small
    return
  }
  const file = path === STANDARD_INPUT ? process.stdin : createReadStream(path, { highWaterMark: CHUNK_BYTES })
  try {
    const chunks = fromHead(file)
    const { value: head = Buffer.alloc(0) } = await chunks.next()
    const all = (async function* () {
      yield head
      yield* chunks
    })()
    yield* isGzip(head) ? fromHead(expanded(Readable.from(all))) : all
  } finally {
    file.destroy()
  }
}

/** Whether `fileBytes` would decompress this regular file. Throws if it cannot be read. */
export function isGzipFile(path: string): boolean {
  const head = Buffer.alloc(GZIP.length)
  const descriptor = openSync(path, 'r')
  try {
    readSync(descriptor, head)
  } finally {
    closeSync(descriptor)
  }
  return isGzip(head)
}

/** A stream costs more than reading a small file does. A pipe has no size. */
function readIfSmall(path: string): Buffer | undefined {
  const stats = statSync(path)
  return stats.isFile() && stats.size <= HEAD_BYTES ? readFileSync(path) : undefined
}

function isGzip(head: Buffer): boolean {
  return head.subarray(0, GZIP.length).equals(GZIP)
}

async function* fromHead(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let head: Buffer | undefined = Buffer.alloc(0)
  for await (const chunk of chunks) {
    if (head === undefined) yield chunk
    else {
      head = Buffer.concat([head, chunk])
      if (head.length < HEAD_BYTES) continue
      yield head
      head = undefined
    }
  }
  if (head !== undefined) yield head
}

function expanded(source: Readable): Readable {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES })
  source.on('error', (error) => gunzip.destroy(error))
  return source.pipe(gunzip)
}

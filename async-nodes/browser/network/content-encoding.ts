/** Decompresses the body of a response while it arrives, because a stream of events never ends. */
import { brotliDecompressSync, constants, gunzipSync, inflateRawSync, inflateSync } from 'node:zlib'
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import { listValues } from './messages.ts'

type Decompress = (unfinished: Buffer) => Buffer

const ZLIB_UNFINISHED = { finishFlush: constants.Z_SYNC_FLUSH }
const BROTLI_UNFINISHED = { finishFlush: constants.BROTLI_OPERATION_FLUSH }
/** The low four bits of the first byte of a zlib header (RFC 1950). */
const DEFLATE_METHOD = 8

const gunzip: Decompress = (bytes) => gunzipSync(bytes, ZLIB_UNFINISHED)
const unbrotli: Decompress = (bytes) => brotliDecompressSync(bytes, BROTLI_UNFINISHED)

/** Some servers omit the zlib header, and browsers accept that. */
const inflate: Decompress = (bytes) => {
  const hasHeader = (bytes[0]! & 0x0f) === DEFLATE_METHOD
  return (hasHeader ? inflateSync : inflateRawSync)(bytes, ZLIB_UNFINISHED)
}

const DECOMPRESSORS: ReadonlyMap<string, Decompress> = new Map([
  ['gzip', gunzip],
  ['x-gzip', gunzip],
  ['deflate', inflate],
  ['br', unbrotli],
])

/** What Chromium offers to a host without TLS. It asks for a range uncompressed. */
export function acceptedEncodings(isRange: boolean): string {
  return isRange ? 'identity' : 'gzip, deflate'
}

/** Takes the next part of a body, and returns the content that it adds. Undefined if the body is corrupt. */
export type BodyDecoder = (part: Buffer) => Buffer | undefined

/** A body with an unknown encoding is passed on unchanged, as in Chromium. */
export function createBodyDecoder(head: Head): BodyDecoder {
  const encodings = listValues(head, 'content-encoding').join().toLowerCase().split(',')
  const steps = encodings.reverse().map((encoding) => DECOMPRESSORS.get(encoding.trim()))
  if (!steps.every((step) => step !== undefined)) return (part) => part
  // The streams of zlib work on a thread pool, outside simulated time, so each part is decoded from the start.
  let received: Buffer = Buffer.alloc(0)
  let decodedBytes = 0
  return (part) => {
    received = Buffer.concat([received, part])
    let content = received
    try {
      for (const decompress of steps) content = decompress(content)
    } catch {
      return undefined
    }
    const added = Buffer.from(content.subarray(decodedBytes))
    decodedBytes = content.length
    return added
  }
}

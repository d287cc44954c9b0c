import { ChunkDecoder } from '../../../runtime/text/chunk-decoder.ts'
import { markedEncoding } from '../../../sim/encoding/text.ts'
import { TableFault } from './fault.ts'

/** The magic bytes of binary table formats. */
const SIGNATURES: readonly (readonly [bytes: string, what: string])[] = [
  ['504b0304', 'a spreadsheet or a zip archive'],
  ['d0cf11e0', 'an old spreadsheet'],
  ['50415231', 'a Parquet file'],
]

/**
 * Converts UTF-8, or UTF-16 with a byte order mark, to UTF-8 without one. The first chunk must contain the first four bytes.
 *
 * @throws TextFault if the file is not text
 */
export async function* utf8Of(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let decoder: ChunkDecoder | undefined
  for await (const chunk of chunks) {
    if (decoder === undefined) rejectBinaryFormats(chunk)
    decoder ??= new ChunkDecoder(markedEncoding(chunk) ?? 'utf-8')
    yield Buffer.from(decoder.push(chunk))
  }
  yield Buffer.from(decoder?.end() ?? '')
}

function rejectBinaryFormats(head: Buffer): void {
  const start = head.toString('hex', 0, 4)
  const known = SIGNATURES.find(([bytes]) => bytes === start)
  if (known !== undefined) throw new TableFault(1, `this is ${known[1]}: save the table as CSV`)
}

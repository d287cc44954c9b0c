import { Utf8Reader } from '../../../runtime/text/utf8.ts'
import { TableFault } from './fault.ts'

/** The magic bytes of binary table formats. */
const SIGNATURES: readonly (readonly [bytes: string, what: string])[] = [
  ['504b0304', 'a spreadsheet or a zip archive'],
  ['d0cf11e0', 'an old spreadsheet'],
  ['50415231', 'a Parquet file'],
]

/**
 * Converts UTF-8, UTF-16 or Windows-1252 text to UTF-8. The first chunk must contain the first four bytes.
 *
 * @throws TextFault if the file is not text
 */
export async function* utf8Of(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  const reader = new Utf8Reader('Windows-1252')
  let isFirst = true
  for await (const chunk of chunks) {
    if (isFirst) rejectBinaryFormats(chunk)
    isFirst = false
    yield reader.push(chunk)
  }
  yield reader.end()
}

function rejectBinaryFormats(head: Buffer): void {
  const start = head.toString('hex', 0, 4)
  const known = SIGNATURES.find(([bytes]) => bytes === start)
  if (known !== undefined) throw new TableFault(1, `this is ${known[1]}: save the table as CSV`)
}

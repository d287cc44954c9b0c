import { decodeDocument, decodeInput, markedEncoding } from '../../sim/encoding/text.ts'

/** Reads a file of a project as Node.js does, which tolerates invalid UTF-8, for example in a comment, but not UTF-16. */
export function decodeSource(bytes: Uint8Array, path: string): string {
  const isUtf16 = markedEncoding(bytes)?.startsWith('utf-16') === true
  return isUtf16 ? decodeInput(bytes, path) : decodeDocument(bytes)
}

import { isUtf8 } from 'node:buffer'
import { decodeDocument, isKnownEncoding, markedEncoding } from '../../../../sim/encoding/text.ts'
import { type ExtractedText, Unreadable } from '../extracted-text.ts'

const DECLARATION = /<(?:meta\b[^<>]*\bcharset|\?xml\b[^<>]*\bencoding)\s*=\s*["']?([\w-]+)/i
const DECLARATION_BYTES = 4_096
const SAMPLE_BYTES = 16_384
/** On chardet's scale of 0 to 100. Below it, the user is told that the encoding was guessed. */
const CONFIDENT = 80
/** What chardet gives UTF-8 that has ten valid characters for each invalid one. */
const MOSTLY_UTF_8 = 25
const INVALID = '\ufffd'
/** ISO-2022-JP is valid UTF-8 too, but switches to Japanese with this sequence. */
const JAPANESE_ESCAPE = '\u001b$B'

/** Text in Unicode, in the encoding that it declares, or else in the one that chardet detects. */
export async function plainText(bytes: Buffer, isWhole: boolean): Promise<ExtractedText> {
  const decode = (encoding?: string): string => {
    const text = decodeDocument(bytes, encoding)
    // The beginning of a file can end inside a character.
    return !isWhole && text.endsWith(INVALID) ? text.slice(0, -1) : text
  }
  const unicode = decode()
  if (unicode.includes('\0')) throw new Unreadable('binary')
  const isValid = !unicode.includes(INVALID) || isUtf8(bytes)
  if (isValid && !unicode.includes(JAPANESE_ESCAPE)) return { text: unicode }

  const declared = DECLARATION.exec(bytes.toString('latin1', 0, DECLARATION_BYTES))?.[1]
  const marked = markedEncoding(bytes)
  if (marked === undefined && isKnownEncoding(declared) && !/^utf/i.test(declared)) return { text: decode(declared) }

  const { name, confidence } = marked === undefined ? await detect(bytes) : { name: marked, confidence: 0 }
  const text = decode(name)
  const isClear = confidence >= CONFIDENT && !text.includes(INVALID)
  return isClear ? { text } : { text, problem: 'encoding', detail: `read as ${name}` }
}

async function detect(bytes: Buffer): Promise<{ readonly name: string; readonly confidence: number }> {
  // ASCII says nothing about the encoding, so the sample begins shortly before the first other byte.
  const from = Math.max(0, bytes.findIndex((byte) => byte >= 0x80) - 200)
  const matches = (await import('chardet')).analyse(bytes.subarray(from, from + SAMPLE_BYTES))
  // Letter statistics also fit UTF-8 with a few stray bytes, as in a log, and would garble all its other characters.
  const damagedUtf8 = matches.find(({ name, confidence }) => name === 'UTF-8' && confidence >= MOSTLY_UTF_8)
  return damagedUtf8 ?? matches.find(({ name }) => isKnownEncoding(name)) ?? { name: 'UTF-8', confidence: 0 }
}

import { isUtf8 } from 'node:buffer'
import { TextFault } from '../../../../runtime/text/fault.ts'
import { Utf8Reader } from '../../../../runtime/text/utf8.ts'
import { type ExtractedText, Unreadable } from '../extracted-text.ts'

const DECLARATION = /<(?:meta\b[^<>]*\bcharset|\?xml\b[^<>]*\bencoding)\s*=\s*["']?([\w-]+)/i
const SAMPLE_BYTES = 16_384
/** On chardet's scale of 0 to 100. Below it, the user is told that the encoding was guessed. */
const CONFIDENT = 80
const UNSURE = 25

/**
 * Text in Unicode, in the encoding that it declares, in one that can be detected, or else in Windows-1252. Where UTF-8
 * turns into something else on the way, as in logs, the rest is read as UTF-8, since most of its words are still right.
 */
export async function plainText(bytes: Buffer, isWhole: boolean): Promise<ExtractedText> {
  const legacy = bytes.includes(0) ? undefined : await inLegacyEncoding(bytes)
  if (legacy !== undefined) return legacy
  const reader = new Utf8Reader('Windows-1252')
  try {
    const text = reader.push(bytes)
    return { text: (isWhole ? Buffer.concat([text, reader.end()]) : text).toString() }
  } catch (error) {
    if (!(error instanceof TextFault)) throw error
    if (bytes.includes(0)) throw new Unreadable('binary')
    return { text: bytes.toString(), problem: 'encoding', detail: `line ${error.line} is not UTF-8` }
  }
}

/** Undefined if the encoding is unknown. */
export function decodeAs(label: string, bytes: Uint8Array): string | undefined {
  try {
    // Streaming avoids a shortcut of some Node versions that reads Windows-1252 as Latin-1.
    return new TextDecoder(label).decode(bytes, { stream: true })
  } catch {
    return undefined
  }
}

async function inLegacyEncoding(bytes: Buffer): Promise<ExtractedText | undefined> {
  if (isUtf8(bytes))
    return bytes.includes('\u001b$B') && bytes.every((byte) => byte < 0x80)
      ? { text: decodeAs('iso-2022-jp', bytes)! }
      : undefined
  const from = Math.max(0, bytes.findIndex((byte) => byte >= 0x80) - 200)
  const sample = bytes.subarray(from, from + SAMPLE_BYTES)
  const highBytes = sample.filter((byte) => byte >= 0x80).length
  const isMostlyUtf8 = 10 * (sample.toString().split('\ufffd').length - 1) < highBytes
  if (isMostlyUtf8 || /^(?:fffe|feff|efbbbf)/.test(bytes.toString('hex', 0, 3))) return undefined
  const label = DECLARATION.exec(bytes.toString('latin1', 0, 4_096))?.[1]
  const declared = label === undefined || /^utf/i.test(label) ? undefined : decodeAs(label, bytes)
  return declared === undefined ? detected(bytes, sample) : { text: declared }
}

async function detected(bytes: Buffer, sample: Buffer): Promise<ExtractedText | undefined> {
  // Detection is unreliable on short Western text, whose non-ASCII bytes are isolated. Other scripts have long runs.
  const isNonLatin = /[\x80-\xff]{4}|(?:[\x81-\x9f].){4}/.test(sample.toString('latin1'))
  if (!isNonLatin && sample.length < 200) return undefined
  const matches = (await import('chardet')).analyse(sample)
  // Western text has no long runs of non-ASCII bytes, so a matching multi-byte encoding is the better guess.
  const isUnlikely =
    isNonLatin &&
    /^(?:ISO-8859-[129]|windows-125[024])$/.test(matches[0]?.name ?? '') &&
    matches[0]!.confidence < UNSURE
  const best = (isUnlikely ? matches.find(({ name }) => fitsMultiByte(name, sample)) : undefined) ?? matches[0]
  if (best === undefined || (!isNonLatin && best.confidence < UNSURE)) return undefined
  const { name, confidence } = best
  if (!isNonLatin && /^(?:UTF|ISO-8859-1$|windows-1252)/.test(name)) return undefined
  const text = decodeAs(name, bytes)
  if (text === undefined) return undefined
  return confidence >= CONFIDENT ? { text } : { text, problem: 'encoding', detail: `read as ${name}` }
}

function fitsMultiByte(name: string, sample: Buffer): boolean {
  return /^(?:Shift_JIS|EUC-|GB18030|Big5)/.test(name) && decodeAs(name, sample)?.includes('\ufffd') === false
}

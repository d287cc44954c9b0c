/** Turns the bytes of an iCalendar or vCard file into one decoded line for each property. */
import { isAscii, isUtf8 } from 'node:buffer'
import { decode as decodeQuotedPrintable } from 'libqp'
import { type ExtractedText, SOFT_HYPHEN } from '../extracted-text.ts'
import { plainText } from './plain-text.ts'
import { markedEncoding, isKnownEncoding, decodeDocument } from '../../../../sim/encoding/text.ts'

const QUOTED_PRINTABLE = /^[^:]*[;=]QUOTED-PRINTABLE[;:]/i
const BASE64 = /^[^:]*(?:;ENCODING=B|[;=]BASE64)[;:]/i
const CHARSET = /^[^:]*;CHARSET="?([\w-]+)/i
/** The versions before RFC 2425, in which a line is folded at a space that belongs to the text. */
const OLD_VERSION = /^VERSION:(?:2\.1|1\.0)\s*$/im
/** Stands for such a fold until the line is decoded. It is the same byte in every encoding, and no text contains it. */
const UNCLEAR_FOLD = '\u001f'

/** Lines are unfolded before they are decoded, because a fold may be inside a character (RFC 5545, section 3.1). */
export async function decodeContentLines(bytes: Buffer, isWhole: boolean): Promise<ExtractedText> {
  const narrow = markedEncoding(bytes) === undefined ? bytes : Buffer.from(decodeDocument(bytes))
  const source = narrow.toString('latin1')
  const lines = unfold(source).map(withoutTransferEncoding)
  const declared = lines.map(inDeclaredCharset)
  // The other lines are decoded together, because an encoding cannot be detected from a few words.
  const undeclared = lines.map((line, index) => (declared[index] === undefined ? line : ''))
  const { text, ...problem } = await plainText(Buffer.from(`${undeclared.join('\n')}\n`, 'latin1'), isWhole)
  const decoded = text.split('\n').map((line, index) => declared[index] ?? line)
  return { ...problem, text: decoded.join('\n').replaceAll(UNCLEAR_FOLD, SOFT_HYPHEN) }
}

function unfold(source: string): readonly string[] {
  const isOldVersion = OLD_VERSION.test(source)
  const properties: string[][] = []
  for (const line of source.split(/\r*\n|\r/)) {
    const pieces = properties.at(-1) ?? []
    const [first = ''] = pieces
    const last = pieces.at(-1) ?? ''
    if (last.endsWith('=') && QUOTED_PRINTABLE.test(first) && !/^END:V/i.test(line))
      pieces.splice(-1, 1, last.slice(0, -1), line)
    else if (/^[ \t]/.test(line) && pieces.length > 0) {
      // Some writers fold these versions in the newer way too, so a fold between two letters is read in both ways.
      const isUnclear = isOldVersion && first.includes(':') && /[a-z]$/i.test(last) && /^.[a-z]/i.test(line)
      pieces.push((isUnclear ? UNCLEAR_FOLD : '') + line.slice(1))
    } else if (BASE64.test(first) && /^[\w+/=]+$/.test(line)) pieces.push(line)
    else if (line !== '') properties.push([line])
  }
  return properties.map((pieces) => pieces.join(''))
}

function withoutTransferEncoding(line: string): string {
  const valueStart = line.indexOf(':') + 1
  const [head, value] = [line.slice(0, valueStart), line.slice(valueStart)]
  const bytes = decodeValue(head, value)
  return bytes === undefined ? line : head + bytes.toString('latin1').replaceAll(/\r\n?|\n/g, '\\n')
}

function decodeValue(head: string, value: string): Buffer | undefined {
  if (QUOTED_PRINTABLE.test(head)) {
    // The decoder takes only ASCII, but some writers leave other bytes as they are.
    return decodeQuotedPrintable(value.replaceAll(/[\x80-\xff]/g, (byte) => `=${byte.charCodeAt(0).toString(16)}`))
  }
  if (!BASE64.test(head)) return undefined
  // A value without a character set is a picture, a sound, a key or an attachment.
  return CHARSET.test(head) ? Buffer.from(value, 'base64') : Buffer.alloc(0)
}

function inDeclaredCharset(line: string): string | undefined {
  const [, charset] = CHARSET.exec(line) ?? []
  if (charset === undefined) return undefined
  const bytes = Buffer.from(line, 'latin1')
  // An editor that saves a file as UTF-8 leaves its declarations as they were.
  if (isUtf8(bytes) && !isAscii(bytes)) return bytes.toString()
  return /^utf/i.test(charset) || !isKnownEncoding(charset) ? undefined : decodeDocument(bytes, charset)
}

import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs'
import { extname } from 'node:path'
import {
  type ExtractedText,
  LARGEST_DOCUMENT_BYTES,
  MAX_TEXT_BYTES,
  shortened,
  Unreadable,
  withOrdinaryLetters,
} from './extracted-text.ts'
import { needsWholeFile, readTextFormat, textFormatOf } from './text-formats.ts'

/** Enough for the longest searchable text in UTF-16. */
const HEAD_BYTES = 2 * MAX_TEXT_BYTES
const MAX_ATTACHMENT_DEPTH = 3

/** Magic bytes, which identify a format regardless of the file name. */
const PDF = '%PDF-'
const RTF = '{\\rtf'
const ZIP = 'PK\u0003\u0004'
const OLE = '\u00d0\u00cf\u0011\u00e0'
/** Office wraps an encrypted document in the container of its older format, with this entry. */
const ENCRYPTED = Buffer.from('EncryptedPackage', 'utf16le')

const EMAIL = new Set(['eml', 'mbox', 'mht', 'mhtml'])

interface Document {
  readonly name: string
  readonly sizeBytes: number
  readonly head: Buffer
  /** Reads the whole file. Absent if `head` already contains all of it. */
  readonly readAll?: () => Buffer
}

/** Reads one file, blocking the thread. */
export async function extractText(path: string): Promise<ExtractedText> {
  let file: number | undefined
  try {
    // Non-blocking, because opening a named pipe would otherwise wait for a writer.
    file = openSync(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0))
    const stats = fstatSync(file)
    if (!stats.isFile()) return { text: '', problem: 'unreadable', detail: 'not a regular file' }
    const head = read(file, Math.min(stats.size, HEAD_BYTES))
    const readAll = (): Buffer => read(file!, stats.size)
    const document = { name: path, sizeBytes: stats.size, head, ...(head.length < stats.size && { readAll }) }
    const extracted = await textOf(document, 0)
    return shortened({ ...extracted, text: withOrdinaryLetters(extracted.text) })
  } catch (error) {
    return { text: '', problem: 'unreadable', detail: (error as NodeJS.ErrnoException).code ?? String(error) }
  } finally {
    if (file !== undefined) closeSync(file)
  }
}

async function textOf(document: Document, depth: number): Promise<ExtractedText> {
  try {
    return await parse(document, depth)
  } catch (error) {
    if (error instanceof Unreadable) return { text: '', problem: error.problem }
    const { syscall, code, message } = error as NodeJS.ErrnoException
    if (syscall !== undefined || String(code).endsWith('MODULE_NOT_FOUND')) throw error
    return { text: '', problem: 'damaged', detail: message }
  }
}

/** Parsers are loaded on first use, as most folders need few of them. */
async function parse({ name, sizeBytes, head, readAll }: Document, depth: number): Promise<ExtractedText> {
  const type = extname(name).slice(1).toLowerCase()
  const start = head.toString('latin1', 0, 8)
  const whole = readAll ?? (() => head)
  if (start.startsWith(PDF) || type === 'pdf')
    return { text: await (await import('./formats/pdf.ts')).textOfPdf(new Uint8Array(whole())) }
  if (start.startsWith(RTF)) return { text: await (await import('./formats/rtf.ts')).textOfRtf(whole()) }
  if (start.startsWith(ZIP)) return { text: (await import('./formats/office.ts')).textOfZip(type, whole) }
  if (start.startsWith(OLE)) throw new Unreadable(whole().includes(ENCRYPTED) ? 'encrypted' : 'legacy-office')
  if (EMAIL.has(type) && depth >= MAX_ATTACHMENT_DEPTH) throw new Unreadable('attachments')
  if (EMAIL.has(type) && /^(?:From |[!-9;-~]+:)/.test(head.toString('utf8', 0, 100).trimStart())) {
    const { textOfEmail } = await import('./formats/email.ts')
    // A mailbox may have any size, and its beginning is readable by itself.
    const isCut = type === 'mbox' && readAll !== undefined
    const email = await textOfEmail(isCut ? head : whole(), (attached, bytes) =>
      textOf({ name: attached, sizeBytes: bytes.length, head: bytes }, depth + 1),
    )
    return isCut ? { ...email, problem: 'truncated' } : email
  }
  const format = textFormatOf(type, head)
  const isWhole = readAll === undefined || (needsWholeFile(format) && sizeBytes <= LARGEST_DOCUMENT_BYTES)
  const extracted = await readTextFormat(format, isWhole ? whole() : head, isWhole)
  return isWhole ? extracted : { ...extracted, problem: 'truncated' }
}

/** Reads the first `length` bytes, or fewer if the file has shrunk. */
function read(file: number, length: number): Buffer {
  if (length > LARGEST_DOCUMENT_BYTES) throw new Unreadable('too-large')
  const bytes = Buffer.alloc(length)
  let end = 0
  while (end < length) {
    const count = readSync(file, bytes, end, length - end, end)
    if (count === 0) break
    end += count
  }
  return bytes.subarray(0, end)
}

/** Raise this when extraction improves: files that an earlier version read are then read again. */
export const EXTRACTOR_VERSION = 3

/** Measured as JSON, because that is how the text is stored, in a value of at most 8 MiB. */
export const MAX_TEXT_BYTES = 4 << 20

/** Formats other than plain text must be read whole. */
export const LARGEST_DOCUMENT_BYTES = 64 << 20

/** The index reads the letters on both sides of it as one word and as two. */
export const SOFT_HYPHEN = '\u00ad'

/** Why a file is not searchable by all of its text. The codes are stored with files: do not rename them. */
export const PROBLEMS = {
  truncated: 'Only the beginning of the file is searchable (at most 4 MiB of text).',
  encoding: 'The text encoding is unclear, so some characters may be wrong. Save the file as UTF-8.',
  attachments: 'Some attachments of the email are not fully searchable.',
  binary: 'The file is binary and contains no text that can be extracted. If it is text in UTF-16, save it as UTF-8.',
  archive: 'The file is an archive. The files in it are not searched.',
  'legacy-office':
    'Legacy Office formats (DOC, XLS, PPT, MSG) are not supported. Save the file as DOCX, XLSX, PPTX or EML.',
  unsupported: 'This document format is not supported. Export the file as PDF, DOCX, XLSX or PPTX.',
  'no-text': 'The document has no extractable text. If it is a scan, run OCR on it first.',
  encrypted: 'The file is encrypted or protected by a password.',
  damaged: 'The file is damaged, or is not in the format its name suggests.',
  'too-large': 'The document or its unpacked content is larger than 64 MiB.',
  memory: 'Text extraction ran out of memory.',
  timeout: 'Text extraction timed out. It will be retried.',
  interrupted: 'The node stopped during text extraction. It will be retried.',
  unreadable: 'The file could not be read.',
} as const

export type Problem = keyof typeof PROBLEMS

/** The searchable text of a file. */
export interface ExtractedText {
  /** Empty if no text could be extracted. */
  readonly text: string
  readonly problem?: Problem
  /** The line or the underlying error. It is reported when the file is stored, but not kept. */
  readonly detail?: string
}

export class Unreadable extends Error {
  override readonly name: string = 'Unreadable'
  readonly problem: Problem

  constructor(problem: Problem) {
    super(PROBLEMS[problem])
    this.problem = problem
  }
}

export function problemMessage({ problem, detail }: Omit<ExtractedText, 'text'>): string | undefined {
  return problem && PROBLEMS[problem] + (detail === undefined ? '' : ` (${detail})`)
}

export function shortened(extracted: ExtractedText): ExtractedText {
  const { text } = extracted
  // No character takes more than six bytes in JSON.
  if (6 * text.length <= MAX_TEXT_BYTES) return extracted
  const bytes = Buffer.byteLength(JSON.stringify(text))
  if (bytes <= MAX_TEXT_BYTES) return extracted
  return shortened({ text: text.slice(0, Math.floor((text.length * MAX_TEXT_BYTES) / bytes)), problem: 'truncated' })
}

/** Replaces Arabic presentation forms, CJK radicals and compatibility ideographs, which PDFs use for ordinary letters. */
export function withOrdinaryLetters(text: string): string {
  return text.replaceAll(/[\u2e80-\u2fdf\uf900-\ufaff\ufb13-\ufdff\ufe70-\ufefc]+/g, (run) => run.normalize('NFKC'))
}

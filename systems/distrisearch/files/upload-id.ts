import { randomUUID } from 'node:crypto'
import { EXTRACTOR_VERSION, PROBLEMS, type Problem } from '../extraction/extracted-text.ts'

/** An upload id is `UUID.xVERSION[.PROBLEM]`: it also records how the text was extracted. */
const EXTRACTION = /\.x(\d+)(?:\.([a-z-]+))?$/

export function newUploadId(problem: Problem | undefined): string {
  return `${randomUUID()}.x${EXTRACTOR_VERSION}${problem === undefined ? '' : `.${problem}`}`
}

/**
 * A new id for a restored or reindexed copy. Between equal revisions the greater id wins, and `-` sorts before every digit,
 * so the copy never replaces what a user writes at the same time.
 */
export function yieldingUploadId(original: string): string {
  return `-${randomUUID()}${EXTRACTION.exec(original)?.[0] ?? ''}`
}

export function isCopyId(upload: string): boolean {
  return upload.startsWith('-')
}

export function extractionOf(upload: string): { readonly version: number; readonly problem?: Problem } {
  const [, version = 1, problem = ''] = EXTRACTION.exec(upload) ?? []
  return { version: Number(version), ...(Object.hasOwn(PROBLEMS, problem) && { problem: problem as Problem }) }
}

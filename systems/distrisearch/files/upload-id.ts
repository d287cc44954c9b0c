import { randomUUID } from 'node:crypto'
import { EXTRACTOR_VERSION, PROBLEMS, type Problem } from '../extraction/extracted-text.ts'

/**
 * An upload id is `UUID.xVERSION[.PROBLEM]`: it also records how the text was extracted. A new field in the file's record
 * would make nodes of earlier releases ignore the file during a rolling upgrade, whereas an id is opaque to them.
 */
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

export function extractionOf(upload: string): { readonly version: number; readonly problem?: Problem } {
  const [, version = 1, problem = ''] = EXTRACTION.exec(upload) ?? []
  return { version: Number(version), ...(Object.hasOwn(PROBLEMS, problem) && { problem: problem as Problem }) }
}

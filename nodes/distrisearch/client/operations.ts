import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { isSameValue } from '../../versions/siblings.ts'
import { type FileContent, type FileName, sha256Of } from '../files/version.ts'

/** A workload operation. With `isNumbered`, the revision comes from the operation id; otherwise the node assigns it. */
export type SearchInput =
  | {
      readonly action: 'upload' | 'delete'
      readonly file: string
      readonly isNumbered: boolean
      /** More text for the uploaded file. */
      readonly prose?: string
    }
  | { readonly action: 'download'; readonly file: string }
  /** A final search runs long after the faults, and is repeated until its answer is complete. */
  | {
      readonly action: 'search'
      readonly isThorough: boolean
      readonly isStrong?: boolean
      readonly isFinal?: boolean
      readonly recordsScores?: boolean
      /** The user may read only the files of this client. */
      readonly readableOwner?: string
    }
  /** Tells a node to join or leave the ring. */
  | { readonly action: 'join' | 'leave'; readonly node: NodeId }

export interface SearchOperation {
  readonly id: number
  /** The earliest start time, relative to the start of the workload. */
  readonly atMs: Millis
  readonly input: SearchInput
}

/** A word that occurs in every generated file. */
export const COMMON_WORD = 'petrel'

/** `c1/birch.txt` is the file `birch.txt` of c1. */
export function nameOf(file: string): FileName {
  const slash = file.indexOf('/')
  return { node: file.slice(0, slash), path: file.slice(slash + 1) }
}

export function uploadOf(operation: number): string {
  return `upload-${operation}`
}

export function operationOf(upload: string): number {
  return Number(upload.slice('upload-'.length))
}

const MAX_CHUNKS = 3
/** Larger than a file's metadata record. */
export const PIECE_BYTES = 800

/** Derives an upload's chunks from its operation id, so that any client can verify a download. */
export function piecesOf(operation: number): readonly Uint8Array[] {
  return Array.from({ length: 1 + (operation % MAX_CHUNKS) }, (_, piece) => {
    const bytes = new Uint8Array(PIECE_BYTES)
    for (let place = 0; place < PIECE_BYTES; place++) bytes[place] = operation * 31 + piece * 7 + place * (piece + 3)
    return bytes
  })
}

export function contentOf(operation: number, pieces: readonly Uint8Array[], prose?: string): FileContent {
  const whole = new Uint8Array(pieces.length * PIECE_BYTES)
  for (const [place, piece] of pieces.entries()) whole.set(piece, place * PIECE_BYTES)
  return {
    type: 'txt',
    sizeBytes: whole.length,
    modifiedMs: operation,
    hash: sha256Of(whole),
    pieces: pieces.map(sha256Of),
    pieceBytes: PIECE_BYTES,
    text: textOf(operation, prose),
  }
}

export function textOf(operation: number, prose?: string): string {
  return `${COMMON_WORD} number ${operation}${prose === undefined ? '' : ` ${prose}`}`
}

/** Whether these chunks are exactly what the operation uploaded. */
export function isWholeUpload(operation: number, pieces: readonly Uint8Array[]): boolean {
  const uploaded = piecesOf(operation)
  return pieces.length === uploaded.length && pieces.every((piece, place) => isSameValue(piece, uploaded[place]!))
}

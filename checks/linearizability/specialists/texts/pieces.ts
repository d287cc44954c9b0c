import type { Cutter } from './cutter.ts'
import type { Entry } from '../../calls/entry.ts'
import { Writers } from './makers.ts'
import type { TextView } from '../../../model.ts'

/** A placeholder for the writer of the initial string. */
export const BEGINNING = -1

/**
 * The decomposition of the strings that were read. A piece is identified by the index of the operation that wrote it.
 */
export interface Pieces {
  /** Operations that contradict each other. Empty if every piece always had the same predecessor. */
  readonly conflict: readonly number[]
  /** The pieces of the text that was read. */
  of(reader: number): readonly number[]
  lastOf(reader: number): number
  /** The operations that justify the choice among several writers of a piece. */
  knownBy(reader: number): readonly number[]
  /** The piece that precedes this one in every read, or undefined if it was never read. */
  beforeOf(piece: number): number | undefined
  /** The first read that contains the piece, if any. */
  witnessOf(piece: number): readonly number[]
}

/** Decomposes all strings that were read. Returns undefined if the writer of some piece is ambiguous. */
export function piecesOf(entries: readonly Entry[], views: readonly TextView[], cutter: Cutter): Pieces | undefined {
  const reading = new Reading(views, new Writers(entries, views, cutter))
  return reading.isCertain || reading.conflict.length > 0 ? reading : undefined
}

class Reading implements Pieces {
  isCertain = true
  readonly conflict: readonly number[]
  private readonly views: readonly TextView[]
  private readonly writers: Writers
  private readonly texts: (readonly number[])[] = []
  private readonly inferred: boolean[] = []
  private readonly before: (number | undefined)[] = []
  private readonly witness: number[] = []
  /** Strings that have been processed. Further reads of them add no information. */
  private readonly compared = new Set<readonly number[]>()

  constructor(views: readonly TextView[], writers: Writers) {
    this.views = views
    this.writers = writers
    this.conflict = this.readAll()
  }

  of(reader: number): readonly number[] {
    return this.texts[reader] ?? []
  }

  lastOf(reader: number): number {
    return this.of(reader).at(-1) ?? BEGINNING
  }

  knownBy(reader: number): readonly number[] {
    return this.inferred[reader] === true ? this.writers.involved(reader, this.views[reader]!.text!) : []
  }

  beforeOf(piece: number): number | undefined {
    return this.before[piece]
  }

  witnessOf(piece: number): readonly number[] {
    return this.witness[piece] === undefined ? [] : [this.witness[piece]!]
  }

  private readAll(): readonly number[] {
    for (let reader = 0; reader < this.views.length; reader++) {
      const { does, text } = this.views[reader]!
      if (does !== 'get' || text === undefined) continue
      const made = this.writers.of(reader, text)
      if (made === undefined) this.isCertain = false
      if (made === undefined) continue
      if ('conflict' in made) return made.conflict
      this.texts[reader] = made.pieces
      if (made.isInferred) this.inferred[reader] = true
      if (this.compared.has(made.pieces)) continue
      const conflict = this.compare(reader, made.pieces)
      if (conflict.length > 0) return conflict
      this.compared.add(made.pieces)
    }
    return []
  }

  /** Records each piece's predecessor. Returns the conflicting reads, if any. */
  private compare(reader: number, pieces: readonly number[]): readonly number[] {
    let before = BEGINNING
    for (let place = 0; place < pieces.length; place++) {
      const piece = pieces[place]!
      if (this.views[piece]!.does === 'append') {
        this.before[piece] ??= before
        if (this.before[piece] !== before) return [reader, this.witness[piece] ?? reader]
      }
      this.witness[piece] ??= reader
      before = piece
    }
    return []
  }
}

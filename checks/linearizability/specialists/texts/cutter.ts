import type { TextView } from '../../../model.ts'

/** The result for a string that can be split in more than one way. */
export const SEVERAL_WAYS = 'several ways'

/** The pieces of a string, or undefined if it cannot be built from the written values. */
export type Cut = readonly string[] | typeof SEVERAL_WAYS | undefined

/**
 * Splits strings into the written values ("pieces") that formed them: one put or append, followed by appends. A piece
 * may be a prefix of another, like `v1` and `v10`, as long as the split is unique.
 */
export class Cutter {
  private readonly beginnings: ReadonlySet<string>
  private readonly appended: ReadonlySet<string>
  /** The distinct lengths of the appended pieces. */
  private readonly lengths: readonly number[]
  /** The distinct lengths of all pieces. */
  private readonly sizes: readonly number[]
  /** If no piece is a prefix of another, greedy matching is enough. */
  private readonly isPrefixFree: boolean
  private readonly known = new Map<string, Cut>()
  /** The last string that was split, which is usually a prefix of the next. */
  private latest = ''
  /** For each of its prefixes, the number of possible splits (capped at 2) and the length of the last piece. */
  private readonly ways: number[] = [1]
  private readonly last: number[] = [0]
  private latestPieces: readonly string[] = []

  private constructor(beginnings: ReadonlySet<string>, appended: ReadonlySet<string>) {
    this.beginnings = beginnings
    this.appended = appended
    this.isPrefixFree = isPrefixFree([...beginnings])
    this.sizes = [...new Set([...beginnings].map(({ length }) => length))].sort((left, right) => left - right)
    this.lengths = [...new Set([...appended].map(({ length }) => length))].sort((left, right) => left - right)
  }

  /** Creates a splitter for all put and appended values. Returns undefined if one is empty. */
  static of(views: readonly TextView[]): Cutter | undefined {
    const beginnings = new Set<string>()
    const appended = new Set<string>()
    for (const { does, text } of views) {
      if (does !== 'get') beginnings.add(text)
      if (does === 'append') appended.add(text)
    }
    return beginnings.has('') ? undefined : new Cutter(beginnings, appended)
  }

  cut(text: string): Cut {
    if (this.known.has(text)) return this.known.get(text)
    const pieces = this.isPrefixFree ? this.cutGreedily(text) : this.cutExhaustively(text)
    this.known.set(text, pieces)
    return pieces
  }

  private cutGreedily(text: string): Cut {
    const continues = text.startsWith(this.latest)
    const pieces = continues ? [...this.latestPieces] : []
    for (let at = continues ? this.latest.length : 0; at < text.length;) {
      const length = this.sizes.find((size) => this.beginnings.has(text.slice(at, at + size)))
      if (length === undefined) return undefined
      pieces.push(text.slice(at, at + length))
      at += length
    }
    this.latest = text
    this.latestPieces = pieces
    return pieces
  }

  private cutExhaustively(text: string): Cut {
    const { ways, last } = this
    for (let end = text.startsWith(this.latest) ? this.latest.length + 1 : 1; end <= text.length; end++) {
      const isBeginning = this.sizes.includes(end) && this.beginnings.has(text.slice(0, end))
      ways[end] = isBeginning ? 1 : 0
      last[end] = end
      for (const length of this.lengths) {
        const from = end - length
        if (from <= 0) break
        if (ways[from] === 0 || !this.appended.has(text.slice(from, end))) continue
        ways[end] = Math.min(2, ways[end]! + ways[from]!)
        last[end] = length
      }
    }
    this.latest = text
    if (ways[text.length] === 0) return undefined
    if (ways[text.length]! > 1) return SEVERAL_WAYS
    const pieces: string[] = []
    for (let end = text.length; end > 0; end -= last[end]!) pieces.push(text.slice(end - last[end]!, end))
    return pieces.reverse()
  }
}

function isPrefixFree(pieces: string[]): boolean {
  pieces.sort()
  return pieces.every((piece, index) => index === 0 || !piece.startsWith(pieces[index - 1]!))
}

import { SEVERAL_WAYS } from './cutter.ts'
import type { Cutter } from './cutter.ts'
import type { Entry } from '../../calls/entry.ts'
import type { TextView } from '../../../model.ts'

/** The writer of each piece of a string, or operations that contradict each other. */
export type Made = Known | { readonly conflict: readonly number[] }

interface Known {
  readonly pieces: readonly number[]
  /** Whether timing was needed to choose between writers of the same piece. See {@link Makers.involved}. */
  readonly isInferred: boolean
}

/** Identifies the operation that wrote each piece of a string, using timing if several wrote the same value. */
export class Writers {
  private readonly entries: readonly Entry[]
  private readonly views: readonly TextView[]
  private readonly byText = new Map<string, number[]>()
  private readonly cutter: Cutter
  /** Cached results for strings whose pieces each have a single writer. */
  private readonly certain = new Map<string, Known>()
  /** The sorted return ranks of the puts, and the running maximum of their invocation ranks. */
  private readonly putsReturned: number[] = []
  private readonly putsInvoked: number[] = []

  constructor(entries: readonly Entry[], views: readonly TextView[], cutter: Cutter) {
    this.entries = entries
    this.views = views
    this.cutter = cutter
    const puts: Entry[] = []
    for (let index = 0; index < views.length; index++) {
      const { does, text } = views[index]!
      if (does === 'get') continue
      const writers = this.byText.get(text)
      if (writers) writers.push(index)
      else this.byText.set(text, [index])
      if (does === 'put' && entries[index]!.returned !== Infinity) puts.push(entries[index]!)
    }
    puts.sort((left, right) => left.returned - right.returned)
    let latest = -1
    for (let place = 0; place < puts.length; place++) {
      const { invoked, returned } = puts[place]!
      latest = Math.max(latest, invoked)
      this.putsReturned.push(returned)
      this.putsInvoked.push(latest)
    }
  }

  /**
   * The writers of a string that was read, or undefined if they are ambiguous. Cached results are shared between
   * readers.
   */
  of(reader: number, text: string): Made | undefined {
    const known = this.certain.get(text)
    if (known) return known
    const pieces = this.cutter.cut(text)
    if (pieces === undefined) return { conflict: [reader] }
    if (pieces === SEVERAL_WAYS) return undefined
    const found: number[] = []
    const doubtful: number[] = []
    for (let place = 0; place < pieces.length; place++) {
      const writers = this.byText.get(pieces[place]!)
      if (writers === undefined) return { conflict: [reader] }
      if (writers.length > 1) doubtful.push(place)
      else if (place > 0 && this.views[writers[0]!]!.does === 'put') return { conflict: [reader] }
      found.push(writers.length > 1 ? UNCERTAIN : writers[0]!)
    }
    if (doubtful.length > 0) return this.inferred(reader, text, pieces, found, doubtful)
    const made = { pieces: found, isInferred: false }
    this.certain.set(text, made)
    return made
  }

  /** Resolves the pieces that have several writers, for this reader. */
  private inferred(
    reader: number,
    text: string,
    pieces: readonly string[],
    found: number[],
    doubtful: number[],
  ): Made | undefined {
    for (let count = Infinity; doubtful.length > 0 && doubtful.length < count;) {
      count = doubtful.length
      for (const place of doubtful.splice(0)) {
        const [writer, other] = this.possible(reader, found, place, this.byText.get(pieces[place]!)!)
        if (writer === undefined) return { conflict: this.involved(reader, text) }
        if (other === undefined) found[place] = writer
        else doubtful.push(place)
      }
    }
    return doubtful.length > 0 ? undefined : { pieces: found, isInferred: true }
  }

  private piecesOf(text: string): readonly string[] {
    const pieces = this.cutter.cut(text)
    return pieces === undefined || pieces === SEVERAL_WAYS ? [] : pieces
  }

  /** The operations that justify the choice of writers for a string that was read. */
  involved(reader: number, text: string): number[] {
    const { invoked, returned } = this.entries[reader]!
    const writers = this.piecesOf(text).flatMap((piece) => this.byText.get(piece)!)
    const replaced = this.lastReplaced(invoked)
    const put = this.entries.findIndex((entry) => entry.invoked === replaced)
    return [reader, ...writers.filter((writer) => this.entries[writer]!.invoked < returned), ...(put < 0 ? [] : [put])]
  }

  /**
   * The writers that are neither too early (before a later put or a preceding piece) nor too late (after the read or a
   * following piece).
   */
  private possible(reader: number, found: readonly number[], place: number, writers: readonly number[]): number[] {
    let earliest = this.lastReplaced(this.entries[reader]!.invoked)
    let latest = this.entries[reader]!.returned
    for (let other = 0; other < found.length; other++) {
      const writer = found[other]!
      if (writer === UNCERTAIN) continue
      const { invoked, returned } = this.entries[writer]!
      if (other < place) earliest = Math.max(earliest, invoked)
      if (other > place) latest = Math.min(latest, returned)
    }
    const possible: number[] = []
    for (let choice = 0; choice < writers.length; choice++) {
      const writer = writers[choice]!
      const { invoked, returned } = this.entries[writer]!
      if (returned < earliest || invoked >= latest || found.includes(writer)) continue
      if (place === 0 || this.views[writer]!.does === 'append') possible.push(writer)
    }
    return possible
  }

  /** The latest invocation of a put that had returned by then; -1 if there is none. */
  private lastReplaced(by: number): number {
    let from = 0
    let to = this.putsReturned.length
    while (from < to) {
      const middle = (from + to) >> 1
      if (this.putsReturned[middle]! < by) from = middle + 1
      else to = middle
    }
    return from === 0 ? -1 : this.putsInvoked[from - 1]!
  }
}

const UNCERTAIN = -1

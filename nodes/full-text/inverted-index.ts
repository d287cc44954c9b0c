import { forEachTerm, owned } from './words.ts'

/** BM25+ parameters: term frequency saturation, length normalization and the lower bound of a match. */
const K = 1.2
const B = 0.7
const DELTA = 0.5
/** A longer term that only starts with the query counts less than an exact match. */
const PREFIX_WEIGHT = 0.375
/** A posting is `document * COUNTS + occurrences`. BM25 has saturated long before the count does. */
const COUNTS = 256
const GROUP_LENGTH = 2

export interface Lookup {
  readonly term: string
  readonly isPrefix: boolean
}

/** The documents that a score is relative to: their number, their total length, and how many match the lookup. */
export interface Corpus {
  readonly documents: number
  readonly length: number
  readonly matches: number
}

/** The terms of one field of all documents. Documents are numbered by the caller, and no number is used twice. */
export class InvertedIndex {
  private readonly postings = new Map<string, number[]>()
  /** Terms by their first characters, for prefix queries. */
  private readonly groups = new Map<string, string[]>()
  /** The number of distinct terms of each document that has not been removed. */
  private readonly lengths = new Map<number, number>()
  private livePostings = 0
  private deadPostings = 0

  add(document: number, text: string): void {
    const base = document * COUNTS
    let length = 0
    forEachTerm(text, (term, occurrences) => {
      const list = this.postings.get(term)
      const count = list === undefined ? 0 : list[list.length - 1]! - base
      if (count > 0 && count < COUNTS) {
        list![list!.length - 1] = base + Math.min(count + occurrences, COUNTS - 1)
        return
      }
      length++
      const posting = base + Math.min(occurrences, COUNTS - 1)
      if (list === undefined) this.addTerm(owned(term), [posting])
      else list.push(posting)
    })
    this.lengths.set(document, length)
    this.livePostings += length
  }

  /** Its postings stay until half of all postings are dead, so the text need not be tokenized again. */
  remove(document: number): void {
    const length = this.lengths.get(document) ?? 0
    this.lengths.delete(document)
    this.livePostings -= length
    this.deadPostings += length
    if (this.deadPostings <= this.livePostings) return
    this.deadPostings = 0
    this.groups.clear()
    for (const term of this.postings.keys()) {
      const list = this.liveOf(term)
      if (list.length === 0) this.postings.delete(term)
      else this.addTerm(term, list)
    }
  }

  lengthOf(document: number): number {
    return this.lengths.get(document)!
  }

  /** The documents that have the term, or any term with the prefix. */
  matching({ term, isPrefix }: Lookup): ReadonlySet<number> {
    const documents = new Set<number>()
    for (const found of isPrefix ? this.termsFrom(term) : [term])
      for (const posting of this.liveOf(found)) documents.add(Math.floor(posting / COUNTS))
    return documents
  }

  /** Describes this index's own documents. */
  corpusFor(lookup: Lookup): Corpus {
    const matches = lookup.isPrefix ? this.matching(lookup).size : this.liveOf(lookup.term).length
    return { documents: this.lengths.size, length: this.livePostings, matches }
  }

  /** Adds the score of every matching document to `scores`. All terms with a prefix share its rarity. */
  score({ term: query, isPrefix }: Lookup, corpus: Corpus, boost: number, scores: Map<number, number>): void {
    const { documents, length, matches } = corpus
    // A corpus that was counted before a document arrived can be empty.
    const meanLength = length / documents || 1
    const rarity = logarithm(1 + (documents - matches + 0.5) / (matches + 0.5))
    for (const term of isPrefix ? this.termsFrom(query) : [query]) {
      const list = this.liveOf(term)
      const closeness =
        term === query ? 1 : (PREFIX_WEIGHT * term.length) / (term.length + 0.3 * (term.length - query.length))
      const weight = boost * closeness * rarity
      for (const posting of list) {
        const document = Math.floor(posting / COUNTS)
        const count = posting % COUNTS
        const norm = K * (1 - B + (B * this.lengths.get(document)!) / meanLength)
        scores.set(document, (scores.get(document) ?? 0) + weight * (DELTA + (count * (K + 1)) / (count + norm)))
      }
    }
  }

  private addTerm(term: string, list: number[]): void {
    this.postings.set(term, list)
    const start = term.slice(0, GROUP_LENGTH)
    const group = this.groups.get(start)
    if (group === undefined) this.groups.set(start, [term])
    else group.push(term)
  }

  private liveOf(term: string): number[] {
    return (this.postings.get(term) ?? []).filter((posting) => this.lengths.has(Math.floor(posting / COUNTS)))
  }

  /** Sorted, so that rounding in a score does not depend on the order in which documents were added. */
  private termsFrom(prefix: string): readonly string[] {
    const matches = (term: string): boolean => term.startsWith(prefix)
    const starts =
      prefix.length < GROUP_LENGTH ? [...this.groups.keys()].filter(matches) : [prefix.slice(0, GROUP_LENGTH)]
    return starts.flatMap((start) => this.groups.get(start)?.filter(matches) ?? []).sort()
  }
}

/** The natural logarithm of a number of at least 1. `Math.log` differs between platforms in the last bit. */
function logarithm(value: number): number {
  if (value > 2) return Math.LN2 + logarithm(value / 2)
  const ratio = (value - 1) / (value + 1)
  let sum = 0
  for (let odd = 1, power = ratio; odd < 34; odd += 2, power *= ratio * ratio) sum += power / odd
  return 2 * sum
}

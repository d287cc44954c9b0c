import { extended } from '../../sim/machine/records.ts'
import { patternOf, queryOf, type Term } from './query.ts'
import { snippetOf, type Snippet } from './snippet.ts'
import { isUnspaced, bigramsOf } from './words.ts'
import { type Corpus, InvertedIndex, type Lookup } from './inverted-index.ts'
import { composed } from './compose.ts'
import { NO_FILES, type Statistics } from './statistics.ts'

/** A file that can be searched by its name, folder and text. */
export interface IndexedFile {
  readonly id: string
  readonly name: string
  /** A slash-separated path with no trailing slash. */
  readonly folder: string
  /** The file type used by filters, such as `pdf`. */
  readonly type: string
  readonly sizeBytes: number
  readonly modifiedMs: number
  readonly text: string
}

export interface SearchRequest {
  /**
   * Words, `"a phrase"` or `prefix*`, all of which must match, ignoring accents and case. Only the first 32 words are
   * used. A blank query matches all files that pass the filters.
   */
  readonly words: string
  readonly types?: readonly string[]
  /** Restricts the search to this folder and its subfolders. */
  readonly folder?: string
  readonly minimumBytes?: number
  readonly maximumBytes?: number
  readonly modifiedFromMs?: number
  readonly modifiedUntilMs?: number
  /** The maximum number of hits. */
  readonly limit: number
}

export interface Hit extends Omit<IndexedFile, 'text'>, Snippet {
  /** Higher is better. Rare words weigh more, so scores are comparable only if they use the same statistics. */
  readonly score: number
}

export interface SearchResult {
  /** Sorted by descending score, then by id. */
  readonly hits: readonly Hit[]
  /** The number of matches, including those beyond the limit. */
  readonly total: number
  /** The number of query words beyond the first 32. */
  readonly ignoredWords: number
}

/** Lets several indexes rank as one. */
export interface Ranking {
  /** Default: those of all files in the index. */
  readonly statistics?: Statistics | undefined
  /** Orders files with equal scores. Default: by id. */
  readonly sortKeyOf?: (id: string) => string
}

export interface FullTextIndex {
  /** Adds a file, replacing any with the same id. */
  add(file: IndexedFile): void
  remove(id: string): void
  /** Searches the files whose ids pass `isIncluded`, or all files by default. */
  search(request: SearchRequest, isIncluded?: (id: string) => boolean, ranking?: Ranking): SearchResult
  /** Returns a query's statistics for each group of files. `groupOf` returns undefined for a file that is left out. */
  count(words: string, groups: number, groupOf: (id: string) => number | undefined): readonly Statistics[]
  readonly size: number
}

const indexes = new WeakMap<Map<string, IndexedFile>, FullTextIndex>()

/**
 * Returns the index for a map of files, which must then be changed only through the index. A machine keeps just the
 * map, which is plain data, in its state. The index is cached per map and rebuilt if the state is copied.
 */
export function fullTextIndex(files: Map<string, IndexedFile> = new Map()): FullTextIndex {
  let index = indexes.get(files)
  if (index === undefined) {
    index = new FileIndex(files)
    indexes.set(files, index)
  }
  return index
}

interface Found {
  readonly file: IndexedFile
  readonly score: number
  /** Computed at the first tie. */
  sortKey?: string
}

const FIELDS = [
  { name: 'name', boost: 3 },
  { name: 'folder', boost: 1 },
  { name: 'text', boost: 1 },
] as const

class FileIndex implements FullTextIndex {
  private readonly files: Map<string, IndexedFile>
  private readonly fields = FIELDS.map((field) => ({ ...field, index: new InvertedIndex() }))
  private readonly numbers = new Map<string, number>()
  private readonly documents = new Map<number, IndexedFile>()
  private nextNumber = 0

  constructor(files: Map<string, IndexedFile>) {
    this.files = files
    for (const file of files.values()) this.index(file)
  }

  get size(): number {
    return this.files.size
  }

  add(file: IndexedFile): void {
    this.remove(file.id)
    this.files.set(file.id, file)
    this.index(file)
  }

  private index(file: IndexedFile): void {
    const number = this.nextNumber++
    this.numbers.set(file.id, number)
    this.documents.set(number, file)
    for (const { name, index } of this.fields) index.add(number, file[name])
  }

  remove(id: string): void {
    const number = this.numbers.get(id)
    if (number === undefined) return
    for (const { index } of this.fields) index.remove(number)
    this.numbers.delete(id)
    this.documents.delete(number)
    this.files.delete(id)
  }

  count(words: string, groups: number, groupOf: (id: string) => number | undefined): readonly Statistics[] {
    const lookups = queryOf(words).terms.flatMap(lookupsOf)
    const totals = Array.from({ length: groups }, () => ({
      files: 0,
      fields: this.fields.map(() => ({ length: 0, matches: lookups.map(() => 0) })),
    }))
    const groupsByNumber = new Map<number, number>()
    for (const [id, number] of this.numbers) {
      const group = groupOf(id)
      if (group === undefined) continue
      groupsByNumber.set(number, group)
      totals[group]!.files++
    }
    for (const [field, { index }] of this.fields.entries()) {
      for (const [number, group] of groupsByNumber) totals[group]!.fields[field]!.length += index.lengthOf(number)
      for (const [place, lookup] of lookups.entries()) {
        for (const number of index.matching(lookup)) {
          const group = groupsByNumber.get(number)
          if (group !== undefined) totals[group]!.fields[field]!.matches[place]!++
        }
      }
    }
    return totals.map((total) => (total.files === 0 ? NO_FILES : total))
  }

  search(
    request: SearchRequest,
    isIncluded: (id: string) => boolean = () => true,
    ranking: Ranking = {},
  ): SearchResult {
    const { statistics, sortKeyOf = (id) => id } = ranking
    const { terms, ignoredWords } = queryOf(request.words)
    const patterns = terms.map(patternOf)
    const phrases = patterns.filter((_, place) => lookupsOf(terms[place]!).length > 1)
    const found = this.candidates(request.words, terms, statistics).filter(
      ({ file }) =>
        isIncluded(file.id) && passesFilters(file, request) && phrases.every((phrase) => hasPhrase(file, phrase)),
    )
    const keyOf = (one: Found): string => (one.sortKey ??= sortKeyOf(one.file.id))
    found.sort((one, other) => other.score - one.score || (keyOf(one) < keyOf(other) ? -1 : 1))
    const hits = found.slice(0, Math.max(0, request.limit)).map(({ file: { text, ...rest }, score }): Hit => {
      return extended(rest, { score, ...snippetOf(composed(text), patterns) })
    })
    return { hits, total: found.length, ignoredWords }
  }

  /** Returns the files that contain all the words. Phrase order is checked later. */
  private candidates(typed: string, terms: readonly Term[], statistics: Statistics | undefined): readonly Found[] {
    if (typed.trim() === '') return Array.from(this.files.values(), (file) => ({ file, score: 0 }))
    if (terms.length === 0) return []
    let matching: ReadonlyMap<number, number> | undefined
    for (const [place, lookup] of terms.flatMap(lookupsOf).entries()) {
      const scores = new Map<number, number>()
      for (const [field, { index, boost }] of this.fields.entries()) {
        const corpus = statistics === undefined ? index.corpusFor(lookup) : corpusOf(statistics, field, place)
        index.score(lookup, corpus, boost, scores)
      }
      for (const [number, score] of scores) {
        const before = matching === undefined ? 0 : matching.get(number)
        if (before === undefined) scores.delete(number)
        else scores.set(number, before + score)
      }
      if (scores.size === 0) return []
      matching = scores
    }
    const weight = new Set(terms.flatMap(({ words }) => words)).size
    return Array.from(matching!, ([number, score]) => ({
      file: this.documents.get(number)!,
      score: Math.fround(weight * score),
    }))
  }
}

function corpusOf({ files, fields }: Statistics, field: number, lookup: number): Corpus {
  return { documents: files, length: fields[field]?.length ?? 0, matches: fields[field]?.matches[lookup] ?? 0 }
}

/** The index terms that a file must have to match. */
function lookupsOf({ words, isPrefix }: Term): readonly Lookup[] {
  return words.flatMap((word, index) => {
    if (!isUnspaced(word)) return [{ term: word, isPrefix: isPrefix && index === words.length - 1 }]
    if (word.length === 1) return [{ term: word, isPrefix: true }]
    return bigramsOf(word)
      .slice(0, -1)
      .map((term) => ({ term, isPrefix: false }))
  })
}

function hasPhrase(file: IndexedFile, phrase: RegExp): boolean {
  return [file.name, file.folder, file.text].some((text) => composed(text).search(phrase) !== -1)
}

export function passesFilters(file: IndexedFile, request: SearchRequest): boolean {
  const { types, folder, minimumBytes = 0, maximumBytes = Infinity } = request
  const { modifiedFromMs = -Infinity, modifiedUntilMs = Infinity } = request
  return (
    (types === undefined || types.includes(file.type)) &&
    (folder === undefined || file.folder === folder || file.folder.startsWith(folder === '' ? '' : `${folder}/`)) &&
    file.sizeBytes >= minimumBytes &&
    file.sizeBytes <= maximumBytes &&
    file.modifiedMs >= modifiedFromMs &&
    file.modifiedMs <= modifiedUntilMs
  )
}

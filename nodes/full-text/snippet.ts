import { unwrapped } from './words.ts'

/** In characters: about one or two lines on a screen. */
const SNIPPET_LENGTH = 200
/** The number of characters of context before the match. */
const LEAD = 60
/** The number of matches considered per term. A long file can have thousands. */
const MAX_MATCHES_PER_TERM = 20

export interface Snippet {
  readonly snippet: string
  /** The ranges to highlight, in UTF-16 code units with an exclusive end. */
  readonly marked: readonly (readonly [from: number, to: number])[]
}

/** Returns the excerpt that contains the most terms, or the start of the text if none match. */
export function snippetOf(text: string, patterns: readonly RegExp[]): Snippet {
  const start = bestStart(text, patterns)
  const excerpt = text.slice(start, start + SNIPPET_LENGTH)
  const isWhole = start === 0 && excerpt.length === text.length
  const snippet = unwrapped(isWhole ? excerpt : wholeWords(text, start, excerpt))
    .replaceAll(/\s+/g, ' ')
    .trim()
  return { snippet, marked: marksIn(snippet, patterns) }
}

function bestStart(text: string, patterns: readonly RegExp[]): number {
  const places = patterns.flatMap((pattern, term) => firstMatches(text, pattern).map((place) => ({ place, term })))
  places.sort((one, other) => one.place - other.place)
  let best = { place: 0, terms: 0 }
  for (const [index, { place }] of places.entries()) {
    const terms = new Set<number>()
    for (let next = index; next < places.length; next++) {
      if (places[next]!.place > place + SNIPPET_LENGTH - 2 * LEAD) break
      terms.add(places[next]!.term)
    }
    if (terms.size > best.terms) best = { place, terms: terms.size }
  }
  return Math.max(0, best.place - LEAD)
}

function firstMatches(text: string, pattern: RegExp): readonly number[] {
  const places: number[] = []
  for (const match of text.matchAll(pattern)) {
    places.push(match.index)
    if (places.length === MAX_MATCHES_PER_TERM) break
  }
  return places
}

/** Matches a lone surrogate left at either end of a slice. */
const LONE_SURROGATES = /^[\udc00-\udfff]|[\ud800-\udbff]$/g

/** Trims partial words from both ends of an excerpt, unless nothing would remain. */
function wholeWords(text: string, start: number, excerpt: string): string {
  const isCutBefore = start > 0 && /\S/.test(text[start - 1]!)
  const isCutAfter = /^\S/.test(text.slice(start + excerpt.length, start + excerpt.length + 1))
  // In text with few spaces, such as Chinese, cutting at a distant one would remove the match itself.
  const from = isCutBefore ? Math.max(0, excerpt.slice(0, LEAD).search(/\s/)) : 0
  const lastSpace = excerpt.search(/\s\S*$/)
  const to = isCutAfter && lastSpace >= excerpt.length - LEAD ? lastSpace : excerpt.length
  return excerpt.slice(from, to > from ? to : excerpt.length).replaceAll(LONE_SURROGATES, '')
}

function marksIn(snippet: string, patterns: readonly RegExp[]): Snippet['marked'] {
  const found = patterns.flatMap((pattern) =>
    Array.from(snippet.matchAll(pattern), (match): [number, number] => [match.index, match.index + match[0].length]),
  )
  found.sort((one, other) => one[0] - other[0])
  const marked: [number, number][] = []
  for (const [from, to] of found) {
    const last = marked.at(-1)
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to)
    else marked.push([from, to])
  }
  return marked
}

import { VARIANTS, DIGRAPHS } from './letters.ts'
import { LETTERS, LONGEST_WORD, MARKS, wordsOf, isUnspaced, UNSPACED } from './words.ts'

/** Further words cost time but hardly narrow a search. */
const MAX_WORDS = 32

/** A single word or a phrase of consecutive words. */
export interface Term {
  readonly words: readonly string[]
  /** Whether the last word matches as a prefix. */
  readonly isPrefix: boolean
}

export interface Query {
  readonly terms: readonly Term[]
  /** The number of words beyond the first 32. */
  readonly ignoredWords: number
}

/**
 * Parses a query of words, `"a phrase"` and `prefix*`. Punctuation inside a word makes it a phrase, so `e-mail` also
 * matches `e mail`, but not the two words apart.
 */
export function queryOf(typed: string): Query {
  const pieces = typed.replaceAll(/[“”„«»]/g, '"').match(/"[^"]*"?\*?|[^\s"]+/g) ?? []
  const terms: Term[] = []
  let [count, ignoredWords] = [0, 0]
  for (const piece of pieces) {
    const words = wordsOf(piece)
    const kept = words.slice(0, MAX_WORDS - count)
    const isWhole = kept.length === words.length
    if (kept.length > 0) terms.push({ words: kept, isPrefix: isWhole && /\*"?$/.test(piece) })
    count += kept.length
    ignoredWords += words.length - kept.length
  }
  return { terms, ignoredWords }
}

/** Builds a pattern that matches the term in the original text, with any accents and case. */
export function patternOf({ words, isPrefix }: Term): RegExp {
  const parts = words.map((word, index) => {
    if (isUnspaced(word)) return [...word].join(`[${MARKS}]*(?:\\r?\\n)?`)
    const isOpen = word.length >= LONGEST_WORD || (isPrefix && index === words.length - 1)
    const [first, ...rest] = spellings(word)
    // The boundary is tested after the first letter has matched, because it costs more.
    return `(?=${first})${WORD_START}${[first, ...rest].join(`[${MARKS}]*`)}${isOpen ? `(?:${IN_WORD})*` : WORD_END}`
  })
  return new RegExp(parts.join(`[^${LETTERS}]*`), 'g')
}

/** A word also ends at a soft hyphen and where an unspaced script begins. */
const IN_WORD = `(?![${UNSPACED}])[${LETTERS}${MARKS}]`
const WORD_START = `(?:(?<=\\u00ad)|(?<!(?![${UNSPACED}${MARKS}])[${LETTERS}][${MARKS}]*))`
const WORD_END = `[${MARKS}]*(?:(?=\\u00ad)|(?!${IN_WORD}))`

const SINGLE_LETTERS: ReadonlyMap<string, string> = new Map([...DIGRAPHS].map(([letter, pair]) => [pair, letter]))
const LETTER_OR_DIGRAPH = new RegExp(`${[...SINGLE_LETTERS.keys()].join('|')}|.`, 'g')

function spellings(word: string): readonly string[] {
  return word.match(LETTER_OR_DIGRAPH)!.map((letters) => {
    const spelled = [...letters].map((letter) => `[${VARIANTS.get(letter) ?? letter}]`).join(`[${MARKS}]*`)
    const single = SINGLE_LETTERS.get(letters)
    return single === undefined ? spelled : `(?:${spelled}|[${VARIANTS.get(single)}])`
  })
}

import { PLAIN_LETTERS, DIGRAPHS } from './letters.ts'
import { composed } from './compose.ts'

/**
 * A regular expression class of the letters and digits of all scripts. It avoids the platform's Unicode tables, which
 * differ between Node versions. Non-ASCII characters count as letters unless they are known punctuation, spaces or
 * symbols. Characters outside the BMP, such as emoji, count as symbols.
 */
export const LETTERS: string = [
  '0-9A-Za-z\\u00aa\\u00b5\\u00ba\\u00c0-\\u00d6\\u00d8-\\u00f6\\u00f8-\\u02ff\\u0370-\\u037d\\u037f-\\u0386\\u0388-\\u0481',
  '\\u048a-\\u0559\\u0560-\\u0588\\u0591-\\u05bd\\u05bf-\\u05f2\\u0610-\\u061a\\u0620-\\u0669\\u066e-\\u06d3\\u06d5-\\u06ff',
  '\\u0710-\\u0963\\u0966-\\u096f\\u0971-\\u167f\\u1681-\\u169a\\u16a0-\\u1fff\\u2c00-\\u2dff\\u3005-\\u3007\\u3021-\\u30fa',
  '\\u30fc-\\ud7ff\\uf900-\\ufdfb\\ufe70-\\ufefc\\uff10-\\uff19\\uff21-\\uff3a\\uff41-\\uff5a\\uff66-\\uffdc',
].join('')

/** Ignored within a word: combining accents, soft hyphens, Hebrew and Arabic vowel marks, and the Arabic tatweel. */
export const MARKS = '\\u0300-\\u036f\\u00ad\\u0591-\\u05bd\\u05bf\\u05c1\\u05c2\\u05c7\\u0640\\u064b-\\u065f\\u0670'

/** Scripts in which spaces do not delimit words: Thai, Lao, Burmese, Khmer, Chinese, Japanese and Korean. */
export const UNSPACED =
  '\\u0e00-\\u0eff\\u1000-\\u109f\\u1780-\\u17ff\\u3005-\\u3007\\u3021-\\u30fa\\u30fc-\\u9fff\\uac00-\\ud7ff\\uf900-\\ufaff'

const HAS_UNSPACED = new RegExp(`[${UNSPACED}]`)
const WORD = new RegExp(`[^ ${UNSPACED}]+|[${UNSPACED}]+`, 'g')
/** These scripts wrap lines in the middle of words. */
const WRAPPED_LINE = new RegExp(`([${UNSPACED}])\\r?\\n(?=[${UNSPACED}])`, 'g')
const DIGRAPH = new RegExp(`[${[...DIGRAPHS.keys()].join('')}]`, 'g')
const SOFT_HYPHEN = '\u00ad'

/** Longer words are truncated. Users do not type them, and they would waste memory. */
export const LONGEST_WORD = 64

/** A number of call arguments that every engine supports. */
const CHUNK_LENGTH = 8192
const CODE_UNITS = 65_536
const BLANK = 32
const MARK = 0
/** Maps each UTF-16 code unit to its plain letter, to BLANK (a separator) or to MARK (ignored). */
const READ_AS: Uint16Array = readAs()

/** Matches whole ranges, because a test of each code unit would delay the start of a node. */
function readAs(): Uint16Array {
  const table = new Uint16Array(CODE_UNITS)
  for (let code = 0; code < CODE_UNITS; code++) table[code] = code
  let everyUnit = ''
  for (let start = 0; start < CODE_UNITS; start += CHUNK_LENGTH)
    everyUnit += String.fromCharCode.apply(null, table.subarray(start, start + CHUNK_LENGTH) as unknown as number[])
  const fill = (characterClass: string, value: number): void => {
    for (const range of everyUnit.matchAll(new RegExp(`[${characterClass}]+`, 'g')))
      table.fill(value, range.index, range.index + range[0].length)
  }
  for (const [letter, plain] of PLAIN_LETTERS) table[letter.charCodeAt(0)] = plain.charCodeAt(0)
  fill(`^${LETTERS}`, BLANK)
  fill(MARKS, MARK)
  return table
}

/** The words of a text in their order, without accents and in lower case. */
export function wordsOf(text: string): string[] {
  return split(composed(text)).map((word) => word.slice(0, LONGEST_WORD))
}

/** A name without accents and in lower case. Unlike its words, it keeps its punctuation and symbols. */
export function plainName(name: string): string {
  return name.replace(/[^a-z0-9/]/g, (character) => {
    const code = READ_AS[character.charCodeAt(0)]!
    if (code === BLANK) return character
    return code === MARK ? '' : String.fromCharCode(code)
  })
}

export function isUnspaced(word: string): boolean {
  return word.charCodeAt(0) >= 0x0e00 && HAS_UNSPACED.test(word)
}

/** Overlapping character pairs, and the last character alone so that every character starts a term. */
export function bigramsOf(word: string): string[] {
  return Array.from({ length: word.length }, (_, index) => word.slice(index, index + 2))
}

/** Calls `visit` with the index terms of the text. The counts of a term that is visited more than once add up. */
export function forEachTerm(written: string, visit: (term: string, count: number) => void): void {
  let text = unwrapped(composed(written))
  if (text.includes(SOFT_HYPHEN)) {
    // A hyphen at the end of a line may split one word or join two, so both readings are indexed.
    const hyphenated = text.split(/\s+/).filter((word) => word.includes(SOFT_HYPHEN))
    text += ` ${hyphenated.join(' ').replaceAll(SOFT_HYPHEN, ' ')}`
  }
  // Folding has a high cost per call, so words that need it are folded together.
  const unfoldedByCount = new Map<number, string>()
  for (const { start, length, count, isFolded } of spellingsOf(text)) {
    if (isFolded) visit(text.slice(start, start + Math.min(length, LONGEST_WORD)), count)
    else unfoldedByCount.set(count, `${unfoldedByCount.get(count) ?? ''} ${text.slice(start, start + length)}`)
  }
  for (const [count, words] of unfoldedByCount) {
    for (const word of split(words)) {
      if (isUnspaced(word)) for (const bigram of bigramsOf(word)) visit(bigram, count)
      else visit(word.slice(0, LONGEST_WORD), count)
    }
  }
}

interface Spelling {
  readonly start: number
  readonly length: number
  readonly isFolded: boolean
  count: number
}

/** Counts repeated words in place, so that most occurrences need no string. A hash collision only repeats an entry. */
function spellingsOf(text: string): readonly Spelling[] {
  const spellings: Spelling[] = []
  const mask = 0xffff >>> Math.max(0, Math.clz32(text.length) - 14)
  const recent = new Int32Array(mask + 1).fill(-1)
  for (let end = 0; end < text.length; end++) {
    const start = end
    let hash = 0
    let isFolded = true
    for (; end < text.length; end++) {
      const code = text.charCodeAt(end)
      if (READ_AS[code] === BLANK) break
      hash = (Math.imul(hash, 31) + code) | 0
      isFolded &&= code < 0x80 && READ_AS[code] === code
    }
    const length = end - start
    if (length === 0) continue
    const index = recent[hash & mask]!
    const known = index === -1 ? undefined : spellings[index]
    if (known?.length === length && repeatsAt(text, known, start)) known.count++
    else recent[hash & mask] = spellings.push({ start, length, isFolded, count: 1 }) - 1
  }
  return spellings
}

function repeatsAt(text: string, { start, length }: Spelling, offset: number): boolean {
  for (let index = 0; index < length; index++)
    if (text.charCodeAt(start + index) !== text.charCodeAt(offset + index)) return false
  return true
}

export function unwrapped(text: string): string {
  return text.replaceAll(WRAPPED_LINE, '$1')
}

function split(text: string): readonly string[] {
  return (
    folded(text)
      .replaceAll(DIGRAPH, (letter) => DIGRAPHS.get(letter)!)
      .match(WORD) ?? []
  )
}

function folded(text: string): string {
  const codes = new Uint16Array(Math.min(text.length, CHUNK_LENGTH))
  let plain = ''
  let length = 0
  for (let place = 0; place < text.length; place++) {
    const code = READ_AS[text.charCodeAt(place)]!
    if (code !== MARK) codes[length++] = code
    if (length < CHUNK_LENGTH && place < text.length - 1) continue
    // `apply` is three times as fast as spreading the array.
    plain += String.fromCharCode.apply(null, codes.subarray(0, length) as unknown as number[])
    length = 0
  }
  return plain
}

/** Copies a substring. V8 stores longer substrings as slices, which keep the whole source text in memory. */
export function owned(piece: string): string {
  return piece.length > 12 ? ` ${piece}`.slice(1) : piece
}

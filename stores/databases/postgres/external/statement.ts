import { isSymbol, type Span, spansOf, wordOf } from '../../sql/tokens.ts'

/** Replaces a part of a text. */
export interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** The tokens of one statement, with the edits that it needs. */
export class Statement {
  readonly tokens: readonly Span[]
  /** For each token, its text if it is an unquoted word. */
  readonly words: readonly string[]
  readonly edits: Edit[] = []
  private readonly edited = new Set<number>()
  private readonly sql: string

  constructor(sql: string, tokens: readonly Span[]) {
    this.sql = sql
    this.tokens = tokens
    this.words = tokens.map(wordOf)
  }

  get verb(): string {
    return this.words.find((word) => word !== '') ?? ''
  }

  isWord(at: number, ...choices: readonly string[]): boolean {
    return choices.includes(this.words[at] ?? '')
  }

  isSymbol(at: number, symbol: string): boolean {
    return isSymbol(this.tokens[at], symbol)
  }

  /** The value of a token, without quotes. */
  text(at: number): string {
    return this.tokens[at]?.text ?? ''
  }

  source(at: number): string {
    return this.sql.slice(this.tokens[at]!.start, this.tokens[at]!.end)
  }

  /** The number of arguments, if a parenthesis opens at this position. */
  argumentCount(open: number): number | undefined {
    if (!this.isSymbol(open, '(')) return undefined
    let [depth, commas] = [0, 0]
    for (let at = open; at < this.tokens.length; at++) {
      if (this.isSymbol(at, '(') || this.isSymbol(at, '[')) depth++
      else if (this.isSymbol(at, ')') || this.isSymbol(at, ']')) depth--
      else if (depth === 1 && this.isSymbol(at, ',')) commas++
      if (depth === 0) return at === open + 1 ? 0 : commas + 1
    }
    return undefined
  }

  /** The first edit of a token wins. */
  replace(first: number, text: string, last = first): void {
    const positions = Array.from({ length: last - first + 1 }, (_, offset) => first + offset)
    if (last >= this.tokens.length || positions.some((at) => this.edited.has(at))) return
    for (const at of positions) this.edited.add(at)
    const [start, end] = [this.tokens[first]!.start, this.tokens[last]!.end]
    // A quote needs no space before it, but its replacement may.
    this.edits.push({ start, end, text: /\w/.test(this.sql[start - 1] ?? '') ? ` ${text}` : text })
  }

  replaceAll(text: string): void {
    this.replace(0, text, this.tokens.length - 1)
  }
}

/** In PL/pgSQL, a command can also start after one of these. */
const BLOCK_WORDS = new Set(['begin', 'then', 'else', 'loop'])

export function statementsOf(sql: string, isBody: boolean): readonly Statement[] {
  const parts: Span[][] = [[]]
  for (const token of spansOf(sql, 'postgres')) {
    if (!isSymbol(token, ';')) parts.at(-1)!.push(token)
    if (isSymbol(token, ';') || (isBody && BLOCK_WORDS.has(wordOf(token)))) parts.push([])
  }
  return parts.filter(({ length }) => length > 0).map((tokens) => new Statement(sql, tokens))
}

import { asciiCase } from '../../../sim/protocols/decoder.ts'

export type Dialect = 'postgres' | 'mysql'

/**
 * - `word`: a keyword or an unquoted name, in lower case.
 * - `name`: a quoted name, without its quotes.
 * - `string`: the value of a string.
 * - `literal`: a string whose value depends on escapes or settings.
 * - `parameter`: its position, counted from 0.
 * - `group`: what is between parentheses or brackets.
 */
export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'literal' | 'number' | 'parameter' | 'symbol' | 'group'
  readonly text: string
  /** Empty unless it is a group. */
  readonly items: readonly Token[]
}

/** Keeps the recursion of everything that walks the tokens far from the stack's limit. */
const MAX_DEPTH = 200
const NO_ITEMS: readonly Token[] = []
const SPACE = /[ \t\n\r\f\v]+/y
const WORD = /[A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*/y
const MYSQL_WORD = /[\w$\u0080-\uffff]+/y
const NUMBER = /\d+(?:\.\d*)?(?:e[+-]?\d+)?/iy
const OPERATOR = /::|:=|<=>|[<>!]=|<>|&&|\|\||[^]/y
const DOLLAR_QUOTE = /\$(?:[A-Za-z_\u0080-\uffff][\w\u0080-\uffff]*)?\$/y
const NUMBERED_PARAMETER = /\$\d+/y
const LINE_COMMENT = { postgres: /--[^\n\r]*/y, mysql: /(?:#|--(?![!-\uffff]))[^\n]*/y }
/** MySQL runs the contents of such a comment. */
const VERSIONED_COMMENT = /\/\*M?!\d*/y
const CLOSERS: Readonly<Record<string, string>> = { '(': ')', '[': ']' }

/** Splits SQL into tokens, without its comments. Undefined if a quote, a comment or a parenthesis is not closed. */
export function tokenize(sql: string, dialect: Dialect): readonly Token[] | undefined {
  const lexer = new Lexer(sql, dialect)
  const open: { readonly kind: 'group'; readonly text: string; readonly items: Token[] }[] = []
  const top: Token[] = []
  for (let token = lexer.next(); token !== undefined; token = lexer.next()) {
    const items = open.at(-1)?.items ?? top
    if (isSymbol(token, '(') || isSymbol(token, '[')) {
      if (open.push({ kind: 'group', text: token.text, items: [] }) > MAX_DEPTH) return undefined
      items.push(open.at(-1)!)
    } else if (!isSymbol(token, ')') && !isSymbol(token, ']')) items.push(token)
    else if (CLOSERS[open.pop()?.text ?? ''] !== token.text) return undefined
  }
  return lexer.isBroken || open.length > 0 ? undefined : top
}

/** A token with its place in the text. */
export interface Span extends Token {
  readonly start: number
  readonly end: number
}

/** Like `tokenize`, but parentheses are symbols. Empty if a quote or a comment is not closed. */
export function spansOf(sql: string, dialect: Dialect): readonly Span[] {
  const lexer = new Lexer(sql, dialect)
  const spans: Span[] = []
  for (let token = lexer.next(); token !== undefined; token = lexer.next())
    spans.push({ kind: token.kind, text: token.text, items: NO_ITEMS, start: lexer.tokenStart, end: lexer.at })
  return lexer.isBroken ? [] : spans
}

class Lexer {
  isBroken = false
  at = 0
  tokenStart = 0
  private readonly sql: string
  private readonly dialect: Dialect
  private parameters = 0
  private isInVersionedComment = false

  constructor(sql: string, dialect: Dialect) {
    this.sql = sql
    this.dialect = dialect
  }

  next(): Token | undefined {
    while (this.skipSpaceOrComment()) continue
    if (this.at >= this.sql.length) return undefined
    this.tokenStart = this.at
    return (
      (this.dialect === 'mysql' ? this.mysqlToken() : this.postgresToken()) ?? tokenOf('symbol', this.take(OPERATOR)!)
    )
  }

  private postgresToken(): Token | undefined {
    const first = this.sql[this.at]
    if (first === '"') return tokenOf('name', this.quoted(false))
    if (first === "'") return stringOf(this.quoted(false))
    if (first === '$') return this.dollarToken()
    const word = this.take(WORD)
    if ((word === 'e' || word === 'E') && this.sql[this.at] === "'") return stringOf(this.quoted(true))
    if (word !== undefined) return tokenOf('word', asciiCase(word, 'lower'))
    const number = this.take(NUMBER)
    return number === undefined ? undefined : tokenOf('number', number)
  }

  private dollarToken(): Token | undefined {
    const parameter = this.take(NUMBERED_PARAMETER)
    if (parameter !== undefined) return tokenOf('parameter', String(Number(parameter.slice(1)) - 1))
    const quote = this.take(DOLLAR_QUOTE)
    if (quote === undefined) return undefined
    const [start, end] = [this.at, this.sql.indexOf(quote, this.at)]
    this.isBroken ||= end < 0
    this.at = end < 0 ? this.sql.length : end + quote.length
    return tokenOf('string', this.sql.slice(start, end))
  }

  private mysqlToken(): Token | undefined {
    const first = this.sql[this.at]
    // Double quotes enclose a name or a string, depending on sql_mode. As a name, it is never taken for a known value.
    if (first === '`' || first === '"') return tokenOf('name', this.quoted(first === '"'))
    if (first === "'") return this.mysqlString()
    if (this.skip('?')) return tokenOf('parameter', String(this.parameters++))
    const word = this.take(MYSQL_WORD)
    if (word === undefined) return undefined
    return /^\d+$/.test(word) ? tokenOf('number', word) : tokenOf('word', asciiCase(word, 'lower'))
  }

  /** MySQL's catalog shows `'it''s'` in a routine as `'it's'`, after which code cannot be told from text. */
  private mysqlString(): Token {
    const token = stringOf(this.quoted(true))
    this.isBroken ||= /\w/.test(this.sql[this.at] ?? '')
    return token
  }

  /** Reads from the quote at the current position to its partner. Doubled quotes become one, and backslashes stay. */
  private quoted(hasBackslashEscapes: boolean): string {
    const { sql } = this
    const [start, quote] = [this.at + 1, sql[this.at]!]
    let end = start
    for (; end < sql.length; end++)
      if (sql[end] === quote && sql[end + 1] !== quote) break
      else if (sql[end] === quote || (hasBackslashEscapes && sql[end] === '\\')) end++
    this.isBroken ||= end >= sql.length
    this.at = end + 1
    return sql.slice(start, end).replaceAll(quote + quote, quote)
  }

  private skipSpaceOrComment(): boolean {
    if ((this.take(SPACE) ?? this.take(LINE_COMMENT[this.dialect])) !== undefined) return true
    if (this.isInVersionedComment ? this.skip('*/') : this.dialect === 'mysql' && this.take(VERSIONED_COMMENT)) {
      this.isInVersionedComment = !this.isInVersionedComment
      return true
    }
    if (!this.skip('/*')) return false
    let depth = 1
    while (depth > 0 && this.at < this.sql.length)
      if (this.skip('*/')) depth--
      else if (this.dialect === 'postgres' && this.skip('/*')) depth++
      else this.at++
    this.isBroken ||= depth > 0
    return true
  }

  private skip(text: string): boolean {
    const isNext = this.sql.startsWith(text, this.at)
    if (isNext) this.at += text.length
    return isNext
  }

  private take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at
    const text = pattern.exec(this.sql)?.[0]
    this.at += text?.length ?? 0
    return text
  }
}

function tokenOf(kind: Token['kind'], text: string): Token {
  return { kind, text, items: NO_ITEMS }
}

function stringOf(text: string): Token {
  return tokenOf(text.includes('\\') ? 'literal' : 'string', text)
}

export function isSymbol(token: Token | undefined, text: string): boolean {
  return token?.kind === 'symbol' && token.text === text
}

/** The text of an unquoted word, or an empty string. */
export function wordOf(token: Token | undefined): string {
  return token?.kind === 'word' ? token.text : ''
}

export function isName(token: Token | undefined): boolean {
  return token?.kind === 'word' || token?.kind === 'name'
}

/** Reads a name such as `shop.orders`. `end` is the position after it. */
export function pathAt(tokens: readonly Token[], start: number): { readonly path: string[]; readonly end: number } {
  if (!isName(tokens[start])) return { path: [], end: start }
  const path = [tokens[start]!.text]
  let end = start + 1
  for (; isSymbol(tokens[end], '.') && isName(tokens[end + 1]); end += 2) path.push(tokens[end + 1]!.text)
  return { path, end }
}

export function split(tokens: readonly Token[], separator: string): Token[][] {
  const parts: Token[][] = [[]]
  for (const token of tokens)
    if (isSymbol(token, separator)) parts.push([])
    else parts.at(-1)!.push(token)
  return parts
}

/** A set of keywords, written with spaces between them. */
export function words(list: string): ReadonlySet<string> {
  return new Set(list.split(/\s+/))
}

/** The position of the first of some keywords, or the length. After a dot, a keyword is a column's name. */
export function findKeyword(tokens: readonly Token[], keywords: ReadonlySet<string>, start = 0): number {
  let at = start
  while (at < tokens.length && (!keywords.has(wordOf(tokens[at])) || isSymbol(tokens[at - 1], '.'))) at++
  return at
}

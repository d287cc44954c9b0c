import { MAX_DEPTH, FormatError, LONGEST_LINE } from './lines.ts'

const code = (character: string) => character.charCodeAt(0)
const [QUOTE, BACKSLASH, LINE_FEED, COMMA] = [code('"'), code('\\'), code('\n'), code(',')]
const OPENING = new Set([code('{'), code('[')])
const CLOSING = new Set([code('}'), code(']')])
const isBlank = (character: number) => character <= 32 || character === 0xfeff

/**
 * Splits a streamed JSON array, or concatenated JSON objects, into elements regardless of line breaks. It tracks only
 * brackets and strings, and leaves validation to the caller.
 */
export class JsonElementReader {
  private readonly visit: (content: string, line: number) => void
  private chunks: string[] = []
  private pending = 0
  private line = 1
  private startedAt = 1
  private depth = 0
  private inString = false
  private isEscaped = false
  private place: 'before' | 'bare' | 'array' | 'after' = 'before'

  constructor(visit: (content: string, line: number) => void) {
    this.visit = visit
  }

  push(text: string): void {
    let from = 0
    for (let at = 0; at < text.length; at++) {
      const character = text.charCodeAt(at)
      if (character === LINE_FEED) this.line++
      if (this.inString) this.inside(character)
      else if (this.depth > 0) {
        if (character === QUOTE) this.inString = true
        else if (OPENING.has(character)) this.enter()
        else if (CLOSING.has(character) && --this.depth === 0) {
          this.keep(text.slice(from, at + 1))
          this.finish()
        }
      } else if (this.begins(character)) {
        from = at
        this.startedAt = this.line
        this.enter()
      }
    }
    if (this.depth > 0) this.keep(text.slice(from))
  }

  end(): void {
    if (this.depth > 0 || this.place === 'array') {
      throw new FormatError(this.line, 'the text ends in the middle of an array or an object; it may have been cut off')
    }
  }

  private inside(character: number): void {
    if (this.isEscaped) this.isEscaped = false
    else if (character === BACKSLASH) this.isEscaped = true
    else if (character === QUOTE) this.inString = false
  }

  /** Returns true if the character starts an element. Consumes separators and the enclosing brackets. */
  private begins(character: number): boolean {
    if (isBlank(character) || (character === COMMA && this.place === 'array')) return false
    if (this.place === 'before' && character === code('[')) this.place = 'array'
    else if (this.place === 'array' && character === code(']')) this.place = 'after'
    else if (this.place === 'after') throw new FormatError(this.line, 'unexpected text after the array of events')
    else if (character === code('{')) {
      if (this.place === 'before') this.place = 'bare'
      return true
    } else {
      throw new FormatError(this.line, `expected a JSON object, found "${String.fromCharCode(character)}"`)
    }
    return false
  }

  private enter(): void {
    this.depth++
    if (this.depth > MAX_DEPTH + 1) throw new FormatError(this.line, `values are nested more than ${MAX_DEPTH} deep`)
  }

  private keep(piece: string): void {
    this.chunks.push(piece)
    this.pending += piece.length
    if (this.pending <= LONGEST_LINE) return
    throw new FormatError(this.startedAt, `the event exceeds the limit of ${LONGEST_LINE} characters`)
  }

  private finish(): void {
    const content = this.chunks.join('')
    this.chunks = []
    this.pending = 0
    this.visit(content, this.startedAt)
  }
}

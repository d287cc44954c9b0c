/** Thrown when a history cannot be parsed. */
export class FormatError extends Error {
  override readonly name = 'FormatError'
  /** The line number, starting at 1. */
  readonly line: number
  /** The error message without the line number. */
  readonly sentence: string

  constructor(line: number, sentence: string) {
    super(`line ${line}: ${sentence}`)
    this.line = line
    this.sentence = sentence
  }
}

/** The maximum line length in characters, which keeps invalid input from exhausting memory. */
export const LONGEST_LINE = 64 * 1024 * 1024

/** The maximum nesting depth of a value. */
export const MAX_DEPTH = 256

/** Splits streamed text into lines. Blank lines are skipped but counted. */
export class LineReader {
  private readonly visit: (content: string, line: number) => void
  private chunks: string[] = []
  private pending = 0
  private line = 1

  constructor(visit: (content: string, line: number) => void) {
    this.visit = visit
  }

  push(text: string): void {
    let from = 0
    for (let to = text.indexOf('\n'); to !== -1; to = text.indexOf('\n', from)) {
      if (this.pending === 0 && to - from <= LONGEST_LINE) this.emit(text.slice(from, to))
      else {
        this.keep(text.slice(from, to))
        this.finish()
      }
      from = to + 1
    }
    if (from < text.length) this.keep(text.slice(from))
  }

  end(): void {
    if (this.pending > 0) this.finish()
  }

  private keep(chunk: string): void {
    this.chunks.push(chunk)
    this.pending += chunk.length
    if (this.pending <= LONGEST_LINE) return
    throw new FormatError(this.line, `the line exceeds the limit of ${LONGEST_LINE} characters`)
  }

  private finish(): void {
    const text = this.chunks.join('')
    this.chunks = []
    this.pending = 0
    this.emit(text)
  }

  private emit(text: string): void {
    const content = text.trim()
    if (content !== '') this.visit(content, this.line)
    this.line++
  }
}

const LONGEST_EXCERPT = 60

/** Truncates input for an error message. */
export function excerpt(text: string): string {
  return text.length <= LONGEST_EXCERPT ? text : `${text.slice(0, LONGEST_EXCERPT - 1)}…`
}

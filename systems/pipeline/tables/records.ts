import { CsvError } from 'csv-parse'
import { parse } from 'csv-parse/sync'
import { TableFault } from './fault.ts'
import type { Header } from './header.ts'
import type { TableRow } from './speller.ts'

/** Without a limit, an unclosed quote would pull the rest of the file into one cell. */
const MAX_ROW_BYTES = 1 << 20
/** The shortest run without quotes for which switching to the fast path pays off. */
const MIN_PLAIN_BYTES = 1 << 11
const LINE_FEED = '\n'.charCodeAt(0)
const CARRIAGE_RETURN = '\r'.charCodeAt(0)
const QUOTE = '"'.charCodeAt(0)

const STRAY_QUOTE = 'unexpected quote inside a cell: quote the whole cell and double the quotes in it'
const TOO_LONG = 'this row is longer than 1 MiB: check for an unclosed quote'
const CAUSES: { readonly [code: string]: string } = {
  INVALID_OPENING_QUOTE: STRAY_QUOTE,
  CSV_INVALID_CLOSING_QUOTE: STRAY_QUOTE,
  CSV_NON_TRIMABLE_CHAR_AFTER_CLOSING_QUOTE: STRAY_QUOTE,
  CSV_QUOTE_NOT_CLOSED: 'a quote opens in this row and is never closed',
  CSV_MAX_RECORD_SIZE: TOO_LONG,
}

/** Parses all records, including the header. Yields one array per input chunk. */
export async function* readRecords(
  text: AsyncIterable<Buffer>,
  header: Header,
): AsyncGenerator<readonly TableRow[], void> {
  const reader = new RecordReader(header)
  for await (const chunk of text) yield reader.push(chunk)
  yield reader.end()
}

/** Splits rows without quotes directly, which is much faster than the CSV parser. Rows with quotes go to the parser. */
class RecordReader {
  /** The line number of the next record. */
  private line: number
  private readonly separator: string
  private readonly lineEnd: number
  /** The incomplete record at the end of the previous chunk. */
  private rest: Buffer = Buffer.alloc(0)
  private rows: TableRow[] = []

  constructor({ separator, line, lineEnd }: Header) {
    this.separator = separator
    this.line = line
    // A carriage return before a line feed is trimmed.
    this.lineEnd = lineEnd === '\r' ? CARRIAGE_RETURN : LINE_FEED
  }

  push(chunk: Buffer): readonly TableRow[] {
    const text = this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk])
    let start = 0
    for (;;) {
      const quote = text.indexOf(QUOTE, start)
      const plainEnd = lastEnd(quote === -1 ? text : text.subarray(0, quote), this.lineEnd)
      this.split(text, start, plainEnd)
      start = quote === -1 ? plainEnd : quotedEnd(text, plainEnd, this.lineEnd)
      if (start === plainEnd) break
      this.parse(text.subarray(plainEnd, start))
    }
    this.rest = text.subarray(start)
    if (this.rest.length > MAX_ROW_BYTES) throw new TableFault(this.line, TOO_LONG)
    return this.taken()
  }

  end(): readonly TableRow[] {
    this.parse(this.rest)
    return this.taken()
  }

  private taken(): readonly TableRow[] {
    const { rows } = this
    this.rows = []
    return rows
  }

  private split(text: Buffer, from: number, to: number): void {
    for (let start = from; start < to;) {
      const end = text.indexOf(this.lineEnd, start)
      if (end - start > MAX_ROW_BYTES) throw new TableFault(this.line, TOO_LONG)
      // Decode each line separately, so that a retained cell keeps only its line in memory, not the whole chunk.
      const cells = text.toString('utf8', start, end).split(this.separator)
      this.rows.push({ line: this.line++, cells: cells.map(trimmed) })
      start = end + 1
    }
  }

  private parse(text: Buffer): void {
    const lineEnd = String.fromCharCode(this.lineEnd)
    try {
      parse(text, {
        delimiter: this.separator,
        record_delimiter: lineEnd,
        relax_column_count: true,
        trim: true,
        max_record_size: MAX_ROW_BYTES,
        on_record: (cells: readonly string[]) => {
          this.rows.push({ line: this.line, cells })
          this.line += 1 + cells.reduce((ends, cell) => ends + cell.split(lineEnd).length - 1, 0)
        },
      })
    } catch (error) {
      if (!(error instanceof CsvError)) throw error
      throw new TableFault(this.line, CAUSES[error.code] ?? error.message)
    }
  }
}

/** The offset after the last complete line, or 0 if there is none. */
function lastEnd(text: Buffer, lineEnd: number): number {
  return text.lastIndexOf(lineEnd) + 1
}

/**
 * The end offset of the run of complete records that contain quotes or lie close to some. Returns `from` if there is no
 * such record.
 */
function quotedEnd(text: Buffer, from: number, lineEnd: number): number {
  let end = from
  for (let closed = from; ;) {
    const opening = text.indexOf(QUOTE, closed)
    const next = text.indexOf(lineEnd, closed) + 1
    if (next !== 0 && (opening === -1 || opening - next > MIN_PLAIN_BYTES)) return next
    if (opening === -1) return end
    const before = lastEnd(text.subarray(0, opening), lineEnd)
    if (before > closed) end = before
    const closing = text.indexOf(QUOTE, opening + 1)
    if (closing === -1) return end
    closed = closing + 1
  }
}

/** Checking both ends first is faster than calling `trim` on every cell. */
function trimmed(cell: string): string {
  return mayBeBlank(cell.charCodeAt(0)) || mayBeBlank(cell.charCodeAt(cell.length - 1)) ? cell.trim() : cell
}

function mayBeBlank(code: number): boolean {
  return code <= 0x20 || code >= 0xa0
}

import { TableFault } from './fault.ts'

const SEPARATORS = [',', ';', '\t', '|']
/** How far to search for the header, which may be preceded by titles, dates and blank lines. */
const MAX_LINES_ABOVE = 50

export interface Header {
  readonly separator: string
  /** 1-based. */
  readonly line: number
  /** The number of characters before the header. */
  readonly offset: number
  /** The header's line ending. Empty if the file ends there. */
  readonly lineEnd: string
}

/**
 * Finds the first line that contains all the columns, and detects its separator.
 *
 * @param text the beginning of a file
 */
export function findHeader(text: string, columns: readonly string[]): Header {
  let closest: { readonly line: number; readonly missing: readonly string[] } | undefined
  let offset = 0
  let line = 1
  for (const [whole, content = '', lineEnd = ''] of text.matchAll(/([^\r\n]*)(\r\n|\r|\n|$)/g)) {
    if (line > MAX_LINES_ABOVE) break
    for (const separator of SEPARATORS) {
      const names = content.split(separator)
      const missing = missingFrom(names, columns)
      if (missing.length === 0) return { separator, line, offset, lineEnd }
      if (missing.length < (closest?.missing ?? columns).length) closest = { line, missing }
    }
    offset += whole.length
    line++
  }
  if (text.trim() === '') throw new TableFault(1, 'the file is empty: expected a header row')
  if (closest === undefined) throw new TableFault(1, `there is no header with the columns ${columns.join(', ')}`)
  throw new TableFault(closest.line, `the header has no column ${closest.missing.join(', ')}`)
}

/** The columns that a header lacks. */
export function missingFrom(header: readonly string[], columns: readonly string[]): readonly string[] {
  const names = new Set(header.map(normalizeName))
  return columns.filter((column) => !names.has(normalizeName(column)))
}

/** Returns the index of each column in the header. */
export function placesOf(columns: readonly string[], header: readonly string[], line: number): readonly number[] {
  const names = header.map(normalizeName)
  return columns.map((column) => {
    const index = names.indexOf(normalizeName(column))
    if (names.lastIndexOf(normalizeName(column)) !== index)
      throw new TableFault(line, `the header has two columns ${column}: remove or rename one`)
    return index
  })
}

/** Normalizes a column name, so that `transaction_id`, `Transaction ID` and `transactionId` match. */
function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '')
}

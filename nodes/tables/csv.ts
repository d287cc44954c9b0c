const NEEDS_QUOTES = /[",;\t\r\n]|^\s|\s$/
/** Spreadsheets treat a cell that starts with one of these as a formula, even if it is quoted. */
const FORMULA = /^[=+\-@\t\r\n＝＋－＠]/
const NUMBER = /^-?\d+(?:\.\d+)?$/

/** One line of a CSV file (RFC 4180), ended by a line feed. */
export function csvLine(cells: readonly string[]): string {
  return `${cells.map((text) => (NEEDS_QUOTES.test(text) ? `"${text.replaceAll('"', '""')}"` : text)).join(',')}\n`
}

/**
 * Like `csvLine`, but prevents formula injection by prefixing an apostrophe, the least invasive escape that works in
 * all spreadsheets. Other programs see the apostrophe too, but few real names start like a formula.
 */
export function spreadsheetLine(cells: readonly string[]): string {
  return csvLine(cells.map((text) => (FORMULA.test(text) && !NUMBER.test(text) ? `'${text}` : text)))
}

/** Yields the header and rows of a CSV file that is safe to open in a spreadsheet. */
export function* spreadsheetLines(columns: readonly string[], rows: Iterable<readonly string[]>): Generator<string> {
  yield spreadsheetLine(columns)
  for (const row of rows) yield spreadsheetLine(row)
}

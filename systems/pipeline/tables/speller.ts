import type { CellKind } from '../../../nodes/tables/entity.ts'
import { TableFault } from './fault.ts'
import { numberReadings, timeReadings, type Readings, type Spelling } from './spelling.ts'

/** A table row with the cells of the requested columns, in the requested order. */
export interface TableRow {
  /** The 1-based line on which the row starts. */
  readonly line: number
  readonly cells: readonly string[]
}

/** Rows as they are in the file. */
export interface RawBatch {
  readonly rows: readonly TableRow[]
  readonly separator: string
}

const DIGITS = /^\d+$/
const DECIMAL_POINT = /^\d+\.\d*$/
const ISO_DATE = /^\d{4}-\d\d-\d\d(?:[ T]\d\d:[\d:.Z+-]+)?$/
/** How R, pandas and spreadsheets write a missing number or date. In a text column these may be real names. */
const MISSING = /^(?:#?n\/?a|<na>|nan|nat|none)$/i
const FORMAT_FLAGS = {
  number: '--decimals comma or --decimals point',
  time: '--dates day-first or --dates month-first',
}

/** A cell is ambiguous, and no row seen so far resolves it. A later row may. */
export class AmbiguousCell extends TableFault {
  readonly kind: keyof Spelling

  constructor(line: number, cause: string, kind: keyof Spelling) {
    super(line, cause)
    this.kind = kind
  }
}

/**
 * Normalizes the numbers and dates of one file: `12,5` becomes `12.5`, and 31/01/2024 becomes 2024-01-31. A file must
 * use one format, which is inferred from its unambiguous cells.
 */
export class Speller {
  private readonly kinds: readonly CellKind[]
  private readonly given: Spelling
  private readonly known: { -readonly [kind in keyof Spelling]: string | undefined }

  constructor(kinds: readonly CellKind[], given: Spelling) {
    this.kinds = kinds
    this.given = given
    this.known = { ...given }
  }

  /** Searches the whole file for a cell that shows its format. Returns false if the format stays unknown. */
  async learn(kind: keyof Spelling, file: AsyncIterable<RawBatch>): Promise<boolean> {
    let fallback: string | undefined
    for await (const { rows, separator } of file) {
      this.known[kind] = this.spellingIn(rows, kind)
      if (this.known[kind] !== undefined) return true
      // Locales with decimal commas use another separator, so only a comma-separated file implies decimal points.
      if (kind === 'number' && separator === ',') fallback = 'point'
    }
    this.known[kind] = fallback
    return fallback !== undefined
  }

  /** @throws TableFault if a cell is ambiguous or does not match the file's format */
  spell(rows: readonly TableRow[]): readonly TableRow[] {
    return rows.map((row) => {
      const { line, cells } = row
      if (cells.every((cell, index) => this.isNormalized(cell, this.kinds[index]!))) return row
      return { line, cells: cells.map((cell, index) => this.cell(cell, index, line, rows)) }
    })
  }

  /** Whether the cell is already normalized. */
  private isNormalized(cell: string, kind: CellKind): boolean {
    if (cell === '' || kind === 'text') return true
    return kind === 'time' ? ISO_DATE.test(cell) : this.isPlainNumber(cell)
  }

  private cell(cell: string, index: number, line: number, rows: readonly TableRow[]): string {
    const kind = this.kinds[index]!
    if (kind === 'text' || this.isNormalized(cell, kind)) return cell
    if (MISSING.test(cell)) return ''
    const readings = readingsOf(kind, cell)
    const [first, second] = readings.values()
    if (readings.size === 0 || first === second) return first ?? cell
    const spelling = (this.known[kind] ??= this.spellingIn(rows, kind))
    const reading = readings.get(spelling ?? '')
    if (spelling === undefined || (second !== undefined && this.isRiskyGuess(kind, reading))) {
      const cause = `“${cell}” could mean ${first} or ${second}, so its format is ambiguous: pass ${FORMAT_FLAGS[kind]}`
      throw spelling === undefined ? new AmbiguousCell(line, cause, kind) : new TableFault(line, cause)
    }
    if (reading === undefined)
      throw new TableFault(line, `“${cell}” does not match the format of the other cells (${spelling})`)
    return reading
  }

  /** Whether `1,234` would become 1234 only because other cells have a decimal point. The comma could be a typo. */
  private isRiskyGuess(kind: keyof Spelling, reading: string | undefined): boolean {
    return kind === 'number' && this.given.number === undefined && reading?.includes('.') === false
  }

  private isPlainNumber(cell: string): boolean {
    return DIGITS.test(cell) || (this.known.number === 'point' && DECIMAL_POINT.test(cell))
  }

  /** Infers the format from the first cell that is valid in only one. */
  private spellingIn(rows: readonly TableRow[], kind: keyof Spelling): string | undefined {
    for (const { cells } of rows) {
      for (const [index, cell] of cells.entries()) {
        if (this.kinds[index] !== kind || cell === '') continue
        const [only, ...others] = readingsOf(kind, cell).keys()
        if (others.length === 0 && only !== undefined) return only
      }
    }
    return undefined
  }
}

function readingsOf(kind: keyof Spelling, cell: string): Readings {
  return kind === 'number' ? numberReadings(cell) : timeReadings(cell)
}

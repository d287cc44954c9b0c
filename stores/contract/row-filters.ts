/** Describes the rows that a request can touch. Whatever cannot be ruled out is possible. */
import type { StoredRow } from './service-provider.ts'

/**
 * How a server compares the values of a column.
 * - `integer`: as whole numbers.
 * - `text`: character by character.
 * - `uuid`: without regard to case and hyphens.
 * - `caseless`: by a collation under which printable ASCII texts are equal only if they differ in case or trailing spaces.
 */
export type Comparison = 'integer' | 'text' | 'uuid' | 'caseless'

/** The column has one of these values, which are in the form of {@link comparable}. */
export interface Condition {
  readonly column: string
  readonly comparison: Comparison
  readonly values: readonly string[]
}

/** The rows that meet all of these conditions. Without a condition, that is every row. */
export type RowFilter = readonly Condition[]

/** The rows of one table that a request can touch: those that pass any of the filters. */
export interface RowAccess {
  readonly table: string
  /** The rows on which its outcome depends, including those that it could collide with in a unique index. */
  readonly reads: readonly RowFilter[]
  /** The old and the new versions of the rows that it writes. */
  readonly writes: readonly RowFilter[]
  /** If set, it only reads, and uses no column whose name in lower case is not among these. */
  readonly names?: readonly string[]
}

/** A text that is the same for values that the server finds equal. Undefined if only the server can tell. */
export function comparable(value: unknown, comparison: Comparison): string | undefined {
  if (comparison === 'integer') {
    const isInteger = Number.isSafeInteger(value) || (typeof value === 'string' && /^-?\d{1,20}$/.test(value))
    return isInteger ? BigInt(value as number | string).toString() : undefined
  }
  if (typeof value !== 'string') return undefined
  if (comparison === 'text') return value
  if (comparison === 'caseless') return /^[ -~]*$/.test(value) ? value.trimEnd().toLowerCase() : undefined
  const digits = value.replaceAll('-', '').toLowerCase()
  return /^[\da-f]{32}$/.test(digits) ? digits : undefined
}

export function passes(row: StoredRow, filter: RowFilter): boolean {
  return filter.every(({ column, comparison, values }) => {
    if (row[column] === null) return false
    const stored = comparable(row[column], comparison)
    return stored === undefined || values.includes(stored)
  })
}

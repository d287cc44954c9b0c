/** What the fixture formats of all stores share. */
import { type Fixture, MAX_FIXTURE_ROWS, type StoredRow } from '../../contract/service-provider.ts'

/** The tables of migration tools describe the schema, which the simulated database has made for itself. */
const MIGRATION_TABLE =
  /(?:^|\.)(?:(?:knex_|schema_|mikro_orm_|_prisma_|__drizzle_|pg)?migrations(?:_lock)?|kysely_migration(?:_lock)?|sequelizemeta|typeorm_metadata|schemaversion)(?:_(?:id|index)_seq)?$/i

/** One more than a fixture may have, so that an excess is noticed. */
export const ROWS_TO_READ = MAX_FIXTURE_ROWS + 1

export function holdsData(name: string): boolean {
  return !MIGRATION_TABLE.test(name)
}

/** Leaves out empty tables, and sorts the rows so that equal data gives equal text. */
export function tablesOf(tables: readonly (readonly [name: string, rows: readonly StoredRow[]])[]): Fixture['tables'] {
  if (tables.reduce((sum, [, rows]) => sum + rows.length, 0) > MAX_FIXTURE_ROWS)
    throw new RangeError(`it has more than ${MAX_FIXTURE_ROWS} rows`)
  const { compare } = new Intl.Collator('en', { numeric: true })
  const sorted = (rows: readonly StoredRow[]): StoredRow[] =>
    rows
      .map((row) => ({ row, text: JSON.stringify(row) }))
      .sort((a, b) => compare(a.text, b.text))
      .map(({ row }) => row)
  const filled = tables.filter(([, rows]) => rows.length > 0).sort(([a], [b]) => compare(a, b))
  return Object.fromEntries(filled.map(([name, rows]) => [name, sorted(rows)]))
}

export function requireTables(recorded: readonly string[], existing: readonly string[]): void {
  const missing = recorded.find((name) => !existing.includes(name))
  if (missing !== undefined) throw new Error(`the simulated database has no table ${missing}`)
}

/** A cell of an edited fixture may be JSON rather than its text. */
export function cellText(value: unknown): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value)
}

import { type Entity, isRefused } from '../../nodes/tables/entity.ts'
import type { MadeTable } from '../../nodes/tables/made-table.ts'
import { MAX_REJECTED_PERCENT } from './tables/rejected-rows.ts'

/**
 * Keeps the invalid rows of a generated file within the share that the reader accepts. A copy of a valid row takes the
 * place of each further one.
 *
 * @param minRows the table has at least this many rows
 */
export function withFewInvalidRows(entity: Entity<object>, table: MadeTable, minRows: number): MadeTable {
  const indexes = entity.columns.map(([name]) => table.columns.indexOf(name))
  const isValid = (cells: readonly string[]): boolean =>
    !isRefused(entity.read(indexes.map((index) => cells[index] ?? '')))
  const rows = function* (): Generator<readonly string[]> {
    let invalidLeft = Math.floor((minRows * MAX_REJECTED_PERCENT) / 100)
    let replaced = 0
    let lastValid: readonly string[] | undefined
    for (const cells of table.rows) {
      if (isValid(cells)) {
        lastValid = cells
        yield cells
      } else if (invalidLeft-- > 0) yield cells
      else replaced++
    }
    if (lastValid === undefined) return
    for (; replaced > 0; replaced--) yield lastValid
  }
  return { columns: table.columns, rows: rows() }
}

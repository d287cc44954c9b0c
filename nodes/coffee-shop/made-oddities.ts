export const TRANSACTION_COLUMNS: readonly string[] =
  'transaction_id store_id payment_method_id voucher_id user_id original_amount discount_applied final_amount created_at'.split(
    ' ',
  )
export const ITEM_COLUMNS: readonly string[] = 'transaction_id item_id quantity unit_price subtotal created_at'.split(
  ' ',
)

/** A transaction and its items, as cells in the order of their columns. */
export interface Sale {
  readonly transaction: readonly string[]
  readonly items: readonly (readonly string[])[]
}

interface SaleContext {
  readonly sale: Sale
  /** The previous sale. */
  readonly last: Sale
  /** The sale's date, such as `2024-02-28`. */
  readonly date: string
  /** The highest id of a user in the catalogue. */
  readonly users: number
}

/** Edge cases: defects found in real files, and values on both sides of each query threshold. */
const EDGE_CASES: readonly ((context: SaleContext) => Sale)[] = [
  ({ sale, date }) => withCell(sale, 'created_at', `${date} 05:59:59`),
  ({ sale, date }) => withCell(sale, 'created_at', `${date} 06:00:00`),
  ({ sale, date }) => withCell(sale, 'created_at', `${date} 23:00:00`),
  ({ sale, date }) => withCell(sale, 'created_at', `${date} 23:00:01`),
  ({ sale }) => withCell(sale, 'final_amount', '74.999'),
  ({ sale }) => withCell(sale, 'final_amount', '75.0'),
  ({ sale }) => withCell(sale, 'final_amount', 'NULL'),
  ({ sale }) => withCell(sale, 'created_at', 'later, or "never"'),
  ({ sale, date }) => withCell(sale, 'created_at', `${date.slice(0, 4)}-02-30 12:00:00`),
  ({ sale }) => withCell(sale, 'user_id', 'NULL'),
  // A user who is not in the catalogue.
  ({ sale, users }) => withCell(sale, 'user_id', `${users + 1}.0`),
  ({ sale }) => withItem(sale, 'item_id', '99'),
  ({ sale }) => withItem(sale, 'subtotal', 'NULL'),
  ({ sale }) => withItem(sale, 'quantity', ''),
  // A duplicate row counts as a second purchase.
  ({ last }) => last,
]

export const ODDITIES = EDGE_CASES.length

/** Applies one edge case to a sale. Consecutive numbers cycle through all of them. */
export function withOddity(number: number, context: SaleContext): Sale {
  return EDGE_CASES[number % ODDITIES]!(context)
}

function withCell({ transaction, items }: Sale, column: string, value: string): Sale {
  return { transaction: replaced(transaction, TRANSACTION_COLUMNS, column, value), items }
}

/** Adds a copy of the first item with one cell changed. */
function withItem({ transaction, items }: Sale, column: string, value: string): Sale {
  return { transaction, items: [...items, replaced(items[0]!, ITEM_COLUMNS, column, value)] }
}

function replaced(cells: readonly string[], columns: readonly string[], column: string, value: string): string[] {
  return cells.map((cell, place) => (columns[place] === column ? value : cell))
}

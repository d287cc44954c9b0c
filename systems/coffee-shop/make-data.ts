import { madeMenu, madeStores } from '../../nodes/coffee-shop/made-catalogues.ts'
import { madeItems, madeTransactions, madeUsers, MONTHS, shareOf } from '../../nodes/coffee-shop/made-sales.ts'
import { menuItems, stores, transactionItems, transactions, users } from '../../nodes/coffee-shop/rows.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { withFewInvalidRows } from '../pipeline/few-invalid-rows.ts'
import { type MadeFile, writeData } from '../pipeline/write-data.ts'

export interface DataRequest {
  readonly folder: string
  readonly transactions: number
  readonly seed: number
  /** Cancels generation and removes the files written so far. */
  readonly signal?: AbortSignal
}

const SALES_PER_USER = 20
const MIN_USERS = 10

/**
 * Generates a coffee shop data set in a new or empty folder, with one subfolder per table and one file per month. The
 * same request always produces the same bytes.
 *
 * @returns the row count of each table
 */
export function makeData(request: DataRequest): Promise<ReadonlyMap<string, number>> {
  const files = function* (): Generator<MadeFile> {
    for (const [entity, file, table] of tables(request)) yield [entity, `${entity}/${file}`, table]
  }
  return writeData(request.folder, files(), request.signal)
}

/** The small lookup tables come last, so that the output of a killed process cannot pass for a complete data set. */
function* tables({ transactions: sales, seed }: DataRequest): Generator<MadeFile> {
  const userCount = Math.max(MIN_USERS, Math.floor(sales / SALES_PER_USER))
  let firstUser = 1
  for (const [index, month] of MONTHS.entries()) {
    const suffix = month.replace('-', '')
    const count = shareOf(index, userCount)
    const newUsers = madeUsers(month, firstUser, count, independentStream(seed, 'users', month))
    yield [users.name, `users_${suffix}`, withFewInvalidRows(users, newUsers, count)]
    firstUser += count
    const plan = { month, transactions: shareOf(index, sales), users: userCount }
    const random = (): Random => independentStream(seed, 'sales', month)
    const sold = withFewInvalidRows(transactions, madeTransactions(plan, random()), plan.transactions)
    yield [transactions.name, `transactions_${suffix}`, sold]
    const items = withFewInvalidRows(transactionItems, madeItems(plan, random()), plan.transactions)
    yield [transactionItems.name, `transaction_items_${suffix}`, items]
  }
  yield [menuItems.name, menuItems.name, madeMenu()]
  yield [stores.name, stores.name, madeStores()]
}

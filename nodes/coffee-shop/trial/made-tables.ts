import type { Random } from '../../../sim/machine/machine.ts'
import type { ClientTable } from '../../pipeline/client/uploads.ts'
import { clientTable } from '../../pipeline/trial/plain-computation.ts'
import type { MadeTable } from '../../tables/made-table.ts'
import { madeMenu, madeStores } from '../made-catalogues.ts'
import { madeItems, madeTransactions, madeUsers } from '../made-sales.ts'
import { menuItems, stores, transactionItems, transactions, users } from '../rows.ts'

/** Parameters for a client's synthetic data set. */
export interface MadeSales {
  readonly months: readonly string[]
  /** The number of transactions per month. */
  readonly transactions: number
  readonly users: number
  /** Send the catalogues after the sales. */
  readonly cataloguesLast: boolean
}

/** Generates all tables in upload order. `streamOf` must return a fresh stream, seeded by its name, on each call. */
export function madeTables(
  { months, cataloguesLast, ...plan }: MadeSales,
  streamOf: (name: string) => Random,
): readonly ClientTable[] {
  const sales = (make: typeof madeTransactions): readonly MadeTable[] =>
    months.map((month) => make({ month, ...plan }, streamOf(month)))
  const catalogues = [
    clientTable(menuItems, [madeMenu()]),
    clientTable(stores, [madeStores()]),
    clientTable(users, [madeUsers(months[0]!, 1, plan.users, streamOf('users'))]),
  ]
  const rest = [clientTable(transactions, sales(madeTransactions)), clientTable(transactionItems, sales(madeItems))]
  return cataloguesLast ? [...rest, ...catalogues] : [...catalogues, ...rest]
}

import {
  addToCatalogue,
  comparePurchases,
  profitRows,
  purchaseRow,
  quantityRows,
  tpvRows,
  userRows,
  USERS_A_STORE,
  type AnswerRow,
  type Answers,
  type Purchase,
} from './answers.ts'
import { type PlainComputation, taking } from '../pipeline/trial/plain-computation.ts'
import { addTo, halfYearOf, highest, isInHours, isInYears, isLarge, monthOf } from './queries.ts'
import {
  type CatalogueEntry,
  menuItems,
  stores,
  type Transaction,
  type TransactionItem,
  transactionItems,
  transactions,
  users,
} from './rows.ts'

type Groups<Key> = Map<Key, Map<number, number>>

/** The single-process reference implementation of the four queries. The pipeline must produce the same results. */
export class Tally implements PlainComputation {
  /** Users come last, so that only the few in the results have to be kept out of millions. */
  readonly tables = [
    taking(menuItems, (row) => this.menuItem(row)),
    taking(stores, (row) => this.store(row)),
    taking(transactionItems, (row) => this.item(row)),
    taking(transactions, (row) => this.transaction(row)),
    taking(users, (row) => {
      this.named ??= this.namedUsers()
      if (this.named.has(row.id)) this.user(row)
    }),
  ]
  private named: ReadonlySet<number> | undefined
  private readonly large: Purchase[] = []
  private readonly quantities: Groups<string> = new Map()
  private readonly profits: Groups<string> = new Map()
  private readonly payments: Groups<string> = new Map()
  private readonly purchases: Groups<number> = new Map()
  private readonly menu = new Map<number, string>()
  private readonly stores = new Map<number, string>()
  private readonly birthdates = new Map<number, string>()

  transaction(row: Transaction): void {
    if (!isInYears(row)) return
    if (row.userId !== null) addTo(this.purchases, row.storeId, row.userId, 1)
    if (!isInHours(row)) return
    addTo(this.payments, halfYearOf(row), row.storeId, row.amountThousandths)
    const { transactionId, amountThousandths } = row
    if (isLarge(row)) this.large.push({ transactionId, amountThousandths })
  }

  item(row: TransactionItem): void {
    if (!isInYears(row)) return
    addTo(this.quantities, monthOf(row), row.itemId, row.quantity)
    addTo(this.profits, monthOf(row), row.itemId, row.subtotalThousandths)
  }

  menuItem(row: CatalogueEntry): void {
    addToCatalogue(this.menu, row)
  }

  store(row: CatalogueEntry): void {
    addToCatalogue(this.stores, row)
  }

  user(row: CatalogueEntry): void {
    addToCatalogue(this.birthdates, row)
  }

  /** Returns the users that appear in query 4. Call it after all transactions have been read. */
  namedUsers(): ReadonlySet<number> {
    const best = [...this.purchases.values()].flatMap((totals) => highest(totals, USERS_A_STORE))
    return new Set(best.map(([user]) => user))
  }

  /** @param top The number of products per month in query 2. */
  answers(top = 1): Answers {
    return {
      query_1: purchaseRows(this.large.sort(comparePurchases)),
      query_2_quantity: quantityRows(this.quantities, this.menu, top),
      query_2_profit: profitRows(this.profits, this.menu, top),
      query_3: tpvRows(this.payments, this.stores),
      query_4: userRows(this.purchases, this.stores, this.birthdates),
    }
  }
}

/** Yields rows lazily, since there can be millions. */
function* purchaseRows(purchases: readonly Purchase[]): Iterable<AnswerRow> {
  for (const purchase of purchases) yield purchaseRow(purchase)
}

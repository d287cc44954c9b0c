import { amountText } from '../tables/cells.ts'
import { spreadsheetLines } from '../tables/csv.ts'
import { highest, type Totals } from './queries.ts'
import type { CatalogueEntry, Transaction } from './rows.ts'

/** The columns of each result file. */
export const ANSWER_COLUMNS = {
  query_1: ['transaction_id', 'final_amount'],
  query_2_quantity: ['year_month_created_at', 'item_name', 'sellings_qty'],
  query_2_profit: ['year_month_created_at', 'item_name', 'profit_sum'],
  query_3: ['year_half_created_at', 'store_name', 'tpv'],
  query_4: ['store_name', 'birthdate', 'purchases_qty'],
} as const

export type AnswerName = keyof typeof ANSWER_COLUMNS
export const ANSWER_NAMES = Object.keys(ANSWER_COLUMNS) as readonly AnswerName[]
export type AnswerRow = readonly string[]
export type Answers = { readonly [name in AnswerName]: Iterable<AnswerRow> }

/** Maps ids to labels. An unknown id gets an empty label in the results. */
export type Catalogue = ReadonlyMap<number, string>

/** Adds an entry, resolving duplicate ids with `preferredLabel`. */
export function addToCatalogue(catalogue: Map<number, string>, { id, label }: CatalogueEntry): void {
  const known = catalogue.get(id)
  catalogue.set(id, known === undefined ? label : preferredLabel(known, label))
}

/** Picks the non-empty label that sorts first by code unit, so the result does not depend on row order. */
export function preferredLabel(one: string, other: string): string {
  return one === '' || (other !== '' && other < one) ? other : one
}

/** The fields of a transaction that query 1 needs. */
export type Purchase = Pick<Transaction, 'transactionId' | 'amountThousandths'>

/** The number of top customers per store in query 4. */
export const USERS_A_STORE = 3

/** Orders by transaction id (by code unit), then by amount. */
export function comparePurchases(one: Purchase, other: Purchase): number {
  if (one.transactionId !== other.transactionId) return one.transactionId < other.transactionId ? -1 : 1
  return one.amountThousandths - other.amountThousandths
}

export function purchaseRow({ transactionId, amountThousandths }: Purchase): AnswerRow {
  return [transactionId, amountText(amountThousandths)]
}

/** Query 2 by quantity: the best-selling products of each month. */
export function quantityRows(byMonth: ReadonlyMap<string, Totals>, menu: Catalogue, top: number): readonly AnswerRow[] {
  return inOrder(byMonth).flatMap(([month, totals]) =>
    highest(totals, top).map(([item, quantity]) => [month, menu.get(item) ?? '', String(quantity)]),
  )
}

/** Query 2 by profit: the products of each month with the highest sum of subtotals. */
export function profitRows(byMonth: ReadonlyMap<string, Totals>, menu: Catalogue, top: number): readonly AnswerRow[] {
  return inOrder(byMonth).flatMap(([month, totals]) =>
    highest(totals, top).map(([item, profit]) => [month, menu.get(item) ?? '', amountText(profit)]),
  )
}

/** Query 3: the total payment value of each half-year and store, stores in the order of their ids. */
export function tpvRows(byHalfYear: ReadonlyMap<string, Totals>, stores: Catalogue): readonly AnswerRow[] {
  return inOrder(byHalfYear).flatMap(([halfYear, totals]) =>
    inOrder(totals).map(([store, tpv]) => [halfYear, stores.get(store) ?? '', amountText(tpv)]),
  )
}

/** Query 4: the users with the most purchases in each store, stores in the order of their ids. */
export function userRows(
  byStore: ReadonlyMap<number, Totals>,
  stores: Catalogue,
  birthdates: Catalogue,
): readonly AnswerRow[] {
  return inOrder(byStore).flatMap(([store, totals]) =>
    highest(totals, USERS_A_STORE).map(([user, purchases]) => [
      stores.get(store) ?? '',
      birthdates.get(user) ?? '',
      String(purchases),
    ]),
  )
}

/** Formats a result as a CSV file. */
export function answerText(name: AnswerName, rows: Iterable<AnswerRow>): string {
  return [...spreadsheetLines(ANSWER_COLUMNS[name], rows)].join('')
}

/** Sorts a map's entries by key, comparing numeric keys numerically. */
function inOrder<Key extends string | number, Value>(map: ReadonlyMap<Key, Value>): readonly (readonly [Key, Value])[] {
  return [...map].sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0))
}

import { dateIn, isMissing, textOf, thousandthsOf, timeOf, wholeNumberOf } from '../tables/cells.ts'
import type { Entity, Refusal } from '../tables/entity.ts'

/** The fields that the queries use from the data set "G Coffee Shop Transaction". */

export interface Transaction {
  readonly transactionId: string
  readonly storeId: number
  /** Null: a purchase without a user. */
  readonly userId: number | null
  readonly amountThousandths: number
  /** For example `2024-02-29 23:00:00`. */
  readonly createdAt: string
}

export interface TransactionItem {
  readonly itemId: number
  readonly quantity: number
  readonly subtotalThousandths: number
  readonly createdAt: string
}

/** A row of a lookup table, which maps an id to a label. */
export interface CatalogueEntry {
  readonly id: number
  /** The name of a product or store, the birthdate of a user. */
  readonly label: string
}

export const transactions: Entity<Transaction> = {
  name: 'transactions',
  columns: [
    ['transaction_id', 'text'],
    ['store_id', 'number'],
    ['user_id', 'number'],
    ['final_amount', 'number'],
    ['created_at', 'time'],
  ],
  read: ([id = '', store = '', user = '', amount = '', time = '']) => {
    if (isMissing(id)) return 'transaction_id is missing'
    const storeId = idOf(store)
    if (storeId === undefined) return 'store_id is no id'
    const userId = isMissing(user) ? null : idOf(user)
    if (userId === undefined) return 'user_id is no id'
    const amountThousandths = thousandthsOf(amount)
    if (amountThousandths === undefined) return 'final_amount is no amount'
    const createdAt = timeOf(time)
    if (createdAt === undefined) return 'created_at is no time'
    return { transactionId: id, storeId, userId, amountThousandths, createdAt }
  },
}

export const transactionItems: Entity<TransactionItem> = {
  name: 'transaction_items',
  columns: [
    ['item_id', 'number'],
    ['quantity', 'number'],
    ['subtotal', 'number'],
    ['created_at', 'time'],
  ],
  read: ([item = '', count = '', subtotal = '', time = '']) => {
    const itemId = idOf(item)
    if (itemId === undefined) return 'item_id is no id'
    const quantity = wholeNumberOf(count)
    if (quantity === undefined) return 'quantity is no whole number'
    const subtotalThousandths = thousandthsOf(subtotal)
    if (subtotalThousandths === undefined) return 'subtotal is no amount'
    const createdAt = timeOf(time)
    if (createdAt === undefined) return 'created_at is no time'
    return { itemId, quantity, subtotalThousandths, createdAt }
  },
}

export const menuItems = namesById('menu_items', 'item_id', 'item_name')
export const stores = namesById('stores', 'store_id', 'store_name')

export const users: Entity<CatalogueEntry> = {
  name: 'users',
  columns: [
    ['user_id', 'number'],
    ['birthdate', 'time'],
  ],
  read: ([user = '', birthdate = '']) => {
    const id = idOf(user)
    if (id === undefined) return 'user_id is no id'
    const label = dateIn(birthdate)
    return label === undefined ? 'birthdate is no date' : { id, label }
  },
}

function namesById(name: string, idColumn: string, nameColumn: string): Entity<CatalogueEntry> {
  return {
    name,
    columns: [
      [idColumn, 'number'],
      [nameColumn, 'text'],
    ],
    read: ([cell = '', label = '']): CatalogueEntry | Refusal => {
      const id = idOf(cell)
      return id === undefined ? `${idColumn} is no id` : { id, label: textOf(label) }
    },
  }
}

function idOf(cell: string): number | undefined {
  const id = wholeNumberOf(cell)
  return id === undefined || id < 0 ? undefined : id
}

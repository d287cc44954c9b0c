import { expect, test } from 'vitest'
import { menuItems, stores, transactionItems, transactions, users } from '../../../nodes/coffee-shop/rows.ts'

const ID = '2f6d0c1e-9a57-4b7e-8a43-0d1f6a3f5b11'

test('a transaction row is parsed when its user id is a float, NULL or empty', () => {
  const transaction = {
    transactionId: ID,
    storeId: 2,
    userId: 29454,
    amountThousandths: 79_515,
    createdAt: '2024-01-01 10:07:17',
  }
  expect(transactions.read([ID, '2', '29454.0', '79.515', '2024-01-01 10:07:17'])).toEqual(transaction)
  expect(transactions.read([ID, '2', 'NULL', '79.515', '2024-01-01 10:07:17'])).toEqual({
    ...transaction,
    userId: null,
  })
  expect(transactions.read([ID, '2', '', '79.515', '2024-01-01 10:07:17'])).toEqual({ ...transaction, userId: null })
})

test.each([
  [['', '2', '1', '8.0', '2024-01-01 10:07:17'], 'transaction_id is missing'],
  [[ID, 'NULL', '1', '8.0', '2024-01-01 10:07:17'], 'store_id is no id'],
  [[ID, '2', 'Ann', '8.0', '2024-01-01 10:07:17'], 'user_id is no id'],
  [[ID, '2', '1', 'NULL', '2024-01-01 10:07:17'], 'final_amount is no amount'],
  [[ID, '2', '1', '8.0', '2024-02-30 10:07:17'], 'created_at is no time'],
  [[ID, '2', '1', '8.0', 'NULL'], 'created_at is no time'],
  [[], 'transaction_id is missing'],
])('a transaction of %j is refused: %s', (cells, cause) => {
  expect(transactions.read(cells)).toBe(cause)
})

test('an item is parsed, or rejected with the cause', () => {
  expect(transactionItems.read(['6', '3', '28.5', '2025-07-01 07:00:00'])).toEqual({
    itemId: 6,
    quantity: 3,
    subtotalThousandths: 28_500,
    createdAt: '2025-07-01 07:00:00',
  })
  expect(transactionItems.read(['-6', '3', '28.5', '2025-07-01 07:00:00'])).toBe('item_id is no id')
  expect(transactionItems.read(['6', '1.5', '28.5', '2025-07-01 07:00:00'])).toBe('quantity is no whole number')
  expect(transactionItems.read(['6', '3', 'NULL', '2025-07-01 07:00:00'])).toBe('subtotal is no amount')
  expect(transactionItems.read(['6', '3', '28.5', 'yesterday'])).toBe('created_at is no time')
})

test('menu item, store and user rows are parsed into an id and a label, or rejected with the cause', () => {
  expect(menuItems.read(['3', 'Latte'])).toEqual({ id: 3, label: 'Latte' })
  expect(stores.read(['7.0', 'NULL'])).toEqual({ id: 7, label: '' })
  expect(stores.read(['', 'Harbour'])).toBe('store_id is no id')
  expect(users.read(['5', '1970-04-22'])).toEqual({ id: 5, label: '1970-04-22' })
  expect(users.read(['5', '1970-04-22 00:00:00'])).toEqual({ id: 5, label: '1970-04-22' })
  expect(users.read(['5', ''])).toBe('birthdate is no date')
})

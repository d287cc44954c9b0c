import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ANSWER_NAMES, answerText } from '../../../nodes/coffee-shop/answers.ts'
import { madeMenu, madeStores } from '../../../nodes/coffee-shop/made-catalogues.ts'
import { madeItems, madeTransactions, madeUsers } from '../../../nodes/coffee-shop/made-sales.ts'
import { csvLine } from '../../../nodes/tables/csv.ts'
import type { MadeTable } from '../../../nodes/tables/made-table.ts'
import { compute } from '../../../systems/coffee-shop/compute.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

type Files = Readonly<Record<string, string>>

/** The files are small, so one invalid row is a large share, and two files can have the same rows by chance. */
const LENIENT = { maxRejectedPercent: 100, allowsIdenticalFiles: true }

/** The text of all query results for these files. */
async function answersOf(files: Files, top = 1): Promise<string> {
  const { tally } = await compute(temporaryFolder(files), LENIENT)
  const answers = tally.answers(top)
  return ANSWER_NAMES.map((name) => `${name}\n${answerText(name, answers[name])}`).join('\n')
}

const SALES = `transaction_id,store_id,payment_method_id,voucher_id,user_id,original_amount,discount_applied,final_amount,created_at
before,1,1,,5.0,90.0,0.0,90.0,2023-12-31 23:00:00
early,1,1,,5.0,90.0,0.0,90.0,2024-01-01 05:59:59
opening,1,1,,5.0,90.0,0.0,90.0,2024-01-01 06:00:00
voucher,1,1,1.0,6.0,85.5,5.985,79.515,2024-06-30 23:00:00
late,2,1,,6.0,90.0,0.0,90.0,2024-06-30 23:00:01
small,1,1,,,74.999,0.0,74.999,2024-07-01 12:00:00
exact,10,1,,,75.0,0.0,75.0,2025-12-31 12:00:00
exact,10,1,,,75.0,0.0,75.0,2025-12-31 12:00:00
after,1,1,,5.0,90.0,0.0,90.0,2026-01-01 06:00:00
no amount,1,1,,5.0,90.0,0.0,NULL,2024-01-01 12:00:00
no user,2,1,NULL,NULL,8.0,0.0,8.0,"2024-01-01 12:00:00"
tie 1,2,1,,9.0,8.0,0.0,8.0,2024-02-01 03:00:00
tie 2,2,1,,10.0,8.0,0.0,8.0,2024-02-01 03:00:00
tie 3,2,1,,11.0,8.0,0.0,8.0,2024-02-01 03:00:00
`
const ITEMS = `transaction_id,item_id,quantity,unit_price,subtotal,created_at
a,1,2,6.0,12.0,2024-01-31 23:59:59
a,2,3,1.0,3.0,2024-01-31 00:00:00
a,10,3,0.1,0.3,2024-01-05 03:00:00
b,3,9,9.0,81.0,2023-12-31 23:59:59
b,3,1,0.1,0.1,2024-02-01 00:00:00
b,3,1,0.2,0.2,2024-02-01 00:00:00
`
const CATALOGUES: Files = {
  'menu_items.csv': 'item_id,item_name\n1,Espresso\n2,"Tea, iced"\n3,=1+1\n',
  'stores.csv': 'store_id,store_name\n1,Harbour\n2,Mill\n10,Airport\n',
  'users.csv': 'user_id,gender,birthdate,registered_at\n5,male,1970-04-22,\n9,female,1991-12-08,\n10,,unknown,\n',
}

describe('the four queries', () => {
  test('handle boundaries, ties, exact sums and invalid rows', async () => {
    expect(await answersOf({ ...CATALOGUES, 'transactions.csv': SALES, 'transaction_items.csv': ITEMS })).toBe(`query_1
transaction_id,final_amount
exact,75.0
exact,75.0
opening,90.0
voucher,79.515

query_2_quantity
year_month_created_at,item_name,sellings_qty
2024-01,"Tea, iced",3
2024-02,'=1+1,2

query_2_profit
year_month_created_at,item_name,profit_sum
2024-01,Espresso,12.0
2024-02,'=1+1,0.3

query_3
year_half_created_at,store_name,tpv
2024-H1,Harbour,169.515
2024-H1,Mill,8.0
2024-H2,Harbour,74.999
2025-H2,Airport,150.0

query_4
store_name,birthdate,purchases_qty
Harbour,1970-04-22,2
Harbour,,1
Mill,,1
Mill,1991-12-08,1
Mill,,1
`)
  })

  test('query 2 returns the requested number of products', async () => {
    const files = { ...CATALOGUES, 'transactions.csv': SALES, 'transaction_items.csv': ITEMS }
    expect(await answersOf(files, 9)).toContain('2024-01,"Tea, iced",3\n2024-01,,3\n2024-01,Espresso,2\n2024-02')
  })

  test('count rejected rows by cause and report the first location', async () => {
    const folder = temporaryFolder({ ...CATALOGUES, 'transactions.csv': SALES, 'transaction_items.csv': ITEMS })
    const { read } = await compute(folder, LENIENT)
    expect(read.get('transactions')).toMatchObject({ rows: 13 })
    expect([...read.get('transactions')!.refused]).toEqual([
      [
        'final_amount is no amount',
        { count: 1, first: expect.stringMatching(/transactions\.csv, line 11 \("NULL"\)$/) },
      ],
    ])
  })
})

describe('rejects input when', () => {
  const rows = Array.from({ length: 12 }, (_, index) => `t${index},1,5,8.0,45658.29\n`).join('')
  const header = 'transaction_id,store_id,user_id,final_amount,created_at\n'
  test.each<[string, Files, RegExp]>([
    ['a table is missing', { 'stores.csv': '' }, /has no menu_items and no transaction_items .*\. Add menu_items\.csv/],
    [
      'every row of a file has an unsupported date format',
      { 'transactions.csv': SALES, 'transactions_2.csv': header + rows },
      /transactions_2\.csv, line 2 \("45658\.29"\): created_at is not a valid time\. Invalid rows in this file: 12 of 12/,
    ],
    [
      'no row of an entity can be read',
      { 'transactions.csv': SALES, 'menu_items.csv': 'item_id,item_name\nEspresso,1\n' },
      /menu_items\.csv, line 2 \("Espresso"\): item_id is not a valid id/,
    ],
    [
      'an amount is too precise',
      { 'transactions.csv': `${header}t,1,5,8.1234,2024-01-01 10:00\n` },
      /more than three decimals/,
    ],
  ])('%s', async (_, files, expectedError) => {
    const folder = temporaryFolder(
      'stores.csv' in files ? files : { ...CATALOGUES, 'transaction_items.csv': ITEMS, ...files },
    )
    await expect(compute(folder, { maxRejectedPercent: 50 })).rejects.toThrow(expectedError)
  })
})

test('the answers do not depend on how rows are spread over files, on their order, nor on how files are saved', async () => {
  const plan = { month: '2024-06', transactions: 150, users: 12 }
  const stream = () => independentStream(7, 'sales')
  const tables: readonly (readonly [string, MadeTable])[] = [
    ['transactions', madeTransactions(plan, stream())],
    ['transaction_items', madeItems(plan, stream())],
    ['users', madeUsers('2024-06', 1, 12, stream())],
    ['menu_items', madeMenu()],
    ['stores', madeStores()],
  ]
  const whole = tables.map(([name, { columns, rows }]) => ({ name, columns, rows: [...rows] }))
  const plain = await answersOf(
    Object.fromEntries(
      whole.map(({ name, columns, rows }) => [`${name}.csv`, [columns, ...rows].map(csvLine).join('')]),
    ),
    3,
  )
  expect(plain).toContain('2024-06,Latte')

  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 5 }), async (seed, count) => {
      const random = independentStream(seed, 'spread')
      const files: Record<string, string> = {}
      for (const { name, columns, rows } of whole) {
        const order = columns.map((_, place) => place).sort(() => random.float() - 0.5)
        const line = (cells: readonly string[]) => csvLine(order.map((place) => cells[place]!))
        const parts = Array.from({ length: count }, () => [line(columns)])
        for (const row of rows) {
          const part = random.pick(parts)
          part.splice(random.integer(1, part.length), 0, line(row))
        }
        for (const [index, part] of parts.entries())
          files[`${name}/${index}.csv`] = part.join(random.pick(['', '\r\n']))
      }
      expect(await answersOf(files, 3)).toBe(plain)
    }),
    { seed: 1, numRuns: 15 },
  )
})

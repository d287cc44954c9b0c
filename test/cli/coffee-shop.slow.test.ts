import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sharedFolder, temporaryFolder, writeFiles } from '../support/temp-folder.ts'
import { petrel, petrelJson } from './support/petrel.ts'

const folder = sharedFolder()
const DATA = ['data', 'coffee-shop', '--transactions', '2000', '--out', 'sales']
const COMPUTE = ['compute', 'coffee-shop', '--data', 'sales', '--results', 'answers']

test('generates data and computes results from it', () => {
  const made = petrelJson(folder, DATA)
  expect(made).toMatchObject({ schema: 1, command: 'data', written: { transactions: 2000, stores: 10 } })
  const { status, stdout, stderr } = petrel(folder, COMPUTE)
  expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringMatching(/^petrel: Rows .* no birthdate.*\n$/) })
  expect(stdout).toMatch(/^read +8 {2}menu_items$/m)
  expect(stdout).toMatch(
    /^refused .* transactions: created_at is not a valid time; first at sales.transactions.*, line \d+/m,
  )
  expect(readdirSync(join(folder, 'answers')).sort()).toEqual([
    'query_1.csv',
    'query_2_profit.csv',
    'query_2_quantity.csv',
    'query_3.csv',
    'query_4.csv',
  ])
  expect(readFileSync(join(folder, 'answers', 'query_3.csv'), 'utf8')).toMatch(
    /^year_half_created_at,store_name,tpv\n2024-H1,/,
  )
})

test('the JSON report accounts for every row', () => {
  const { read, refused, notRead, written } = petrelJson(folder, [...COMPUTE, '--top', '3'])
  const lost = refused.filter(({ entity }: { entity: string }) => entity === 'transactions')
  const rows = lost.reduce((sum: number, one: { rows: number }) => sum + one.rows, 0)
  expect(read.transactions + rows).toBe(2000)
  expect({ notRead, products: written.query_2_profit }).toEqual({ notRead: [], products: 72 })
})

test('unused tables are reported and do not change the results', () => {
  const before = petrelJson(folder, COMPUTE)
  writeFiles(folder, { 'sales/vouchers.csv': 'voucher_id\n1\n', 'sales/notes.md': 'mine' })
  const { status, stderr } = petrel(folder, COMPUTE)
  expect({ status, stderr }).toEqual({
    status: 0,
    stderr: expect.stringContaining(`Skipped ${join('sales', 'vouchers.csv')}:`),
  })
  expect(petrelJson(folder, COMPUTE)).toEqual({
    ...before,
    warnings: [expect.stringContaining('vouchers.csv'), ...before.warnings],
    notRead: [join('sales', 'vouchers.csv')],
  })
})

test.each([
  [['data', 'coffee-shop', '--out', '.'], /\. is not empty/],
  [['data', 'coffee-shop', '--out', 'x', '--transactions', '0'], /from 1 to/],
  [['data', 'coffe-shop', '--out', 'x'], /Did you mean coffee-shop/],
  [['compute', 'coffee-shop', '--data', 'nowhere', '--results', 'x'], /There is no folder nowhere/],
  [['compute', 'coffee-shop', '--data', '.', '--results', 'notes.md'], /--results notes\.md cannot be created/],
  [['compute', 'coffee-shop', '--data', '.', '--results', 'x', '--top', 'all'], /--top all: expected an integer/],
  [
    ['compute', 'coffee-shop', '--data', '.', '--results', 'x', '--time-zone', 'Mars'],
    /--time-zone Mars: expected a zone/,
  ],
  [['compute', 'coffee-shop', '--data', '.'], /required option '--results/],
])('invalid input gets an error message and exit code 64: %j', (args, expectedError) => {
  const own = temporaryFolder({ 'notes.md': 'mine' })
  const { status, stdout, stderr } = petrel(own, args)
  expect(stderr).toMatch(expectedError)
  expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
  expect(readFileSync(join(own, 'notes.md'), 'utf8')).toBe('mine')
})

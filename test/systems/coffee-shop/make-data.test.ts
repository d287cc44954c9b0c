import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { compute } from '../../../systems/coffee-shop/compute.ts'
import { makeData } from '../../../systems/coffee-shop/make-data.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** A hash of the paths and contents of all files. */
function digestOf(folder: string): string {
  const hash = createHash('sha256')
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  const paths = entries.map((entry) => join(entry.parentPath, entry.name)).sort()
  for (const path of paths) hash.update(path.slice(folder.length).replaceAll('\\', '/')).update(readFileSync(path))
  return hash.digest('hex')
}

test('generates data with a known digest for seed 1, and different data for seed 2', async () => {
  const [one, other] = [temporaryFolder(), temporaryFolder()]
  const written = await makeData({ folder: one, transactions: 1000, seed: 1 })
  await makeData({ folder: other, transactions: 1000, seed: 2 })
  expect(Object.fromEntries(written)).toEqual({
    transactions: 1000,
    transaction_items: 2029,
    users: 50,
    menu_items: 8,
    stores: 10,
  })
  expect(digestOf(one)).toBe('df8e2ed6a239320a6c9a6c06ee05a612278391972cbe365fd7c1ee25d8e88361')
  expect(digestOf(other)).not.toBe(digestOf(one))
})

test('generates invalid rows, ties and values on both sides of every boundary', async () => {
  const folder = temporaryFolder()
  await makeData({ folder, transactions: 4000, seed: 1 })
  const read = (entity: string) =>
    readdirSync(join(folder, entity))
      .map((name) => readFileSync(join(folder, entity, name), 'utf8'))
      .join('')
  const transactions = read('transactions')
  for (const text of [
    ' 05:59:59',
    ' 06:00:00',
    ' 23:00:00',
    ' 23:00:01',
    ',74.999,',
    ',75.0,',
    'NULL',
    '"later, or ""never"""',
  ])
    expect(transactions).toContain(text)
  for (const text of ['2023-12-31 23:59:59', '2024-01-01 00:00:00', '2025-12-31 23:59:59', '2026-01-01 00:00:00'])
    expect(transactions).toContain(text)
  const { tally, read: counts } = await compute(folder)
  expect([...counts.get('transactions')!.refused.keys()].sort()).toEqual([
    'created_at is no time',
    'final_amount is no amount',
  ])
  const [best, second] = tally.answers(2).query_2_quantity
  expect([best![1], second![1]]).toEqual(['Latte', 'Cappuccino'])
  expect(second![2]).toBe(best![2])
})

test.each([1, 230, 1000, 2000])('every file of %i transactions is accepted without options', async (transactions) => {
  const folder = temporaryFolder()
  const written = await makeData({ folder, transactions, seed: 1 })
  await expect(compute(folder)).resolves.toBeDefined()
  expect(written.get('transactions')).toBe(transactions)
})

test('refuses to write into a non-empty folder', async () => {
  const folder = temporaryFolder({ 'thesis.txt': 'mine' })
  await expect(makeData({ folder, transactions: 10, seed: 1 })).rejects.toThrow(
    /is not empty\. Pass a new or empty folder/,
  )
  await expect(makeData({ folder: join(folder, 'thesis.txt'), transactions: 10, seed: 1 })).rejects.toThrow(/is a file/)
  expect(readdirSync(folder)).toEqual(['thesis.txt'])
})

test('removes partial output when aborted', async () => {
  const folder = temporaryFolder()
  const controller = new AbortController()
  const making = makeData({ folder, transactions: 200_000, seed: 1, signal: controller.signal })
  controller.abort()
  await expect(making).rejects.toThrow(/abort/)
  expect(readdirSync(folder)).toEqual([])
})

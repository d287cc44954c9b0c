import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findTables } from '../../../../systems/pipeline/tables/find-tables.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'
import { fileWarnings } from '../../../../systems/pipeline/tables/file-warnings.ts'

const ENTITIES = ['menu_items', 'stores', 'users']

function found(...paths: readonly string[]) {
  const folder = temporaryFolder(Object.fromEntries(paths.map((path) => [path, ''])))
  const { files, others } = findTables(folder, ENTITIES)
  const within = (path: string) => path.slice(folder.length + 1).replaceAll('\\', '/')
  return { ...Object.fromEntries([...files].map(([name, all]) => [name, all.map(within)])), others: others.map(within) }
}

test('assigns files to tables by file or folder name', () => {
  const paths = ['users/2024/1.csv', 'users/2.CSV', 'users/notes.md', 'users_202307.csv.gz', 'Menu Items (2).csv']
  expect(found(...paths, 'MenuItems.txt', 'stores.tsv')).toEqual({
    menu_items: ['Menu Items (2).csv', 'MenuItems.txt'],
    stores: ['stores.tsv'],
    users: ['users/2.CSV', 'users/2024/1.csv', 'users_202307.csv.gz'],
    others: [],
  })
})

test('skips files that match no table and lists the CSV files among them', () => {
  expect(found('vouchers.csv', 'store_sales.csv', 'README.md', '.users.csv', 'old/users.csv', '~$users.csv')).toEqual({
    menu_items: [],
    stores: [],
    users: [],
    others: ['old/users.csv', 'store_sales.csv', 'vouchers.csv'],
  })
})

test.each([
  [['users_by_stores.csv'], /users_by_stores\.csv matches the tables stores and users/],
  [['users.xlsx'], /users\.xlsx is not a CSV file/],
  [['users/a.csv', 'users/a.csv.gz'], /would both be counted/],
])('%j is refused', (paths, expectedError) => {
  expect(() => found(...paths)).toThrow(expectedError)
})

test('rejects a path that is not a folder', () => {
  const folder = temporaryFolder({ 'users.csv': '' })
  expect(() => findTables(join(folder, 'none'), ENTITIES)).toThrow(/There is no folder/)
  expect(() => findTables(join(folder, 'users.csv'), ENTITIES)).toThrow(/is a file\. Pass the folder/)
})

test('warns about unsupported formats', () => {
  const folder = temporaryFolder({ 'users.csv': 'user_id\n1\n', 'users_3.csv.bz2': '' })
  expect(fileWarnings(findTables(folder, ENTITIES))).toEqual([
    expect.stringContaining('users_3.csv.bz2: unsupported format'),
  ])
})

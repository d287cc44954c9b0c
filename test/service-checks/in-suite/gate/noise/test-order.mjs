import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database(
  'test_order',
  'CREATE TABLE books (id int PRIMARY KEY); CREATE TABLE members (id int PRIMARY KEY); CREATE TABLE loans (id serial PRIMARY KEY, book int, member int)',
)
const has = async (sql, value) => (await db.query(sql, [value])).rowCount > 0
// The bug: a book that is lent while it is being removed leaves a loan without a book.
const send = await serve({
  'POST /loans': async ({ book, member }) => {
    if (
      !(await has('SELECT 1 FROM members WHERE id = $1', member)) ||
      !(await has('SELECT 1 FROM books WHERE id = $1', book))
    )
      return [404]
    await db.query('INSERT INTO loans (book, member) VALUES ($1, $2)', [book, member])
    return [201]
  },
  'POST /removals': async ({ book }) => {
    if (await has('SELECT 1 FROM loans WHERE book = $1', book)) return [409]
    return [(await has('DELETE FROM books WHERE id = $1', book)) ? 200 : 404]
  },
})
const reset = (rows) => db.query(`TRUNCATE books, members, loans; INSERT INTO books VALUES (1); ${rows}`)
const tests = [
  ['removes a book', async () => (await reset(''), assert.equal(await send('POST', '/removals', { book: 1 }), 200))],
  [
    'lends a book',
    async () => (
      await reset('INSERT INTO members VALUES (5)'),
      assert.equal(await send('POST', '/loans', { book: 1, member: 5 }), 201)
    ),
  ],
]
// jest and vitest reorder test files by their last durations. REVERSE stands for that.
for (const [name, body] of process.env.REVERSE ? tests.reverse() : tests) test(name, body)

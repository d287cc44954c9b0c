import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database(
  'startup_timer',
  'CREATE TABLE locks (name text); CREATE TABLE stock (id int PRIMARY KEY, n int); INSERT INTO stock VALUES (1, 5); CREATE TABLE sales (id serial PRIMARY KEY)',
)
// Start-up work that runs once, and has nothing to do with sales.
setTimeout(() => void db.query(`DELETE FROM locks WHERE name = 'indexes'`), 60_000).unref()
const send = await serve({
  'POST /sales': async () => {
    await db.query('UPDATE stock SET n = n - 1 WHERE id = 1')
    await db.query('INSERT INTO sales DEFAULT VALUES')
    return [201]
  },
})

test('sells', async () => assert.equal(await send('POST', '/sales'), 201))

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database(
  'hidden_crash',
  'CREATE TABLE labels (id serial PRIMARY KEY, name text); CREATE TABLE tickets (number int PRIMARY KEY, title text)',
)
const send = await serve(
  {
    'POST /labels': async ({ name }) => {
      await db.query('INSERT INTO labels (name) VALUES ($1)', [name])
      return [201]
    },
    // Two ordinary requests at once pick one number, and the second insert ends the process. No fault is needed.
    'POST /tickets': async ({ title }) => {
      const [{ next }] = (await db.query('SELECT coalesce(max(number), 0) + 1 AS next FROM tickets')).rows
      await db.query('INSERT INTO tickets VALUES ($1, $2)', [next, title])
      return [201]
    },
  },
  { catches: false },
)

test('adds a label', async () => assert.equal(await send('POST', '/labels', { name: 'a' }), 201))
test('adds a ticket', async () => assert.equal(await send('POST', '/tickets', { title: 'a' }), 201))

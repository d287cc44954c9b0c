import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database(
  'lazy_default',
  `CREATE TABLE users (id int PRIMARY KEY, theme text); INSERT INTO users VALUES (1); CREATE TABLE visits (id serial PRIMARY KEY, user_id int)`,
)
const send = await serve({
  // A failure after the first statement leaves a default that the next call would set anyway. The client gets 500.
  'POST /visits': async () => {
    await db.query(`UPDATE users SET theme = 'light' WHERE id = 1 AND theme IS NULL`)
    await db.query('INSERT INTO visits (user_id) VALUES (1)')
    return [201]
  },
})

test('records a visit', async () => assert.equal(await send('POST', '/visits'), 201))

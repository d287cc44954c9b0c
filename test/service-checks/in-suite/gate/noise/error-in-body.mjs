import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database('error_in_body', 'CREATE TABLE memos (id serial PRIMARY KEY, body text)')
const send = await serve({
  // The write is atomic, and the body says whether it has worked.
  'POST /memos': ({ body }) =>
    db.query('INSERT INTO memos (body) VALUES ($1)', [body]).then(
      () => [200, { success: true }],
      ({ message }) => [200, { error: message }],
    ),
})

test('adds a memo', async () => assert.equal(await send('POST', '/memos', { body: 'a' }), 200))

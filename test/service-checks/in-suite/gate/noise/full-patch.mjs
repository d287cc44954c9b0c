import assert from 'node:assert/strict'
import { test } from 'node:test'
import { database, serve } from './kit.mjs'

const db = await database(
  'full_patch',
  `CREATE TABLE shops (id int PRIMARY KEY, pay_name text, pay_account text); INSERT INTO shops (id) VALUES (1)`,
)
const send = await serve({
  // The bug: fields that the request leaves out are written back as they were read.
  'PATCH /payout': async ({ name, account }) => {
    const [shop] = (await db.query('SELECT * FROM shops WHERE id = 1')).rows
    await db.query('UPDATE shops SET pay_name = $1, pay_account = $2 WHERE id = 1', [
      name ?? shop.pay_name,
      account ?? shop.pay_account,
    ])
    return [200]
  },
})

test('sets every field', async () =>
  assert.equal(await send('PATCH', '/payout', { name: 'Corner', account: 'XX01' }), 200))
test('sets one field', async () => {
  await db.query('UPDATE shops SET pay_name = NULL, pay_account = NULL')
  assert.equal(await send('PATCH', '/payout', { account: 'XX02' }), 200)
})

// Correct. The second test makes its request lose a race, so that request is not refused when it runs alone.
// If VARIANT is "racy", the route also counts its attempts, and two at once count as one.
import { test } from 'node:test'
import { serve, sql, transaction, variant } from '../bugs/kit.mjs'

const SCHEMA = `CREATE TABLE seats (id int PRIMARY KEY, guest text); INSERT INTO seats VALUES (1), (2);
  CREATE TABLE demand (id int PRIMARY KEY, attempts int); INSERT INTO demand VALUES (1, 0)`

const call = await serve(SCHEMA, {
  'POST /seats/:id': async ({ id, body }) => {
    if (variant === 'racy') {
      const [{ attempts }] = await sql('SELECT attempts FROM demand')
      await sql('UPDATE demand SET attempts = $1', attempts + 1)
    }
    const taken = await sql('UPDATE seats SET guest = $2 WHERE id = $1 AND guest IS NULL RETURNING 1', id, body.guest)
    if (taken.length > 0) return [204]
    const [holder] = await sql('SELECT guest FROM seats WHERE id = $1', id)
    return [409, holder]
  },
})
test('takes a seat', () => call('POST /seats/1', 204, { guest: 'ann' }))
test('refuses a seat that is taken meanwhile', async () => {
  let response
  await transaction(async (inTransaction) => {
    await inTransaction('SELECT FROM seats WHERE id = 2 FOR UPDATE')
    response = call('POST /seats/2', 409, { guest: 'bob' })
    let waiting = []
    while (waiting.length === 0) waiting = await sql('SELECT FROM pg_locks WHERE NOT granted')
    await inTransaction("UPDATE seats SET guest = 'eve' WHERE id = 2")
  })
  await response
})

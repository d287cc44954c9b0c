// Bug: the number is read in a second statement, so two callers get the same one. VARIANT=fixed uses RETURNING.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { serve, sql, variant } from './kit.mjs'

const call = await serve(
  `CREATE TABLE series (name text PRIMARY KEY, last int); INSERT INTO series VALUES ('invoice', 40)`,
  {
    'POST /numbers': async ({ body }) => {
      const updated = await sql('UPDATE series SET last = last + 1 WHERE name = $1 RETURNING last', body.series)
      const [row] = variant === 'fixed' ? updated : await sql('SELECT last FROM series WHERE name = $1', body.series)
      return row === undefined ? [404] : [201, { number: row.last }]
    },
  },
)
test('hands out consecutive numbers', async () => {
  assert.deepEqual(await call('POST /numbers', 201, { series: 'invoice' }), { number: 41 })
  assert.deepEqual(await call('POST /numbers', 201, { series: 'invoice' }), { number: 42 })
})

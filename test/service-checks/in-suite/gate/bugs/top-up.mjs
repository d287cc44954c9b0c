// Bug: the wallet is credited before the charge, and keeps the money if the charge is rejected.
// VARIANT=control leaves out the address for the receipt.
import { mock, test } from 'node:test'
import { serve, sql, variant } from './kit.mjs'

const payments = {
  charge: async () => {
    throw new Error('not in tests')
  },
}
mock.method(payments, 'charge', async () => ({ status: 'succeeded' }))
const call = await serve(
  `CREATE TABLE users (name text PRIMARY KEY, email text); INSERT INTO users VALUES ('ann', 'ann@example.com');
   CREATE TABLE top_ups (id serial PRIMARY KEY, name text, cents int)`,
  {
    'POST /top-ups': async ({ body }) => {
      const [user] = await sql('SELECT email FROM users WHERE name = $1', body.name)
      if (user === undefined) return [404]
      await sql('INSERT INTO top_ups (name, cents) VALUES ($1, $2)', body.name, body.cents)
      await payments.charge({ cents: body.cents, ...(variant !== 'control' && { receiptEmail: user.email }) })
      return [201]
    },
    'GET /balance': async () => [200, (await sql('SELECT sum(cents) FROM top_ups'))[0]],
  },
)
test('tops up a wallet', async () => {
  await call('POST /top-ups', 201, { name: 'ann', cents: 2500 })
  await call('GET /balance', 200)
})

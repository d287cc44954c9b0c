// Bug: if COMMIT fails, the customer is charged and has no order. VARIANT=control only changes the mock's result.
import { mock, test } from 'node:test'
import { serve, transaction, variant } from './kit.mjs'

const payments = {
  charge: async () => {
    throw new Error('not in tests')
  },
}
mock.method(payments, 'charge', async () => ({ status: variant === 'control' ? 'ok' : 200 }))
const call = await serve('CREATE TABLE orders (id serial PRIMARY KEY, cents int)', {
  'POST /orders': ({ body }) =>
    transaction(async (sql) => {
      const [order] = await sql('INSERT INTO orders (cents) VALUES ($1) RETURNING id', body.cents)
      await payments.charge({ cents: body.cents })
      return [201, order]
    }),
})
test('places an order', () => call('POST /orders', 201, { cents: 500 }))

// A mock is called before the order is stored. Bug: it is a charge, and nothing refunds it if the order fails.
import { mock, test } from 'node:test'
import { BUG, query, route, start } from '../kit.mjs'

const bank = { charge() {}, refund() {} }
mock.method(bank, 'charge', async () => ({ id: 'charge-one' }))
mock.method(bank, 'refund', async () => {})
route('POST /orders', async ({ body }) => {
  const charge = await bank.charge(body.cents)
  try {
    await query('INSERT INTO orders VALUES ($1, $2)', charge.id, body.cents)
  } catch (error) {
    const isStored = (await query('SELECT charge FROM orders WHERE charge = $1', charge.id)).length > 0
    if (!BUG && !isStored) await bank.refund(charge.id)
    throw error
  }
})

const expect = await start({ orders: 'charge text, cents int' })
test('takes an order', () => expect(200, 'POST /orders', { cents: 900 }))

// A retryable payment passes its idempotency key on to a mocked provider. Bug: it makes up a new key for each attempt.
import { randomUUID } from 'node:crypto'
import { mock, test } from 'node:test'
import { BUG, query, route, start } from '../kit.mjs'

const createPayment = mock.fn(async () => ({ id: 'payment-one' }))
route('POST /payments', async ({ body, headers }) => {
  const key = headers['idempotency-key']
  const payment = await createPayment({ amount: body.cents }, { idempotencyKey: BUG ? randomUUID() : key })
  await query('INSERT INTO payments VALUES ($1, $2, $3) ON CONFLICT DO NOTHING', key, payment.id, body.cents)
})

const expect = await start({ payments: 'key text PRIMARY KEY, reference text, cents int' })
test('pays', () => expect(200, 'POST /payments', { cents: 900 }, { 'idempotency-key': 'attempt-one' }))

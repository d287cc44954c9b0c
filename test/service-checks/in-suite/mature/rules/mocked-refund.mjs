// A mocked refund lies between two updates. That is a bug without a transaction, and BUG=1 shows that one is no fix.
import { mock, test } from 'node:test'
import { BUG, query, refuse, route, start, transaction } from '../kit.mjs'

const escrow = { refund() {} }
mock.method(escrow, 'refund', async () => {})
async function cancel(run) {
  const [order] = await run("UPDATE orders SET state = 'refunding' WHERE state = 'paid' RETURNING *")
  await escrow.refund(order ?? refuse(409))
  await run("UPDATE orders SET state = 'refunded' WHERE id = $1", order.id)
}
route('POST /cancel', () => (BUG ? transaction(cancel) : cancel(query)))

const expect = await start(
  { orders: 'id int PRIMARY KEY, cents int, state text' },
  "INSERT INTO orders VALUES (1, 700, 'paid')",
)
test('cancels', () => expect(200, 'POST /cancel'))

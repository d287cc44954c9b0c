// A transactional outbox, with a relay that polls and a mocked broker. Bug: the event is written after the commit.
import { mock, test } from 'node:test'
import { BUG, query, route, start, transaction } from '../kit.mjs'

const publish = mock.fn(async () => {})
async function relayEvents(run) {
  for (const event of await run('SELECT * FROM outbox FOR UPDATE SKIP LOCKED')) {
    await publish(event)
    await run('DELETE FROM outbox WHERE id = $1', event.id)
  }
}
route('POST /orders', ({ body }) => {
  const create = async (run) => {
    const [order] = await run('INSERT INTO orders (cents) VALUES ($1) RETURNING id', body.cents)
    await run('INSERT INTO outbox (order_id, cents) VALUES ($1, $2)', order.id, body.cents)
  }
  return BUG ? create(query) : transaction(create)
})

const expect = await start({
  orders: 'id serial PRIMARY KEY, cents int',
  outbox: 'id serial PRIMARY KEY, order_id int, cents int',
})
setInterval(() => transaction(relayEvents).catch(console.error), 200).unref()
test('takes an order', () => expect(200, 'POST /orders', { cents: 900 }))

// An outbox whose worker leases an event with a jittered exponential backoff, and delivers it with an idempotency key.
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE orders (id serial PRIMARY KEY, item text);
    CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), order_id int, attempts int DEFAULT 0, next_at timestamptz DEFAULT now(), sent_at timestamptz)`,
  routes: ({ tx }) => ({
    'POST /orders': ({ item }) =>
      tx(async (q) => {
        const [order] = await q('INSERT INTO orders (item) VALUES ($1) RETURNING *', item)
        await q('INSERT INTO outbox (order_id) VALUES ($1)', order.id)
        return order
      }),
  }),
  worker: ({ every, q, out, sleep }) =>
    void every(3000, async () => {
      for (const { id, order_id: order, attempts } of await q(
        'SELECT * FROM outbox WHERE sent_at IS NULL AND next_at <= now()',
      )) {
        await q(
          'UPDATE outbox SET attempts = attempts + 1, next_at = $2 WHERE id = $1',
          id,
          new Date(Date.now() + 2 ** attempts * 5000 * (1 + Math.random())),
        )
        const send = () => out('POST', '/events', { order }, { 'idempotency-key': id })
        await send().catch(() => sleep(500 * Math.random()).then(send))
        await q('UPDATE outbox SET sent_at = now() WHERE id = $1', id)
      }
    }),
  test: ({ post }) => ({ operations: { order: () => post('/orders', { item: 'pen' }) }, ignore: ['outbox.attempts'] }),
}

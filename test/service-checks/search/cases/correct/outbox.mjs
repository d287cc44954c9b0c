// A transactional outbox with an attempt counter and at-least-once delivery.
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE orders (id serial PRIMARY KEY, item text);
    CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), payload jsonb, attempts int DEFAULT 0, next_at timestamptz DEFAULT now(), sent_at timestamptz)`,
  routes: ({ tx }) => ({
    'POST /orders': ({ item }) =>
      tx(async (q) => {
        const [order] = await q('INSERT INTO orders (item) VALUES ($1) RETURNING *', item)
        await q('INSERT INTO outbox (payload) VALUES ($1)', { type: 'created', order })
        return order
      }),
  }),
  worker: ({ every, q, out }) =>
    void every(5000, async () => {
      for (const event of await q(
        `UPDATE outbox SET attempts=attempts+1, next_at=now()+interval '15 seconds' WHERE sent_at IS NULL AND next_at<=now() RETURNING *`,
      )) {
        await out('POST', '/events', { id: event.id, ...event.payload })
        await q('UPDATE outbox SET sent_at=now() WHERE id=$1', event.id)
      }
    }),
  test: ({ post }) => ({ operations: { order: () => post('/orders', { item: 'pen' }) } }),
  variants: { hint: () => ({ atLeastOnce: ['ext'], ignore: ['outbox.attempts'] }) },
}

// A durable saga: reserve, charge, confirm. A sweeper voids the charge of an abandoned order and returns its stock.
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE stock (units int); INSERT INTO stock VALUES (5);
    CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), status text DEFAULT 'reserved', created_at timestamptz DEFAULT now())`,
  routes: ({ q, tx, out, fail }) => ({
    'POST /orders': async () => {
      const { id } = await tx(async (q) => {
        if (!(await q('UPDATE stock SET units=units-1 WHERE units>0 RETURNING 1'))[0]) fail(409)
        return (await q('INSERT INTO orders DEFAULT VALUES RETURNING id'))[0]
      })
      await out('POST', '/charges', { order: id }, { 'idempotency-key': id })
      return (
        (await q(`UPDATE orders SET status='confirmed' WHERE id=$1 AND status='reserved' RETURNING id`, id))[0] ??
        fail(503)
      )
    },
  }),
  worker: ({ every, q, out }) =>
    void every(20000, async () => {
      for (const { id } of await q(
        `UPDATE orders SET status='undoing' WHERE status IN ('reserved','undoing') AND created_at < now() - interval '60 seconds' RETURNING id`,
      )) {
        if (await out('GET', `/keys/${id}`))
          await out('POST', '/refunds', { order: id }, { 'idempotency-key': `refund-${id}` })
        await q(
          `WITH o AS (UPDATE orders SET status='failed' WHERE id=$1 AND status='undoing' RETURNING 1) UPDATE stock SET units=units+(SELECT count(*) FROM o)`,
          id,
        )
      }
    }),
  test: ({ post }) => ({ operations: { order: () => post('/orders') } }),
  variants: {
    observe: () => ({
      fakes: [],
      ignore: ['orders'],
      observe: async (_, sim) => ({
        confirmed: (await sim.service('db').query(`SELECT 1 FROM orders WHERE status<>'failed'`)).length,
      }),
    }),
  },
}

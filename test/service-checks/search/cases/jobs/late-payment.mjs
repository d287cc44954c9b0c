// A daily job releases the seats of unpaid orders. A payment reads, then writes, and so can pay for a released seat.
export default {
  replicas: 1,
  schema: `CREATE TABLE orders (id serial PRIMARY KEY, state text); INSERT INTO orders (state) VALUES ('open');
    CREATE TABLE seats (id int PRIMARY KEY, free int); INSERT INTO seats VALUES (1, 0)`,
  routes: ({ q, fail, fixed }) => ({
    'POST /pay': async () => {
      const [order] = await q("SELECT id FROM orders WHERE state = 'open'")
      const condition = fixed ? "AND state = 'open'" : ''
      if (!(await q(`UPDATE orders SET state = 'paid' WHERE id = $1 ${condition} RETURNING 1`, order?.id))[0]) fail(409)
    },
  }),
  worker: ({ every, q }) =>
    void every(86_400_000, () =>
      q(`WITH expired AS (UPDATE orders SET state = 'expired' WHERE state = 'open' RETURNING 1)
        UPDATE seats SET free = free + 1 FROM expired`),
    ),
  test: ({ post }) => ({ operations: { pay: () => post('/pay') } }),
}

// Every replica expires unpaid orders after 15 minutes. It reads, then writes, and so can expire one that was just paid.
export default {
  schema: 'CREATE TABLE orders (id serial PRIMARY KEY, state text, due timestamptz)',
  routes: ({ q, fail, fixed, every }) => {
    void every(30_000, async () => {
      for (const { id } of await q("SELECT id FROM orders WHERE state = 'open' AND due < now()"))
        await q(`UPDATE orders SET state = 'expired' WHERE id = $1 ${fixed ? "AND state = 'open'" : ''}`, id)
    })
    return {
      'POST /orders': () => q("INSERT INTO orders (state, due) VALUES ('open', now() + interval '15 minutes')"),
      'POST /pay': async () =>
        void ((await q("UPDATE orders SET state = 'paid' WHERE state = 'open' RETURNING 1"))[0] ?? fail(409)),
    }
  },
  test: ({ post, make }) => ({ setup: () => make('/orders'), operations: { pay: () => post('/pay') } }),
}

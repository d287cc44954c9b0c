// Three inserts with a hand-written clean-up. Fix: one transaction, and an idempotency key derived from the content.
import { createHash } from 'node:crypto'
export default {
  schema: `CREATE TABLE orders (id uuid PRIMARY KEY, code text UNIQUE, customer text, route text, status text DEFAULT 'open');
    CREATE TABLE timeline (order_id uuid, event text); CREATE TABLE offers (order_id uuid, status text DEFAULT 'open');
    CREATE TABLE requests (key text PRIMARY KEY, order_id uuid)`,
  routes: ({ q, tx, fixed, fail }) => {
    const insert = async (q, id, customer, route) => {
      await q(
        'INSERT INTO orders VALUES ($1,$2,$3,$4)',
        id,
        `#${100000 + Math.floor(Math.random() * 900000)}`,
        customer,
        route,
      )
      await q(`INSERT INTO timeline VALUES ($1,'placed')`, id)
      await q('INSERT INTO offers VALUES ($1)', id)
      return { id }
    }
    return {
      'POST /orders': async ({ customer, route }) => {
        const id = crypto.randomUUID()
        if (!fixed)
          return insert(q, id, customer, route).catch(async (error) => {
            await q('DELETE FROM timeline WHERE order_id=$1', id)
            await q('DELETE FROM orders WHERE id=$1', id)
            throw error
          })
        const key = createHash('sha256').update(`${customer}|${route}`).digest('hex')
        return tx(async (q) =>
          (await q('INSERT INTO requests VALUES ($1,$2) ON CONFLICT DO NOTHING RETURNING 1', key, id))[0]
            ? insert(q, id, customer, route)
            : (await q('SELECT order_id AS id FROM requests WHERE key=$1', key))[0],
        )
      },
      'POST /orders/:id/cancel': ({ id }) =>
        tx(async (q) => {
          if (!(await q(`UPDATE orders SET status='cancelled' WHERE id=$1 AND status='open' RETURNING 1`, id))[0])
            fail(409)
          await q(`UPDATE offers SET status='closed' WHERE order_id=$1`, id)
        }),
    }
  },
  test: ({ post, make }) => ({
    setup: () => make('/orders', { customer: 'c', route: 'A-B' }),
    operations: {
      create: () => post('/orders', { customer: 'c', route: 'B-C' }),
      cancel: ({ id }) => post(`/orders/${id}/cancel`),
    },
  }),
}

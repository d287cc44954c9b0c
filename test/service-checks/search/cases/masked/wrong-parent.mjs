// The new order's id is fetched with max(id), so a line can land on another customer's order. Fix: RETURNING.
export default {
  schema:
    'CREATE TABLE orders (id serial PRIMARY KEY, customer text); CREATE TABLE lines (order_id int REFERENCES orders, item text)',
  routes: ({ tx, fixed }) => ({
    'POST /orders': ({ customer, item }) =>
      tx(async (q) => {
        const [mine] = await q('INSERT INTO orders (customer) VALUES ($1) RETURNING id', customer)
        const { id } = fixed ? mine : (await q('SELECT max(id) AS id FROM orders'))[0]
        await q('INSERT INTO lines VALUES ($1,$2)', id, item)
      }),
  }),
  test: ({ post }) => ({
    operations: {
      first: () => post('/orders', { customer: 'a', item: 'pen' }),
      second: () => post('/orders', { customer: 'b', item: 'ink' }),
    },
  }),
}

// Order numbers come from a sequence, so they may have gaps. They are formatted, and copied into a second table.
export default {
  schema: `CREATE SEQUENCE order_no START 1000; CREATE TABLE orders (id serial PRIMARY KEY, number text UNIQUE, item text); CREATE TABLE ledger (id serial, memo text)`,
  routes: ({ q, tx }) => ({
    'POST /orders': async ({ item }) => {
      const number = `ORD-${String((await q(`SELECT nextval('order_no') AS n`))[0].n).padStart(6, '0')}`
      return tx(async (q) => {
        await q('INSERT INTO ledger (memo) VALUES ($1)', `Sale ${number}`)
        return (await q('INSERT INTO orders (number, item) VALUES ($1,$2) RETURNING *', number, item))[0]
      })
    },
  }),
  test: ({ post }) => ({
    operations: { pen: () => post('/orders', { item: 'pen' }), ink: () => post('/orders', { item: 'ink' }) },
  }),
  variants: { hint: () => ({ ignore: ['orders.number', 'ledger.memo'] }) },
}

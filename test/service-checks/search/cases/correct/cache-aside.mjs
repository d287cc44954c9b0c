// Cache-aside: reads fill a key for 60 s, and writes delete it. Staleness is bounded by the expiry.
export default {
  uses: ['pg', 'redis'],
  schema: `CREATE TABLE products (id int PRIMARY KEY, price int); INSERT INTO products VALUES (1, 10)`,
  routes: ({ q, redis, log }) => ({
    'GET /products/:id': async ({ id }) => {
      const cached = await redis.get(`product:${id}`).catch(log)
      if (cached) return JSON.parse(cached)
      const [row] = await q('SELECT * FROM products WHERE id=$1', id)
      await redis.set(`product:${id}`, JSON.stringify(row), 'EX', 60).catch(log)
      return row
    },
    'PUT /products/:id': async ({ id, price }) => {
      await q('UPDATE products SET price=$2 WHERE id=$1', id, price)
      await redis.del(`product:${id}`).catch(log)
    },
  }),
  test: ({ put, get, read }) => ({
    operations: { show: read(() => get('/products/1')), reprice: () => put('/products/1', { price: 12 }) },
  }),
}

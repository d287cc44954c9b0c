// A slow read refills the cache with the old price after the write has deleted it, for 24 hours.
export default {
  uses: ['pg', 'redis'],
  schema: `CREATE TABLE products (id int PRIMARY KEY, price int); INSERT INTO products VALUES (1, 10)`,
  routes: ({ q, redis }) => ({
    'GET /products/1': async () => {
      const cached = await redis.get('product:1')
      if (cached) return JSON.parse(cached)
      const [row] = await q('SELECT * FROM products')
      await redis.set('product:1', JSON.stringify(row), 'EX', 86400)
      return row
    },
    'PUT /products/1': async ({ price }) => {
      await q('UPDATE products SET price=$1', price)
      await redis.del('product:1')
    },
  }),
  test: ({ put, get, read }) => ({
    operations: { show: read(() => get('/products/1')), reprice: () => put('/products/1', { price: 12 }) },
  }),
  variants: { observe: ({ get }) => ({ observe: () => get('/products/1') }) },
}

// Cache-aside, whose GET is not declared as a read, as in a journey. A stale price lasts ten minutes. Fix: 30 seconds.
export default {
  uses: ['pg', 'redis'],
  replicas: 1,
  schema: 'CREATE TABLE products (id int PRIMARY KEY, price int); INSERT INTO products VALUES (1, 30)',
  routes: ({ q, redis, fixed, log }) => ({
    'GET /product': async () => {
      const cached = await redis.get('product:1').catch(log)
      if (cached) return JSON.parse(cached)
      const [product] = await q('SELECT price FROM products WHERE id = 1')
      await redis.set('product:1', JSON.stringify(product), 'EX', fixed ? 30 : 600).catch(log)
      return product
    },
    'PUT /product': async () => {
      await q('UPDATE products SET price = 45 WHERE id = 1')
      await redis.del('product:1')
    },
  }),
  test: ({ get, put }) => ({ operations: { show: () => get('/product'), reprice: () => put('/product') } }),
}

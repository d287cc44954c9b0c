// Bug: two additions at once take two items from the stock, and the cart gets one.
// VARIANT=control keeps the cart for two hours in place of 30 minutes.
import { test } from 'node:test'
import { openRedis, serve, transaction, variant } from './kit.mjs'

const redis = await openRedis()
const call = await serve(
  `CREATE TABLE stock (sku text PRIMARY KEY, free int); INSERT INTO stock VALUES ('mug', 9), ('cap', 0)`,
  {
    'POST /cart/items': async ({ body }) => {
      const items = JSON.parse((await redis.get(`cart:${body.cart}`)) ?? '[]')
      return await transaction(async (sql) => {
        const taken = await sql('UPDATE stock SET free = free - 1 WHERE sku = $1 AND free > 0 RETURNING 1', body.sku)
        if (taken.length === 0) return [409]
        await redis.set(
          `cart:${body.cart}`,
          JSON.stringify([...items, body.sku]),
          'EX',
          variant === 'control' ? 7200 : 1800,
        )
        return [204]
      })
    },
  },
)
test('adds an item', () => call('POST /cart/items', 204, { cart: 'ann', sku: 'mug' }))
test('refuses an item that is sold out', () => call('POST /cart/items', 409, { cart: 'ann', sku: 'cap' }))

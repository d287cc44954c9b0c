// A limiter fails open, before a request that changes nothing when repeated. Bug: it reads its count and then sets it.
import { test } from 'node:test'
import { BUG, connectRedis, middleware, query, route, start } from '../kit.mjs'

const redis = await connectRedis()
async function count() {
  if (BUG) await redis.set('hits', Number(await redis.get('hits')) + 1, 'EX', 900)
  else await redis.multi().incr('hits').expire('hits', 900).exec()
}
middleware(() => count().catch(() => {}))
route('PUT /star', () => query('INSERT INTO stars VALUES (1) ON CONFLICT DO NOTHING'))

const expect = await start({ stars: 'id int PRIMARY KEY' })
test('stars once', async () => {
  await expect(200, 'PUT /star')
  await expect(200, 'PUT /star')
})

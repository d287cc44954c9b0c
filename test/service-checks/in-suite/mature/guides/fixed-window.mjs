// A fixed window of an hour that fails closed. Bug: the counter is read and then set, so a burst exceeds the limit.
import { test } from 'node:test'
import { BUG, connectRedis, middleware, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
async function count(key) {
  if (!BUG) return (await redis.multi().incr(key).expire(key, 3600, 'NX').exec())[0][1]
  const hits = Number(await redis.get(key)) + 1
  await redis.set(key, hits, 'EX', 3600)
  return hits
}
middleware(async () => (await count('rate:first')) <= 50 || refuse(429))
route('POST /comments', ({ body }) => query('INSERT INTO comments (text) VALUES ($1)', body.text))

const expect = await start({ comments: 'id serial PRIMARY KEY, text text' })
test('adds a comment', () => expect(200, 'POST /comments', { text: 'good' }))

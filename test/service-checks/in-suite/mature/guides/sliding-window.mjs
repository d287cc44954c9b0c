// A sliding log of requests in a sorted set. Bug: the route behind it loses an update.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, connectRedis, middleware, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
middleware(async () => {
  const now = Date.now()
  const replies = await redis
    .multi()
    .zremrangebyscore('recent', 0, now - 600_000)
    .zadd('recent', now, randomUUID())
    .zcard('recent')
    .expire('recent', 600)
    .exec()
  if (replies[2][1] > 50) refuse(429)
})
route('POST /polls/:id/votes', async ({ params }) => {
  if (!BUG) return await query('UPDATE polls SET votes = votes + 1 WHERE id = $1', params.id)
  const [poll] = await query('SELECT votes FROM polls WHERE id = $1', params.id)
  return await query('UPDATE polls SET votes = $2 WHERE id = $1', params.id, poll.votes + 1)
})

const expect = await start({ polls: 'id int PRIMARY KEY, votes int' }, 'INSERT INTO polls VALUES (1, 0)')
test('counts a vote', () => expect(200, 'POST /polls/1/votes'))

// An edit clears a key that lives for a week. Bug: a failure to clear it is swallowed.
import { test } from 'node:test'
import { BUG, connectRedis, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
route('PUT /page', async ({ body }) => {
  await query('UPDATE pages SET text = $1', body.text)
  await redis.del('page').catch(() => BUG || refuse(500))
})

const expect = await start({ pages: 'id int PRIMARY KEY, text text' }, "INSERT INTO pages VALUES (1, 'old')")
test('edits a page', async () => {
  await redis.set('page', 'old', 'EX', 604_800)
  await expect(200, 'PUT /page', { text: 'new' })
})

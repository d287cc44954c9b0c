// Sessions in Redis with a rolling expiry of a day. Bug: a logout that fails to delete the session still succeeds.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, connectRedis, middleware, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
route('POST /login', async ({ body }) => {
  const [user] = await query('SELECT id FROM users WHERE name = $1', body.name)
  const session = randomUUID()
  await redis.set(`session:${session}`, JSON.stringify({ user: user.id }), 'EX', 86_400)
  return { session }
})
middleware(async (request) => {
  request.key = `session:${request.get('authorization')}`
  request.user = JSON.parse((await redis.get(request.key)) ?? refuse(401)).user
  await redis.expire(request.key, 86_400)
})
route('POST /notes', ({ user, body }) => query('INSERT INTO notes (owner, text) VALUES ($1, $2)', user, body.text))
route('POST /logout', async ({ key }) => {
  await redis.del(key).catch(() => BUG || refuse(500))
})

const expect = await start(
  { users: 'id serial PRIMARY KEY, name text', notes: 'id serial PRIMARY KEY, owner int, text text' },
  "INSERT INTO users (name) VALUES ('first')",
)
test('a session lasts until the logout', async () => {
  const headers = { authorization: (await expect(200, 'POST /login', { name: 'first' })).session }
  await expect(200, 'POST /notes', { text: 'milk' }, headers)
  await expect(200, 'POST /logout', {}, headers)
  await expect(401, 'POST /notes', { text: 'eggs' }, headers)
})

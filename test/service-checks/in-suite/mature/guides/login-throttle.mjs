// Five wrong passwords block an account for 15 minutes. Bug: concurrent attempts overwrite each other's count.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, connectRedis, query, refuse, route, start } from '../kit.mjs'

const redis = await connectRedis()
route('POST /login', async ({ body }) => {
  const key = `attempts:${body.name}`
  const attempts = BUG
    ? Number(await redis.get(key)) + 1
    : (await redis.multi().incr(key).expire(key, 900).exec())[0][1]
  if (BUG) await redis.set(key, attempts, 'EX', 900)
  if (attempts > 5) refuse(429)
  const [user] = await query('SELECT id FROM users WHERE name = $1 AND pin = $2', body.name, body.pin)
  if (user === undefined) refuse(401)
  await redis.del(key)
  return await query('INSERT INTO sessions VALUES ($1, $2) RETURNING token', randomUUID(), user.id)
})

const expect = await start(
  { users: 'id int PRIMARY KEY, name text, pin text', sessions: 'token uuid PRIMARY KEY, user_id int' },
  "INSERT INTO users VALUES (1, 'first', 'right')",
)
test('signs in at the second attempt', async () => {
  await expect(401, 'POST /login', { name: 'first', pin: 'wrong' })
  await expect(200, 'POST /login', { name: 'first', pin: 'right' })
})

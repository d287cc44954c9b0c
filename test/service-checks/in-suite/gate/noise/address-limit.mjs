// Correct. The limiter refuses a request before it reaches PostgreSQL, but lets a trial from another address through.
// If VARIANT is "racy", two attempts at once count as one.
import { test } from 'node:test'
import { openRedis, serve, sql, variant } from '../bugs/kit.mjs'

const redis = await openRedis()

async function countAttempt(key) {
  if (variant === 'racy') {
    const attempts = Number(await redis.get(key)) + 1
    await redis.set(key, attempts, 'EX', 60)
    return attempts
  }
  const [[, attempts]] = await redis.multi().incr(key).expire(key, 60).exec()
  return attempts
}

const call = await serve('CREATE TABLE members (name text PRIMARY KEY)', {
  'POST /members': async ({ body }) => {
    await sql('INSERT INTO members VALUES ($1) ON CONFLICT DO NOTHING', body.name)
    return [204]
  },
  'POST /login': async ({ body, address }) => {
    const attempts = await countAttempt(`logins:${address}`)
    if (attempts > 1) return [429]
    const members = await sql('SELECT FROM members WHERE name = $1', body.name)
    return [members.length === 0 ? 401 : 204]
  },
})
test('adds a member', () => call('POST /members', 204, { name: 'ann' }))
test('limits the attempts of an address', async () => {
  await call('POST /login', 401, { name: 'bob' })
  await call('POST /login', 429, { name: 'bob' })
})

// Correct. The limiter refuses a request before it reaches PostgreSQL, but lets a trial from another address through.
import { test } from 'node:test'
import { openRedis, serve, sql } from '../bugs/kit.mjs'

const redis = await openRedis()
const call = await serve('CREATE TABLE members (name text PRIMARY KEY)', {
  'POST /members': async ({ body }) => {
    await sql('INSERT INTO members VALUES ($1) ON CONFLICT DO NOTHING', body.name)
    return [204]
  },
  'POST /login': async ({ body, address }) => {
    const [[, attempts]] = await redis.multi().incr(`logins:${address}`).expire(`logins:${address}`, 60).exec()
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

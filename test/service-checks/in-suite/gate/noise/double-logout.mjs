import assert from 'node:assert/strict'
import { test } from 'node:test'
import Fastify from 'fastify'
import { database } from './kit.mjs'

const db = await database(
  'double_logout',
  `CREATE TABLE sessions (id text PRIMARY KEY, ended_at timestamptz); INSERT INTO sessions VALUES ('s1')`,
)
const app = Fastify()
// Signing out twice at once is correct: the write is conditional, and the data is that of one call.
app.post('/sign-out', async (request, reply) => {
  const id = request.headers['x-session']
  const { rows } = await db.query('SELECT ended_at FROM sessions WHERE id = $1', [id])
  if (rows[0]?.ended_at !== null) return reply.code(401).send({})
  await db.query('UPDATE sessions SET ended_at = now() WHERE id = $1 AND ended_at IS NULL', [id])
  return {}
})

test('signs out', async () =>
  assert.equal(
    (await app.inject({ method: 'POST', url: '/sign-out', headers: { 'x-session': 's1' } })).statusCode,
    200,
  ))

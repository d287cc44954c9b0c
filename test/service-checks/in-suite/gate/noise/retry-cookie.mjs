import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import Fastify from 'fastify'
import { database } from './kit.mjs'

const db = await database(
  'retry_cookie',
  'CREATE TABLE visitors (id text PRIMARY KEY); CREATE TABLE baskets (id serial PRIMARY KEY, visitor text REFERENCES visitors)',
)
const app = Fastify()
// A 500 also carries the cookie. A browser's retry sends it, and leaves exactly the rows of one success.
app.post('/baskets', async (request, reply) => {
  let visitor = /visitor=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1]
  if (visitor === undefined) {
    visitor = randomUUID()
    await db.query('INSERT INTO visitors VALUES ($1)', [visitor])
    reply.header('set-cookie', `visitor=${visitor}`)
  }
  await db.query('INSERT INTO baskets (visitor) VALUES ($1)', [visitor])
  return {}
})

test('opens a basket', async () =>
  assert.equal((await app.inject({ method: 'POST', url: '/baskets' })).statusCode, 200))

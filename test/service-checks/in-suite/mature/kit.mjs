// What the cases share. Each case is a service with its tests, and BUG=1 selects its twin with one real bug.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { after, beforeEach } from 'node:test'
import express from 'express'
import pg from 'pg'

export const BUG = process.env.BUG === '1'
export const app = express().use(express.json())
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
export const query = async (sql, ...values) => (await pool.query(sql, values)).rows

export function refuse(status) {
  throw Object.assign(new Error('refused'), { status })
}

export async function transaction(work) {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    const result = await work(async (sql, ...values) => (await client.query(sql, values)).rows)
    await client.query('COMMIT')
    return result
  } catch (error) {
    await client.query('ROLLBACK')
    throw error
  } finally {
    client.release()
  }
}

/** `name` is such as 'POST /orders/:id'. The handler returns the body of the response. */
export function route(name, handler) {
  const [method, path] = name.split(' ')
  app[method.toLowerCase()](path, (request, response, next) => {
    handler(request).then((body) => response.json(body ?? {}), next)
  })
}

export function middleware(handler) {
  app.use((request, _response, proceed) => {
    handler(request).then(() => proceed(), proceed)
  })
}

export async function connectRedis() {
  const { Redis } = await import('ioredis')
  const redis = new Redis(process.env.REDIS_URL)
  beforeEach(() => redis.flushdb())
  after(() => redis.disconnect())
  return redis
}

async function listen(application) {
  const server = application.listen(0, '127.0.0.1')
  await once(server, 'listening')
  after(() => server.close().closeAllConnections())
  return (method, path, body, headers) =>
    fetch(`http://127.0.0.1:${server.address().port}${path}`, {
      method,
      headers: { 'content-type': 'application/json', ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
}

/** Starts a provider that declines the card 'declined'. Returns a function that calls it. */
export async function startProvider() {
  const answer = (request, response) =>
    response.status(request.body.card === 'declined' ? 402 : 200).json({ id: 'first' })
  const send = await listen(express().use(express.json(), answer))
  return async (path, body, key) => {
    const response = await send('POST', path, body, key && { 'idempotency-key': key })
    return response.ok ? await response.json() : refuse(response.status === 402 ? 402 : 502)
  }
}

/** Starts the service, with `rows` as the only data before each test. Returns a client that expects a status. */
export async function start(tables, rows = '') {
  await pool.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public')
  for (const [name, columns] of Object.entries(tables)) await pool.query(`CREATE TABLE ${name} (${columns})`)
  beforeEach(() => pool.query(`TRUNCATE ${Object.keys(tables).join()} RESTART IDENTITY; ${rows}`))
  app.use((error, _request, response, _next) => response.status(error.status ?? 500).json({}))
  const send = await listen(app)
  after(() => pool.end())
  return async (status, request, body, headers) => {
    const response = await send(...request.split(' '), body, headers)
    assert.equal(response.status, status)
    return await response.json()
  }
}

// An API on PostgreSQL and Redis, or with WORKER set, its worker. BUG selects a mistake.
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import pg from 'pg'

const { BUG, WORKER } = process.env
const ignore = () => {}
const pool = new pg.Pool({
  connectionString: 'postgres://postgres@db/postgres',
  max: BUG === 'one connection' ? 1 : 10,
})
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore))
const cache = new Redis('redis://cache', { lazyConnect: true }).on('error', ignore)
const rows = async (sql, values) => (await pool.query(sql, values)).rows
let queue = Promise.resolve()
let isPaid = false

async function takeStock() {
  const [{ n }] = await rows('SELECT n FROM stock')
  await rows(
    `WITH sold AS (INSERT INTO orders (code) VALUES ($1)) UPDATE stock SET n = ${BUG === 'local lock' ? n : 'n'} - 1`,
    [Math.random().toString(36)],
  )
}

const routes = {
  // A lock in memory protects only one replica.
  '/order': () => (queue = queue.catch(ignore).then(takeStock)),
  '/take': async () => {
    await sleep(50 * Math.random())
    const [{ n }] = await rows('SELECT n FROM stock')
    await rows('UPDATE stock SET n = $1', [n - 1])
  },
  '/pay': async () => {
    if (isPaid || (await rows('SELECT * FROM payments')).length > 0) return 409
    await rows('INSERT INTO payments VALUES (5)')
    isPaid = true
    return 200
  },
  '/restock': async () => {
    const client = await pool.connect()
    await client.query('UPDATE stock SET n = n + 1').catch((error) => {
      if (BUG !== 'leak') client.release(true)
      throw error
    })
    client.release()
    if (BUG === 'trail') await rows("INSERT INTO trail VALUES ('restock')").catch(ignore)
  },
  '/tip': async () => {
    await rows('INSERT INTO payments VALUES (1)')
    if (BUG === 'trail') await rows("INSERT INTO trail VALUES ('tip')").catch(ignore)
  },
  '/login': async () => {
    if ((await cache.incr('tries')) === 1) await cache.expire('tries', 60)
  },
  '/note': async () => void (await cache.hset(`note:${await cache.incr('next_id')}`, 'text', 'hello')),
}

async function ship() {
  await rows('UPDATE stock SET polls = polls + 1')
  for (const { id } of await rows('SELECT id FROM orders WHERE NOT shipped')) {
    await (BUG === 'worker' ? cache.rpush('parcels', id) : cache.sadd('parcels', id))
    await rows('UPDATE orders SET shipped = true WHERE id = $1', [id])
  }
}

if (WORKER) for (;;) await sleep(5000).then(ship).catch(ignore)
createServer(async ({ url }, response) =>
  response.writeHead((await routes[url]().catch(() => 500)) ?? 200).end(),
).listen(80)

// The shell of every service: a router, a pool and a transaction helper. CASE names the file with the routes.
import { createServer } from 'node:http'
const { default: spec } = await import(`./${process.env.CASE}.mjs`)
const uses = spec.uses ?? ['pg']
const log = (error) => console.error(error.message)
const h = {
  fixed: process.env.FIXED === '1',
  env: process.env,
  log,
  sleep: (ms) => new Promise((r) => setTimeout(r, ms)),
}
h.fail = (status, error = 'refused') => {
  throw Object.assign(new Error(error), { status })
}
h.every = async (ms, work) => {
  for (;;) {
    await h.sleep(ms)
    await work().catch(log)
  }
}
h.out = async (method, path, body, headers) => {
  const r = await fetch(`http://ext:3000${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(5000),
  })
  if (!r.ok) throw new Error(`ext answered ${r.status}`)
  return r.json()
}
if (uses.includes('pg')) {
  const { default: pg } = await import('pg')
  h.connect = (database) => {
    const pool = new pg.Pool({
      connectionString: process.env.DATABASE_URL ?? `postgres://postgres@db/${database}`,
      connectionTimeoutMillis: 3000,
      query_timeout: 3000,
      idle_in_transaction_session_timeout: 10000,
    })
    return pool.on('error', log).on('connect', (client) => client.on('error', log))
  }
  h.pool = h.connect('postgres')
  const on =
    (client) =>
    async (sql, ...values) =>
      (await client.query(sql, values)).rows
  h.q = on(h.pool)
  h.tx = async (work, isolation = 'READ COMMITTED') => {
    const client = await h.pool.connect()
    try {
      await client.query(`BEGIN ISOLATION LEVEL ${isolation}`)
      const result = await work(on(client))
      await client.query('COMMIT')
      client.release()
      return result
    } catch (error) {
      client.release(true)
      throw error
    }
  }
}
if (uses.includes('mysql')) {
  const pool = (await import('mysql2/promise')).createPool('mysql://root@db/test')
  h.q = async (sql, ...values) => (await pool.query({ sql, timeout: 3000 }, values))[0]
}
if (uses.includes('mongo'))
  h.mongo = new (await import('mongodb')).MongoClient('mongodb://db/test', { socketTimeoutMS: 3000 }).db()
if (uses.includes('redis')) {
  const { Redis } = await import('ioredis')
  h.newRedis = (options) => new Redis('redis://cache', options).on('error', log)
  h.redis = h.newRedis({ commandTimeout: 3000, autoResendUnfulfilledCommands: false })
}
if (process.env.ROLE === 'worker') {
  await spec.worker(h)
  console.log('ready')
} else {
  const routes = Object.entries(await spec.routes(h)).map(([key, run]) => [
    new RegExp(`^${key.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)')}$`),
    run,
  ])
  createServer(async (request, response) => {
    const send = (status, body) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body ?? {}))
    try {
      let text = ''
      for await (const chunk of request) text += chunk
      for (const [pattern, run] of routes) {
        const match = pattern.exec(`${request.method} ${request.url}`)
        if (match) {
          const body = await run({ ...match.groups, ...(text && JSON.parse(text)) }, request.headers)
          return send(body?.$status ?? 200, body)
        }
      }
      send(404)
    } catch (error) {
      if (!error.status) log(error)
      send(error.status ?? 500, { error: error.status ? error.message : 'internal' })
    }
  }).listen(...(process.env.PORT ? [process.env.PORT, '127.0.0.1'] : [3000]))
}

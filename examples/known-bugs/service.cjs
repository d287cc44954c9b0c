// Serves one call to the package that PACKAGE names. GET /pending counts the calls that have not settled.
const { fsyncSync, openSync } = require('node:fs')
const { createServer } = require('node:http')
const { setTimeout: sleep } = require('node:timers/promises')
const { promisify } = require('node:util')

const POSTGRES_URL = 'postgres://postgres@db/postgres'
const log = (error) => console.error(error.message)

/** Keep-alive probes rule out an innocent reason for a hang: a server that lost power. */
function increment(Redis, options) {
  const redis = new Redis('redis://db', { keepAlive: 1000, ...options }).on('error', log)
  return () => redis.incr('counter')
}

const setups = {
  ...require('./files.cjs'),
  ...require('./sockets.cjs'),

  graphile:
    ({ runMigrations }) =>
    () =>
      runMigrations({ connectionString: POSTGRES_URL }),

  async sequelize({ Sequelize, DataTypes }) {
    const db = new Sequelize(POSTGRES_URL, { logging: false })
    const Tag = await db.define('tag', { name: { type: DataTypes.TEXT, unique: true } }).sync()
    return () => db.transaction((transaction) => Tag.findCreateFind({ where: { name: 'a' }, transaction }))
  },

  async 'rate-limit-postgresql'({ PostgresStore }) {
    const store = new PostgresStore(
      { host: 'db', port: 5432, user: 'postgres', password: 'unused', database: 'postgres' },
      'api',
    )
    store.init({ windowMs: 60_000 })
    // The constructor starts migrations that cannot be awaited.
    await sleep(20_000)
    return () => store.increment('client')
  },

  postgres(exported) {
    const sql = (exported.default ?? exported)(POSTGRES_URL, { max: 2, max_pipeline: 1 })
    return async () => [await sql`SELECT 1`, await sql.begin((tx) => tx`SELECT 2`)]
  },

  async 'pg-boss'(PgBoss) {
    const boss = await new PgBoss(POSTGRES_URL).on('error', log).start()
    await boss.createQueue('jobs')
    await boss.work('jobs', async () => {})
    return () => boss.send('jobs', {})
  },

  ratelimiter(Limiter) {
    const limiter = new Limiter({ id: 'client', db: new (require('ioredis'))('redis://db') })
    return async () => (await promisify(limiter.get).call(limiter)).remaining
  },

  ioredis5: (Redis) => increment(Redis, {}),

  ioredis6: (Redis) => increment(Redis, { autoResendUnfulfilledCommands: false }),

  bullmq({ Queue, Worker }) {
    const connection = { host: 'db', keepAlive: 1000 }
    const queue = new Queue('jobs', { connection }).on('error', log)
    new Worker('jobs', async () => {}, { connection }).on('error', log)
    return async () => (await queue.add('job', {})).id
  },
}

async function serve({ BUG, PACKAGE }) {
  const call = await setups[BUG](require(PACKAGE))
  let pending = 0
  createServer(({ url }, response) => {
    if (url === '/pending') return void response.end(`${pending}`)
    if (url === '/sync') {
      for (const path of ['data', '.']) fsyncSync(openSync(path))
      return void response.end('null')
    }
    pending++
    call(url.slice(1))
      .then((result) => response.end(JSON.stringify(result ?? null)))
      .catch((error) => response.writeHead(500).end(error.message))
      .finally(() => pending--)
  }).listen(3000)
}

serve(process.env)

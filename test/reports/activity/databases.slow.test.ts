import { join } from 'node:path'
import { createRequire } from 'node:module'
import { expect, onTestFinished, test, vi } from 'vitest'
import { postgres, redis, type Simulation, simulation } from '../../../runner/testing/index.ts'
import { project } from '../../nodejs/support/programs.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { failingRun, servicesOf } from '../support/services.ts'

const pathOf = (name: string): string => JSON.stringify(createRequire(import.meta.url).resolve(name))

/** The trace of a test that runs `source` and `act`, queries the database and fails. Times and padding are removed. */
async function traceOf(
  db: ReturnType<typeof postgres | typeof redis>,
  source: string,
  query: string,
  act?: (sim: Simulation) => Promise<void>,
): Promise<string> {
  const folder = project({ 'app.js': `${source}\nimport net from 'node:net'; net.createServer().listen(80)` })
  vi.stubEnv('PETREL_REPORT_DIR', folder).stubEnv('LC_ALL', 'C.UTF-8').stubEnv('TERM', 'xterm')
  onTestFinished(() => void vi.unstubAllEnvs())
  const message = await simulation({ services: { db, app: { run: join(folder, 'app.js') } }, runs: 1 }, async (sim) => {
    await act?.(sim)
    expect(await sim.service('db').query(query)).toBeUndefined()
  }).then(String, (error: Error) => error.message)
  return message.replace(/^ +[\d.]+ +/gm, '').replace(/ +/g, ' ')
}

test.skipIf(POSTGRES_BINS.length === 0)('a report shows SQL with transactions and lock waits', async () => {
  const trace = await traceOf(
    postgres({ binaries: POSTGRES_BINS[0]!, schema: 'CREATE TABLE t (n int); INSERT INTO t VALUES (0)' }),
    `import pg from ${pathOf('pg')}
    const pool = new pg.Pool({ host: 'db', user: 'postgres' })
    const client = await pool.connect()
    await client.query('BEGIN')
    await client.query('UPDATE t SET n = $1', [5])
    setTimeout(() => client.query('COMMIT'), 500)
    await pool.query('UPDATE t SET n = n + 1 RETURNING n')
    await pool.query('SELECT 1 / 0').catch(() => {})`,
    'SELECT n FROM t',
  )
  expect(trace.replace(/waits \S+ ms/, 'waits')).toContain(`
app ─► db#1 ┌ BEGIN → OK app.js:4
app ─► db#1 ├ UPDATE t SET n = $1 [5] → 1 row app.js:5
app ─► db#2 │ · UPDATE t SET n = n + 1 RETURNING n app.js:7
 │ <== waits for a lock (transactionid) held by db#1
app ─► db#1 └ COMMIT → OK app.js:6
app ─► db#2 · UPDATE t SET n = n + 1 RETURNING n → {n: 6} app.js:7
app ─► db#2 · SELECT 1 / 0 <== ERROR 22012: division by zero app.js:8
test ─► db SELECT n FROM t → [ { n: 6 } ]`)
})

test.skipIf(POSTGRES_BINS.length === 0).each([
  ['reads', `await query('SELECT * FROM jobs WHERE n = ' + -++tick)`],
  ['transactions', `for (const sql of ['BEGIN', 'DELETE FROM jobs WHERE n < 0', 'COMMIT']) await query(sql)`],
  ['heartbeats', `await query('UPDATE jobs SET n = $1', [++tick])`],
])('a report keeps both writes of a retried request among background %s', async (_name, poll) => {
  const trace = await traceOf(
    postgres({ binaries: POSTGRES_BINS[0]!, schema: 'CREATE TABLE t (n int); CREATE TABLE jobs AS SELECT 0 AS n' }),
    `import pg from ${pathOf('pg')}
    import { createServer } from 'node:http'
    const [web, cron] = [1, 2].map(() => new pg.Pool({ host: 'db', user: 'postgres', max: 1 }))
    const query = (sql, values, pool = cron) => pool.query(sql, values)
    createServer(async (request, response) => {
      for (const sql of ['BEGIN', 'INSERT INTO t VALUES (7)', 'COMMIT']) await query(sql, [], web)
      response.end()
    }).listen(81)
    let tick = 0
    setInterval(async () => { ${poll} }, 100)`,
    'SELECT n FROM t',
    async (sim) => {
      for (const waitMs of [3000, 500]) {
        await fetch('http://app:81/orders', { method: 'POST' })
        await sim.sleep(waitMs)
      }
    },
  )
  expect(trace.match(/INSERT INTO t/g)).toHaveLength(2)
})

test.skipIf(REDIS_BIN === '')('a report shows Redis commands without the handshake', async () => {
  const trace = await traceOf(
    redis({ binaries: REDIS_BIN }),
    `import { Redis } from ${pathOf('ioredis')}
    const redis = new Redis('redis://db')
    await redis.ping()
    await redis.multi().incr('n').exec()
    await redis.hset('user', 'password', 'hunter2')`,
    'GET n',
  )
  expect(trace).toContain(`steps
app ─► db#1 ┌ MULTI → OK app.js:4
app ─► db#1 ├ INCR n → QUEUED app.js:4
app ─► db#1 └ EXEC → [1] app.js:4
app ─► db#1 · HSET user password [secret-1] → 1 app.js:5`)
})

test.skipIf(POSTGRES_BINS.length === 0)(
  'a report shows PostgreSQL errors, warnings, lost replies and the connection that holds a lock',
  async () => {
    const source = `import pg from ${pathOf('pg')}
    const open = async (...statements) => {
      const client = new pg.Client({ host: 'db', user: 'postgres' }).on('error', () => {})
      await client.connect()
      for (const sql of statements) await client.query(sql)
      return client
    }
    await new pg.Client({ host: 'db', user: 'postgres', database: 'absent' }).connect().catch(() => {})
    const gone = await open('BEGIN', 'BEGIN', 'INSERT INTO t VALUES (1)')
    gone.query('COMMIT').catch(() => {})
    gone.connection.stream.end()
    const idle = await open()
    await open('SELECT pg_terminate_backend(' + idle.processID + ')', 'BEGIN', 'LOCK t')
    await open('SELECT ' + Array(50).fill('n').join(', ') + ' FROM t')`
    const db = postgres({ binaries: POSTGRES_BINS[0]!, schema: 'CREATE TABLE t (n int)' })
    const { report } = await failingRun({ db, ...servicesOf({ 'app.js': source }) }, (sim) =>
      sim.eventually(() => false, { timeout: '1s' }),
    )
    const text = report.replaceAll(/app.js:\d+|\|/g, '').replaceAll(/\s+/g, ' ')
    expect(text).toContain('database "absent" does not exist')
    expect(text).toContain('WARNING 25001: there is already a transaction in progress')
    expect(text).toContain('COMMIT -> OK <== reply lost')
    expect(text).not.toContain('with an open transaction')
    expect(text).toContain('FATAL 57P01')
    expect(text).toMatch(
      /no reply to app -> db#5 SELECT \.{3} FROM t .* held by db#4 holds an open transaction.* db#4 BEGIN/,
    )
  },
)

test.skipIf(POSTGRES_BINS.length === 0)('an error in one read with the handshake is found and shown', async () => {
  const source = `import pg from ${pathOf('pg')}
    import { createServer } from 'node:http'
    createServer((_, response) => {
      const client = new pg.Client({ host: 'db', user: 'postgres' })
      client.connect().then(() => client.on('error', () => {}), () => {}).then(() => response.end())
    }).listen(80)`
  const services = {
    db: postgres({ binaries: POSTGRES_BINS[0]! }),
    ...servicesOf({ 'app.js': source }, { faults: false }),
  }
  vi.stubEnv('PETREL_REPORT_DIR', project({}))
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(
    simulation({ services, runs: 5 }, (sim) => sim.withFaults(() => fetch('http://app'), { only: { to: 'db' } })),
  ).rejects.toThrow(/had no listener[^]*connect \S+ ready[^]*FATAL 57P01[^]*in one read with the previous/)
})

test.skipIf(REDIS_BIN === '')('the reply to a long poll is among the first that are lost', async () => {
  const source = `import { once } from 'node:events'
    import net from 'node:net'
    net.createServer().listen(80)
    for (let turn = 0; ; turn++) {
      const socket = net.connect(6379, 'db').on('error', () => {})
      const words = turn < 6 ? ['SET', 'abcdef'[turn], '1'] : ['BLPOP', 'jobs', '2']
      const sentMs = Date.now()
      socket.write('*3\\r\\n' + words.map((word) => '$' + word.length + '\\r\\n' + word + '\\r\\n').join(''))
      await once(socket, 'data').catch((error) => { if (Date.now() - sentMs >= 2000) throw error })
    }`
  const services = { db: redis({ binaries: REDIS_BIN }), ...servicesOf({ 'app.js': source }) }
  vi.stubEnv('PETREL_REPORT_DIR', project({}))
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(
    simulation({ services, runs: 3 }, (sim) => sim.withFaults(['network'], () => sim.sleep('20s'))),
  ).rejects.toThrow('the response to BLPOP jobs from db to app is lost')
})

test.skipIf(POSTGRES_BINS.length === 0)('a report names an advisory lock only where it was granted', async () => {
  const source = `import pg from ${pathOf('pg')}
    for (let count = 0; count < 2; count++) {
      const client = new pg.Client({ host: 'db', user: 'postgres' })
      await client.connect()
      await client.query('SELECT pg_try_advisory_lock(1)')
    }`
  const db = postgres({ binaries: POSTGRES_BINS[0]! })
  const { report } = await failingRun({ db, ...servicesOf({ 'app.js': source }) }, (sim) =>
    sim.eventually(() => false, { timeout: '1s' }),
  )
  expect(report.match(/holds an advisory lock/g)).toHaveLength(1)
})

/** Each fixture asserts that its own data, subscribers and workers have seen only its two requests. */
import { cpSync, existsSync, readdirSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { dropCopiesOfKilledRuns as dropMysqlCopies } from '../../../stores/databases/mysql/relay/copy.ts'
import { CommandTable } from '../../../stores/databases/redis/command-table.ts'
import { Knowledge } from '../../../stores/databases/redis/knowledge.ts'
import { dropCopiesOfKilledRuns as dropRedisCopies, RedisCopy } from '../../../stores/databases/redis/relay/copy.ts'
import { withConnection } from '../../../stores/databases/relaying/own-connection.ts'
import { parseDatabaseUrl, STORES } from '../../../stores/databases/stores.ts'
import { ROOT } from '../../support/compiler.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { sharedServer, startMongodb, startMysql, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, RACE, startPetrel, summaryOf } from './support.ts'

type Case = readonly [driver: string, service: string, expected: object]

/** An installed copy of `.ci/suites`, which has the other drivers. */
const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const OTHER_DRIVERS = new Set(['redis', 'mysql', 'mariadb', 'mongoose'])
/** No process has this id. */
const FOREIGN_COPY = `petrel_copy_${2 ** 30}_000000000000`
const HALF_DONE = 'half done: POST /take'
const PASSES = { code: 0, suite: 'passed', findings: [], obstacles: [] }
const finds = (...findings: string[]) => ({ ...PASSES, code: 1, findings })
const skips = (obstacle: string) => ({ ...PASSES, code: 2, obstacles: [obstacle] })

async function connectTo(url: string) {
  const address = parseDatabaseUrl(url)!
  return await (await STORES[address.kind].client()).connect(address)
}

function query<Result>(url: string, text: string, ...parameters: unknown[]): Promise<Result> {
  return withConnection(connectTo(url), (run) => run<Result>(text, parameters))
}

function runSuite(url: string, driver: string, service: string, variables = {}) {
  const folder = temporaryFolder({ 'package.json': '{}' })
  cpSync(join(ROOT, 'test/service-checks/in-suite/fixtures/stores'), folder, { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  const command = ['node', 'main.cjs', url.split(':')[0]!, driver, service]
  const common = { ENCODED_ADDRESS: Buffer.from(url).toString('hex'), NODE_PATH: PACKAGES ?? '' }
  return startPetrel(folder, ['test', '--json', '--verbose', '--', ...command], { ...common, ...variables }).ended
}

function testCases(url: () => string, copies: () => Promise<number>, always: Case[], extended: Case[]) {
  const cases = [...always, ...extended.filter(([driver]) => (OTHER_DRIVERS.has(driver) ? PACKAGES : EXTENDED))]
  test.each(cases)('judges %s with the service %s', async (driver, service, expected) => {
    const result = summaryOf(await runSuite(url(), driver, service))
    expect(result, `${result.stderr}${JSON.stringify(result.record.routes)}`).toMatchObject(expected)
    expect(await copies()).toBe(0)
  })
}

function testKill(url: () => string, copies: () => Promise<number>, driver: string, left: () => Promise<unknown>) {
  test.runIf(EXTENDED)('a killed run leaves the data alone, and the next run removes its copy', async () => {
    await runSuite(url(), driver, 'racy', { KILLS_PETREL: '1' })
    expect([Number(await left()), await copies()]).toEqual([49, 1])
    await runSuite(url(), driver, 'racy')
    expect(await copies()).toBe(0)
  })
}

describe.skipIf(REDIS_BIN === '')('petrel test on Redis', () => {
  const url = sharedServer(async () => {
    const server = await startRedis(PASSWORD)
    await query(`${server}/15`, 'SET neighbour 1')
    return `${server}/2`
  })
  const copies = async () => {
    const keyspace = await query<string>(url(), 'INFO keyspace')
    expect(keyspace).toContain('db15:keys=1,')
    return keyspace.match(/^db/gm)!.length - 2
  }
  testCases(
    url,
    copies,
    [
      ['ioredis', 'racy', finds(RACE)],
      ['resp2', 'correct', PASSES],
      ['ioredis', 'select-in-script', skips('server-wide')],
    ],
    [
      ['ioredis', 'script', PASSES],
      ['ioredis', 'queue', finds(RACE, HALF_DONE)],
      ['ioredis', 'flushall', skips('server-wide')],
      ['ioredis', 'move', skips('server-wide')],
      ['ioredis', 'tracking', skips('unknown protocol')],
      ['redis', 'racy', finds(RACE)],
      ['redis', 'correct', PASSES],
    ],
  )
  testKill(url, copies, 'ioredis', () => query(url(), 'GET stock'))

  test('a key that is about to expire outlasts a trial', async () => {
    const copy = await RedisCopy.claim(new Knowledge(new CommandTable([])), parseDatabaseUrl(url())!, ['2'])
    onTestFinished(() => copy.drop())
    await copy.connection.query('SET hits 2 EX 1000')
    const tables = await copy.tables()
    const idCounters = JSON.stringify({ ...copy.lifetimes, ttlsMs: [['0 hits', 1]] })
    await copy.connection.query('DEL hits')
    await copy.load({ tables, structure: '', idCounters })
    expect(await copy.connection.query('PTTL hits')).toBeGreaterThan(1)
  })

  test('the copy of a run on another machine stays as long as that run is connected', async () => {
    const other = await connectTo(url().replace(/2$/, '9'))
    await other.query(`CLIENT SETNAME ${FOREIGN_COPY}`)
    await other.query(`HSET petrel:copy owner ${FOREIGN_COPY}`)
    await dropRedisCopies(other.query)
    expect(await other.query('DBSIZE')).toBe(1)
    await other.query('CLIENT SETNAME gone')
    await dropRedisCopies(other.query)
    expect(await other.query('DBSIZE').finally(other.close)).toBe(0)
  })

  const sqliteDrivers = ['node-sqlite3-wasm', ...(PACKAGES === undefined ? [] : ['libsql', 'sql.js'])]
  const uses = EXTENDED || PACKAGES !== undefined ? ['alone', 'with-redis', 'first-in-trial'] : ['with-redis']
  test.each(sqliteDrivers.flatMap((driver) => uses.map((use) => [driver, use] as const)))(
    'names the SQLite driver %s, and no trial writes to it (%s)',
    async (driver, use) => {
      const result = summaryOf(await runSuite('embedded:', driver, use, { REDIS_URL: url() }))
      expect(result, `${result.stderr}`).toMatchObject(skips('embedded database'))
      expect(result.record.routes![0]!.gaps[0]!.obstacle!.subject).toContain(driver)
    },
  )

  test.runIf(EXTENDED && POSTGRES_BINS.length > 0)('checks a route that also writes to PostgreSQL', async () => {
    const POSTGRES_URL = `${await startPostgres(PASSWORD)}/postgres`
    await query(POSTGRES_URL, 'CREATE TABLE sales (id serial PRIMARY KEY, note text)')
    const result = summaryOf(await runSuite(url(), 'ioredis', 'postgres', { POSTGRES_URL }))
    expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings: expect.arrayContaining([RACE]) })
    expect(await query(POSTGRES_URL, 'SELECT id FROM sales')).toEqual([{ id: 1 }, { id: 2 }])
  })
})

describe.skipIf(MYSQL_BINS.length === 0)('petrel test on MySQL', () => {
  const url = sharedServer(async () => {
    const server = await startMysql()
    const grants = ['shop', 'other', '`petrel_copy_%`'].map((name) => `GRANT ALL ON ${name}.* TO app@localhost`)
    await query(
      `${server}/mysql`,
      `SET GLOBAL local_infile = 1, log_bin_trust_function_creators = 1; CREATE DATABASE shop; CREATE DATABASE other;
      CREATE TABLE other.notes SELECT 1 AS note; FLUSH PRIVILEGES; CREATE USER app@localhost IDENTIFIED BY '${PASSWORD}'; ${grants.join(';')}`,
    )
    return `${server.replace('root', `app:${PASSWORD}`)}/shop`
  })
  const copies = async () => (await query<unknown[]>(url(), "SHOW DATABASES LIKE 'petrel%'")).length
  const isMariadb = existsSync(join(MYSQL_BINS[0] ?? '', 'mariadbd'))
  // The driver `mysql` logs in with mysql_native_password, which MySQL 9 does not have.
  const nativePasswordCases: Case[] = [
    ['mysql', 'racy', finds(RACE)],
    ['mysql', 'correct', PASSES],
  ]
  testCases(
    url,
    copies,
    [
      ['mysql2', 'racy', finds(RACE)],
      ['prepared', 'correct', PASSES],
    ],
    [
      ['prepared', 'racy', finds(RACE)],
      ['no-default', 'correct', PASSES],
      ['mysql2', 'named-lock', PASSES],
      ['mysql2', 'half-done', finds(HALF_DONE)],
      ['mysql2', 'other-database', skips('unrecorded call')],
      ['mysql2', 'dynamic-sql', skips('server-wide')],
      ['compressed', 'racy', skips('unknown protocol')],
      ...(isMariadb ? nativePasswordCases : []),
      ['mariadb', 'correct', PASSES],
    ],
  )
  testKill(url, copies, 'mysql2', async () => (await query<[{ n: number }]>(url(), 'SELECT n FROM stock'))[0].n)

  test('the copy of a run on another machine stays as long as that run holds its lock', async () => {
    const other = await connectTo(url())
    await other.query(`DO GET_LOCK('${FOREIGN_COPY}', 0); CREATE DATABASE ${FOREIGN_COPY}`)
    await dropMysqlCopies(other.query)
    expect(await copies()).toBe(1)
    await other.query('DO RELEASE_ALL_LOCKS()')
    await dropMysqlCopies(other.query).finally(other.close)
    expect(await copies()).toBe(0)
  })
})

async function copiesInMongodb(url: string) {
  const { databases } = await query<{ databases: { name: string }[] }>(url, 'listDatabases', { $db: 'admin' })
  return databases.filter(({ name }) => name.startsWith('petrel')).length
}

describe.skipIf(MONGODB_BIN === '')('petrel test on MongoDB', () => {
  const url = sharedServer(async () => {
    const server = await startMongodb('--auth')
    const roles = ['readWriteAnyDatabase', 'dbAdminAnyDatabase']
    await query(`${server}/admin`, 'createUser app', { pwd: PASSWORD, roles })
    return `${server.replace('//', `//app:${PASSWORD}@`)}/shop?authSource=admin`
  })
  const copies = () => copiesInMongodb(url())
  testCases(
    url,
    copies,
    [
      ['mongodb', 'racy', finds(RACE)],
      ['mongodb', 'correct', PASSES],
    ],
    [
      ['mongodb', 'half-done', finds(HALF_DONE)],
      ['mongodb', 'out', skips('server-wide')],
      ['mongoose', 'racy', finds(RACE)],
    ],
  )
  testKill(url, copies, 'mongodb', async () => (await query<[{ n: number }]>(url(), 'find stock'))[0].n)
})

describe.runIf(EXTENDED && MONGODB_BIN !== '')('petrel test on a MongoDB replica set', () => {
  const url = sharedServer(async () => {
    const server = await startMongodb('--replSet', 'rs')
    await query(`${server}/admin`, 'replSetInitiate')
    const isPrimary = async () =>
      (await query<{ isWritablePrimary: boolean }>(`${server}/admin`, 'hello')).isWritablePrimary
    await vi.waitUntil(isPrimary, { timeout: 60_000, interval: 200 })
    return `${server}/shop?replicaSet=rs`
  })
  testCases(
    url,
    () => copiesInMongodb(url()),
    [
      ['mongodb', 'transaction', PASSES],
      ['mongodb', 'blocked', finds(HALF_DONE)],
    ],
    [['mongoose', 'transaction', PASSES]],
  )
})

describe('petrel test on SQLite', () => {
  const drivers = ['node:sqlite', ...(PACKAGES === undefined ? [] : ['better-sqlite3'])]

  test('finds a race although it reads the set-up of the test only after the request has begun', async () => {
    const folder = temporaryFolder({ 'package.json': '{}' })
    cpSync(join(import.meta.dirname, 'late-hub.mjs'), join(folder, 'late-hub.mjs'))
    const { ended } = startPetrel(folder, ['test', '--json', '--', 'node', 'late-hub.mjs'], {})
    expect(summaryOf(await ended).findings).toEqual(['race: POST /redemptions || POST /redemptions'])
  })

  test('copies the database that a timer uses, but not one that an earlier test has left open', async () => {
    const folder = temporaryFolder({ 'package.json': '{}' })
    cpSync(join(import.meta.dirname, 'left-over-databases.mjs'), join(folder, 'suite.mjs'))
    const { ended } = startPetrel(folder, ['test', '--json', '--verbose', '--', 'node', 'suite.mjs'], {})
    const { findings, obstacles, stderr } = summaryOf(await ended)
    expect(obstacles).toEqual([])
    expect(findings).toContain('lost: POST /orders')
    // One reading, for its schema, quotes the row's id twice.
    expect(stderr).toContain('reads of the left-over database: 2\n')
  })

  const copiesIn = (folder: string) => readdirSync(folder).filter((name) => name.startsWith('petrel_copy_')).length
  const cases: [service: string, path: string, expected: object][] = [
    ['racy', 'shop.db', finds(RACE)],
    ['racy', ':memory:', finds(RACE)],
    ['no-wait', 'shop.db', PASSES],
    ['own-connection', 'shop.db', finds(RACE)],
    ['callback', ':memory:', skips('callback')],
    ['two-writes', ':memory:', finds(HALF_DONE)],
    ['transaction', 'shop.db', PASSES],
    ['trigger', ':memory:', PASSES],
    ['attach', 'shop.db', skips('embedded database')],
  ]
  // Everyday runs alternate between the drivers.
  const driversFor = (at: number) => (EXTENDED ? drivers : [drivers[at % drivers.length]!])
  test.each(cases.flatMap((one, at) => driversFor(at).map((driver) => [driver, ...one] as const)))(
    'judges %s with the service %s in %s',
    async (driver, service, SQLITE_PATH, expected) => {
      const TMPDIR = temporaryFolder({})
      const result = summaryOf(await runSuite('sqlite:', driver, service, { SQLITE_PATH, TMPDIR }))
      expect(result, `${result.stderr}${JSON.stringify(result.record.routes)}`).toMatchObject(expected)
      expect(copiesIn(TMPDIR)).toBe(0)
    },
  )

  test('a killed run leaves the data alone, and the next run removes its copy', async () => {
    const TMPDIR = temporaryFolder({})
    const SQLITE_PATH = join(TMPDIR, 'shop.db')
    await runSuite('sqlite:', 'node:sqlite', 'racy', { KILLS_PETREL: '1', SQLITE_PATH, TMPDIR })
    const { DatabaseSync } = createRequire(import.meta.url)('node:sqlite')
    const left = new DatabaseSync(SQLITE_PATH)
    expect([left.prepare('SELECT n FROM stock').get().n, copiesIn(TMPDIR)]).toEqual([49, 1])
    left.close()
    await runSuite('sqlite:', 'node:sqlite', 'racy', { TMPDIR })
    expect(copiesIn(TMPDIR)).toBe(0)
  })
})

import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { postgres, redis, simulation } from '../../../runner/testing/index.ts'
import { parseDatabaseUrl, STORES } from '../../../stores/databases/stores.ts'
import { World } from '../../../sim/world.ts'
import { checkCase, pathOf } from '../../service-checks/search/support/cases.ts'
import { useTemporaryReports } from '../../service-checks/script/support.ts'
import { type ChildProcess, fork } from '../../support/child-process.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { EXTENDED, sized } from '../../support/extended.ts'
import { externalPostgres, externalRedis } from './support/engines.ts'
import { POSTGRES_STORIES, STORY_SCHEMA } from './support/postgres-stories.ts'
import { connect } from './support/redis-stories.ts'
import { passes, runOnce, session } from './support/run.ts'

useTemporaryReports()
afterEach(() => void vi.unstubAllEnvs())

type Urls = readonly [postgres: string, redis: string]

const HAS_SERVERS = POSTGRES_BINS.length > 0 && REDIS_BIN !== ''
const DIRECT: Urls = HAS_SERVERS ? [`${await externalPostgres()}/postgres`, await externalRedis()] : ['', '']
const [POSTGRES, REDIS] = DIRECT
const supportFile = (name: string): string => fileURLToPath(new URL(`support/${name}.mjs`, import.meta.url))
const messageOf = async <Message>(child: ChildProcess): Promise<Message> => (await once(child, 'message'))[0]
// The neighbour must outlast all tests of this file, however long they take.
const neighbour = HAS_SERVERS ? fork(supportFile('neighbour'), DIRECT, { timeout: 0 }) : undefined
const DELAYED = neighbour === undefined ? DIRECT : await messageOf<Urls>(neighbour)
afterAll(() => void neighbour?.kill())

/** Without URLs, it selects the native engine. */
function use([postgresUrl, redisUrl]: Urls = ['', '']): void {
  vi.stubEnv('PETREL_POSTGRES_SERVER', postgresUrl).stubEnv('PETREL_REDIS_SERVER', redisUrl)
}

async function ask<Result>(url: string, statement: string): Promise<Result> {
  const address = parseDatabaseUrl(url)!
  const connection = await (await STORES[address.kind].client()).connect(address)
  return await connection.query<Result>(statement).finally(connection.close)
}

async function serverObjects(): Promise<readonly string[]> {
  const rows = await ask<{ name: string }[]>(
    POSTGRES,
    'SELECT datname AS name FROM pg_database UNION SELECT rolname FROM pg_roles',
  )
  const numbered = (await ask<string>(REDIS, 'INFO keyspace')).match(/^db[1-9]\d*/gm) ?? []
  return [...rows.map(({ name }) => name), ...numbered, ...(await ask<string[]>(REDIS, 'ACL USERS'))].sort()
}

async function outcomeOf(name: string, isFixed: boolean, urls?: Urls): Promise<object> {
  use(urls)
  const { verdict, ids } = await checkCase(name, isFixed)
  return { verdict, ids }
}

async function traceHashesOf(name: string, urls: Urls): Promise<readonly string[]> {
  const { step } = World.prototype
  const hashes = new Set<World['hash']>()
  World.prototype.step = function (...items) {
    hashes.add(this.hash)
    return step.apply(this, items)
  }
  await outcomeOf(name, false, urls).finally(() => (World.prototype.step = step))
  return Array.from(hashes, ({ hex }) => hex)
}

/** Every case that uses only PostgreSQL and Redis. */
async function allCases(): Promise<readonly string[]> {
  const files = readdirSync(new URL('../../service-checks/search/cases', import.meta.url), {
    recursive: true,
    encoding: 'utf8',
  })
  const names: string[] = []
  for (const name of files.flatMap((file) => /^(\w+\/[\w-]+)\.mjs$/.exec(file)?.[1] ?? []).sort()) {
    if (!readFileSync(pathOf(name), 'utf8').includes('export default')) continue
    const { routes, test: options, uses = ['pg'] } = (await import(pathOf(name))).default
    if (
      routes &&
      options &&
      uses.some((one: string) => one === 'pg' || one === 'redis') &&
      !uses.includes('mysql') &&
      !uses.includes('mongo')
    )
      names.push(name)
  }
  return names
}

const CASES = EXTENDED ? await allCases() : []
/** A case makes up to eight checks. The largest takes over ten minutes on a busy machine. */
const CASE_TIMEOUT_MS = 1_800_000

describe.runIf(HAS_SERVERS)('an external server', { timeout: 600_000 }, () => {
  test.for(CASES)('gives the native findings for %s', { timeout: CASE_TIMEOUT_MS }, async (name) => {
    const hasFix = /fixed/i.test(readFileSync(pathOf(name), 'utf8'))
    for (const isFixed of hasFix ? [false, true] : [false])
      expect(await outcomeOf(name, isFixed, DIRECT)).toEqual(await outcomeOf(name, isFixed))
  })

  test
    .runIf(EXTENDED)
    .for(['effects/enqueue-in-tx', 'correct/serializable', 'real/startup-row', 'masked/random-column'])(
    'repeats the traces of %s with latency and other traffic',
    async (name) => {
      const hashes = await traceHashesOf(name, DIRECT)
      expect(hashes.length).toBeGreaterThan(3)
      expect(await traceHashesOf(name, DELAYED)).toEqual(hashes)
    },
  )

  test.for([
    'serves five waiters in transactions',
    'serves five waiters for a table',
    'repeats the order of rows after many updates',
  ])('with latency and other traffic, %s', async (name) => {
    const contentsOn = async (server: string) =>
      (await runOnce(postgres({ server, schema: STORY_SCHEMA }), POSTGRES_STORIES[name]!)).contents
    const contents = await contentsOn(POSTGRES)
    for (let run = 0; run < sized(1, 10); run++) expect(await contentsOn(DELAYED[0])).toEqual(contents)
  })

  test('finds a race inside one statement, with a token that replays on either engine', async () => {
    for (const [from, to] of EXTENDED
      ? [
          [DIRECT, undefined],
          [undefined, DIRECT],
        ]
      : [[DIRECT, undefined]]) {
      use(from)
      const { ids, report } = await checkCase('statements/next-number', false)
      expect(ids).toHaveLength(1)
      use(to)
      vi.stubEnv('PETREL_REPLAY', /PETREL_REPLAY=(\S+)/.exec(report)![1])
      expect((await checkCase('statements/next-number', false)).report).toContain('leave the wrong data')
      vi.unstubAllEnvs()
    }
  })

  test('finds a race in Redis', async () => {
    use(DIRECT)
    expect((await checkCase('masked/ttl-quota', false)).ids).toEqual(['race: send || send'])
  })

  test('says in a pass what it leaves out', async () => {
    use(DIRECT)
    const { verdict, summary } = await checkCase('statements/next-number', true)
    expect(verdict).toBe('PASS')
    expect(summary.notes.join()).toContain('deadlocks between two multi-row statements were not checked')
  })

  test.for([
    ['DROP DATABASE', () => runOnce(postgres(), async () => (await session())('drop /**/ database postgres'))],
    ['The extension dblink', () => runOnce(postgres({ schema: 'CREATE EXTENSION dblink' }), () => {})],
    ['A failover of db', () => runOnce(redis(), (sim) => sim.service('db').failover(() => {}))],
    [
      'The read replica',
      () => {
        const db = postgres()
        return simulation({ services: { db, copy: db.replica() }, runs: 1 }, () => {})
      },
    ],
    ['SWAPDB', () => runOnce(redis(), () => connect().swapdb(0, 1))],
    ['SELECT', () => runOnce(redis(), () => connect().eval("redis.call('select', 0) redis.call('del', 'writes')", 0))],
    ['two numbered databases', () => runOnce(redis(), () => Promise.all([1, 2].map((db) => connect({ db }).get('a'))))],
  ] as const)('refuses by name: %s', async ([name, run]) => {
    use(DIRECT)
    await expect(run()).rejects.toThrow(new RegExp(`${name}.* is not supported on an external server`))
  })

  test('prints the grant that a role needs, and then keeps services from the databases of that role', async () => {
    await ask(POSTGRES, "CREATE ROLE maker LOGIN CREATEDB PASSWORD 'x'")
    await ask(POSTGRES, 'CREATE DATABASE precious OWNER maker')
    const db = postgres({ server: POSTGRES.replace('postgres:pw', 'maker:x'), schema: 'CREATE TABLE t (n int)' })
    const error = await runOnce(db, () => {}).catch(String)
    await ask(POSTGRES, /run:\n(.*)/.exec(String(error))![1]!)
    await passes(db, async () => {
      const query = await session()
      expect(await query('CREATE ROLE guest; INSERT INTO t VALUES (1); SELECT count(*) FROM t')).toBe('1')
      expect(
        await query("DO $$ BEGIN EXECUTE format('ALTER DATABASE %I CONNECTION LIMIT 5', 'precious'); END $$"),
      ).toBe('error 42501')
      await expect(session('precious')).rejects.toMatchObject({ code: '3D000' })
    })
  })

  test('does not take a Redis database that has keys', async () => {
    await ask(`${REDIS}/1`, 'SET mine 1')
    await expect(runOnce(redis({ server: `${REDIS}/1` }), () => {})).rejects.toThrow('database 1 of Redis is not empty')
    expect(await ask(`${REDIS}/1`, 'KEYS *')).toEqual(['mine'])
    await ask(`${REDIS}/1`, 'DEL mine')
    await expect(runOnce(redis({ server: `${REDIS}/99` }), () => {})).rejects.toThrow('out of range')
  })

  test('loses its scratch objects at the end, on Ctrl+C and after a kill, but not those of a live run', async () => {
    use(DIRECT)
    const start = async (): Promise<ChildProcess> => {
      const child = fork(supportFile('scratch-user'), [], { detached: true })
      onTestFinished(() => void child.kill())
      expect(await messageOf(child)).toBe('ok')
      return child
    }
    const before = await serverObjects()
    const [live, killed] = await Promise.all([start(), start()])
    const withTwo = await serverObjects()
    // As when a container stops, its clean-up processes die too.
    for (const pid of readFileSync(`/proc/${killed.pid}/task/${killed.pid}/children`, 'utf8').match(/\d+/g)!)
      process.kill(Number(pid), 'SIGKILL')
    killed.kill('SIGKILL')
    await once(killed, 'exit')
    expect(await serverObjects()).toEqual(withTwo)
    const next = await start()
    next.disconnect()
    await once(next, 'exit')
    expect(await serverObjects()).toHaveLength((before.length + withTwo.length) / 2)
    live.send('again')
    expect(await messageOf(live)).toBe('ok')
    process.kill(-live.pid!, 'SIGINT')
    await expect.poll(serverObjects, { timeout: 120_000, interval: 300 }).toEqual(before)
  })

  test('has left its neighbour exactly its own writes and sequences, after all of the above', async () => {
    neighbour!.send('stop')
    const writes = String(await messageOf(neighbour!))
    expect(await ask(POSTGRES, 'SELECT count(*), max(id)::text, (SELECT last_value FROM t_id_seq) FROM t')).toEqual([
      { count: writes, max: writes, last_value: writes },
    ])
    expect([await ask(REDIS, 'KEYS *'), await ask(REDIS, 'GET writes')]).toEqual([['writes'], writes])
  })
})

import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { Client } from 'pg'
import { describe, expect, test } from 'vitest'
import { postgres, type SimulationBody } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { postgresEngines } from './support/engines.ts'
import { POSTGRES_STORIES, STORY_SCHEMA } from './support/postgres-stories.ts'
import { notesOf, passes, resultsOfSeeds, runOnce, session } from './support/run.ts'

const schema = `CREATE TABLE t (k int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);
  CREATE TABLE arrivals (n serial, who int); CREATE EXTENSION "uuid-ossp"; ${STORY_SCHEMA}`
const migrate = new URL('support/migrate.mjs', import.meta.url)
const GET = 'SELECT v FROM t WHERE k = 1'
const add = (k: number): string => `UPDATE t SET v = v + 1 WHERE k = ${k}`
const AT_DB = { node: 'db', forMs: Infinity }

const STORIES: Record<string, SimulationBody> = {
  ...POSTGRES_STORIES,
  'detects a deadlock after a virtual second': async () => {
    const [a, b] = [await session(), await session()]
    await a(`BEGIN; ${add(1)}`)
    await b(`BEGIN; ${add(2)}`)
    const startMs = Date.now()
    expect((await Promise.all([a(add(2)), b(add(1))])).sort()).toEqual(['error 40P01', undefined])
    expect(Date.now() - startMs).toBeCloseTo(1000, -2)
  },
  'runs timeouts and sleeps on virtual time': async (sim) => {
    const [a, b] = [await session(), await session()]
    await a(`SET idle_in_transaction_session_timeout = '60s'; BEGIN; ${add(1)}`)
    expect(await b(`SET lock_timeout = '30s'; ${add(1)}`)).toBe('error 55P03')
    await sim.service('db').query('SELECT pg_sleep(31)')
    expect(await b(`${GET} FOR UPDATE NOWAIT`)).toBe(0)
    expect(Number(await b('SELECT now()'))).toBeCloseTo(Date.now(), -2)
    expect(await b('SELECT clock_timestamp() < clock_timestamp()')).toBe(true)
  },
  'lets one backend cancel another': async (sim) => {
    const [a, b] = [await session(), await session()]
    const pid = await a('SELECT pg_backend_pid()')
    const sleeping = a('SELECT pg_sleep(100)')
    await sim.sleep(100)
    await b(`SELECT pg_cancel_backend(${String(pid)})`)
    expect(await sleeping).toBe('error 57014')
  },
  'passes megabytes in both directions': async () => {
    expect(await (await session())(`SELECT '${'x'.repeat(1e6)}'`)).toHaveLength(1e6)
  },
  'undoes DDL, checkpoints and other databases between runs': async () => {
    const a = await session()
    expect([await a(GET), await a('SHOW work_mem')]).toEqual([0, '4MB'])
    const statements = [
      add(1),
      'CHECKPOINT',
      'VACUUM FULL t',
      'CREATE INDEX CONCURRENTLY i ON t (v)',
      'DROP TABLE arrivals',
      'CREATE DATABASE other',
      'DROP DATABASE other',
      "ALTER SYSTEM SET work_mem = '1MB'",
    ]
    for (const sql of statements) expect(await a(sql)).toBeUndefined()
    expect(await (await session('template1'))('CREATE TABLE x (); CHECKPOINT')).toBeUndefined()
    const internals =
      "pg_reload_conf(), txid_current(), pg_current_wal_lsn(), 'i'::regclass::oid, pg_postmaster_start_time(), (SELECT json_agg(s) FROM pg_stat_activity s), (SELECT json_agg(s) FROM pg_stat_database s)"
    expect(await a(`SELECT ${internals}`)).toBe(true)
  },
  'keeps commits in a crash, and lets no waiter finish': async (sim) => {
    const [a, b] = [await session(), await session()]
    await a(add(1))
    await a(`BEGIN; ${add(1)}`)
    const waiting = b(add(1))
    await sim.sleep(100)
    await sim.service('db').kill()
    await sim.service('db').start()
    expect(await waiting).toMatch(/^error/)
    expect(await (await session())(GET)).toBe(1)
  },
  'skips sequence values and empties unlogged tables in a crash': async (sim) => {
    await (
      await session()
    )("CREATE SEQUENCE s; CREATE UNLOGGED TABLE u AS SELECT nextval('s')")
    await sim.service('db').kill()
    await sim.service('db').start()
    expect(await sim.service('db').query("SELECT nextval('s'), count(*) FROM u")).toEqual([
      { nextval: '34', count: '0' },
    ])
  },
  'knows the address of a client': async () => {
    expect(await (await session())("SELECT inet_client_addr() << '10.0.0.0/24'")).toBe(true)
  },
  'knows the case of all letters': async () => {
    expect(await (await session())("SELECT 'É' ILIKE 'é'")).toBe(true)
  },
  'tells its clients of a graceful shutdown': async (sim) => {
    const sleeping = (await session())('SELECT pg_sleep(100)')
    await sim.sleep(100)
    await sim.service('db').terminate()
    expect(await sleeping).toBe('error 57P01')
  },
  'loses a connection on either side of COMMIT': async (sim) => {
    for (const [side, v] of [
      ['before', 0],
      ['after', 1],
    ] as const) {
      const a = await session()
      await sim.inject({ kind: 'commit-disconnect', side, ...AT_DB })
      expect([await a('begin'), await a(add(1)), await a('/* done */ commit')]).toEqual([
        undefined,
        undefined,
        'error ECONNRESET',
      ])
      expect(await sim.service('db').query(GET)).toEqual([{ v }])
    }
  },
  'stalls a slow statement after its snapshot': async (sim) => {
    const a = await session()
    await a('SET statement_timeout = 1000')
    await sim.inject({ kind: 'slow-statement', byMs: 500, ...AT_DB })
    const slow = a(GET)
    await sim.sleep(100)
    await sim.service('db').query(add(1))
    expect(await slow).toBe(0)
  },
  'ends a slow statement at statement_timeout': async (sim) => {
    const a = await session()
    await a('SET statement_timeout = 1000')
    await sim.inject({ kind: 'slow-statement', byMs: 5000, ...AT_DB })
    expect(await a(GET)).toBe('error 57014')
  },
  "lets the test's queries wait for clients, wake them and fail": async (sim) => {
    const client = new Client('postgres://postgres@db/postgres')
    await client.connect()
    await client.query('LISTEN news')
    await client.query(`BEGIN; ${add(1)}`)
    const blocked = sim.service('db').query(`${add(1)} RETURNING v`)
    await client.query('COMMIT')
    expect(await blocked).toEqual([{ v: 2 }])
    const heard = new Promise((resolve) => client.on('notification', ({ payload }) => resolve(payload)))
    await sim.service('db').query("NOTIFY news, 'hello'")
    expect(await heard).toBe('hello')
    await expect(sim.service('db').query('INSERT INTO t VALUES ($1)', [1])).rejects.toMatchObject({ code: '23505' })
  },
  'starts from the migrated schema': async (sim) => {
    expect(await sim.service('db').query('SELECT rows, at < now() AS earlier FROM migrated')).toEqual([
      { rows: 2, earlier: true },
    ])
  },
  'cannot open connections, even to its own socket': async (sim) => {
    await sim.service('db').query('CREATE EXTENSION dblink')
    const connecting = sim
      .service('db')
      .query("SELECT dblink_connect('user=postgres host=' || current_setting('unix_socket_directories'))")
    await expect(connecting).rejects.toMatchObject({ detail: expect.stringContaining('unreachable') })
  },
}

/** docs/reference/simulated-stores.md lists these differences. */
const NATIVE_ONLY = new Set([
  'undoes DDL, checkpoints and other databases between runs',
  'knows the address of a client',
  'stalls a slow statement after its snapshot',
  'cannot open connections, even to its own socket',
])

describe.each(await postgresEngines())('PostgreSQL %s', (_name, engine) => {
  const db = postgres({ ...engine, schema, migrate })
  const isNative = engine.server === undefined

  test.each(Object.keys(STORIES).filter((name) => isNative || !NATIVE_ONLY.has(name)))('%s', async (name) => {
    expect((await passes(db, STORIES[name]!)).verdict).toBe('ok')
  })

  test('random values and, natively, the order in which waiting sessions get a lock vary with the seed', async () => {
    const results = (await resultsOfSeeds(db, 5, async (sim) => {
      const [holder, ...waiters] = [await session(), await session(), await session(), await session(), await session()]
      await holder('BEGIN; LOCK arrivals')
      const inserts = []
      for (const [who, waiter] of waiters.entries())
        inserts.push(waiter(`INSERT INTO arrivals (who) VALUES (${who})`), await sim.sleep(50))
      await Promise.all([holder('COMMIT'), ...inserts])
      return holder(
        "SELECT json_build_array(string_agg(who::text, '' ORDER BY n), random(), gen_random_uuid(), uuid_generate_v4(), uuid_generate_v1()) FROM arrivals",
      )
    })) as unknown[][]
    for (const column of isNative ? [0, 1, 2, 3, 4] : [1, 2, 3, 4])
      expect(new Set(results.map((row) => row[column])).size).toBeGreaterThan(1)
  })

  test('lets concurrent autocommit statements race with each other', async () => {
    const results = await resultsOfSeeds(db, 6, async () => {
      const sessions = [await session(), await session(), await session()]
      return Promise.all(sessions.map((query) => query('CREATE TABLE IF NOT EXISTS jobs ()')))
    })
    expect(results.flat()).toContain('error 23505')
  })

  test
    .runIf(isNative)
    .each([
      'INSERT INTO t SELECT unnest(ARRAY[KEYS]) + 9, 1 ON CONFLICT (k) DO UPDATE SET v = t.v + 1',
      'SELECT FROM t ORDER BY array_position(ARRAY[KEYS], k) FOR UPDATE',
    ])('lets multi-row statements deadlock only if they lock rows in different orders: %s', async (sql) => {
    const race = (...orders: string[]) =>
      resultsOfSeeds(db, 1, async (sim) => {
        const [holder, ...sessions] = [await session(), await session(), await session()]
        await holder('BEGIN; LOCK t')
        const batches = sessions.map((query, index) => query(sql.replace('KEYS', orders[index]!)))
        await sim.sleep(100)
        return Promise.all([holder('COMMIT'), ...batches])
      })
    expect((await race('1, 2', '2, 1')).flat()).toContain('error 40P01')
    expect((await race('1, 2', '1, 2')).flat()).not.toContain('error 40P01')
  })

  test.each([
    ['', 10 + 9 * 20],
    ['SET tcp_keepalives_count = 3', 10 + 3 * 20],
    ["SET tcp_user_timeout = '25s'", 10 + 20],
  ])('releases the locks of an unreachable client when TCP keep-alive times out: %s', async (setting, seconds) => {
    await passes(db, async (sim) => {
      await (
        await session()
      )(`SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 20; ${setting}; SELECT pg_advisory_lock(1)`)
      const startMs = Date.now()
      void sim.partition('test', 'db', '1h')
      await sim.service('db').query('SELECT pg_advisory_lock(1)')
      expect((Date.now() - startMs) / 1000).toBeCloseTo(seconds, 0)
    })
  })

  test('loads a dump into a named database, with a password, SSL and a locale', async () => {
    const account = { database: 'my-shop', user: 'Shop', password: "it's \\é" }
    const dump = readFileSync(new URL('support/postgres-dump.txt', import.meta.url), 'utf8')
    const named = postgres({
      ...engine,
      ...account,
      locale: 'en_US.UTF-8',
      schema: [dump, schema],
      migrate: { run: migrate, env: { PGSSLMODE: 'require' } },
    })
    await passes(named, async (sim) => {
      const client = new Client({ host: 'db', ...account })
      await client.connect()
      await client.query("INSERT INTO items (name) VALUES ('é')")
      expect(await sim.service('db').query('SELECT * FROM items ORDER BY name')).toEqual([
        { id: 2, name: "a'\n;" },
        { id: 3, name: 'é' },
        { id: 1, name: 'Z' },
      ])
      await expect(new Client({ host: 'db', ...account, password: 'x' }).connect()).rejects.toMatchObject({
        code: '28P01',
      })
    })
  })

  test('records each lock wait and the blocking connection in the trace', async () => {
    const result = await passes(db, async (sim) => {
      const [a, b, c] = [await session(), await session(), await session()]
      await a(`BEGIN; ${add(1)}`)
      void b(`SELECT pg_advisory_lock(1); ${add(1)}`)
      await sim.sleep(100)
      void c('SELECT pg_advisory_lock(1)')
      await sim.sleep(2000)
    })
    expect(notesOf(result)).toEqual([
      { event: 'lock wait', detail: { socket: -2, blockedBy: [-1], lock: 'transactionid' } },
      { event: 'lock wait', detail: { socket: -3, blockedBy: [-2], lock: 'advisory' } },
    ])
  })

  test('reports an endless query, and works again in the next run', async () => {
    const impatient = postgres({ ...engine, schema, migrate, maxStatementCpuMs: 300 })
    const { violations } = await runOnce(impatient, async () => (await session())('DO $$ BEGIN LOOP END LOOP; END $$'))
    expect(violations[0]?.summary).toContain('endless query: DO $$ BEGIN LOOP')
    await passes(db, async () => expect(await (await session())(GET)).toBe(0))
  })
})

describe.skipIf(POSTGRES_BINS.length === 0)('postgres()', () => {
  const binaries = POSTGRES_BINS[0]

  test('query() round-trips parameters of common types', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'{}",\\\' \n\uFEFFé😀', 'NULL') })
    const date = fc.date({ min: new Date(0), max: new Date(4e12), noInvalidDate: true })
    const rows = await fc.sample(
      fc.tuple(
        fc.option(text),
        fc.array(fc.option(text)),
        fc.integer().map((n) => [[n], [1]]),
        date,
        text.map((a) => ({ a })),
        fc.uint8Array().map((bytes) => Buffer.from(bytes)),
        fc.boolean(),
      ),
      { numRuns: 100 },
    )
    const sql = 'SELECT $1::text a, $2::text[] b, $3::int[] c, $4::timestamptz d, $5::jsonb e, $6::bytea f, $7::bool g'
    await passes(postgres({ binaries, schema, migrate }), async (sim) => {
      for (const row of rows) expect(Object.values((await sim.service('db').query(sql, row))[0])).toEqual(row)
    })
  })

  test('a different query result changes the content hash of a run but not its trace hash', async () => {
    const read: SimulationBody = async () => (await session())(GET)
    const one = await runOnce(postgres({ binaries, schema, migrate }), read)
    const other = await runOnce(postgres({ binaries, schema: [`\uFEFF${schema}`, add(1)], migrate }), read)
    expect(other.traceHash).toBe(one.traceHash)
    expect(other.contents).not.toEqual(one.contents)
  })

  test.each([
    [{ schema: 'SELECT 1;\r\nCREATE TABEL t ()' }, /schema of db failed at line 2: syntax error at or near "TABEL"/],
    [{ schema: 'CREATE EXTENSION absent' }, /is not available\. Install the extension.*PETREL_POSTGRES_SERVER/],
    [{ schema: 'BEGIN; CREATE TABLE t ()' }, /leaves a transaction open/],
    [
      { migrate: new URL('support/migration-tool.mjs', import.meta.url) },
      /exit code 1\nError: found package\.json\n +at .*migration-tool\.mjs:4:.*$/,
    ],
    [
      { migrate: { run: migrate, env: { DATABASE_URL: 'postgres://127.0.0.1/x' } } },
      /on the host db, not on localhost/,
    ],
    [{ migrate }, /migration of db .*relation "t" does not exist.*migrating/s],
    [
      { migrate: { run: migrate, arguments: ['SELECT 1'], env: { STAYS: '1' } } },
      /did not exit.*Close its connections/,
    ],
    [
      { schema: "CREATE OR REPLACE FUNCTION pg_catalog.now() RETURNS timestamptz RETURN timestamptz '2001-01-01'" },
      /does not use the simulated clock/,
    ],
    [{ settings: { work_men: 1 } }, /unrecognized configuration parameter "work_men"/],
  ])('explains a failed set-up: %j', async (options, message) => {
    await expect(runOnce(postgres({ binaries, ...options }), () => {})).rejects.toThrow(message)
  })
})

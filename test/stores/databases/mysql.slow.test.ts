import { createConnection } from 'mysql2/promise'
import { describe, expect, test } from 'vitest'
import { mysql, type SimulationBody } from '../../../runner/testing/index.ts'
import { MYSQL_BINS } from '../../support/databases.ts'
import { mysqlSession as session } from './support/mysql.ts'
import { passes, resultsOfSeeds, runOnce } from './support/run.ts'
import { withStore } from './support/store.ts'

const schema = `-- MySQL dump
CREATE TABLE t (k int AUTO_INCREMENT PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0);
CREATE TABLE kinds (s text, b blob, d datetime(3), j json, f float, n bigint, g int AS (length(s)));
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=\`absent\`@\`%\`*/ /*!50003 TRIGGER counts AFTER INSERT ON kinds FOR EACH ROW BEGIN
  UPDATE t SET v = v + 1;
END */;;
DELIMITER ;
-- Dump completed`
const account = { user: 'shop', password: 'sécret' }
const GET = 'SELECT v FROM t WHERE k = 1'
const add = (k: number): string => `UPDATE t SET v = v + 1 WHERE k = ${k}`

const STORIES: Record<string, SimulationBody> = {
  'detects a deadlock on gap locks': async () => {
    const both = [await session(), await session()]
    for (const sql of ['BEGIN', 'SELECT v FROM t WHERE k = 9 FOR UPDATE']) for (const query of both) await query(sql)
    const inserts = both.map((query) => query('INSERT INTO t VALUES (9, 0)'))
    expect((await Promise.all(inserts)).sort()).toEqual(['ER_LOCK_DEADLOCK', 'affected 1'])
  },
  'runs lock, idle and statement timeouts on virtual time': async () => {
    const [a, b] = [await session(), await session()]
    for (const sql of ['SET wait_timeout = 70', 'BEGIN', add(1)]) await a(sql)
    const startMs = Date.now()
    expect(await b(add(1))).toBe('ER_LOCK_WAIT_TIMEOUT')
    expect(Date.now() - startMs).toBeCloseTo(50_000, -4)
    expect(await b(add(1))).toBe('affected 1')
    expect(Date.now() - startMs).toBeCloseTo(70_000, -3)
    for (const sql of ['SET max_statement_time = 2', 'SET max_execution_time = 2000', 'SELECT SLEEP(100)']) await b(sql)
    expect(Date.now() - startMs).toBeCloseTo(72_500, -3.3)
  },
  'lets one connection kill another': async () => {
    const [a, b] = [await session(), await session()]
    for (const sql of ['BEGIN', add(1)]) await a(sql)
    await b(`KILL ${await a('SELECT CONNECTION_ID()')}`)
    expect(await b(`${GET} FOR UPDATE`)).toBe('0')
  },
  'passes megabytes in both directions': async () => {
    expect(await (await session())(`SELECT '${'x'.repeat(1e6)}'`)).toHaveLength(1e6)
  },
  'undoes DDL between runs': async () => {
    const a = await session()
    for (const sql of [
      'DROP TABLE kinds',
      'CREATE INDEX i ON t (v)',
      'CREATE DATABASE other',
      'CREATE TABLE other.u (a int)',
    ])
      expect(await a(sql)).toMatch(/^affected/)
  },
  'recovers commits, and only those, after a crash': async (sim) => {
    const a = await session()
    for (const sql of [add(1), 'BEGIN', add(1)]) await a(sql)
    await sim.service('db').kill()
    expect(await sim.service('db').query(GET)).toEqual([{ v: 1 }])
    await sim.service('db').start()
    expect(await (await session())(`${GET} FOR UPDATE`)).toBe('1')
  },
  'loses a connection on either side of COMMIT': async (sim) => {
    for (const [v, side] of (['before', 'after'] as const).entries()) {
      const a = await session()
      await sim.inject({ kind: 'commit-disconnect', side, node: 'db', forMs: Infinity })
      await a('SET autocommit = 0')
      expect([await a(add(1)), await a('COMMIT')]).toEqual(['affected 1', 'ECONNRESET'])
      expect(await sim.service('db').query(GET)).toEqual([{ v }])
    }
  },
  'checks the password again when a client changes its user': async () => {
    const connection = await createConnection({ host: 'db', ...account })
    connection.on('error', () => {})
    await connection.changeUser({ database: 'test' })
    expect((await connection.query(GET))[0]).toEqual([{ v: 0 }])
    await expect(connection.changeUser({ password: 'secret' })).rejects.toMatchObject({
      code: 'ER_ACCESS_DENIED_ERROR',
    })
  },
  'checks the password': async () => {
    expect(await (await session(account))(GET)).toBe('0')
    await expect(session({ ...account, password: 'secret' })).rejects.toMatchObject({ code: 'ER_ACCESS_DENIED_ERROR' })
  },
}

describe.each(MYSQL_BINS)('MySQL in %s', { timeout: 120_000 }, (binaries) => {
  const db = mysql({ binaries, schema, ...account })

  test.each(Object.keys(STORIES))('%s', async (name) => {
    expect((await passes(db, STORIES[name]!)).verdict).toBe('ok')
  })

  test('returns, saves and restores values of every kind', () =>
    withStore(db, async ({ sim, state }) => {
      const service = sim.service('db')
      const row = {
        s: "?'\\😀",
        b: Buffer.of(0, 255),
        d: new Date(1e12 + 1),
        j: { a: [null] },
        f: 0.5,
        n: '9007199254740993',
      }
      await service.query('INSERT INTO kinds (s, b, d, j, f, n) VALUES (?)', [Object.values(row)])
      await state.spreadIds!(1000, 100, 1)
      const [before, restore] = [await state.snapshot(), await state.save!()]
      await service.query('INSERT INTO kinds () VALUES (); INSERT INTO t () VALUES ()')
      expect((await state.snapshot()).tables['t']!.rows).toContainEqual({ k: 1000, v: null })
      await restore()
      expect(await state.snapshot()).toEqual(before)
      expect(await service.query('SELECT * FROM kinds')).toEqual([{ ...row, g: 7 }])
      expect(await service.query(`INSERT INTO kinds () VALUES (); ${GET}`)).toEqual([{ v: 2 }])
      const a = await session()
      for (const sql of ['BEGIN', add(1)]) await a(sql)
      await sim.sleep('3s')
      expect((await state.snapshot()).held).toBe(1)
    }))

  test('RAND() returns a different value for each seed', async () => {
    expect(new Set(await resultsOfSeeds(db, 3, async () => (await session())('SELECT RAND()'))).size).toBe(3)
  })

  test('reports an endless query, and works again in the next run', async () => {
    const impatient = mysql({ binaries, schema, ...account, maxStatementCpuMs: 300 })
    const { violations } = await runOnce(impatient, async () => (await session())('DO BENCHMARK(1e15, RAND())'))
    expect(violations[0]?.summary).toContain('endless query: DO BENCHMARK')
    await passes(db, async () => expect(await (await session())(GET)).toBe('0'))
  })

  test.each([
    [{ schema: 'CREATE TABEL t (a int)' }, /schema of db failed: .*TABEL/],
    [{ schema: 'BEGIN' }, /leaves a transaction open/],
    [{ settings: { no_such: 1 } }, /unknown variable 'no_such=1'/],
  ])('explains a failed set-up: %j', async (options, message) => {
    await expect(runOnce(mysql({ binaries, ...options }), () => {})).rejects.toThrow(message)
  })
})

test.runIf(MYSQL_BINS.length > 0)('isAvailable() finds an installed server', () => {
  expect(mysql({ binaries: MYSQL_BINS[0] }).isAvailable()).toBe(true)
})

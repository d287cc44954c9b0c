/** Uses of the clock, of locks and of names, which an external server must handle as the native engine does. */
import { Client } from 'pg'
import { expect } from 'vitest'
import type { SimulationBody } from '../../../../runner/testing/index.ts'
import { session } from './run.ts'

export const STORY_SCHEMA = `CREATE TABLE logs (k int PRIMARY KEY, v text UNIQUE DEFERRABLE INITIALLY DEFERRED);
  INSERT INTO logs VALUES (1, 'a'), (2, 'b'), (3, 'c');
  CREATE TABLE notes (id uuid DEFAULT gen_random_uuid(), made timestamptz DEFAULT CURRENT_TIMESTAMP(3), touched timestamptz);
  CREATE FUNCTION quoted() RETURNS timestamptz LANGUAGE sql AS 'SELECT now() + ''0s''';
  CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.touched = NOW(); RETURN NEW; END $$;
  CREATE TRIGGER touch BEFORE INSERT ON notes FOR EACH ROW EXECUTE FUNCTION touch()`

const append = (k: number, text: string | number): string => `UPDATE logs SET v = v || '${text}' WHERE k = ${k}`

function fiveWaiters(lock: string, inTransactions: boolean): SimulationBody {
  return async (sim) => {
    const holder = await session()
    await holder(`BEGIN; ${lock}`)
    const pending: Promise<unknown>[] = []
    for (let n = 0; n < 5; n++) {
      const client = new Client('postgres://postgres@db/postgres')
      await client.connect()
      if (inTransactions) await client.query('BEGIN')
      const update = client.query({ name: 'append', text: 'UPDATE logs SET v = v || $1 WHERE k = 1' }, [n])
      pending.push(inTransactions ? update.then(() => client.query('COMMIT')) : update)
      await sim.sleep(20)
    }
    await Promise.all([holder('COMMIT'), ...pending])
    expect([...String(await holder('SELECT v FROM logs WHERE k = 1'))].sort().join('')).toBe('01234a')
  }
}

export const POSTGRES_STORIES: Record<string, SimulationBody> = {
  'gives virtual time to defaults, triggers, function bodies and literals': async (sim) => {
    await sim.sleep('2d')
    const times = await (
      await session()
    )(`INSERT INTO notes DEFAULT VALUES RETURNING
      ARRAY[made, touched, quoted(), 'now'::timestamptz, localtimestamp, now() + age(date 'today'), pg_catalog.statement_timestamp()], id`)
    expect(times).toHaveLength(7)
    for (const time of times as Date[]) expect(Number(time)).toBeCloseTo(Date.now(), -3)
  },
  'shows defaults, texts and names as they were written': async (sim) => {
    const sql = `SELECT column_default, 'now()' AS text, current_user, current_database() FROM information_schema.columns
      WHERE column_name = 'made' AND table_catalog = $1`
    expect(await sim.service('db').query(sql, ['postgres'])).toEqual([
      { column_default: 'CURRENT_TIMESTAMP(3)', text: 'now()', current_user: 'postgres', current_database: 'postgres' },
    ])
    expect(await (await session())('SELECT gen_random_bytes(4)')).toBe('error 42883')
  },
  'serves five waiters for a row': fiveWaiters(append(1, ''), false),
  'serves five waiters in transactions': fiveWaiters(append(1, ''), true),
  'serves five waiters for a table': fiveWaiters('LOCK logs', false),
  'picks one victim in a deadlock of three': async () => {
    const all = [await session(), await session(), await session()]
    for (const [n, query] of all.entries()) await query(`BEGIN; ${append(n + 1, n)}`)
    const results = await Promise.all(
      all.map((query, n) => query(append(((n + 1) % 3) + 1, n)).finally(() => query('COMMIT'))),
    )
    expect(results.filter(Boolean)).toEqual(['error 40P01'])
  },
  'times out each waiter by its own setting': async (sim) => {
    const [holder, first, second] = [await session(), await session(), await session()]
    await holder(`BEGIN; ${append(1, 'h')}`)
    await first("SELECT set_config('lock_timeout', '9s', false)")
    await first("BEGIN; SET lock_timeout = '1s'; ROLLBACK")
    await second("BEGIN; SET LOCAL lock_timeout TO '5s'")
    const startMs = Date.now()
    const wait = async (query: typeof first) => [await query(append(1, 'w')), Math.round((Date.now() - startMs) / 1000)]
    expect(await Promise.all([wait(first), sim.sleep(50).then(() => wait(second))])).toEqual([
      ['error 55P03', 9],
      ['error 55P03', 5],
    ])
    expect([await first('SHOW lock_timeout'), await second('SELECT 1')]).toEqual(['9s', 'error 25P02'])
  },
  'reports a deferred constraint of an autocommit statement': async () => {
    const query = await session()
    expect([await query("UPDATE logs SET v = 'same'"), await query('SELECT min(v) FROM logs')]).toEqual([
      'error 23505',
      'a',
    ])
  },
  'notifies listeners of commits only': async (sim) => {
    const [query, heard] = [await session(), [] as unknown[]]
    const listener = new Client('postgres://postgres@db/postgres').on('notification', ({ payload }) =>
      heard.push(payload),
    )
    await listener.connect()
    await listener.query('LISTEN n')
    for (const sql of ["NOTIFY n, '1'", "BEGIN; NOTIFY n, 'no'; ROLLBACK", "SELECT pg_notify('n', '2')"])
      await query(sql)
    await sim.sleep(100)
    expect(heard).toEqual(['1', '2'])
  },
  'repeats the order of rows after many updates': async () => {
    const query = await session()
    await query("INSERT INTO logs VALUES (1, 'refused')")
    for (let n = 0; n < 40; n++) {
      await query(`UPDATE logs SET v = repeat(k::text, 900) WHERE k = ${(n % 3) + 1}`)
      expect(await query('SELECT array_agg(k), array_agg(ctid) AS places FROM logs')).toHaveLength(3)
    }
  },
  'has roles, further databases and their settings for one run': async () => {
    const query = await session()
    expect(await query('SHOW TimeZone')).toBe('UTC')
    for (const sql of [
      "DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'b') THEN CREATE ROLE b LOGIN; END IF; END $$",
      'CREATE ROLE c; GRANT SELECT ON logs TO b, c; ALTER TABLE logs ENABLE ROW LEVEL SECURITY',
      'CREATE POLICY own ON logs TO b USING (v = current_user)',
      'CREATE DATABASE second',
      "ALTER DATABASE postgres SET TimeZone = 'Asia/Tokyo'",
    ])
      expect(await query(sql)).toBeUndefined()
    expect(await query('CREATE DATABASE second')).toBe('error 42P04')
    expect(await query('SET ROLE c; SELECT count(*) FROM logs')).toBe('0')
    expect(await (await session('postgres', 'b'))("SELECT k || current_setting('TimeZone') FROM logs")).toBe(
      '2Asia/Tokyo',
    )
    expect(await (await session('second'))('SELECT FROM logs')).toBe('error 42P01')
    await expect(session('missing')).rejects.toMatchObject({ code: '3D000' })
    await expect(session('postgres', 'nobody')).rejects.toMatchObject({ code: '28000' })
  },
}

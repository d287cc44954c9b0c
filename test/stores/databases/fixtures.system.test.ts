/** A fixture that is dumped from one database gives another one the same data. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseDatabaseUrl, STORES } from '../../../stores/databases/stores.ts'
import type { Fixture, StoreQuery } from '../../../stores/contract/service-provider.ts'
import { MYSQL_BINS, POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { sharedServer, startMysql, startPostgres } from '../../support/real-databases.ts'

interface Database {
  readonly query: StoreQuery
  dump(): Promise<Fixture>
  load(fixture: Fixture): Promise<void>
}

async function connect(url: string): Promise<Database> {
  const address = parseDatabaseUrl(url)!
  const client = await STORES[address.kind].client()
  const connection = await client.connect(address, { isReadOnly: false })
  onTestFinished(() => connection.close())
  const { query } = connection
  return { query, dump: () => client.fixtures!.dump(query), load: (fixture) => client.fixtures!.load(query, fixture) }
}

describe.runIf(POSTGRES_BINS.length > 0)('a fixture of PostgreSQL', () => {
  const server = sharedServer(() => startPostgres('for-these-tests'))
  async function reset(sql: string): Promise<Database> {
    const database = await connect(`${server()}/postgres`)
    await database.query(`DROP SCHEMA IF EXISTS public, worker_1, worker_2 CASCADE; CREATE SCHEMA public; ${sql}`)
    return database
  }

  test('tells which columns do not take any text', async () => {
    const { dump } = await reset(`CREATE TYPE level AS ENUM ('basic'); CREATE DOMAIN raw AS bytea;
      CREATE TABLE t (a level, b raw, c uuid, d jsonb, e text[], f level[], g bigint, h timestamptz, i varchar(9));
      INSERT INTO t DEFAULT VALUES`)
    expect((await dump()).columnTypes).toEqual({
      t: { a: 'other', b: 'bytes', c: 'uuid', d: 'json', e: 'list', f: 'other', g: 'number', h: 'other' },
    })
  })

  test('fills its materialized views', async () => {
    const schema = 'CREATE TABLE prices (n int); CREATE MATERIALIZED VIEW offers AS SELECT * FROM prices'
    const fixture = await (
      await reset(`${schema}; INSERT INTO prices VALUES (1); REFRESH MATERIALIZED VIEW offers`)
    ).dump()
    const { load, query } = await reset(schema)
    await load(fixture)
    expect(await query('SELECT n FROM offers')).toEqual([{ n: 1 }])
  })

  test('names the tables whose rows a policy may hide', async () => {
    const { dump, query } = await reset(`CREATE TABLE plans (n int); CREATE TABLE notes (n int);
      ALTER TABLE plans ENABLE ROW LEVEL SECURITY; CREATE ROLE reader; GRANT USAGE ON SCHEMA public TO reader; GRANT SELECT ON plans, notes TO reader`)
    expect((await dump()).hiddenTables).toEqual([])
    await query('SET ROLE reader')
    expect((await dump()).hiddenTables).toEqual(['plans'])
  })

  test("loads the tables of a test's own schema into those of the search path, unless it has two such schemas", async () => {
    const own = (name: string): string =>
      `CREATE SCHEMA ${name}; CREATE TABLE ${name}.shows (id serial); INSERT INTO ${name}.shows DEFAULT VALUES;`
    const one = await (await reset(own('worker_1'))).dump()
    const two = await (await reset(own('worker_1') + own('worker_2'))).dump()
    const { load, query } = await reset('CREATE TABLE shows (id serial)')
    await load(one)
    await query('INSERT INTO shows DEFAULT VALUES')
    expect(await query('SELECT id FROM shows')).toEqual([{ id: 1 }, { id: 2 }])
    await expect(load(two)).rejects.toThrow('both worker_1.shows and worker_2.shows')
  })
})

describe.runIf(EXTENDED && MYSQL_BINS.length > 0)('a fixture of MySQL', () => {
  test('keeps each digit of a FLOAT, and the sequences and versioned tables of MariaDB', async () => {
    const url = await startMysql()
    const server = await connect(`${url}/mysql`)
    const [{ version }] = await server.query<[{ version: string }]>('SELECT version() AS version')
    const isMaria = version.includes('MariaDB')
    const create = async (name: string): Promise<Database> => {
      await server.query(`CREATE DATABASE ${name}`)
      const database = await connect(`${url}/${name}`)
      await database.query(`CREATE TABLE t (f float, e enum('a'), b blob) ${isMaria ? 'WITH SYSTEM VERSIONING' : ''}`)
      if (isMaria) await database.query('CREATE SEQUENCE numbers NOCACHE')
      return database
    }
    const [from, to] = [await create('one'), await create('two')]
    await from.query('INSERT INTO t (f) VALUES (12345.67)')
    if (isMaria) await from.query('SELECT NEXTVAL(numbers), NEXTVAL(numbers)')
    const fixture = await from.dump()
    expect(fixture.columnTypes).toEqual({ t: { f: 'number', e: 'other', b: 'bytes' } })
    for (let loads = 0; loads < 2; loads++) {
      await to.load(fixture)
      expect(await to.query('SELECT CAST(round(f + 0e0, 2) AS CHAR) AS f FROM t')).toEqual([{ f: '12345.67' }])
      if (isMaria) expect(await to.query('SELECT CAST(NEXTVAL(numbers) AS CHAR) AS n')).toEqual([{ n: '3' }])
    }
  })
})

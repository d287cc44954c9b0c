import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import type { LiveDatabase } from '../../../stores/databases/definition.ts'
import { loginReader, parseDatabaseUrl, STORES } from '../../../stores/databases/stores.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { startMongodb, startMysql, startPostgres, startRedis } from '../../support/real-databases.ts'

async function open(url: string): Promise<LiveDatabase> {
  const address = parseDatabaseUrl(url)!
  const database = await (await STORES[address.kind].client()).open(address)
  onTestFinished(() => database.close())
  return database
}

async function sqlDatabases(server: string, existing: string): Promise<LiveDatabase[]> {
  const address = parseDatabaseUrl(`${server}/${existing}`)!
  const admin = await (await STORES[address.kind].client()).connect(address)
  const databases: LiveDatabase[] = []
  for (const name of ['own', 'neighbour']) {
    await admin.query(`CREATE DATABASE ${name}`)
    databases.push(await open(`${server}/${name}`))
    await databases.at(-1)!.query('CREATE TABLE notes (id serial PRIMARY KEY, value text)')
  }
  await admin.close()
  return databases
}

const SQL = {
  add: ({ query }: LiveDatabase, value: string) => query(`INSERT INTO notes (value) VALUES ('${value}')`),
  rows: (...values: string[]): object[] => values.map((value, at) => ({ id: at + 1, value })),
}
const rows = (...values: string[]): object[] => values.map((value) => ({ value }))
const numbered = (server: string): Promise<LiveDatabase[]> => Promise.all([open(`${server}/3`), open(`${server}/0`)])
const CASES = [
  {
    name: 'PostgreSQL',
    binaries: POSTGRES_BINS,
    ...SQL,
    start: async () => sqlDatabases(await startPostgres('pw'), 'postgres'),
  },
  {
    name: 'MySQL',
    binaries: MYSQL_BINS,
    ...SQL,
    start: async () => sqlDatabases(await startMysql(), 'information_schema'),
  },
  {
    name: 'MongoDB',
    binaries: MONGODB_BIN,
    rows,
    start: () => startMongodb().then(numbered),
    add: ({ query }: LiveDatabase, value: string) => query('insert notes', [{ documents: [{ value }] }]),
  },
  {
    name: 'Redis',
    binaries: REDIS_BIN,
    rows,
    start: () => startRedis('pw').then(numbered),
    add: ({ query }: LiveDatabase, value: string) => query('RPUSH notes', [value]),
  },
]

for (const store of CASES)
  test.skipIf(store.binaries.length === 0)(
    `${store.name}: one database is compared and restored, and its neighbour is left alone`,
    async () => {
      const [own, neighbour] = (await store.start()) as [LiveDatabase, LiveDatabase]
      const addToBoth = (value: string) => Promise.all([store.add(own, value), store.add(neighbour, value)])
      await addToBoth('ä')
      const restore = await own.save()
      const state = own.state()
      await state.spreadIds?.(1_000_000, 1000, 10)
      const tracker = await state.track()
      await addToBoth('b')
      const { tables } = await tracker.changes()
      expect(Object.entries(tables)).toMatchObject([['notes', { removed: [], added: [{ value: 'b' }] }]])
      await tracker.reset()
      expect((await tracker.changes()).tables).toEqual({})
      await addToBoth('c')
      await restore()
      await addToBoth('d')
      expect((await own.state().snapshot()).tables['notes']!.rows).toMatchObject(store.rows('ä', 'd'))
      expect((await neighbour.state().snapshot()).tables['notes']!.rows).toMatchObject(store.rows('ä', 'b', 'c', 'd'))
    },
  )

test.skipIf(POSTGRES_BINS.length === 0)('PostgreSQL: reading only changed pages misses no change', async () => {
  const database = await open(`${await startPostgres('pw')}/postgres`)
  await database.query(
    'CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) SELECT generate_series(1, 5000)',
  )
  const state = database.state()
  const tracker = await state.track()
  const read = async (): Promise<string> => JSON.stringify(await database.query('SELECT * FROM t ORDER BY id'))
  const initial = await read()
  const statement = fc
    .nat(5000)
    .chain((id) =>
      fc.constantFrom(
        `UPDATE t SET n = n + 1 WHERE id = ${id}`,
        `DELETE FROM t WHERE id = ${id}`,
        'INSERT INTO t (n) VALUES (0)',
        'VACUUM t',
        'VACUUM FULL t',
        'TRUNCATE t',
      ),
    )
  const property = fc.property(fc.array(statement, { maxLength: 5 }), async (statements) => {
    for (const sql of statements) await database.query(sql)
    const seen = [...(await state.snapshot()).tables['t']!.rows].sort((a, b) => Number(a['id']) - Number(b['id']))
    expect(JSON.stringify(seen)).toBe(await read())
    await tracker.reset()
    expect(await read()).toBe(initial)
  })
  await fc.assert(property, { numRuns: 12 })
})

test("a Redis client's own commands tell its password and database", () => {
  const read = loginReader()
  read(Buffer.from('*2\r\n$4\r\nauth\r\n$2\r\npw\r\n*2\r\n$6\r\nsel'))
  expect(read(Buffer.from('ect\r\n$1\r\n4\r\n'))).toEqual({ kind: 'redis', database: '4', password: 'pw' })
})

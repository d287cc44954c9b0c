import type { Document } from 'bson'
import { createConnection } from 'mysql2/promise'
import { Client } from 'pg'
import { describe, expect, test } from 'vitest'
import { mongodb, mysql, postgres, redis } from '../../../runner/testing/index.ts'
import { type DataAccess, mayRead, mayWrite } from '../../../stores/contract/data-access.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { catalogQuery, type CatalogRow, schemaOf } from '../../../stores/databases/postgres/catalog.ts'
import { SqlRequest } from '../../../stores/databases/sql/requests.ts'
import { accessOf, stepName } from '../../../service-checks/script/step.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { mysqlSession } from './support/mysql.ts'
import { session } from './support/run.ts'
import { mongodbClient, redisClient, withStore } from './support/store.ts'

/** Such as `commit a,b -> b ! b`: the effect, the reads, the writes, and the changes if they are known. */
function summaryOf({ effect, reads, writes, changed }: DataAccess): string {
  const list = (tables: DataAccess['reads']): string => (tables === 'all' ? tables : [...tables].sort().join())
  return `${effect} ${list(reads)} -> ${list(writes)} ${changed ? `! ${list(changed)}` : ''}`
    .replaceAll(/ +/g, ' ')
    .trim()
}

/** The positions of the rows that it may read, and of those that it may write. */
function touched(access: DataAccess, table: string, rows: readonly StoredRow[]): string {
  return [mayRead, mayWrite]
    .map((may) => rows.flatMap((row, at) => (may(access, table, row) ? at : [])).join(''))
    .join('/')
}

const USERS = [
  { id: 1, email: 'a', team: 1 },
  { id: 2, email: 'b', team: 1 },
  { id: 3, email: 'c', team: 2 },
]
const COMMON = `CREATE TABLE teams (id int PRIMARY KEY); INSERT INTO teams VALUES (1), (2), (3);
  CREATE TABLE users (id int PRIMARY KEY, email varchar(20) UNIQUE, team int, at time,
    FOREIGN KEY (team) REFERENCES teams (id) ON DELETE CASCADE ON UPDATE CASCADE);
  INSERT INTO users VALUES (1, 'a', 1, '10:00'), (2, 'b', 1, '10:00'), (3, 'c', 2, '10:00');
  CREATE TABLE accounts (credits int); INSERT INTO accounts VALUES (0);
  CREATE TABLE trail (id serial PRIMARY KEY, what text); CREATE TABLE rooms (id int); CREATE TABLE bookings (room int);
  CREATE VIEW members AS SELECT * FROM users;`

/** The rows of `users` that statements of both dialects may touch. */
const ROW_CASES: Readonly<Record<string, string>> = {
  'SELECT * FROM users WHERE id = 2': '1/',
  "SELECT * FROM users u WHERE (u.team = 1 AND (email IN ('a', 'c'))) ORDER BY id": '0/',
  'SELECT * FROM users WHERE id = 2 OR id = 3': '012/',
  'SELECT * FROM users WHERE NOT id = 2': '012/',
  'SELECT * FROM users WHERE id = 1 + 1': '012/',
  'SELECT * FROM users WHERE id > 2': '012/',
  "SELECT * FROM users WHERE at = '10:00'": '012/',
  'SELECT * FROM users WHERE CASE WHEN true AND id = 1 AND true THEN false ELSE true END': '012/',
  'SELECT * FROM users JOIN teams ON teams.id = team WHERE teams.id = 1': '012/',
  'SELECT * FROM users a JOIN users b ON a.team = b.team WHERE a.id = 1': '012/',
  'SELECT (SELECT count(*) FROM users) FROM users WHERE id = 1': '012/',
  'SELECT id FROM users WHERE id = 1 UNION SELECT id FROM users': '012/',
  'SELECT * FROM members WHERE id = 1': '012/',
  "UPDATE users SET email = 'c' WHERE id = 1": '02/0',
  "INSERT INTO users (id, email) VALUES (1, 'b')": '01/',
  'DELETE FROM teams WHERE id = 2': '2/2',
}

const POSTGRES_SCHEMA = `${COMMON}
  CREATE FUNCTION deposit(amount int) RETURNS TABLE (balance int) AS 'UPDATE accounts SET credits = credits + amount RETURNING credits' LANGUAGE sql;
  CREATE VIEW deposits AS SELECT * FROM deposit(1);
  CREATE FUNCTION is_open() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM 1 FROM rooms WHERE id = NEW.room; RETURN NEW; END $$;
  CREATE TRIGGER a AFTER INSERT ON bookings FOR EACH ROW EXECUTE FUNCTION is_open();
  CREATE FUNCTION plus(a int, b text) RETURNS int AS 'INSERT INTO trail (what) VALUES (b) RETURNING (SELECT a FROM accounts)' LANGUAGE sql;
  CREATE OPERATOR ### (LEFTARG = int, RIGHTARG = text, FUNCTION = plus);
  CREATE FUNCTION dynamic() RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT 1'; END $$;
  CREATE SCHEMA shop; CREATE TABLE shop."Stock" (id int) PARTITION BY LIST (id); CREATE VIEW stock AS SELECT * FROM shop."Stock";
  CREATE TABLE shop.s1 PARTITION OF shop."Stock" FOR VALUES IN (1); CREATE TABLE shop.s2 PARTITION OF shop."Stock" FOR VALUES IN (2);
  CREATE TABLE secrets (id int); CREATE POLICY own ON secrets USING (EXISTS (SELECT FROM teams));
  CREATE TABLE slots (id int, during int4range, EXCLUDE USING gist (during WITH &&));
  CREATE TABLE names (id int, name text); CREATE UNIQUE INDEX ON names (lower(name))`

describe.each(POSTGRES_BINS)('PostgreSQL in %s', (binaries) => {
  const db = postgres({ binaries, schema: [POSTGRES_SCHEMA, 'CREATE DATABASE billing'] })

  test('a step reads and writes what its text says and what the server sees', async () => {
    const cases = {
      'SELECT balance FROM deposit(10)': 'commit accounts -> accounts ! accounts',
      'SELECT id, deposit(10) FROM teams': 'commit accounts,teams -> accounts ! accounts',
      'SELECT * FROM deposits': 'commit accounts -> accounts ! accounts',
      "SELECT 1 ### 'only the server sees this'": 'commit accounts -> trail ! trail',
      'INSERT INTO bookings VALUES (1)': 'commit bookings,rooms -> bookings ! bookings',
      'UPDATE teams SET id = 9 WHERE false': 'commit teams,users -> teams,users !',
      'DELETE FROM teams WHERE id = 2': 'commit teams,users -> teams,users ! teams,users',
      'INSERT INTO stock VALUES (2)': 'commit shop.s1,shop.s2 -> shop.s1,shop.s2 ! shop.s2',
      'WITH rooms2 AS (SELECT 1) SELECT lower(relname) FROM pg_class, rooms2': 'read -> !',
      'TRUNCATE rooms': 'commit rooms -> rooms',
      'SELECT dynamic()': 'commit all -> all',
      'SELECT pg_advisory_xact_lock(1)': 'commit all -> all !',
      'DO $$ BEGIN END $$': 'commit all -> all',
      "SELECT 'not closed": 'commit all -> all',
      BEGIN: 'read -> !',
      "SELECT 2 ### 'in a transaction'": 'write accounts -> trail ! trail',
      COMMIT: 'commit -> trail ! trail',
    }
    const found = await withStore(db, async (bench) => {
      const [query, summaries] = [await session(), new Map<string, string>()]
      for (const sql of Object.keys(cases)) summaries.set(sql, summaryOf(await bench.accessOf(() => query(sql))))
      return summaries
    })
    expect(Object.fromEntries(found)).toEqual(cases)
  })

  test('without reports from the server, native code may write anything unless it uses no table', async () => {
    const rows = await withStore(db, async ({ sim }) => {
      const server = sim.service('db')
      for (const name of ['unaccent', 'pg_trgm', 'tablefunc']) await server.query(`CREATE EXTENSION ${name}`)
      await server.query('CREATE AGGREGATE logged(text) (SFUNC = plus, STYPE = int)')
      return (await server.query(catalogQuery())) as CatalogRow[]
    })
    const { catalog } = schemaOf(rows[0]!, '', false)
    const summarize = (sql: string) => summaryOf(new SqlRequest('postgres', sql).access(catalog))
    expect(summarize("SELECT similarity(unaccent(email), 'a') FROM users")).toBe('read users -> !')
    expect(summarize("SELECT * FROM crosstab2('SELECT what, what, what FROM trail')")).toBe('commit all -> all')
    expect(summarize('SELECT normal_rand(1, 0, 1)')).toBe('commit all -> all')
    expect(summarize('SELECT logged(email) FROM users')).toBe('commit all -> all')
  })

  test('the tables of another database are compared, named and reset', () =>
    withStore(db, async ({ state, stepsOf }) => {
      const query = await session('billing')
      await query('CREATE TABLE accounts (id smallserial, n int); INSERT INTO accounts (n) VALUES (1)')
      await state.spreadIds!(710_001_237, 100_000, 800)
      const tracker = await state.track!()
      const [step] = await stepsOf(() => query('INSERT INTO accounts (n) VALUES (2)'))
      expect((await tracker.changes()).tables).toEqual({
        'billing.accounts': { key: [], removed: [], added: [{ id: 14_417 + 1237, n: 2 }] },
      })
      expect(summaryOf(accessOf(step!))).toBe('commit -> billing.accounts ! billing.accounts')
      await tracker.reset()
      expect(await query('SELECT count(*) FROM accounts')).toBe('1')
    }))

  test('transaction ids move with the first id', async () => {
    const nextId = (firstId: number) =>
      withStore(db, async ({ state }) => {
        await state.spreadIds!(firstId, 100_000, 800)
        return Number(await (await session())('SELECT txid_current()'))
      })
    expect(await nextId(710_001_237)).toBe((await nextId(710_000_000)) + 1237)
  })

  test('a step touches only the rows that its conditions and parameters allow', () =>
    withStore(db, async (bench) => {
      const client = new Client('postgres://postgres@db/postgres')
      await client.connect()
      const send = (sql: string, values?: unknown[]) => bench.accessOf(() => client.query(sql, values).catch(() => {}))
      const found = new Map<string, string>()
      for (const sql of Object.keys(ROW_CASES)) found.set(sql, touched(await send(sql), 'users', USERS))
      expect(Object.fromEntries(found)).toEqual(ROW_CASES)
      expect(touched(await send('SELECT * FROM users WHERE id = ANY($1)', [[1, 3]]), 'users', USERS)).toBe('02/')
      expect(touched(await send('SELECT * FROM users WHERE email = $1', [Buffer.from('a')]), 'users', USERS)).toBe(
        '012/',
      )
      const insert = await send('INSERT INTO users (id, team) VALUES ($1, $2)', [7, 3])
      expect(touched(insert, 'teams', USERS)).toBe('2/')
      expect(touched(await send('SELECT * FROM secrets WHERE id = 1'), 'secrets', USERS)).toBe('012/')
      const inserts = [
        "trail (what) VALUES ('a')",
        'users (id) VALUES (8)',
        'bookings VALUES (1)',
        'slots VALUES (1)',
        'names VALUES (1)',
      ]
      const dependsOnRows = ({ rows }: DataAccess): boolean => rows?.some(({ reads }) => reads.length > 0) ?? true
      const depending: boolean[] = []
      for (const rest of inserts) depending.push(dependsOnRows(await send(`INSERT INTO ${rest}`)))
      expect(depending).toEqual([false, true, true, true, true])
    }))
})

const MYSQL_SCHEMA = `${COMMON} CREATE TABLE small (id smallint AUTO_INCREMENT PRIMARY KEY); INSERT INTO small VALUES (1);
  CREATE TRIGGER a AFTER INSERT ON bookings FOR EACH ROW SET @n = (SELECT count(*) FROM rooms);
  CREATE FUNCTION deposit(amount int) RETURNS int BEGIN UPDATE accounts SET credits = credits + amount; RETURN 1; END;
  CREATE PROCEDURE note() INSERT INTO trail (what) VALUES ('a'); CREATE DATABASE billing; CREATE TABLE billing.bills (n int)`

describe.each(MYSQL_BINS)('MySQL in %s', { timeout: 120_000 }, (binaries) => {
  const db = mysql({ binaries, schema: MYSQL_SCHEMA })

  test('a step reads and writes what its text reaches through the catalog', async () => {
    const cases = {
      "-- the user's balance\nUPDATE accounts SET credits = credits + 10": 'commit accounts -> accounts',
      "SELECT 'it\\'s', 1 # DELETE FROM rooms'": 'read -> !',
      '/*!50000 DELETE FROM rooms */': 'commit rooms -> rooms',
      'SELECT id, deposit(10) FROM teams': 'commit accounts,teams -> accounts',
      'CALL note': 'commit -> trail',
      'INSERT INTO bookings VALUES (1)': 'commit bookings,rooms -> bookings',
      'UPDATE rooms JOIN accounts SET credits = 1': 'commit accounts,rooms -> accounts,rooms',
      'DELETE FROM teams WHERE id = 2': 'commit teams,users -> teams,users',
      'SELECT * FROM members, billing.bills': 'read billing.bills,users -> !',
      "LOAD DATA INFILE 'x' INTO TABLE rooms": 'commit all -> all',
      'SET autocommit = 0': 'read -> !',
      'SELECT 1 FROM rooms WHERE deposit(1)': 'write accounts,rooms -> accounts',
      COMMIT: 'commit -> accounts',
    }
    const found = await withStore(db, async (bench) => {
      const [query, summaries] = [await mysqlSession(), new Map<string, string>()]
      for (const sql of Object.keys(cases)) summaries.set(sql, summaryOf(await bench.accessOf(() => query(sql))))
      return summaries
    })
    expect(Object.fromEntries(found)).toEqual(cases)
  })

  test('a statement after a comment with an apostrophe keeps its id, and gets a readable name', () =>
    withStore(db, async ({ stepsOf }) => {
      const query = await mysqlSession()
      const [step] = await stepsOf(() => query("-- the user's rooms\nDELETE FROM rooms"))
      expect([step!.id, stepName(step!)]).toEqual(['test>db ', 'test -> db: DELETE FROM rooms'])
    }))

  test('a step touches only the rows that its conditions, parameters and locks allow', () =>
    withStore(db, async (bench) => {
      const client = await createConnection('mysql://root@db/test')
      const rowsOf = async (sql: string, values: (string | number)[] = []) =>
        touched(await bench.accessOf(() => client.execute(sql, values).catch(() => {})), 'users', USERS)
      const found = new Map<string, string>()
      for (const sql of Object.keys(ROW_CASES)) found.set(sql, await rowsOf(sql))
      // These two lock ranges: one fails without finding its row, and the other cascades through an index that is not unique.
      const locking = {
        "UPDATE users SET email = 'c' WHERE id = 1": '012/0',
        'DELETE FROM teams WHERE id = 2': '012/2',
      }
      expect(Object.fromEntries(found)).toEqual({ ...ROW_CASES, ...locking })
      expect(await rowsOf('SELECT * FROM users WHERE email = ?', ['B'])).toBe('1/')
      expect(await rowsOf('SELECT * FROM users WHERE email = ?', [0])).toBe('012/')
      expect(await rowsOf('SELECT * FROM users WHERE id = ? FOR UPDATE', [1])).toBe('0/')
      expect(await rowsOf('SELECT * FROM users WHERE id = ? FOR UPDATE', [9])).toBe('012/')
    }))

  test('a small counter moves with the first id', async () => {
    const nextId = (firstId: number) =>
      withStore(db, async ({ sim, state }) => {
        await state.spreadIds!(firstId, 100_000, 800)
        const [row] = await sim
          .service('db')
          .query<{ id: number }[]>('INSERT INTO small VALUES (); SELECT max(id) AS id FROM small')
        return row!.id
      })
    const first = await nextId(710_000_000)
    expect(first).toBeGreaterThan(10_000)
    expect(await nextId(710_002_711)).toBe(first + 2711)
  })
})

test.runIf(REDIS_BIN)(
  'a Redis command does what the server says of it, and a script what its commands do',
  async () => {
    const cases: [words: string[], summary: string][] = [
      [['GET', 'cart:1'], 'read cart:* -> !'],
      [['EXPIRETIME', 'a'], 'read a -> !'],
      [['COPY', 'a', 'b'], 'commit a,b -> b'],
      [['PERSIST', 'a'], 'commit a -> a'],
      [['GETEX', 'a', 'EX', '5'], 'commit a -> a'],
      [['BITFIELD', 'c', 'INCRBY', 'u8', '0', '1'], 'commit c -> c'],
      [['MSET', 'a', '1', 'b', '2'], 'commit a,b -> a,b'],
      [['ZUNIONSTORE', 'z', '2', 'x', 'y', 'WEIGHTS', '1', '2'], 'commit x,y,z -> z'],
      [['XREAD', 'COUNT', '1', 'STREAMS', 's', 't', '0', '0'], 'read s,t -> !'],
      [['XGROUP', 'CREATE', 's', 'g', '0', 'MKSTREAM'], 'commit s -> s'],
      [['EVAL', "redis.call('INCR', 'hidden' .. ARGV[1])", '1', 'a', '\n"é'], 'commit a,hidden\n"é -> a,hidden\n"é'],
      [['EVAL', "return redis.call('GET', 'a')", '0'], 'commit a -> a !'],
      [['XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 's', '>'], 'commit s -> s'],
      [['EVAL', "return redis.call('PUBLISH', 'news', 'a')", '0'], 'commit all -> all'],
      [['SCAN', '0'], 'read all -> !'],
      [['FLUSHDB'], 'commit all -> all'],
      [['UNHEARD'], 'commit all -> all'],
      [['MULTI'], 'read -> !'],
      [['INCR', 'n'], 'write n -> n'],
      [['EXEC'], 'commit n -> n'],
    ]
    await withStore(redis({ binaries: REDIS_BIN }), async (bench) => {
      const client = await redisClient()
      const send = ([name, ...rest]: string[]) => client.call(name!, rest).catch(() => {})
      expect(summaryOf(await bench.accessOf(() => send(['EVAL', 'return 1', '0'])))).toBe('commit all -> all')
      await bench.state.snapshot()
      const found: unknown[] = []
      for (const [words] of cases) found.push([words, summaryOf(await bench.accessOf(() => send(words)))])
      expect(found).toEqual(cases)
      expect(
        touched(await bench.accessOf(() => client.get('cart:1')), 'cart:*', [{ key: 'cart:2' }, { key: 'cart:1' }]),
      ).toBe('1/')
      const steps = await bench.stepsOf(async () => {
        for (const command of ['BLPOP q 1', 'XREAD BLOCK 1 STREAMS s $', 'XREAD STREAMS s $'])
          await send(command.split(' '))
      })
      expect(steps.map(({ request }) => request.form)).toEqual(['blocking', 'blocking', undefined])
    })
  },
)

test.runIf(MONGODB_BIN)(
  'a MongoDB command touches the collections and documents that it names',
  { timeout: 120_000 },
  () => {
    const schema = [
      { insert: 'users', documents: USERS },
      { createIndexes: 'users', indexes: [{ key: { email: 1 }, name: 'email', unique: true }] },
      { create: 'members', viewOn: 'users', pipeline: [] },
    ]
    return withStore(mongodb({ binaries: MONGODB_BIN, schema }), async (bench) => {
      await bench.state.snapshot()
      const send = mongodbClient()
      const lookup = { $lookup: { from: 'teams', localField: 'team', foreignField: '_id', as: 'x' } }
      const cases: [command: Document, summary: string, rows: string][] = [
        [{ find: 'users', filter: { team: 1, id: { $in: [2, 3] } } }, 'read users -> !', '1/'],
        [{ find: 'users', filter: { $or: [{ id: 1 }] } }, 'read users -> !', '012/'],
        [
          { find: 'users', filter: { email: 'A' }, collation: { locale: 'en', strength: 1 } },
          'read users -> !',
          '012/',
        ],
        [{ aggregate: 'users', pipeline: [{ $match: { id: 1 } }, lookup] }, 'read teams,users -> !', '0/'],
        [{ find: 'members' }, 'read all -> !', '012/'],
        [
          { update: 'users', updates: [{ q: { id: 9 }, u: { $set: { email: 'c' } } }] },
          'commit users -> users !',
          '2/',
        ],
        [{ delete: 'users', deletes: [{ q: { id: 1 }, limit: 1 }] }, 'commit users -> users ! users', '0/0'],
        [{ aggregate: 'users', pipeline: [{ $out: 'copy' }] }, 'commit all -> all', '012/012'],
        [{ insert: 'bills', documents: [{}], $db: 'billing' }, 'write -> billing.bills ! billing.bills', '/'],
        [{ commitTransaction: 1, $db: 'admin' }, 'commit -> billing.bills ! billing.bills', '/'],
      ]
      const found: unknown[] = []
      for (const [command] of cases) {
        if ('insert' in command) await send({ begin: 1 })
        const access = await bench.accessOf(() => send(command))
        found.push([command, summaryOf(access), touched(access, 'users', USERS)])
      }
      expect(found).toEqual(cases)
    })
  },
)

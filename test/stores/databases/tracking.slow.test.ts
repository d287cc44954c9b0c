import * as fc from 'fast-check'
import type { Document } from 'bson'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Database, mongodb, mysql, postgres, redis } from '../../../runner/testing/index.ts'
import { TableCopy } from '../../../stores/databases/data/table-copy.ts'
import { changesBetween } from '../../../stores/contract/change-tracker.ts'
import { mayRead, mayWrite } from '../../../stores/contract/data-access.ts'
import type { StoreChanges, StoredRow } from '../../../stores/contract/service-provider.ts'
import { accessOf } from '../../../service-checks/script/step.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { sized } from '../../support/extended.ts'
import { mysqlSession } from './support/mysql.ts'
import { session } from './support/run.ts'
import { mongodbClient, redisClient, withStore } from './support/store.ts'

const SEED = Number(process.env['PETREL_TEST_SEED'] ?? 1)
const CASES = sized(2, 40)
const ROUNDS = 6
/** More than the number of rows up to which a table is refilled as a whole. */
const ROWS = 520

/** Requests in which each `#` becomes a small number. */
interface Workload<Request> {
  connect(): Promise<(request: Request) => Promise<unknown>>
  readonly setup?: readonly Request[]
  readonly writes: readonly Request[]
  readonly reads: readonly Request[]
  /** Changes of the schema, which a reset does not undo. */
  readonly definitions: readonly Request[]
  /** What begins a transaction, and the ways to end it. */
  readonly transaction?: readonly [begin: Request, commit: Request, rollback: Request]
}

function oneOf<Request>(templates: readonly Request[]): fc.Arbitrary<Request> {
  const numbers = fc.iterator(fc.integer({ min: 1, max: 6 }), { minLength: Infinity })
  return fc
    .tuple(fc.constantFrom(...templates), numbers)
    .map(([template, next]) =>
      JSON.parse(JSON.stringify(template).replaceAll(/"#"|#/g, () => String(next.next().value))),
    )
}

function sorted({ tables }: StoreChanges): unknown {
  const texts = (rows: readonly StoredRow[]): string[] => rows.map((row) => JSON.stringify(row)).sort()
  const entries = Object.entries(tables).map(([name, { key, removed, added, expires }]) => [
    name,
    [key, texts(removed), texts(added), expires],
  ])
  return Object.fromEntries(entries)
}

function rowsIn({ tables }: StoreChanges): (readonly [table: string, StoredRow])[] {
  return Object.entries(tables).flatMap(([name, { removed, added }]) =>
    [...removed, ...added].map((row) => [name, row] as const),
  )
}

/** The oracle is a new state, which reads everything. */
async function expectExactTracking<Request>(db: Database, workload: Workload<Request>): Promise<void> {
  const { setup = [], transaction } = workload
  const round = fc.record({
    writes: fc.array(oneOf(workload.writes), { minLength: 1, maxLength: 4 }),
    reads: fc.array(oneOf(workload.reads), { minLength: 3, maxLength: 3 }),
    ending: fc.constantFrom(0, 0, 1, 2),
    resets: fc.boolean(),
  })
  const history = fc.tuple(fc.array(round, { minLength: ROUNDS, maxLength: ROUNDS }), oneOf(workload.definitions))
  for (const [rounds, definition] of await fc.sample(history, { seed: SEED, numRuns: CASES }))
    await withStore(db, async ({ state, newState, stepsOf }) => {
      const send = await workload.connect()
      for (const request of setup) await send(request)
      const base = await state.snapshot()
      const tracker = await state.track!()
      const sent: unknown[] = []
      const compare = async () => {
        const [changes, now] = [await tracker.changes(), await newState().snapshot()]
        expect({ sent, changes: sorted(changes) }).toEqual({ sent, changes: sorted(changesBetween(base, now)) })
        return now
      }
      let before = base
      for (const { writes, reads, ending, resets } of rounds) {
        const results: string[] = []
        for (const read of reads) results.push(JSON.stringify(await send(read)))
        const ends = ending > 0 ? transaction : undefined
        sent.push(ends?.[0], ...writes, ends?.[ending])
        const steps = await stepsOf(async () => {
          for (const request of ends ? [ends[0], ...writes] : writes) await send(request)
          // An open TRUNCATE would block the tracker.
          if (ends && !JSON.stringify(writes).includes('TRUNCATE')) await tracker.changes()
          if (ends) await send(ends[ending]!)
        })
        const after = await compare()
        const changed = rowsIn(changesBetween(before, after))
        const accesses = steps.map(accessOf).filter(({ effect }) => effect === 'commit')
        const unexplained = changed.filter(([table, row]) => !accesses.some((access) => mayWrite(access, table, row)))
        expect({ sent, unexplained }).toEqual({ sent, unexplained: [] })
        for (const [at, read] of reads.entries()) {
          let isSame = true
          const [step] = await stepsOf(async () => (isSame = JSON.stringify(await send(read)) === results[at]))
          const isExplained = isSame || changed.some(([table, row]) => mayRead(accessOf(step!), table, row))
          expect({ sent, read, isExplained }).toEqual({ sent, read, isExplained: true })
        }
        before = resets ? base : after
        if (!resets) continue
        sent.push('reset')
        await tracker.reset()
        expect({ sent, left: changesBetween(base, await compare()).tables }).toEqual({ sent, left: {} })
      }
      for (const request of [definition, ...rounds[0]!.writes]) {
        sent.push(request)
        await send(request)
        await compare()
      }
    })
}

const values = (row: (n: number) => string): string =>
  Array.from({ length: ROWS }, (_, at) => `(${row(at + 1)})`).join()
const sqlSchema = (counter: string): string => `CREATE TABLE teams (id int PRIMARY KEY, name varchar(9));
  CREATE TABLE users (id ${counter} PRIMARY KEY, email varchar(9) UNIQUE, team int, n int DEFAULT 0,
    FOREIGN KEY (team) REFERENCES teams (id) ON DELETE CASCADE ON UPDATE CASCADE);
  CREATE TABLE tags (owner int, tag varchar(9), PRIMARY KEY (owner, tag), FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE);
  CREATE TABLE events (n int, note text); CREATE TABLE small (n int); CREATE TABLE trail (id ${counter} PRIMARY KEY, n int);
  CREATE VIEW members AS SELECT * FROM users;
  INSERT INTO teams (id) VALUES (1), (2), (3), (4); INSERT INTO small VALUES (1), (1), (2);
  INSERT INTO users (email, team) VALUES ${values((n) => `'u${n}', ${n < 9 ? (n % 4) + 1 : 'NULL'}`)};
  INSERT INTO tags VALUES ${values((n) => `${n}, 't${n % 3}'`)}; INSERT INTO events VALUES ${values((n) => `${n % 99}, NULL`)};`

const SQL = {
  writes: [
    "INSERT INTO users (email, team) VALUES ('n#', #), ('N#', NULL)",
    "INSERT INTO users (id, email) VALUES (#, 'x#')",
    "INSERT INTO tags (owner, tag) SELECT id, 'é''#' FROM users WHERE team = #",
    "INSERT INTO tags VALUES (#, 'T#')",
    "INSERT INTO events VALUES (#, 'a\\\\b\n\"(,)')",
    'INSERT INTO small VALUES (#)',
    'UPDATE users SET n = n + 1 WHERE id = #',
    "UPDATE users SET n = #, email = 'v#' WHERE email = 'U#'",
    "UPDATE users SET team = # WHERE email IN ('u#', 'u#') AND n = 0",
    'UPDATE users SET n = 0 WHERE id BETWEEN 1 AND # OR team = #',
    'UPDATE members SET n = # WHERE team = #',
    "UPDATE tags SET tag = 'k#' WHERE owner = #",
    'UPDATE tags SET owner = owner + 1 WHERE owner = #',
    'UPDATE teams SET id = id + 2 WHERE id = #',
    'UPDATE events SET n = # WHERE n = #',
    'DELETE FROM teams WHERE id = #',
    'DELETE FROM users WHERE id = #',
    'DELETE FROM small WHERE n = #',
    'TRUNCATE trail',
    'TRUNCATE tags',
  ],
  reads: [
    'SELECT sum(n) + count(*) FROM users WHERE id IN (#, #, #)',
    "SELECT sum(n) + count(*) FROM users WHERE email = 'U#' AND team = #",
    'SELECT count(*) FROM users WHERE team = # OR n = #',
    'SELECT count(u.id) FROM teams t LEFT JOIN users u ON u.team = t.id WHERE t.id = #',
    'SELECT count(*) FROM users WHERE id = # AND EXISTS (SELECT 1 FROM tags WHERE owner = #)',
    "SELECT count(*) FROM tags WHERE tag = 't#'",
    'SELECT sum(n) FROM members WHERE team = #',
  ],
  definitions: [
    'ALTER TABLE users ADD extra int DEFAULT #',
    'ALTER TABLE users RENAME COLUMN n TO m',
    'ALTER TABLE events RENAME TO history',
    'DROP TABLE tags',
    'CREATE TABLE more AS SELECT # AS n',
  ],
  transaction: ['BEGIN', 'COMMIT', 'ROLLBACK'] as const,
}

describe('tracked changes equal the difference of snapshots, and steps account for them', { timeout: 600_000 }, () => {
  test.each(POSTGRES_BINS)('in PostgreSQL of %s', (binaries) => {
    const schema = `${sqlSchema('serial')}
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO trail (n) VALUES (NEW.n); RETURN NEW; END $$;
      CREATE TRIGGER note AFTER INSERT ON small FOR EACH ROW EXECUTE FUNCTION note()`
    const writes = [
      ...SQL.writes,
      "INSERT INTO users (email) VALUES ('u#') ON CONFLICT (email) DO UPDATE SET n = users.n + #",
      'WITH gone AS (DELETE FROM events WHERE n = # RETURNING n) INSERT INTO small SELECT n FROM gone',
      'INSERT INTO trail (n) SELECT generate_series(1, 3100)',
      'TRUNCATE teams CASCADE',
      'VACUUM users',
    ]
    const definitions = [...SQL.definitions, 'VACUUM FULL users', 'ALTER TABLE events ALTER n TYPE text']
    return expectExactTracking(postgres({ binaries, schema }), {
      ...SQL,
      writes,
      definitions,
      connect: () => session(),
    })
  })

  test.each(MYSQL_BINS)('in MySQL of %s', (binaries) => {
    const schema = `${sqlSchema('int AUTO_INCREMENT')}
      CREATE TRIGGER note AFTER INSERT ON small FOR EACH ROW INSERT INTO trail (n) VALUES (NEW.n)`
    const writes = [
      ...SQL.writes,
      "INSERT INTO users SET email = 'U#' ON DUPLICATE KEY UPDATE n = n + #",
      "INSERT IGNORE INTO tags VALUES (#, 'longer than its column')",
      "INSERT INTO users (id, email) VALUES (0, 'z#')",
      "REPLACE INTO users (email) VALUES ('u#')",
      'UPDATE users JOIN teams ON teams.id = team SET name = email, n = # WHERE users.id = #',
    ]
    return expectExactTracking(mysql({ binaries, schema }), { ...SQL, writes, connect: () => mysqlSession() })
  })

  test.runIf(REDIS_BIN)('in Redis', () =>
    expectExactTracking<string>(redis({ binaries: REDIS_BIN }), {
      connect: async () => {
        const [client, worker] = [await redisClient(), await redisClient()]
        worker.blmove('jobs', 'taken', 'LEFT', 'LEFT', 0).catch(() => {})
        return (request) => client.call(...(request.split(' ') as [string])).catch(String)
      },
      setup: ['MSET k:1 a k:2 b k:3 c', 'SET session:1 a EX 900', 'HSET h:1 f 1', 'SADD s 1 2', 'XADD x * f 1'],
      writes: [
        'SET k:# é#',
        'DEL k:# session:#',
        'EXPIRE k:# 900',
        'PERSIST session:#',
        'RENAME k:# other',
        'MOVE k:# 1',
        'HINCRBY h:# f 1',
      ]
        .concat(
          'SADD s #',
          'SPOP s',
          'ZADD z # a#',
          'XADD x * f #',
          'XTRIM x MAXLEN 0',
          'SORT s STORE sorted',
          'FLUSHALL',
        )
        .concat("EVAL redis.call('INCR','n:'..ARGV[1]) 0 #"),
      reads: ['GET k:#', 'MGET k:# other', 'HGET h:# f', 'SCARD s', 'DBSIZE'],
      definitions: ['LPUSH jobs #', 'SWAPDB 0 1', 'PEXPIRE k:1 1'],
      transaction: ['MULTI', 'EXEC', 'DISCARD'],
    }),
  )

  test.runIf(MONGODB_BIN)('in MongoDB', () => {
    const documents = Array.from({ length: ROWS }, (_, at) => ({ _id: at + 1, email: `u${at + 1}`, team: at % 99 }))
    const schema = [
      { insert: 'users', documents },
      { createIndexes: 'users', indexes: [{ key: { email: 1 }, name: 'email', unique: true }] },
      { insert: 'small', documents: [{ n: 1 }, { n: 2 }] },
    ]
    const update = (q: Document, u: Document, upsert = false) => ({ update: 'users', updates: [{ q, u, upsert }] })
    return expectExactTracking<Document>(mongodb({ binaries: MONGODB_BIN, schema }), {
      connect: async () => {
        const send = mongodbClient()
        return async (command) => ((await send(command)) as Document | undefined)?.['n']
      },
      writes: [
        { insert: 'users', documents: [{ email: 'n#' }, { _id: '#', email: 'x#' }] },
        { insert: 'small', documents: [{ n: '#' }] },
        update({ _id: '#' }, { $inc: { team: 1 } }),
        update({ email: 'u#' }, { $set: { email: 'v#', team: ['#', '#'] } }),
        update({ team: '#' }, { email: 'u#' }),
        update({ _id: { $in: ['a#', 'b#'] }, email: 'w#' }, { $set: { team: '#' } }, true),
        { findAndModify: 'users', query: { team: '#' }, remove: true },
        { delete: 'small', deletes: [{ q: { n: '#' }, limit: 0 }] },
      ],
      reads: [{ count: 'users', query: { team: '#' } }, { count: 'users', query: { email: 'v#' } }, { count: 'small' }],
      definitions: [{ drop: 'users' }, { insert: 'more', documents: [{}] }, { dropDatabase: 1 }],
      transaction: [{ begin: 1 }, { commitTransaction: 1, $db: 'admin' }, { abortTransaction: 1, $db: 'admin' }],
    })
  })
})

describe('a trial reads and restores only the rows that it has changed', { timeout: 120_000 }, () => {
  const sql = [
    "UPDATE users SET n = 1 WHERE email = 'u7'",
    "INSERT INTO users (email) VALUES ('new')",
    'DELETE FROM users WHERE id = 9',
  ]
  const fill = ['EVAL', `for n = 1, ${ROWS} do redis.call('SET', 'user:' .. n, 0) end`, 0]
  const documents = Array.from({ length: ROWS }, (_, at) => ({ _id: at }))
  type Query = readonly [text: string, ...parameters: unknown[]]
  const inSql = sql.map((text): Query => [text])
  const cases: (readonly [name: string, () => Database, setup: readonly Query[], trial: readonly Query[]])[] = [
    ...POSTGRES_BINS.map(
      (binaries) => [binaries, () => postgres({ binaries, schema: sqlSchema('serial') }), [], inSql] as const,
    ),
    ...MYSQL_BINS.map(
      (binaries) => [binaries, () => mysql({ binaries, schema: sqlSchema('int AUTO_INCREMENT') }), [], inSql] as const,
    ),
  ]
  if (REDIS_BIN)
    cases.push([
      'Redis',
      () => redis({ binaries: REDIS_BIN }),
      [fill as unknown as Query],
      [['INCR user:7'], ['DEL user:9']],
    ])
  if (MONGODB_BIN) {
    const create = () => mongodb({ binaries: MONGODB_BIN, schema: [{ insert: 'users', documents }] })
    cases.push(['MongoDB', create, [], [['delete users', { deletes: [{ q: { _id: 9 }, limit: 1 }] }]]])
  }

  test.each(cases)('in %s', async (_, create, setup, trial) => {
    const update = vi.spyOn(TableCopy.prototype, 'update')
    onTestFinished(() => update.mockRestore())
    await withStore(create(), async ({ sim, state }) => {
      for (const [text, ...parameters] of setup) await sim.service('db').query(text, parameters)
      const tracker = await state.track!()
      update.mockClear()
      for (const [text, ...parameters] of trial) await sim.service('db').query(text, parameters)
      expect((await tracker.changes()).tables).not.toEqual({})
      await tracker.reset()
      expect((await tracker.changes()).tables).toEqual({})
    })
    const rowsRead = update.mock.calls.flatMap(([, found]) => found).length
    expect(rowsRead).toBeGreaterThan(0)
    expect(rowsRead).toBeLessThan(10)
  })
})

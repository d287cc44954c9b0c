import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { checkOperations, postgres, redis } from '../../../runner/testing/index.ts'
import { castsDoubt } from '../../../service-checks/results/excuses.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { sample } from '../../support/extended.ts'
import { operationsProject } from '../script/project.ts'
import { reportOf, useVerboseReports } from '../script/support.ts'
import { check as checkWithPruning } from './support/cases.ts'

type Options = Omit<Parameters<typeof checkOperations>[0], 'services'>

const post =
  (path: string, port = 80) =>
  () =>
    fetch(`http://api:${port}${path}`, { method: 'POST' })
const SCHEMA = `CREATE TABLE stock AS SELECT 100 AS n, 0 AS polls; CREATE TABLE payments (amount int);
  CREATE TABLE orders (id serial PRIMARY KEY, code text, at timestamptz DEFAULT now(), shipped bool DEFAULT false);
  CREATE TABLE trail (what text)`

useVerboseReports()

describe.runIf(POSTGRES_BINS.length > 0 && REDIS_BIN)('with PostgreSQL and Redis', () => {
  const database = (schema: string) => postgres({ schema, binaries: POSTGRES_BINS[0] })
  const check = (BUG: string, options: Options, isLarge = false) => {
    const run = './apps/orders.mjs'
    const services = {
      db: database(SCHEMA),
      cache: redis({ binaries: REDIS_BIN }),
      api: { run, env: { BUG }, replicas: isLarge ? 2 : 1 },
      ...(isLarge && { worker: { run, env: { BUG, WORKER: '1' } } }),
    }
    return reportOf(checkOperations({ services, settle: '30s', ...options }))
  }

  test.each([
    ['', /^it passed$/],
    ['local lock', /1 finding.*race: order \|\| order.*stock.n = 98.*stock.n = 99.*on another replica/],
    ['worker', /1 finding.*repeated: order.*atLeastOnce: \['cache\/parcels'\]/],
  ])('a service with two replicas and a worker fails only with a planted bug: %j', async (bug, expected) => {
    expect(await check(bug, { operations: { order: post('/order') } }, true)).toMatch(expected)
  })

  test('a race is found in a service that also keeps state in memory', async () => {
    expect(await check('', { operations: { pay: post('/pay') } })).toMatch(
      /race: pay \|\| pay.*restarted before each trial of pay/,
    )
  })

  test('a race is found when both calls share one database connection', async () => {
    expect(await check('one connection', { operations: { take: post('/take') } })).toMatch(
      /race: take \|\| take.*Step: api -> db: SELECT/,
    )
  })

  test('an operation that leaks pooled connections is reported as stuck', async () => {
    expect(await check('leak', { operations: { restock: post('/restock') } })).toContain('stuck: restock')
  })

  test('a Redis key that is left without its expiry is reported', async () => {
    expect(await check('', { operations: { login: post('/login') } })).toContain('tries.expires')
  })

  test('gaps in ids from a Redis counter are not reported', async () => {
    expect(await check('', { operations: { note: post('/note') } })).toBe('it passed')
  })

  test('differences in a write-only table give one finding, which the suggested ignore option suppresses', async () => {
    const operations = { restock: post('/restock'), tip: post('/tip') }
    expect(await check('trail', { operations })).toMatch(/verdict is unknown.*"ignore"/)
    expect(await check('trail', { operations, failOn: 'warning' })).toMatch(
      /1 finding.*no operation reads it.*ignore: \['db\/trail'\]/,
    )
    expect(await check('trail', { operations, ignore: ['trail'] })).toBe('it passed')
  })

  const retryable = (path: string) => ({ run: post(path, 3000), retryable: true })
  const examples: [name: string, finding: string, schema: string, Options, cache?: string][] = [
    [
      'write-skew',
      'race: a || b',
      "CREATE TABLE admins (name text PRIMARY KEY); INSERT INTO admins VALUES ('a'), ('b')",
      { operations: { a: post('/admins/a/resign', 3000), b: post('/admins/b/resign', 3000) } },
    ],
    [
      'lost-update',
      'race: buy || buy',
      "CREATE TABLE products AS SELECT 'lamp' AS id, 10 AS stock; CREATE TABLE sales (product text)",
      { operations: { buy: post('/products/lamp/sales', 3000) } },
    ],
    [
      'lost-commit',
      'repeated: deposit',
      "CREATE TABLE accounts AS SELECT 'a' AS id, 0 AS balance; CREATE TABLE deposits (key uuid PRIMARY KEY, amount int)",
      { operations: { deposit: post('/accounts/a/deposits/5', 3000) } },
    ],
    [
      'dual-write',
      'lost: order',
      'CREATE TABLE orders (id text PRIMARY KEY); CREATE TABLE outbox (id text)',
      { operations: { order: retryable('/orders/o1') }, atLeastOnce: ['events/orders'] },
      'events',
    ],
    [
      'repeated-job',
      'repeated: refund',
      'CREATE TABLE wallet AS SELECT 0 AS balance; CREATE TABLE refunds (job text PRIMARY KEY)',
      { operations: { refund: retryable('/orders/o1/refund') } },
      'jobs',
    ],
  ]

  test.for(sample(examples, 1))(
    'the example %s has the finding %s, and its fix has none',
    async ([name, finding, schema, options, cache]) => {
      const stores = { db: database(schema), ...(cache && { [cache]: redis({ binaries: REDIS_BIN }) }) }
      const checkVersion = (version: string) =>
        checkWithPruning({
          services: { ...stores, api: { run: `examples/databases/${name}/${version}.ts` } },
          ...options,
        })
      expect((await checkVersion('bug')).report).toContain(`1. ${finding}`)
      const { verdict, ids, summary } = await checkVersion('fix')
      // The keys of BullMQ differ between correct runs, and only a guess excuses that.
      const rules = new Set(summary.operations!.guesses!.filter(castsDoubt).map(({ rule }) => rule))
      const expected = name === 'repeated-job' ? ['UNKNOWN', ['job queue']] : ['PASS', []]
      expect([verdict, [...rules], ids]).toEqual([...expected, []])
    },
  )
})

test('petrel run spreads the trials over workers, and petrel replay repeats a finding', () => {
  const folder = operationsProject()
  const { status, stdout } = petrel(folder, ['run', '--jobs', '2', '--html', 'a.html'])
  expect({ status, stdout }).toMatchObject({ status: 1, stdout: expect.stringContaining('1. repeated: pay') })
  expect(existsSync(join(folder, 'a-1.html'))).toBe(true)
  const replay = petrel(folder, ['replay', /petrel replay (\S+)/.exec(stdout)![1]!])
  expect(replay).toMatchObject({ status: 1, stdout: expect.stringContaining('takes effect more than once') })
})

test('two shards together find what one process finds', () => {
  const folder = operationsProject()
  const idsIn = (text: string) =>
    text
      .match(/^\d+\. .*/gm)
      ?.map((line) => line.replace(/^\S+ /, ''))
      .sort()
  for (const index of [1, 2])
    petrel(folder, ['run', '--shard', `${index}/2`, '--json', '--output-file', `${index}.json`])
  const [merged, whole] = [petrel(folder, ['merge', '1.json', '2.json']), petrel(folder, ['run'])]
  expect([merged.status, idsIn(merged.stdout)]).toEqual([1, idsIn(whole.stdout)])
  expect(/in \d+ trials/.exec(merged.stdout)![0]).toBe(/in \d+ trials/.exec(whole.stdout)![0])
  expect(whole.stderr).toContain('payment: found repeated: pay.')
})

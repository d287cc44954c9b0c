import { Client } from 'pg'
import { describe, expect, test } from 'vitest'
import { checkJourneys, checkOperations, postgres, redis, simulation } from '../../../runner/testing/index.ts'
import type { SimulationBody, SimulationSetup } from '../../../service-checks/script/types.ts'
import { reportOf, useVerboseReports } from '../../service-checks/script/support.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const schema = `CREATE TABLE listings (id serial PRIMARY KEY, title text); INSERT INTO listings (title) VALUES ('room');
  CREATE TABLE features (id serial PRIMARY KEY)`
const post = (path: string) => () => fetch(`http://api${path}`, { method: 'POST' })
const onSummary = (): void => {}
/** The second run shows that the first has left nothing behind. */
const twice = (services: SimulationSetup['services'] & object, body: SimulationBody): Promise<void> =>
  simulation({ services, runs: 2, onSummary }, body)

useVerboseReports()

describe.each(sample(POSTGRES_BINS, 1))('PostgreSQL in %s', { timeout: 600_000 }, (binaries) => {
  const db = postgres({ schema, binaries })
  const databases = { replica: db.replica(), db }
  const withApi = (FIX = '') => ({ ...databases, api: { run: './support/listings.mjs', env: { FIX } } })
  const add = (title: string): string => `INSERT INTO listings (title) VALUES ('${title}')`
  const TITLES = "SELECT string_agg(title, ' ' ORDER BY id) AS titles FROM listings"

  test('a replica lags only on request, and outlives restarts of both servers', () =>
    twice(databases, async (sim) => {
      const [primary, replica] = [sim.service('db'), sim.service('replica')]
      await primary.query(add('a'))
      await replica.lag('2s')
      await primary.query(add('b'))
      expect(await replica.query(TITLES)).toEqual([{ titles: 'room a' }])
      await sim.sleep('2s')
      await primary.kill()
      expect(await replica.query(TITLES)).toEqual([{ titles: 'room a b' }])
      await replica.kill()
      await sim.settle()
      await primary.query(`TRUNCATE listings; ${add('c')}; CHECKPOINT`)
      expect(await replica.query(TITLES)).toEqual([{ titles: 'c' }])
    }))

  test('replay waits for a conflicting transaction, and ends it after 30 s', () =>
    twice(databases, async (sim) => {
      const [primary, replica] = [sim.service('db'), sim.service('replica')]
      const reader = new Client('postgres://postgres@replica').on('error', () => {})
      await reader.connect()
      const conflict = async (title: string): Promise<void> => {
        await reader.query(`BEGIN ISOLATION LEVEL REPEATABLE READ; ${TITLES}`)
        for (const sql of ['DELETE FROM listings', 'VACUUM (TRUNCATE false) listings', add(title)])
          await primary.query(sql)
        expect(await replica.query(TITLES)).toEqual([{ titles: null }])
      }
      await conflict('a')
      await reader.query('COMMIT')
      expect(await replica.query(TITLES)).toEqual([{ titles: 'a' }])
      await conflict('b')
      await sim.sleep('31s')
      await expect(reader.query(TITLES)).rejects.toMatchObject({ code: '40001' })
    }))

  test('each failover loses only the latest writes, and the replica follows the new primary', () =>
    twice(databases, async (sim) => {
      const primary = sim.service('db')
      for (const title of ['a', 'b']) {
        await primary.query(add(title))
        await primary.failover(() => primary.query(`${add('lost')}; CREATE TABLE lost ()`))
      }
      await primary.kill()
      await primary.start()
      await primary.query(add('c'))
      for (const name of ['db', 'replica'])
        expect(await sim.service(name).query(TITLES)).toEqual([{ titles: 'room a b c' }])
    }))

  test('a failover is a fault only on request, and its token replays', async () => {
    const keepsWrites = (faults: ('failover' | 'network' | 'crash')[], regressions: string[] = []): Promise<string> =>
      reportOf(
        simulation({ name: 'durable', services: withApi(), runs: 12, regressions, onSummary }, async (sim) => {
          const [result] = await sim.withFaults(faults, () => sim.allSettled([post('/feature')()]))
          await sim.settle()
          if (result?.status === 'fulfilled' && result.value.ok)
            expect(await sim.service('db').query('SELECT FROM features')).toHaveLength(1)
        }),
      )
    expect(await keepsWrites(['network', 'crash'])).toBe('it passed')
    const report = await keepsWrites(['failover'])
    expect(report).toContain('db fails over to a standby that lacks COMMIT')
    expect(await keepsWrites(['failover'], [/PETREL_REPLAY=(\S+)/.exec(report)![1]!])).toContain('db fails over')
  })

  const operations = { create: post('/create'), rename: post('/rename'), feature: post('/feature') }

  test('checkOperations finds an error, a stale response and a wrong decision', async () => {
    const report = await reportOf(checkOperations({ services: withApi(), operations, onSummary }))
    expect(report).toMatch(/3 findings/)
    expect(report).toMatch(/race: create \|\| replica lag.*?-> 500/)
    expect(report).toMatch(/race: rename \|\| replica lag.*?"room"/)
    expect(report).toMatch(/race: feature \|\| replica lag.*?features: extra row/)
  })

  test('checkOperations passes a service that waits for the replica', async () => {
    const some = EXTENDED ? operations : { create: operations.create }
    expect(await reportOf(checkOperations({ services: withApi('wait'), operations: some, onSummary }))).toBe(
      'it passed',
    )
  })

  test.runIf(EXTENDED)('a later read may be stale', async () => {
    const both = { feature: { run: post('/rename'), deriveArguments: false }, list: { run: post('/list'), read: true } }
    // The route that writes also answers with a stale title, alone and beside the other request.
    const accepted = { known: ['race: feature || replica lag'], ignore: ['response/feature.(outcome)'] }
    expect(await reportOf(checkOperations({ services: withApi(), operations: both, ...accepted, onSummary }))).toBe(
      'it passed',
    )
  })

  test('checkJourneys lets the replica lag without an option', async () => {
    const fixtures = { postgres: { tables: { listings: [{ id: 1, title: 'hut' }] } } }
    const journey = { version: 1, fixtures, requests: [{ method: 'POST', path: '/rename', status: 200 }] }
    const journeys = temporaryFolder({ 'rename.json': JSON.stringify(journey) })
    expect(await reportOf(checkJourneys({ services: withApi(), journeys, onSummary }))).toMatch(/replica lag.*"hut"/)
  })

  test.each<[string, SimulationSetup['services'] & object, SimulationBody]>([
    ['lists 0 times', { replica: db.replica() }, () => {}],
    ['lists 2 times', { ...databases, other: db }, () => {}],
    ['db is not a read replica', databases, (sim) => sim.service('db').lag()],
    ['replica cannot fail over', databases, (sim) => sim.service('replica').failover(() => {})],
  ])('a mistake is explained: %s', async (message, services, body) => {
    expect(await reportOf(twice(services, body))).toContain(message)
  })
})

describe.runIf(REDIS_BIN !== '')('Redis', { timeout: 120_000 }, () => {
  test.each(['none', 'always'] as const)(
    'a failover keeps older keys and their expiry (persistence: %s)',
    (persistence) =>
      twice({ cache: redis({ persistence, binaries: REDIS_BIN }) }, async (sim) => {
        const cache = sim.service('cache')
        await cache.query('SET lease a PX 10000')
        await cache.query('HSET', [Buffer.of(255, 0), 'field', 'ü'])
        await cache.query('SET brief a PX 100')
        await cache.failover(async () => {
          await cache.query('SET lock a')
          await cache.query('DEL lease')
          await sim.sleep('4s')
        })
        expect(await cache.query('EXISTS lock brief')).toBe(0)
        expect(await cache.query('HGET', [Buffer.of(255, 0), 'field'])).toBe('ü')
        expect(Math.round((await cache.query<number>('PTTL lease')) / 1000)).toBe(6)
      }),
  )
})

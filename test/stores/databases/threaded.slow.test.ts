import { describe, expect, test } from 'vitest'
import { always, executeRun, outsidePromises, planRun } from '../../../index.ts'
import {
  checkOperations,
  defineSimulation,
  mongodb,
  mysql,
  simulation,
  type SimulationBody,
} from '../../../runner/testing/index.ts'
import { MONGODB_BIN, MYSQL_BINS } from '../../support/databases.ts'
import { EXTENDED, sized } from '../../support/extended.ts'
import { reportOf, useTemporaryReports } from '../../service-checks/script/support.ts'

const run = new URL('support/bank.mjs', import.meta.url)
const common = { database: 'bank', user: 'teller', password: 'example', migrate: { run, arguments: ['once'] } }
const SERVERS = [
  ...MYSQL_BINS.map((binaries) => ({
    binaries,
    scheme: 'mysql',
    db: mysql({
      binaries,
      ...common,
      schema: `CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 95);
        CREATE TABLE deposits (id char(36) PRIMARY KEY)`,
    }),
    read: 'SELECT * FROM accounts',
    staleRead: /SELECT balance.*\{balance: 100\}.*SELECT balance.*\{balance: 100\}/s,
    lostReply: /COMMIT.*reply lost/s,
  })),
  ...[MONGODB_BIN].filter(Boolean).map((binaries) => ({
    binaries,
    scheme: 'mongodb',
    db: mongodb({
      binaries,
      ...common,
      schema: [{ insert: 'accounts', documents: [{ _id: 1, balance: 95 }] }, { create: 'deposits' }],
    }),
    read: 'find accounts',
    staleRead: /find accounts.*"balance":100.*find accounts.*"balance":100/s,
    lostReply: /update accounts.*reply lost/s,
  })),
]

function deposit(): Promise<boolean> {
  return fetch('http://api:3000/deposits', { method: 'POST', signal: AbortSignal.timeout(5000) }).then(
    ({ ok }) => ok,
    () => false,
  )
}

useTemporaryReports()

describe.skipIf(SERVERS.length === 0)('a bank', { timeout: 600_000 }, () => {
  describe.each(SERVERS)('on the server in $binaries', ({ db, scheme, read, staleRead, lostReply }) => {
    const services = (BUG: string) => ({
      db,
      api: { run, env: { BUG, DATABASE_URL: `${scheme}://teller:example@db/bank` } },
    })
    const deposits =
      (count: number): SimulationBody =>
      async (sim) => {
        const results = await sim.withFaults(() => Promise.all(Array.from({ length: count }, deposit)))
        await sim.settle()
        const [{ balance }] = await sim.service('db').query(read)
        expect(balance).toBeGreaterThanOrEqual(100 + 5 * results.filter(Boolean).length)
        expect(balance).toBeLessThanOrEqual(100 + 5 * count)
      }

    test('the report of a lost update shows both reads', async () => {
      await expect(simulation({ services: services('lost-update') }, deposits(2))).rejects.toThrow(staleRead)
    })

    test.runIf(EXTENDED)('the report of a repeated deposit shows the lost reply', async () => {
      await expect(simulation({ services: services('lost-commit') }, deposits(1))).rejects.toThrow(lostReply)
    })

    test.runIf(EXTENDED).each([
      ['lost-update', /race: deposit/],
      ['lost-commit', /repeated: deposit/],
      ['none', /^it passed$/],
    ])('checkOperations gives the expected result (planted bug: %s)', async (bug, expected) => {
      const operations = { deposit: () => fetch('http://api:3000/deposits', { method: 'POST' }) }
      const report = await reportOf(checkOperations({ services: services(bug), operations }))
      expect(report).toMatch(expected)
    })

    test('the queries of a property do not change the run', async () => {
      const plain = defineSimulation({ name: 'bank', services: services('none') }, deposit)
      const seen = new Set<number>()
      const property = always('reads', (view) => {
        if (view.nowMs > 0) seen.add(db.query<{ balance: number }[]>(view, read)[0]!.balance)
        return undefined
      })
      const [first, second] = await outsidePromises(() =>
        [plain, { ...plain, properties: () => [property] }].map((scenario) =>
          executeRun(scenario, planRun(scenario, 1, scenario.defaults), { verify: true }),
        ),
      )
      expect(second!.violations).toEqual([])
      expect([...seen]).toEqual([100, 105])
      expect(second!.contents).toEqual(first!.contents)
    })

    test('the service without a planted bug passes', async () => {
      await expect(
        simulation({ services: services('none'), runs: sized(3, 100) }, deposits(2)),
      ).resolves.toBeUndefined()
    })
  })
})

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { SweepMerge, sweepSeeds, type SweepTotals } from '../../../explore/sweep/sweep.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { type FiniteJob, finiteSweep } from '../../../runner/sweep/finite.ts'
import { checkJourneys, defineJourneys, type JourneysResult, postgres } from '../../../runner/testing/index.ts'
import type { Experiment } from '../../../service-checks/search/data/trial.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { paymentProject } from '../script/project.ts'
import { reportOf, useVerboseReports } from '../script/support.ts'
import type { SimulationSummary } from '../../../service-checks/results/simulation-summary.ts'

type Options = Partial<Parameters<typeof checkJourneys>[0]>

const DATABASE_URL = 'postgres://postgres@db/postgres'

useVerboseReports()

describe.runIf(POSTGRES_BINS.length > 0)('checkJourneys', { timeout: 600_000 }, () => {
  const schema = readFileSync(new URL('apps/shop.sql', import.meta.url), 'utf8')
  const servicesOf = (FIXED: string) => ({
    db: postgres({ schema, binaries: POSTGRES_BINS[0] }),
    api: { run: './apps/shop.mjs', env: { DATABASE_URL, FIXED } },
  })
  const folderOf = (journeys: Record<string, object>): string =>
    temporaryFolder(
      Object.fromEntries(Object.entries(journeys).map(([name, one]) => [name, JSON.stringify({ version: 1, ...one })])),
    )

  async function check(journeys: string, options: Options = {}): Promise<{ report: string; result: JourneysResult }> {
    let result: JourneysResult | undefined
    const onSummary: Options['onSummary'] = (summary) => (result = summary.journeys)
    const report = await reportOf(
      checkJourneys({ name: 'shop', services: servicesOf('0'), journeys, onSummary, ...options }),
    )
    return { report, result: result! }
  }

  /** One test of a suite: its own user and partly shipped order, and one request. */
  const suiteTest = (id: number, action: string, json: object = {}): object => {
    const line = { order_id: id, product_id: 1, quantity: 1, price: 10 }
    const tables = {
      users: [{ id, name: 'buyer', session: `s${id}`, csrf: `c${id}` }],
      orders: [{ id, user_id: id, status: 'partial' }],
      lines: [
        { id: 1, ...line },
        { id: 2, ...line },
      ],
    }
    const credentials = { cookies: { sid: `s${id}` }, headers: { 'x-csrf': `c${id}` } }
    const request = {
      method: 'POST',
      path: `/orders/${id}/${action}`,
      route: `/orders/:id/${action}`,
      ...credentials,
      json,
      status: 200,
    }
    return { fixtures: { postgres: { tables } }, requests: [request] }
  }

  test('races the requests of two tests on one row, and the finding replays', async () => {
    const journeys = folderOf({
      'refund.json': suiteTest(7, 'refunds'),
      'ship.json': suiteTest(8, 'shipments', { lineId: 1 }),
    })
    const { report } = await check(journeys)
    expect(report).toMatch(
      /1 finding.*race: POST \/orders\/:id\/refunds \|\| POST \/orders\/:id\/shipments.* is #1 of \w+\.json/,
    )
    expect(report).toMatch(/stale read.*\.mjs:\d+.*write that it misses.*relies on the read.*Fix: .*recipes\.md#/)

    vi.stubEnv('PETREL_REPLAY', /PETREL_REPLAY=(\S+)/.exec(report)![1]!)
    expect((await check(journeys)).report).toMatch(/leave the wrong data.*Journey: \w+\.json, after its fixture/)
    expect((await check(journeys, { services: servicesOf('1') })).report).toBe('it passed')
  })

  test('tries all routes before any pair, and a stop in between is no pass', async () => {
    const signUp = { method: 'POST', path: '/users', json: { name: 'ada' }, status: 201 }
    const journeys = folderOf({
      'refund.json': suiteTest(7, 'refunds'),
      'ship.json': suiteTest(8, 'shipments', { lineId: 1 }),
      'sign-up.json': { requests: [signUp] },
    })
    const scenario = defineJourneys({ name: 'shop', services: servicesOf('1'), journeys })
    const isPair = ({ kind, operations }: Experiment['trials'][number]): boolean =>
      kind === 'race' && new Set(operations.map((label) => label.replace(/ \(.*/, ''))).size > 1
    let hasReachedPairs = false
    const run: FiniteJob['run'] = (request, position) => {
      const recipe = request.recipes![position]!
      const { trials = [] } = recipe.script!.experiment as Partial<Experiment>
      hasReachedPairs ||= trials.some(isPair)
      // Out of time, that world ends after its first trial.
      const script = { ...recipe.script, ...(hasReachedPairs && { timeLeftMs: 0 }) }
      const recipes = { [position]: { ...recipe, script } }
      return outsidePromises(() => sweepSeeds(scenario, { ...request, recipes }, position, 1))
    }
    const merge = new SweepMerge(scenario, scenario.defaults)
    await scenario.prepare?.()
    await finiteSweep(
      {
        scenario,
        request: { settings: scenario.defaults },
        range: { firstSeed: 1, runs: Infinity },
        parallel: 1,
        run,
        isInterrupted: () => hasReachedPairs,
        announce: () => {},
      },
      merge,
    )
    const { verdict, coverage }: SweepTotals & { coverage?: SimulationSummary | undefined } = merge.totals()
    const routes = ['POST /orders/:id/refunds', 'POST /orders/:id/shipments']
    expect(verdict).toBe('unknown')
    expect(coverage!.operations!.unknown).toMatchObject([{ kind: 'stopped' }])
    expect(coverage!.journeys).toMatchObject({
      checked: [...routes, 'POST /users'],
      leftOut: expect.arrayContaining([{ routes, reason: 'not finished' }]),
    })
  })

  test('is UNKNOWN if most writing routes were not checked, and says why for each', async () => {
    const post = (path: string, status: number, more: object = {}): object => ({
      method: 'POST',
      path,
      json: {},
      status,
      ...more,
    })
    const journeys = folderOf({
      'user.json': { requests: [post('/users', 201, { json: { name: 'a' } }), post('/refused', 401)] },
      'login.json': { requests: [post('/orders', 200)] },
      'key.json': { secrets: { UNSET_KEY: {} }, requests: [post('/orders', 200, { json: '{{secret.UNSET_KEY}}' })] },
      'table.json': { fixtures: { postgres: { tables: { gone: [{ id: 1 }] } } }, requests: [post('/orders', 200)] },
    })
    const document = 'paths:\n  /users: { post: {} }\n  /users/{id}: { delete: {} }'
    const openapi = join(temporaryFolder({ 'api.yaml': document }), 'api.yaml')
    const { report, result } = await check(journeys, { openapi })
    expect(report).toMatch(/unknown.*only 1 of 3 writing routes could be checked/i)
    expect(result).toMatchObject({
      checked: ['POST /users'],
      unchecked: [
        { route: 'POST /orders', reason: 'does not replay' },
        { route: 'POST /refused', reason: 'never succeeded' },
      ],
      unreached: ['DELETE /users/{id}'],
    })
    expect(result.broken.map(({ cause }) => cause)).toEqual([
      { kind: 'missing secret', name: 'UNSET_KEY' },
      { kind: 'unauthorized' },
      { kind: 'fixture', message: 'the simulated database has no table gone' },
    ])
  })

  test('is UNKNOWN for a single writing route that was not checked, until it is excluded', async () => {
    const signUp = { method: 'POST', path: '/users', json: { name: 'ada' }, status: 201 }
    const journeys = folderOf({
      'ship.json': suiteTest(8, 'shipments', { lineId: 1 }),
      'sign-up.json': { requests: [signUp, { method: 'POST', path: '/refused', json: {}, status: 401 }] },
    })
    const services = servicesOf('1')
    expect((await check(journeys, { services })).report).toMatch(
      /unknown.*POST \/refused could not be checked.*exclude/,
    )
    expect((await check(journeys, { services, exclude: ['POST /refused'] })).report).toBe('it passed')
  })

  test.runIf(EXTENDED)('reports each of the five bugs of the shop once', async () => {
    const { report, result } = await check('./apps/shop.json')
    const ids = Array.from(report.matchAll(/ \d\. ([a-z ]+: POST \S+(?: \|\| POST \S+)?)/g), ([, id]) =>
      id!.replaceAll('POST /orders/:id/', ''),
    )
    expect(ids.sort()).toEqual([
      'half done: cancellation',
      'race: coupons || coupons',
      'race: lines || lines',
      'race: refunds || shipments',
      'race: returns || returns',
    ])
    expect(result.checked).toHaveLength(9)
  })

  test.runIf(EXTENDED)('passes the fixed shop', async () => {
    const { report, result } = await check('./apps/shop.json', { services: servicesOf('1') })
    expect([report, result.checked.length, result.unchecked]).toEqual(['it passed', 9, []])
  })
})

test('a result names the crash, the reads that write and the states that were left out', async () => {
  const request = (method: string, path: string): object => ({ method, path, status: 200 })
  const resultOf = async (...requests: object[]): Promise<[string, JourneysResult]> => {
    let result: JourneysResult | undefined
    const report = await reportOf(
      checkJourneys({
        name: 'coupons',
        services: { api: { run: './apps/coupons.mjs' }, bank: { run: './apps/bank.mjs' } },
        fakes: ['bank'],
        known: [/POST \/pay/],
        journeys: temporaryFolder({ 'a.json': JSON.stringify({ version: 1, requests }) }),
        onSummary: (summary) => (result = summary.journeys),
      }),
    )
    return [report, result!]
  }
  const usual = [request('GET', '/alpha'), request('GET', '/beta'), request('POST', '/pay')]
  expect(await resultOf(...usual)).toMatchObject([
    'it passed',
    { crashes: [], bookkeeping: ['GET /alpha', 'GET /beta'], onlyRecordedStates: true },
  ])
  expect(await resultOf(...usual, request('POST', '/crash'))).toMatchObject([
    expect.stringMatching(/unknown.*POST \/crash crashed a service/),
    { crashes: [{ route: 'POST /crash', message: 'after the response' }] },
  ])
})

test('a redirect to another page is no success', async () => {
  const resultOf = async (cookies: object): Promise<[string, JourneysResult]> => {
    let result: JourneysResult | undefined
    const request = {
      method: 'POST',
      path: '/pay',
      headers: { origin: '/' },
      cookies,
      status: 302,
      redirect: '/receipt',
    }
    const report = await reportOf(
      checkJourneys({
        name: 'forms',
        services: { api: { run: './apps/form.mjs', faults: false }, bank: { run: './apps/bank.mjs' } },
        fakes: ['bank'],
        journeys: temporaryFolder({ 'a.json': JSON.stringify({ version: 1, requests: [request] }) }),
        onSummary: (summary) => (result = summary.journeys),
      }),
    )
    return [report, result!]
  }
  // The error page after a lost request to the bank must not count as an acknowledged payment.
  expect(await resultOf({ sid: '1' })).toMatchObject(['it passed', { checked: ['POST /pay'] }])
  expect(await resultOf({})).toMatchObject([
    expect.stringContaining('got "302 /login" instead of 302 /receipt'),
    { unchecked: [{ route: 'POST /pay', reason: 'does not replay' }] },
  ])
})

test('petrel run checks journeys without a database, on workers and in shards', { timeout: 600_000 }, () => {
  const folder = paymentProject({
    'journeys/pay.json': JSON.stringify({
      version: 1,
      requests: [{ method: 'POST', path: '/orders/o1/pay', status: 200 }],
    }),
    'petrel.config.ts': `import { defineJourneys } from 'petrel/testing'
      export default defineJourneys({
        name: 'payment',
        services: { api: { run: './src/api.ts', env: { BANK: 'http://bank:3000' } }, bank: { run: './test/bank.ts' } },
        journeys: 'journeys',
        fakes: ['bank'],
      })`,
  })
  const finding = 'repeated: POST /orders/o1/pay'
  expect(petrel(folder, ['run', '--jobs', '2'])).toMatchObject({ status: 1, stdout: expect.stringContaining(finding) })
  if (!EXTENDED) return
  const shards = ['1/2', '2/2'].map((shard) => petrel(folder, ['run', '--jobs', '1', '--shard', shard]).stdout)
  expect(shards.filter((output) => output.includes(finding))).toHaveLength(1)
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { sample } from '../../support/extended.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { PASSWORD, project, RACE, sql, VITEST } from './support.ts'

const HALF_DONE = 'half done: POST /take'
const PASSES = { code: 0, suite: 'passed', findings: [], obstacles: [] }
const finds = (...findings: unknown[]) => ({ ...PASSES, code: 1, findings })
const skips = (obstacle: string) => ({ ...PASSES, code: 2, obstacles: [obstacle] })

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test.each(
    sample<[string, object]>(
      [
        ['transaction', PASSES],
        ['concurrent', PASSES],
        ['fake-timers', PASSES],
        ['second-row', finds('race: POST /sales/:id/number || POST /sales/:id/number')],
        ['boundary', finds(RACE)],
        ['one-statement', finds(RACE)],
        ['session', finds(RACE)],
        ['mocked-charge', finds(RACE)],
        ['once-mocks', finds(RACE)],
        ['writing-get', finds('race: GET /take || GET /take')],
        ['error-after-response', { suite: 'passed', obstacles: [] }],
        ['refused-write', finds(RACE)],
        ['pair', finds('race: POST /label || POST /take')],
        ['crash', finds(expect.stringMatching(/^crash: api/))],
        ['limit-by-address', finds(RACE)],
        ['late-write', { suite: 'passed', findings: expect.arrayContaining([RACE]) }],
        ['reconciler', { ...skips('timer'), findings: ['half done: POST /take'] }],
        ['unrelated-interval', finds(HALF_DONE)],
        ['write-after-thread', skips('late write')],
        ['cached-read', skips('memory')],
        ['outbound-tls', { suite: 'passed', findings: expect.arrayContaining([RACE]), obstacles: [] }],
        ['idle-connection-closed', PASSES],
        ['full-pool', { ...PASSES, record: { routes: [{ name: 'GET /take', gaps: [] }] } }],
        ['signed-second-slowly', PASSES],
        ['signed-second-racy', { code: 1, findings: expect.arrayContaining([RACE]) }],
        ['counter', skips('memory')],
        ['limit-by-user', { ...skips('not repeatable'), suite: 'disturbed' }],
        ['no-database', skips('no database')],
        ['array-fake', { ...finds('race: POST /later || POST /later'), suite: 'disturbed' }],
        ['rollback', skips('open transaction')],
        ['outbound-in-process', { suite: 'passed', findings: expect.arrayContaining([RACE]), obstacles: [] }],
      ],
      8,
    ),
  )('judges the hazard %s', async (hazard, expected) => {
    const result = await (await project(server())).check(hazard)
    expect(result, `${result.stderr}`).toMatchObject(expected)
  })

  test.each(
    sample<[string, number, object]>(
      [
        ['outbound', 1, { suite: 'passed', findings: expect.arrayContaining([RACE]) }],
        ['mail', 1, { suite: 'passed', findings: expect.arrayContaining([RACE]) }],
        ['child', 1, skips('process')],
        ['outbound-on-error', 0, { suite: 'passed', findings: [] }],
        ['file-on-error', 0, skips('file')],
        ['shipped-logs', 1, PASSES],
        ['file', 1, skips('file')],
        ['outbound-and-disturbed', 1, { suite: 'undecided' }],
      ],
      3,
    ),
  )('repeats no outside effect in %s', async (hazard, effects, expected) => {
    const shop = await project(server())
    const result = await shop.check(hazard)
    expect(result, `${result.stderr}`).toMatchObject(expected)
    expect(shop.outsideEffects()).toBe(effects)
  })

  test.each(
    sample<[string, string, object]>(
      [
        ['once-mocks', 'forks', finds(RACE)],
        ['mocked-charge', 'threads', finds(RACE)],
        ['fake-timers', 'forks', PASSES],
      ],
      1,
    ),
  )('judges %s under vitest with %s', async (hazard, pool, expected) => {
    const result = await (await project(server())).check(hazard, [...VITEST, `--pool=${pool}`, 'globals.spec'])
    expect(result, `${result.stderr}`).toMatchObject(expected)
  })

  test.each([
    ['an interval makes no call while Petrel holds a response', 'heartbeat'],
    ['a value that is made from the current second is no race', 'signed-second'],
  ])('%s', async (_name, hazard) => {
    const result = await (await project(server())).check(hazard)
    expect(result, `${result.stderr}`).toMatchObject(PASSES)
  })

  test('a half-done write is a finding if the options say that no timer repairs it', async () => {
    const shop = await project(server())
    writeFileSync(join(shop.folder, 'petrel-test.json'), '{ "timersRepair": false }')
    const result = await shop.check('reconciler')
    expect(result, `${result.stderr}`).toMatchObject(finds(HALF_DONE))
  })

  test('another worker keeps its rows in the same database', async () => {
    const shop = await project(server())
    const result = await shop.check(
      'race',
      ['node', '--test', '--test-concurrency=2', 'node-test.cjs', 'neighbour.cjs'],
      ['--parallel'],
    )
    expect(result, `${result.stderr}`).toMatchObject(finds(RACE))
    expect(await sql(shop.url, 'SELECT last_value::int FROM sales_id_seq')).toEqual([{ last_value: 30 }])
  })
})

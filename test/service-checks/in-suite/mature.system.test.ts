/** Services with pollers, mocks, middleware and locks. Each file of `mature/` is correct, and has one bug with BUG=1. */
import { cpSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { castsDoubt } from '../../../service-checks/results/excuses.ts'
import { ROOT } from '../../support/compiler.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { sharedServer, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { expectOffersToWork } from '../search/support/offers.ts'
import { PASSWORD, startPetrel, summaryOf } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const race = (route: string, rival = route) => `race: ${route} || ${rival}`

const RULES = [
  ['rules/mocked-charge', 'half done: POST /orders'],
  ['rules/failed-invalidation', 'lost: PUT /page'],
  ['rules/open-limiter', race('PUT /star')],
  ['rules/redis-lock', 'stuck: POST /deposits'],
  ['rules/short-lock', race('POST /deposits')],
  ['rules/row-lease', 'half done: POST /publish'],
  ['rules/last-active', 'half done: POST /notes.create'],
  ['rules/separate-tests', race('POST /accept', 'POST /invitations/:id/revoke')],
  ['rules/extension-search', race('POST /tags')],
  ['rules/one-route', race('PATCH /claims/:id')],
]
const GUIDES = [
  ['guides/table-queue', race('POST /invoices/:id/send')],
  ['guides/bullmq-worker', 'lost: POST /reports/:id/export'],
  ['guides/database-sessions', 'half done: POST /lists'],
  ['guides/fixed-window', race('POST /comments')],
  ['guides/login-throttle', race('POST /login')],
  ['guides/mocked-logger', 'half done: POST /transfers'],
  ['guides/mocked-mailer', race('POST /users')],
  ['guides/mocked-payments', 'repeated: POST /payments'],
  ['guides/polled-outbox', 'half done: POST /orders'],
  ['guides/redis-sessions', 'lost: POST /logout'],
  ['guides/sliding-window', race('POST /polls/:id/votes')],
]

const WITH_GUESSES = new Set([
  'rules/last-active',
  'guides/database-sessions',
  'guides/mocked-logger',
  'guides/mocked-mailer',
  'guides/redis-sessions',
])

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const postgres = sharedServer(() => startPostgres(PASSWORD))
  const redis = sharedServer(() => startRedis(PASSWORD))

  async function check(
    name: string,
    variables: Record<string, string> = {},
    rules = {},
    packages = join(ROOT, 'node_modules'),
  ) {
    const folder = temporaryFolder({ 'package.json': '{}', 'petrel-test.json': JSON.stringify(rules) })
    cpSync(join(import.meta.dirname, 'mature'), folder, { recursive: true })
    symlinkSync(packages, join(folder, 'node_modules'))
    const env = { DATABASE_URL: `${postgres()}/postgres`, REDIS_URL: redis(), ...variables }
    return summaryOf(await startPetrel(folder, ['test', '--json', '--', 'node', `${name}.mjs`], env).ended)
  }

  /** Takes the guesses of a service for harmless, if it is one of those that have any. */
  async function checkSettled(name: string, variables: Record<string, string> = {}) {
    const first = await check(name, variables)
    if (!WITH_GUESSES.has(name)) return first
    expect([first.code, first.record.problems]).toEqual([2, [expect.stringContaining('only a guess excuses')]])
    const ignore = first.record.guesses!.filter(castsDoubt).map(({ path }) => path)
    return await check(name, variables, { ignore })
  }

  test.each([...RULES, ...sample(GUIDES, 1)])('passes %s, and finds in its twin %s', async (name, finding) => {
    expect(await checkSettled(name)).toMatchObject({ code: 0, obstacles: [] })
    expect(await check(name, { BUG: '1' })).toMatchObject({ code: 1, findings: expect.arrayContaining([finding]) })
  })

  const TWINS = [...RULES, ...GUIDES].map(([name]) => name!)
  const OTHER_TWINS = ['guides/compensating-saga', 'rules/mocked-refund', 'rules/mocked-lock', 'rules/reorder']
  test.runIf(EXTENDED).each([...TWINS, ...OTHER_TWINS])('offers options that work for the twin of %s', async (name) => {
    const findWith = async (rules: object) => (await check(name, { BUG: '1' }, rules)).record.findings
    expect(await expectOffersToWork(findWith)).toBeGreaterThan(0)
  })

  test('keeps the warning about a mock if a write turns out not to be bookkeeping', async () => {
    const { record } = await check('rules/mocked-notice')
    expect(record.findings).toMatchObject([{ severity: 'warning', warningReasons: [{ kind: 'mock' }] }])
  })

  test('only warns of a partial write that a retry repairs', async () => {
    const { code, record } = await check('rules/mocked-notice', { BUG: '1' })
    // The guess about its mock is all that prevents a pass.
    expect([code, record.problems]).toEqual([2, [expect.stringContaining('only a guess excuses')]])
    expect(record.findings.flatMap(({ warningReasons }) => warningReasons)).toContainEqual({ kind: 'retry repairs' })
  })

  test('finds a charge that is repeated after the provider has done it and answered 502', async () => {
    const repeatedIn = async (variables: Record<string, string>) =>
      (await check('rules/error-after-work', variables)).record.findings.filter((one) => one.check === 'repeated')
    expect(await repeatedIn({ BUG: '1' })).toMatchObject([{ trial: { status: 502 } }])
    expect(await repeatedIn({})).toEqual([])
  })

  test('lets a lease expire before the last retry', async () => {
    expect(await check('rules/row-lease', { KEY: '1' })).toMatchObject({ code: 0, findings: [] })
  })

  test('passes a saga with the option that it offers, but not one that forgets a step or undoes another', async () => {
    const rules = { compensations: { 'localhost/POST /hotels': 'localhost/POST /cancellations' } }
    expect(await check('guides/compensating-saga', {}, rules)).toMatchObject({ code: 0, findings: [] })
    expect(await check('guides/compensating-saga', { BUG: '1' }, rules)).toMatchObject({ code: 1 })
    expect(await check('guides/compensating-saga', { WRONG_ID: 'trip_0' }, rules)).toMatchObject({ code: 1 })
  })

  test.each(['0', '1'])('advises no transaction across a mock, with BUG=%s', async (BUG) => {
    const { code, record } = await check('rules/mocked-refund', { BUG })
    expect(code).toBe(1)
    expect(new Set(record.findings.flatMap(({ remedies }) => remedies.map(({ kind }) => kind)))).toEqual(
      new Set(['outbox']),
    )
  })

  test('names a mocked lock in the race that it explains, and passes a spy', async () => {
    expect((await check('rules/mocked-lock', { BUG: '1' })).record.findings[0]!.text).toContain(
      'Mocks called: exclusively',
    )
    expect(await check('rules/mocked-lock')).toMatchObject({ code: 0, findings: [] })
  })

  test('finds the deadlock of a list that is written in its own order', async () => {
    expect((await check('rules/reorder', { BUG: '1' })).record.findings).toMatchObject([{ pattern: 'deadlock' }])
    if (EXTENDED) expect(await check('rules/reorder')).toMatchObject({ code: 0, findings: [] })
  })

  test.each(['rules/unmocked-rival', 'rules/unmocked-queue', 'rules/retrying-rival'])(
    'leaves out the rival without its mock in %s',
    async (name) => {
      const { code, record, stderr } = await check(name)
      expect(code).toBe(0)
      expect(stderr).not.toContain('run again')
      expect(JSON.stringify(record)).toContain('POST /dismiss || POST /remind')
    },
  )

  test.runIf(EXTENDED)('leaves out a rival that waits for a client with a long backoff', async () => {
    const { code, stderr } = await check('rules/unmocked-queue', { BACKS_OFF: '1' })
    expect(code).toBe(0)
    expect(stderr).not.toContain('run again')
  })

  // Petrel needs up to three minutes of silence to see that the suite is stuck.
  test.runIf(EXTENDED)('runs the tests again if one needs the client that a rival has left reconnecting', async () => {
    expect(await check('rules/unmocked-queue', { USES_QUEUE: '1' })).toMatchObject({
      suite: 'disturbed',
      outcome: { wasStuck: true },
      findings: ['half done: POST /remind'],
    })
  })

  test('needs one run if the set-up has used that client', async () => {
    const { findings, stderr } = await check('rules/unmocked-queue', { USES_QUEUE: '1', CONNECTS_FIRST: '1' })
    expect(findings).toEqual(['half done: POST /remind'])
    expect(stderr).not.toContain('run again')
  })

  test.runIf(EXTENDED)('counts it as a hang if a rival waits for that client inside a transaction', async () => {
    const { code, stderr } = await check('rules/unmocked-queue', { HOLDS_LOCK: '1' })
    expect(stderr).toContain('skipped POST /dismiss || POST /remind, because a repeated request gets no response')
    expect(code).toBe(0)
  })

  test.runIf(EXTENDED).each([
    { BUG: '0', code: 0, findings: [] },
    { BUG: '1', code: 1, findings: [race('POST /accept', 'POST /revoke')] },
  ])('races a slow rival beside a client that is reconnecting, with BUG=$BUG', async ({ BUG, code, findings }) => {
    const result = await check('rules/slow-rival', { BUG })
    expect(result).toMatchObject({ code, findings })
    expect(result.stderr).toContain('checked POST /revoke || POST /accept')
  })

  test('lists a conflicting pair that has no common state', async () => {
    const { code, record } = await check('rules/no-common-state')
    expect(code).toBe(0)
    expect(JSON.stringify(record)).toContain('POST /close || POST /open')
  })

  test.runIf(PACKAGES).each(sample(['node-cron', 'cron', 'croner', 'node-schedule'], 1))(
    'lets a job of %s excuse only the table that it reads',
    async (SCHEDULER) => {
      const unrelated = await check('rules/scheduled-job', { SCHEDULER, JOB_READS: 'reminders' }, {}, PACKAGES)
      expect(unrelated).toMatchObject({ code: 1, findings: ['half done: POST /move'] })
      const related = await check('rules/scheduled-job', { SCHEDULER, JOB_READS: 'pots' }, {}, PACKAGES)
      expect(related.code).toBe(2)
      expect(related.record.findings).toMatchObject([
        { doubt: { source: expect.stringMatching(/^rules.scheduled-job/) } },
      ])
    },
  )
})

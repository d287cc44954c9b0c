/** What a merge gate depends on: no guess hides a bug in `gate/bugs`, and the errors of `gate/noise` are worth fixing. */
import { once } from 'node:events'
import { cpSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:http'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { EXCUSE_EVIDENCE, type ExcuseId, isGuess } from '../../../service-checks/results/excuses.ts'
import { ROOT } from '../../support/compiler.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { sharedServer, startPostgres, startRedis } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, startPetrel, summaryOf } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const race = (route: string, rival = route) => `race: ${route} || ${rival}`
/** Only simulation has workers and replicas. `recorded-cases.heavy.test.ts` has the services for those guesses. */
const GUESSES = (Object.keys(EXCUSE_EVIDENCE) as ExcuseId[]).filter(
  (id) => isGuess(id) && !['job queue', 'per replica', 'interrupted job'].includes(id),
)

interface Options {
  readonly variables?: Record<string, string>
  readonly rules?: object
  readonly packages?: string | undefined
  readonly flags?: readonly string[]
}

/** Starts an SMTP server that accepts every mail, and returns its port. */
async function startMailServer(): Promise<number> {
  const server = createTcpServer((socket) => {
    socket.on('error', () => socket.destroy())
    socket.on('data', (command) => socket.write(String(command).startsWith('DATA') ? '354 Go on\r\n' : '250 OK\r\n'))
    socket.write('220 mail ESMTP\r\n')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const postgres = sharedServer(() => startPostgres(PASSWORD))
  const redis = sharedServer(() => startRedis(PASSWORD))

  async function start(name: string, { variables, rules = {}, packages, flags = ['--json'] }: Options = {}) {
    const folder = temporaryFolder({ 'package.json': '{}', 'petrel-test.json': JSON.stringify(rules) })
    cpSync(join(import.meta.dirname, 'gate'), folder, { recursive: true })
    symlinkSync(packages ?? join(ROOT, 'node_modules'), join(folder, 'node_modules'))
    const provider = createServer((request, response) => request.resume().on('end', () => response.end('{}')))
    await once(provider.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void provider.close())
    return startPetrel(folder, ['test', ...flags, '--', 'node', `${name}.mjs`], {
      DATABASE_URL: `${postgres()}/postgres`,
      REDIS_URL: redis(),
      PROVIDER_URL: `http://127.0.0.1:${(provider.address() as AddressInfo).port}`,
      MAIL_PORT: String(await startMailServer()),
      ...variables,
    })
  }

  async function check(name: string, options?: Options) {
    const summary = summaryOf(await (await start(name, options)).ended)
    const errors = summary.record.findings.filter(({ severity }) => severity === 'error').map(({ id }) => id)
    return { ...summary, errors }
  }

  test.for<[name: string, error: string, variables?: Record<string, string>]>([
    ['bugs/invoice-numbers', race('POST /numbers')],
    ['bugs/ticket-gate', race('POST /tickets/:id/scan')],
    ['bugs/cart', race('POST /cart/items')],
    ['bugs/top-up', 'half done: POST /top-ups'],
    ['bugs/slow-voucher', race('POST /redemptions')],
    ['bugs/reminder', race('POST /visits/:id/reminder')],
    ['bugs/reminder', race('POST /visits/:id/reminder'), { VARIANT: 'field' }],
    ['bugs/checkout', 'half done: POST /orders'],
    ['bugs/spending', race('POST /payments')],
    ['bugs/erasure-request', 'lost: POST /erasures'],
    ['bugs/deliveries', 'half done: POST /webhooks/paid'],
    ['bugs/deliveries', 'half done: POST /webhooks/paid', { VARIANT: 'count' }],
    ['noise/address-limit', race('POST /login'), { VARIANT: 'racy' }],
    ['noise/own-race', race('POST /seats/:id'), { VARIANT: 'racy' }],
    ['noise/orphan', 'half done: POST /lists', { SHOWN: 'now' }],
    ['noise/orphan', 'half done: POST /lists', { SHOWN: 'later' }],
    ['noise/full-patch', race('PATCH /payout')],
    ['noise/startup-timer', 'half done: POST /sales'],
    ['noise/test-order', race('POST /loans', 'POST /removals')],
    ['noise/test-order', race('POST /loans', 'POST /removals'), { REVERSE: '1' }],
  ])('fails %s with %s', async ([name, error, variables = {}]) => {
    expect(await check(name, { variables })).toMatchObject({ code: 1, errors: expect.arrayContaining([error]) })
  })

  test.each(['invoice-numbers', 'ticket-gate', ...(EXTENDED ? ['slow-voucher'] : [])])(
    'passes the fix of %s',
    async (name) => {
      const result = await check(`bugs/${name}`, { variables: { VARIANT: 'fixed' } })
      expect(result).toMatchObject({ code: 0, findings: [], record: { guesses: [] } })
    },
  )

  test('has no verdict if a route that it should check does not exist', async () => {
    const flags = ['--json', '--route', '/tickets/:id/scan', '--route', '/typo']
    const { code, record } = await check('bugs/ticket-gate', { variables: { VARIANT: 'fixed' }, flags })
    expect([code, record.problems]).toEqual([2, [expect.stringContaining('"/typo" matches no route')]])
  })

  test('shows a GET that a race repeats, with the options that settle it either way', async () => {
    const { code, stdout } = await (await start('bugs/sms-gateway', { flags: ['--fail-on', 'warning'] })).ended
    expect(code).toBe(0)
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/Guess \(reading call\).* In: POST .visits.* is 2 instead of 1/)
    const offered = (sentence: string) => JSON.parse(`{${new RegExp(`${sentence}: (.*)`).exec(stdout)![1]}}`)
    expect(await check('bugs/sms-gateway', { rules: offered('is a bug') })).toMatchObject({ code: 1 })
    expect(await check('bugs/sms-gateway', { rules: offered('is harmless') })).toMatchObject({
      code: 0,
      record: { guesses: [] },
    })
  })

  test.each(sample(GUESSES, 2))(
    'shows the bug that the guess "%s" excuses, and fails with its option',
    async (rule) => {
      const variables = { VARIANT: rule }
      const { stdout } = await (await start('guesses', { variables, flags: [] })).ended
      expect(stdout).toContain(`Guess (${rule})`)
      const [, option] = /If it is a bug: (.*)/.exec(stdout.slice(stdout.indexOf(`Guess (${rule})`)))!
      const { code, record } = await check('guesses', { variables, rules: JSON.parse(`{${option}}`) })
      expect([code, record.guesses!.filter((guess) => guess.rule === rule)]).toEqual([1, []])
    },
  )

  test.each(['own-race', 'address-limit'])('passes %s, whose refusal does not recur, in one run', async (name) => {
    expect(await check(`noise/${name}`, { flags: ['--json', '--no-rerun'] })).toMatchObject({ code: 0, obstacles: [] })
  })

  test('leaves a route that only reorders a list unknown, and checks it once `strict` names the order', async () => {
    const { code, record } = await check('bugs/rota')
    expect([code, record.problems.join()]).toEqual([2, expect.stringContaining('"db/rotas.members.(order)"')])
    const rules = { strict: ['db/rotas.members.(order)'] }
    expect(await check('bugs/rota', { rules })).toMatchObject({ code: 1, errors: [race('POST /turns')] })
    expect(await check('bugs/rota', { rules, variables: { VARIANT: 'fixed' } })).toMatchObject({ code: 0 })
  })

  test('puts a lost column before a lost time', async () => {
    const [first] = (await check('bugs/buried-loss')).record.findings
    expect(first!.text).toMatch(/Expected: profiles\.(?:city|phone)/)
  })

  test('names the statement that a cache in memory has skipped', async () => {
    const { code, record } = await check('bugs/session-cache')
    expect([code, record.problems.join()]).toEqual([2, expect.stringMatching(/skips SELECT.*sessions/)])
  })

  test('does not call a login stuck for copying a refreshed time, and keeps oauth2 in its name', async () => {
    const { record } = await check('bugs/last-seen')
    expect(record.routes).toMatchObject([{ name: 'POST /oauth2/login', gaps: [] }])
    expect(record.findings.map((finding) => finding.check)).not.toContain('stuck')
  })

  test('reports a crash in a race first, and one missing catch once', async () => {
    expect((await check('noise/hidden-crash')).record.findings).toMatchObject([
      { check: 'crash', trial: { kind: 'race' }, text: expect.stringContaining('duplicate key') },
      { check: 'crash', trial: { kind: 'lose' } },
    ])
  })

  test('takes an error in a 200 response for no acknowledgement', async () => {
    const result = await check('noise/error-in-body')
    expect(result).toMatchObject({ code: 2, findings: [], record: { guesses: [{ rule: 'error body' }] } })
    const rules = { ignore: result.record.guesses!.map(({ path }) => path) }
    expect(await check('noise/error-in-body', { rules })).toMatchObject({ code: 0, findings: [] })
  })

  test.runIf(PACKAGES).each([
    ['one-catch', 'commit reply'],
    ['lazy-default', 'retry repairs'],
    ['orphan', 'unnoticed'],
    ['double-logout', 'double deletion'],
  ])('gives %s one warning: %s', async (name, kind) => {
    const result = await check(`noise/${name}`, { packages: PACKAGES })
    const code = isGuess(kind as ExcuseId) ? 2 : 0
    expect(result).toMatchObject({ code, record: { findings: [{ warningReasons: [{ kind }] }] } })
  })

  test.runIf(PACKAGES)('retries with the cookie of the failed response', async () => {
    // If the reply to the first insert is lost, no cookie is set, and that row stays.
    const { findings } = (await check('noise/retry-cookie', { packages: PACKAGES })).record
    expect(findings).toMatchObject([
      { check: 'half done', related: { repairedSteps: ['api -> db: INSERT INTO baskets'] } },
    ])
  })

  test.runIf(PACKAGES)('calls no route untested after an interruption', async () => {
    const { child, ended } = await start('noise/interrupted', { packages: PACKAGES })
    child.stderr.on('data', (text) => String(text).includes('checked POST /first') && child.kill('SIGINT'))
    const { suite, record } = summaryOf(await ended)
    expect([suite, record.routeCoverage]).toEqual(['interrupted', undefined])
  })
})

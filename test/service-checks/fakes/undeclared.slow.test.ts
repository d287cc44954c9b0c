import { describe, expect, test } from 'vitest'
import { type CallCount, undeclaredCalls } from '../../../explore/undeclared.ts'
import { undeclaredLines } from '../../../reports/undeclared.ts'
import { checkJourneys, httpFake, type SimulationSummary } from '../../../runner/testing/index.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'
import { checkRoute, notifier } from './support.ts'

const STRIPE = { TARGET: 'https://api.stripe.com/v1/charges' }
const DECLARATION = "'api.stripe.com': httpFake(),"
const bank = httpFake({ 'POST /charges': {} })

useTemporaryReports()

describe('checkOperations', () => {
  test('has no verdict if the service only logs the error, until the host is ignored', async () => {
    const services = { bank, api: notifier(STRIPE) }
    const { report, summary } = await checkRoute('/call-and-log', { services })
    expect(summary.undeclared).toEqual([{ host: 'api.stripe.com', port: 443 }])
    expect(report).toContain(DECLARATION)
    expect(report).toContain('the verdict is unknown')
    expect((await checkRoute('/call-and-log', { services, ignore: ['api.stripe.com'] })).report).toBe('it passed')
  })

  test('begins with the declaration if the operation fails', async () => {
    const { report } = await checkRoute('/call', { services: { api: notifier(STRIPE) } })
    expect(report).toMatch(/^Nothing answers the calls to api.stripe.com.*httpFake\(\),.*order fails on its own/)
  })

  test('lists a request for which a fake has no route', async () => {
    const services = { bank, api: notifier({ TARGET: 'http://bank/refunds/17' }) }
    const { report } = await checkRoute('/call-and-log', { services })
    expect(report).toMatch(/^Nothing answers.*routes of bank.*'POST \/refunds\/:id': \{\},/)
  })

  test('has no verdict if a fake receives bytes that cannot be read, unless it is ignored', async () => {
    const services = { bank: { run: new URL('apps/raw.mjs', import.meta.url) }, api: notifier() }
    const options = { services, fakes: ['bank'] }
    const reason = 'The fake bank receives something other than HTTP requests or SMTP'
    for (const path of ['/raw', '/udp']) expect((await checkRoute(path, options)).report).toContain(reason)
    expect((await checkRoute('/raw', { ...options, ignore: ['bank'] })).report).not.toContain(reason)
  })
})

describe('checkJourneys', () => {
  const check = (env: Record<string, string>, ignore: string[] = []): Promise<string> => {
    const journey = { version: 1, requests: [{ method: 'POST', path: '/call-and-log', status: 200 }] }
    const journeys = temporaryFolder({ 'order.json': JSON.stringify(journey) })
    const services = { bank, api: notifier(env) }
    return reportOf(checkJourneys({ name: 'orders', services, journeys, ignore, onSummary: () => {} }))
  }

  test('has no verdict, and begins with the declaration', async () => {
    expect(await check(STRIPE, ['api'])).toMatch(
      /^Nothing answers the calls to api.stripe.com.*httpFake\(\),.*unknown/i,
    )
  })

  test('passes if the host is ignored, and with telemetry that no request causes', async () => {
    const telemetry = { BEACON: 'https://telemetry.example.com', BEACON_MS: '30000' }
    expect(await check({ ...STRIPE, ...telemetry }, ['*.stripe.com'])).toBe('it passed')
  })
})

test.each<[Partial<Record<CallCount['phase'], number>>, boolean]>([
  [{ alone: 1 }, true],
  [{ start: 1, alone: 1 }, true],
  [{ idle: 1, alone: 2 }, true],
  [{ other: 1 }, true],
  [{ idle: 2, alone: 2, other: 5 }, false],
  [{ idle: 120, alone: 121 }, false],
  [{ start: 1, other: 1 }, false],
])('a call with the counts %j belongs to an operation: %s', (counts, expected) => {
  const all = Object.entries(counts).map(([phase, count]) => ({ phase, count, call: { host: 'a' } }) as CallCount)
  expect(undeclaredCalls(all)).toHaveLength(Number(expected))
})

test.each([
  [{ host: 'smtp.example.com' }, "'smtp.example.com': smtp(),"],
  [{ host: 'relay', port: 587 }, "'relay': smtp(),"],
  [{ host: 'api.mailgun.net', port: 443 }, "'api.mailgun.net': httpFake(),"],
  [{ host: 'cache', port: 6379 }, "'cache': redis(),"],
  [{ host: 'localhost', port: 1025 }, "'smtp-1025': smtp(), // and set the service's host to smtp-1025"],
  [{ host: "a'b", port: 80 }, String.raw`'a\'b': httpFake(),`],
])('the declaration of %j', (call, expected) => {
  const summary = { undeclared: [call] } as unknown as SimulationSummary
  expect(undeclaredLines(summary, { colour: 0, unicode: false }).join('\n')).toContain(expected)
})

/** The tokens come from a released version, which named SMTP traffic `data` and every SQS action `POST /`. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { simulation, smtp } from '../../../runner/testing/index.ts'
import { reportOf, useVerboseReports } from '../script/support.ts'
import { checkRoute, notifier } from './support.ts'

const TOKENS = JSON.parse(readFileSync(new URL('former-tokens.json', import.meta.url), 'utf8')) as Record<
  string,
  string
>
const program = (name: string) => ({ run: new URL(`apps/${name}.mjs`, import.meta.url), faults: false })
const services = { aws: program('stub'), api: program('producer') }
const CALLS_ENTRIES = ['loss', 'error status'].map((fault) => `repeated: order (${fault} at aws) in aws/POST /`)

useVerboseReports()

test('a token still loses the reply to a mail', async () => {
  const options = { name: 'mail', services: { mail: smtp(), api: notifier() }, runs: 1, regressions: [TOKENS['mail']!] }
  const run = simulation(options, async (sim) => {
    await sim.withFaults(['network'], () => fetch('http://api/mail-with-retry'), { only: { to: 'mail' } })
    expect(await sim.service('mail').mails()).toHaveLength(1)
  })
  expect(await reportOf(run)).toMatch(/length of 1 but got 2.*data from mail to api is lost/)
})

test('a token still loses the response of SQS', async () => {
  const run = simulation({ name: 'queue', services, runs: 1, regressions: [TOKENS['queue']!] }, async (sim) => {
    await sim.withFaults(['network'], () => fetch('http://api/'), { only: { to: 'aws' } })
    expect(sim.service('aws').requests()).toHaveLength(1)
  })
  expect(await reportOf(run)).toMatch(/length of 1 but got 2.*POST \/ from aws to api is lost/)
})

test('a token of a check still shows its finding', async () => {
  const { report } = await checkRoute('/', { services, fakes: ['aws'], regressions: [TOKENS['orders']!] })
  expect(report).toMatch(/VIOLATED repeated: order.*api -> aws: POST \//)
})

test.each([
  ['options name a queue by itself', { atLeastOnce: ['aws/credits'] }],
  ['a baseline that names the calls to a queue still accepts its findings', { known: CALLS_ENTRIES }],
])('%s', async (_name, options) => {
  expect((await checkRoute('/', { services, fakes: ['aws'], ...options })).report).toBe('it passed')
})

test('a step is selected by its action or by its request line', () =>
  simulation({ services, runs: 1, onSummary: () => {} }, async (sim) => {
    for (const name of ['SendMessage', 'POST /']) {
      sim.loseResponse({ request: name, to: 'aws' })
      await fetch('http://api/')
    }
    expect(sim.steps().flatMap(({ to, request }) => (to === 'aws' ? request : []))).toEqual(
      Array(4).fill('SendMessage'),
    )
  }))

test('a queue is compared without being listed in "fakes", and a FIFO queue deduplicates', async () => {
  expect((await checkRoute('/', { services })).report).toMatch(/repeated: order.*aws\/credits: extra row.*SendMessage/)
  const api = { ...services.api, env: { QUEUE: 'credits.fifo' } }
  expect((await checkRoute('/', { services: { ...services, api } })).report).toBe('it passed')
})

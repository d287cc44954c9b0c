import { expect, onTestFinished, test, vi } from 'vitest'
import { sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { portableCheck } from '../../../runner/sweep/portable-check.ts'
import { CheckThreads } from '../../../runner/testing/check-threads.ts'
import { defineJourneys, httpFake, type JourneysSetup, postgres, smtp } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const api = { run: './apps/vouchers.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres' } }

test.each<[string, Partial<JourneysSetup<unknown>>]>([
  ['a function', { setup: () => {} }],
  ['a fake with a function', { services: { api, bank: httpFake({ 'POST /charges': () => ({}) }) } }],
  ['a provider that the test has changed', { services: { api, db: { ...postgres(), faults: false } } }],
])('a check with %s stays on one thread', (_name, options) => {
  expect(portableCheck('a', { services: { api }, journeys: '.', ...options }, import.meta.filename)).toBeUndefined()
})

test.runIf(POSTGRES_BINS.length > 0)(
  'a worker builds a check from plain options, and runs the same worlds',
  async () => {
    const journey = { version: 1, requests: [{ method: 'POST', path: '/notes', status: 200 }] }
    const setup = {
      name: 'threads',
      services: {
        db: postgres({ migrate: './apps/vouchers-schema.mjs', binaries: POSTGRES_BINS[0] }),
        api,
        mail: smtp(),
        bank: httpFake({ 'POST /charges': { id: 1 } }),
      },
      journeys: temporaryFolder({ 'note.json': JSON.stringify(journey) }),
      known: [/^race/],
    }
    const scenario = defineJourneys(setup)
    await scenario.prepare?.()
    vi.stubEnv('PETREL_JOBS', '2')
    const threads = new CheckThreads(portableCheck(setup.name, setup, import.meta.filename))
    onTestFinished(async () => {
      vi.unstubAllEnvs()
      await threads.close()
    })
    await expect.poll(() => threads.parallel, { timeout: 150_000 }).toBe(2)

    const request = { settings: scenario.defaults }
    expect(threads.inWorker(request, 1)).toBeUndefined()
    const [own, remote] = await Promise.all([
      threads.here(() => outsidePromises(() => sweepSeeds(scenario, request, 1, 1))),
      threads.inWorker(request, 1),
    ])
    expect(own.lesson).toMatchObject([{ observations: [{ matches: true }] }])
    expect(remote).toEqual(own)
  },
)

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { SweepMerge, type SweepRequest, type SweepTotals } from '../../../explore/sweep/sweep.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { finiteSweep } from '../../../runner/sweep/finite.ts'
import { checkOperations, defineOperations, type SimulationSummary } from '../../../runner/testing/index.ts'
import { partOf } from '../../../explore/sweep/sweep.ts'
import type { Experiment } from '../../../service-checks/search/data/trial.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'

const post = (path: string) => () => fetch(`http://api${path}`, { method: 'POST' })
const operations = { book: post('/book'), pay: { run: post('/pay'), retryable: true } }

async function check(options: Partial<Parameters<typeof checkOperations>[0]>, FIX = '') {
  let summary!: SimulationSummary
  await checkOperations({
    services: { api: { run: './apps/tickets.mjs', env: { FIX } }, bank: { run: './apps/fake.mjs' } },
    operations,
    fakes: ['bank'],
    observe: post('/state'),
    onSummary: (given) => (summary = given),
    ...options,
  })
  return summary
}

useTemporaryReports()

test('one report has all findings, each with a token that fails until the bug is fixed', async () => {
  const report = await reportOf(check({}))
  expect(report).toMatch(/2 findings.*1\. repeated: pay.*tickets.mjs:\d+.*2\. race: book \|\| book/)
  expect(report).toMatch(/Expected: observe.seats = 8 \(was 10\).*Received: observe.seats = 9/)

  const path = /Report (\S+\.html)/.exec(report)![1]!
  const page = readFileSync(path, 'utf8')
  expect(page).not.toContain('<script>')
  expect(existsSync(join(dirname(path), /<a href="([^"]+)">Timeline/.exec(page)![1]!))).toBe(true)

  const regressions = [...report.matchAll(/PETREL_REPLAY=(\S+)/g)].map(([, token]) => token!)
  expect(await reportOf(check({ regressions: regressions.slice(1) }))).toContain('VIOLATED race: book || book')
  const { notes } = await check({ regressions }, 'yes')
  expect(notes.join()).toContain('random values in observe.tickets.code')
})

test('findings listed in `known` do not fail the check, and an entry that never matches gives a warning', async () => {
  const { warnings } = await check({
    operations: { book: operations.book },
    known: ['race: book || book', 'lost: pay'],
  })
  expect(warnings).toEqual([expect.stringContaining('"lost: pay" did not occur')])
})

test('duplicate calls to a service listed in atLeastOnce are accepted', async () => {
  expect(await reportOf(check({ operations: { pay: operations.pay }, atLeastOnce: ['bank'] }))).toBe('it passed')
})

test('what a service writes each time it starts is not blamed on an operation', async () => {
  const api = { run: './apps/tickets.mjs', env: { ANNOUNCE: 'yes', FIX: 'yes' } }
  const { notes } = await check({
    services: { bank: { run: './apps/fake.mjs' }, api },
    operations: { pay: operations.pay },
  })
  expect(notes.join()).toContain('changes when a service restarts: bank/POST /starts')
})

test('a service crash is reported once, alongside the data loss of the same operation', async () => {
  expect(await reportOf(check({ operations: { notify: post('/notify') } }))).toMatch(
    /2 findings.*lost: notify.*crash: api/,
  )
})

test('a failed request is not treated as acknowledged when the operation swallows its HTTP status', async () => {
  const pay = () =>
    post('/quote')().then(
      () => null,
      () => null,
    )
  expect(await reportOf(check({ operations: { pay }, ignore: ['bank/POST /quotes'] }))).toBe('it passed')
})

test('an operation marked `read: true` passes without changing any state', async () => {
  const both = { book: operations.book, list: { run: post('/state'), read: true } }
  expect(await reportOf(check({ operations: both }, 'yes'))).toBe('it passed')
})

test('an operation that cannot be checked does not hide the finding of another', async () => {
  const report = await reportOf(check({ operations: { typo: post('/typo'), book: operations.book } }))
  expect(report).toMatch(/1\. race: book \|\| book.*typo fails on its own/)
})

test('a search that is stopped reports its findings, and the trials that it has not run', async () => {
  const scenario = defineOperations({
    name: 'stopped',
    services: { api: { run: './apps/tickets.mjs' } },
    operations: { book: operations.book, claim: post('/claim') },
    observe: post('/state'),
  })
  let trialsBegun = 0
  const run = async (request: SweepRequest, seed: number) => {
    const plan = planRun(scenario, seed, scenario.defaults, request)
    if ((plan.script!.experiment as Experiment).trials[0]!.kind === 'race') trialsBegun++
    return partOf(await outsidePromises(() => executeRun(scenario, plan)), seed, plan)
  }
  const merge = new SweepMerge(scenario, scenario.defaults)
  const announced: string[] = []
  const job = { scenario, request: { settings: scenario.defaults }, range: { firstSeed: 1, runs: 1 }, parallel: 1, run }
  await finiteSweep({ ...job, isInterrupted: () => trialsBegun > 0, announce: (text) => announced.push(text) }, merge)
  const { failures, coverage } = totalsOf(merge)
  expect(announced).toEqual([expect.stringContaining('race: book || book')])
  expect(failures.map(({ violation }) => violation.finding!.id)).toEqual(['race: book || book'])
  expect(coverage!.operations!.unknown).toMatchObject([{ kind: 'stopped', untried: 2, operations: ['claim', 'book'] }])
})

/** Checks `book` and `claim` on a clock that each world advances by its cost. */
async function withBudget(budgetMs: number, costMs: (experiment: Experiment) => number) {
  const scenario = defineOperations({
    name: 'budget',
    services: { api: { run: './apps/tickets.mjs' } },
    operations: { book: operations.book, claim: post('/claim') },
    observe: post('/state'),
    timeBudget: budgetMs,
  })
  let nowMs = 0
  const run = async (request: SweepRequest, seed: number) => {
    const plan = planRun(scenario, seed, scenario.defaults, request)
    clock.mockRestore()
    const result = await outsidePromises(() => executeRun(scenario, plan))
    clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
    nowMs += costMs(plan.script!.experiment as Experiment)
    return partOf(result, seed, plan)
  }
  let clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const merge = new SweepMerge(scenario, scenario.defaults)
  const job = { scenario, request: { settings: scenario.defaults }, range: { firstSeed: 1, runs: 1 }, parallel: 1, run }
  await finiteSweep({ ...job, isInterrupted: () => false, announce: () => {} }, merge)
  return { ...totalsOf(merge), usedMs: nowMs }
}

test('a time budget includes confirming and reporting', async () => {
  const { usedMs, failures, coverage } = await withBudget(70_000, () => 2500)
  expect(failures.map(({ violation }) => violation.finding!.id)).toContain('race: book || book')
  expect(usedMs).toBeGreaterThan(56_000)
  expect(usedMs).toBeLessThanOrEqual(70_000)
  expect(coverage!.operations!.unknown).toMatchObject([{ kind: 'stopped' }])
})

test('an anomaly that there is no time to confirm is no pass', async () => {
  let races = 0
  const costMs = ({ trials }: Experiment): number => (trials[0]!.kind === 'race' && ++races === 1 ? 100_000 : 0)
  const { verdict, usedMs, coverage } = await withBudget(60_000, costMs)
  expect([verdict, usedMs, races]).toEqual(['unknown', 100_000, 1])
  expect(coverage!.operations).toMatchObject({ repaired: [], unknown: [{ kind: 'stopped', untried: 3 }] })
})

test.each<[RegExp, Parameters<typeof check>[0]]>([
  [/unknown: a fails on its own.*500/, { operations: { a: post('/typo') } }],
  [/unknown: a has no visible effect/, { operations: { a: post('/state') } }],
  [
    /unknown: a fails on its own.*SOLD_OUT/,
    { operations: { a: post('/graphql') }, outcome: ({ body }) => (body.code ? 'refused' : 'ok') },
  ],
  [/VIOLATED.*no cart/, { setup: () => Promise.reject(new Error('no cart')) }],
  [/lost: a.*killed at the response to test/, { operations: { a: post('/queue') } }],
  [/get the same response/, { operations: { a: post('/claim') } }],
  [/unknown: the check was stopped before/, { timeBudget: 1e-6 }],
  [/did you mean bank/, { fakes: ['bnak'] }],
  [/1 to 500 operations/, { operations: {} }],
])('a buggy service or invalid configuration fails with an explanation (case %#)', async (message, options) => {
  expect(await reportOf(check(options))).toMatch(message)
})

function totalsOf(merge: SweepMerge): SweepTotals & { readonly coverage?: SimulationSummary | undefined } {
  return merge.totals()
}

import { expect, test } from 'vitest'
import type { BoundedOptions } from '../../../../checks/bounded.ts'
import { bounded } from '../../../../explore/scenario/bounded.ts'
import { mutantsOf } from '../../../../explore/mutants/mutants.ts'
import { planRun } from '../../../../explore/plan/plan-run.ts'
import type { RunResult } from '../../../../explore/result.ts'
import { executeRun } from '../../../../explore/run/run.ts'
import type { Scenario } from '../../../../explore/scenario/scenario.ts'
import { UNBEGUN } from '../../../../explore/mutants/trial.ts'
import { continueTrial } from '../../../../explore/mutants/trial-slice.ts'
import { failureReport } from '../../../../reports/failure/failure.ts'
import { storyOf } from '../../../../reports/failure/story.ts'
import { PLAIN } from '../../../../reports/text/style.ts'
import { tokenOfCode } from '../../../../runner/sweep/failures.ts'
import { readToken } from '../../../../runner/tokens/token.ts'
import { simulate, sweepInTest } from '../../../../runner/vitest/simulate.ts'
import { keepsAll, leaky, type Work } from './leaky.ts'

const longPlan = (scenario: Scenario) => planRun(scenario, 2, scenario.defaults, { strategy: 'long' })
const runLong = (scenario: Scenario): RunResult => executeRun(scenario, longPlan(scenario))
const idle: Work = () => {}
const LINE = new Uint8Array(20)

test.each<[string, Work, RegExp]>([
  ['a Map', keepsAll, /^n1: state\.seen keeps growing under a steady load, to \d{3} entries after 9\.6 days$/],
  ['an object', ({ byName, requests }) => (byName[`user${requests}`] = 1), /state\.byName .* entries/],
  ['a text', ({ inner }) => (inner.text += 'abcd'), /state\.inner\.text .* bytes/],
  ['a linked list', ({ inner }) => (inner.list = { next: inner.list }), /state\.inner\.list\.next.* bytes/],
  ['timers', ({ requests }, ctx) => ctx.setTimer(`t${requests}`, 1e10), /timers keeps growing/],
  ['a file', (_state, ctx) => ctx.disk.append('log', LINE), /file log .* bytes/],
  ['many files', ({ requests }, ctx) => ctx.disk.append(`log/${requests}`, LINE), /file log\/\* .* files/],
  [
    'the size of a message',
    ({ requests }, ctx) => ctx.send('c1', { type: 'gossip', id: 0, text: 'x'.repeat(4 * requests) }),
    /messages gossip .* in the largest one/,
  ],
  [
    'the number of messages',
    ({ requests }, ctx) => {
      for (let sent = 0; sent < requests / 40; sent++) ctx.send('c1', { type: 'gossip', id: 0 })
    },
    /messages gossip .* in a period/,
  ],
])('bounded fails on growth of %s, and names it', (_name, work, words) => {
  const { violations } = runLong(leaky(work))
  expect(violations).toMatchObject([{ property: 'bounded', nodes: ['n1'], summary: expect.stringMatching(words) }])
})

const cache =
  (size: number): Work =>
  ({ seen, requests }) => {
    seen.set(requests, 'answer')
    seen.delete(requests - size)
  }

const journal =
  (lines: number): Work =>
  ({ requests }, ctx) => {
    ctx.disk.append('log', LINE)
    if (requests % lines === 0) ctx.disk.truncate('log', 0)
  }

test.each<[string, Work, BoundedOptions?]>([
  ['a counter', idle],
  ['a small cache', cache(20)],
  ['a cache that only the longer run fills', cache(500)],
  ['a journal that is compacted', journal(30)],
  ['a journal that only the longer run compacts', journal(700)],
  ['a part that is meant to grow', keepsAll, { ignore: ['state.seen'] }],
  ['a file that is meant to grow', (_state, ctx) => ctx.disk.append('log', LINE), { ignore: ['file log'] }],
])('bounded accepts %s', (_name, work, options) => {
  expect(runLong(leaky(work, options)).verdict).toBe('ok')
})

test.each<[string, Scenario, RegExp]>([
  ['stops answering', leaky(({ requests }) => requests < 150), /quarter 4 .* only \d+ of \d+ operations succeeded/],
  ['has too many events', leaky(idle, { timeoutFactor: 1, maxEvents: 8000 }), /1001 events .* timeoutFactor/],
  ['loses its nodes', leaky((_state, ctx) => ctx.exit('done'), {}, { evidence: 0 }), /all had exited/],
  ['lacks a role', leaky(idle, { roles: ['sever'] }), /the role "sever"/],
  [
    'has its whole load at the start',
    { ...leaky(idle), workload: () => [{ atMs: 5, input: null }] },
    /quarter 2 .* has no operation/,
  ],
])('a long run that %s is no PASS', (_name, scenario, words) => {
  expect(runLong(scenario)).toMatchObject({ verdict: 'unknown', reason: expect.stringMatching(words) })
})

test('an error that only the longer run reaches fails the run', () => {
  const overflows: Work = (state, ctx) => {
    if (state.requests === 300) throw new RangeError('full')
    return keepsAll(state, ctx)
  }
  expect(runLong(leaky(overflows)).violations).toMatchObject([{ property: 'no machine throws' }])
})

test('a token repeats the failure of a long run', () => {
  const scenario = leaky(keepsAll)
  const plan = longPlan(scenario)
  const result = executeRun(scenario, plan)
  const replayed = executeRun(scenario, readToken(scenario, tokenOfCode('0000000', scenario, { plan, result })).plan)
  expect([replayed.traceHash, replayed.violations]).toEqual([result.traceHash, result.violations])
})

test('the report of growth has its figures, and neither a trace nor advice to shrink it', async () => {
  const { failures } = await sweepInTest(leaky(keepsAll), { runs: 1, strategy: 'long' }, 'test')
  const { failure, plan, result } = failures[0]!
  const report = failureReport(storyOf(failure, { plan, result }), PLAIN)
  expect(report).toMatch(/It had at most \d+, \d+, \d+ and \d+ entries/)
  expect(report).not.toMatch(/TRACE|petrel shrink/)
})

test('a sweep of 100 runs makes a long run, and a smaller one says that it has not', async () => {
  const scenario = leaky(keepsAll)
  expect(await simulate(scenario, { runs: 100 }, 'test')).toMatchObject({
    verdict: 'violated',
    failures: [{ strategy: 'long' }],
  })
  expect(await simulate(scenario, { runs: 99 }, 'test')).toMatchObject({
    verdict: 'ok',
    warnings: [expect.stringContaining('"bounded" was left out')],
  })
})

test.each([{ runs: 100 }, { runs: 20, strategy: 'long' } as const])(
  'a sweep with %j passes without a remark',
  async (options) => {
    const { verdict, warnings, passes } = await simulate(leaky(cache(20)), options, 'test')
    expect([verdict, warnings, passes.at(-1)!.strategy]).toEqual(['ok', undefined, 'long'])
  },
)

test('a planted bug that violates bounded is searched for in long runs', () => {
  const bugs = [{ id: 'leak', about: 'It leaks.', violates: 'bounded', rarity: 'common' }] as const
  const scenario = leaky(keepsAll, {}, { bugs })
  const [{ settings }] = mutantsOf([scenario], {}) as [ReturnType<typeof mutantsOf>[0]]
  const { hit } = continueTrial(scenario, { settings }, { firstSeed: 1, begun: UNBEGUN, oracle: 'internal', count: 1 })
  expect(hit).toMatchObject({ run: 1 })
})

test('mistakes in its use are refused', () => {
  expect(() => bounded({ days: 2 } as never)).toThrow(/days/)
  expect(() => longPlan(leaky(idle, {}, { properties: [] }))).toThrow(/lacks the property bounded/)
})

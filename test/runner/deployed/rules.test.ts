import { describe, expect, test } from 'vitest'
import { describeDifference } from '../../../runner/deployed/bundled/distrisearch/watched-folder.ts'
import { findWrongResult } from '../../../runner/deployed/bundled/pipeline.ts'
import { readsAreCurrent } from '../../../runner/deployed/bundled/stored-values.ts'
import { failureOfCommand, failureOfReply } from '../../../runner/deployed/site/actor.ts'
import { EXIT_CODES_HOLD, judgeCommandExit, judgeNodeExit, SERVES_AGAIN } from '../../../runner/deployed/site/exits.ts'
import { judgeStatus } from '../../../runner/deployed/site/statuses.ts'
import { Stops } from '../../../runner/deployed/site/stops.ts'
import { historyOf, withOutcome } from '../../checks/support/histories.ts'

const filesOf = (texts: Record<string, string>) =>
  new Map(Object.entries(texts).map(([path, text]) => [path, Buffer.from(text)]))

describe('an exit', () => {
  const calm = { message: 'why', isUnexpected: false, hasHadSigterm: false, hasHadDiskFault: false }

  test.each([
    [{ code: 0, hasHadSigterm: true }, undefined],
    [{ code: 143, hasHadSigterm: true }, undefined],
    [{ code: 70, hasHadDiskFault: true }, undefined],
    [{ code: 143 }, EXIT_CODES_HOLD],
    [{ code: 70 }, EXIT_CODES_HOLD],
    [{ code: 1, hasHadDiskFault: true }, EXIT_CODES_HOLD],
    [{ code: 70, hasHadDiskFault: true, isUnexpected: true }, EXIT_CODES_HOLD],
    [{ code: 64, hasHadDiskFault: true }, SERVES_AGAIN],
    [{ code: 69, hasHadDiskFault: true }, SERVES_AGAIN],
  ])('of a node with %j violates: %s', (exit, property) => {
    expect(judgeNodeExit({ ...calm, ...exit })?.property).toBe(property)
  })

  test.each([
    [{ code: 2 }, undefined],
    [{ code: 69 }, undefined],
    [{ code: 143, hasHadSigterm: true }, undefined],
    [{ code: 143 }, EXIT_CODES_HOLD],
    [{ code: 64, hasHadDiskFault: true }, EXIT_CODES_HOLD],
    [{ code: 70, hasHadDiskFault: true }, EXIT_CODES_HOLD],
  ])('of a valid command with %j violates: %s', (exit, property) => {
    expect(judgeCommandExit({ ...calm, ...exit })?.property).toBe(property)
  })
})

test.each([
  [200, {}, false, undefined],
  [418, {}, true, 'does not give'],
  [500, {}, true, undefined],
  [500, {}, false, 'its disk has not failed'],
  [503, { 'retry-after': '1' }, false, undefined],
  [503, {}, false, 'without Retry-After'],
])('status %i with %j, after a disk fault: %s', (status, headers, hasHadDiskFault, problem) => {
  const breach = judgeStatus(
    { status, headers, body: '' },
    { exchange: '', documented: [200, 500, 503], hasHadDiskFault },
  )
  expect(breach?.summary).toEqual(problem && expect.stringContaining(problem))
})

test('only a refusal promises that a request has had no effect', () => {
  const ofStatus = (status: number) => failureOfReply({ status, headers: {}, body: '' }).outcome
  const ofSilence = (mayHaveArrived: boolean) => failureOfReply({ status: undefined, code: '', mayHaveArrived }).outcome
  const ofExit = (exitCode?: number) => failureOfCommand({ exitCode, lines: [] })?.outcome
  expect([ofStatus(409), ofStatus(503), ofStatus(507), ofSilence(false), ofExit(69)]).toEqual(Array(5).fill('fail'))
  expect([ofStatus(500), ofStatus(504), ofSilence(true), ofExit(2), ofExit()]).toEqual(Array(5).fill('info'))
})

test.each([
  [7000, [], 0],
  [9000, [{ kind: 'pause' }], 0],
  [9000, [{ kind: 'partition' }], 1],
])('a process that runs %i ms after SIGTERM and the faults %j gives %i reports', (laterMs, faults, count) => {
  const reports: unknown[] = []
  const world = { nowMs: 0, node: () => ({ deploy: {}, incarnation: 1 }) }
  const stops = new Stops({ world, listFaultsOn: () => faults, report: (id: string) => reports.push(id) } as never)
  stops.look('n1')
  world.nowMs = laterMs
  stops.look('n1')
  expect(reports).toHaveLength(count)
})

describe('a read of a store', () => {
  const get = { action: 'get', key: 'k' }
  const remove = { action: 'delete', key: 'k' }
  const set = (value: string) => ({ action: 'set', key: 'k', value })
  const judge = (history: unknown) => JSON.stringify(readsAreCurrent.check(history as never, { nowMs: 10 } as never))
  const afterOne = (values: string[]) => historyOf<object>(['c1', set('a'), null, 0, 1], ['c2', get, values, 8, 9])
  const afterTwo = (second: object, secondAtMs: number, values: string[]) =>
    historyOf<object>(['c1', set('a'), null, 0, 2], ['c2', second, null, secondAtMs, 4], ['c3', get, values, 8, 9])

  test.each([
    ['the last value', afterOne(['a'])],
    ['the value of a write with an unknown outcome', withOutcome(afterOne(['a']), 0, 'info')],
    ['nothing after a write with an unknown outcome', withOutcome(afterOne([]), 0, 'info')],
    ['both values of concurrent writes', afterTwo(set('b'), 1, ['a', 'b'])],
    ['nothing after a deletion', afterTwo(remove, 3, [])],
    ['nothing after a deletion with an unknown outcome', withOutcome(afterTwo(remove, 3, []), 1, 'info')],
  ])('may return %s', (_name, history) => {
    expect(judge(history)).toContain('"verdict":"ok"')
  })

  test.each([
    ['nobody had written', afterOne(['z'])],
    ['had failed without effect', withOutcome(afterOne(['a']), 0, 'fail')],
    ['had replaced', afterTwo(set('b'), 3, ['a', 'b'])],
    ['had replaced', afterTwo(remove, 3, ['a'])],
    ['found nothing', afterOne([])],
    ['found nothing', withOutcome(afterTwo(remove, 3, []), 1, 'fail')],
    [
      'found nothing',
      historyOf<object>(['c1', remove, null, 0, 1], ['c1', set('a'), null, 2, 3], ['c1', get, [], 4, 5]),
    ],
  ])('fails with "%s" (%#)', (summary, history) => {
    expect(judge(history)).toContain(summary)
  })
})

describe('a search of the watched folder', () => {
  const folder = filesOf({ '/srv/watched/a.txt': 'storm new' })
  const hit = (path: string, snippet: string) => ({ node: 'n1', path, snippet })

  test.each([
    [[hit('a.txt', 'storm new')], true, undefined],
    [[hit('a.txt', 'storm new')], false, 'incomplete'],
    [[], true, 'does not find n1/a.txt'],
    [[hit('a.txt', 'storm old')], true, 'finds n1/a.txt (storm old)'],
    [[hit('a.txt', 'storm new'), hit('b.txt', 'storm')], true, 'finds n1/b.txt'],
  ])('with %j, whole: %s', (hits, isWhole, problem) => {
    expect(describeDifference({ hits, isWhole }, folder)).toEqual(problem && expect.stringContaining(problem))
  })
})

test.each([
  [{ '/srv/results/session_1/q1.csv': '1', '/srv/results/session_1/q2.csv': '2' }, undefined],
  [{ '/srv/results/session_1.unfinished/q1.csv': '' }, undefined],
  [{ '/srv/results/session_1/q1.csv': '1' }, '/srv/results/session_1/q2.csv'],
  [{ '/srv/results/session_1/q1.csv': '', '/srv/results/session_1/q2.csv': '2' }, '/srv/results/session_1/q1.csv'],
])('among the results %j of a pipeline, the wrong one is %s', (results, wrong) => {
  const expected = filesOf({ '/srv/expected/q1.csv': '1', '/srv/expected/q2.csv': '2' })
  expect(findWrongResult(filesOf(results), expected)).toBe(wrong)
})

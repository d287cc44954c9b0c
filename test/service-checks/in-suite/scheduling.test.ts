import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Reruns } from '../../../commands/test/reruns.ts'
import { findOmittedStep } from '../../../service-checks/in-suite/check/original-steps.ts'
import { matchesPattern } from '../../../service-checks/in-suite/check/route-patterns.ts'
import { orderByUse, type QueuedGoal } from '../../../service-checks/in-suite/check/scheduler.ts'
import { TimeBudget } from '../../../service-checks/in-suite/check/time-budget.ts'
import { isSameInstant } from '../../../service-checks/search/data/instants.ts'
import { WRITES_EVERYTHING } from '../../../stores/databases/data/access.ts'
import { findServerWideAction, splitStatements } from '../../../stores/databases/postgres/relay/statements.ts'
import { TypeIds } from '../../../stores/databases/postgres/relay/type-ids.ts'

test('the last route of a test comes first, and pairs come last', () => {
  const queue = ['signup', 'login', 'signup login', 'vote', 'login vote'].map((key) => {
    const requests = key.split(' ')
    return { goal: { key, requests, isGuess: requests.length > 1 }, request: { route: requests.at(-1) } }
  })
  const keys = orderByUse(queue as unknown as QueuedGoal[]).map(({ goal }) => goal.key)
  expect(keys).toEqual(['vote', 'login', 'signup', 'login vote', 'signup login'])
})

describe('a time budget', () => {
  test('keeps half for unseen routes in a first check', () => {
    expect(new TimeBudget(100, {}, () => 20).allot('vote', ['vote', 'login'])).toBe(20)
    expect([49, 51].map((elapsedMs) => new TimeBudget(100, {}, () => elapsedMs).hasSpareTime)).toEqual([true, false])
  })

  test('divides among the slow routes what the cheap ones leave', () => {
    const budget = new TimeBudget(100, { login: 500, signup: 500, vote: 10 }, () => 0)
    expect([budget.allot('login', []), budget.hasSpareTime]).toEqual([45, false])
    for (const route of ['login', 'signup']) budget.charge(route, 1)
    expect([budget.allot('vote', []), budget.hasSpareTime]).toEqual([100, true])
  })

  test('limits nothing if it is infinite', () => {
    const budget = new TimeBudget(Infinity, { login: 5 }, () => 9)
    expect([budget.allot('vote', ['signup']), budget.hasSpareTime]).toEqual([Infinity, true])
  })
})

describe('a further run', () => {
  const run = (
    exitCode: number,
    files: Record<string, boolean>,
    hadTrials = true,
    unfinished: (string | undefined)[] = [],
  ) => ({
    exitCode,
    hadTrials,
    fileResults: new Map(Object.entries(files)),
    unfinishedFiles: new Set(unfinished),
  })

  test.each([
    ['skips the files that have passed', run(1, { a: true, b: false }), ['a']],
    ['keeps a file with goals left', run(0, { a: true, b: true }, true, ['a']), ['b']],
    ['skips nothing if no file explains the failure', run(1, { a: true }), []],
    ['skips nothing for a goal of an unknown file', run(0, { a: true }, true, [undefined]), []],
  ])('%s', (_name, first, skipped) => {
    const reruns = new Reruns()
    expect(reruns.follow(first)).toBeDefined()
    expect(reruns.skippedFiles).toEqual(skipped)
  })

  test('asks for a run without the agent only after all files have run without trials', () => {
    const reruns = new Reruns()
    reruns.follow(run(1, { a: true, b: false }))
    expect([reruns.follow(run(1, { b: false }, false)), reruns.status, reruns.skippedFiles]).toEqual([
      'needs all files',
      'undecided',
      [],
    ])
    expect([reruns.follow(run(1, { a: true, b: false }, false)), reruns.status]).toEqual([
      'fails without trials',
      'undecided',
    ])
  })
})

test.each([
  ...['/orders/:id', 'post /orders/{id}', 'POST /orders/:orderId/', 'orders/[id]', '* /orders*', '/orders/17', '*'].map(
    (pattern) => [pattern, true] as const,
  ),
  ...['/orders', 'PUT /orders/:id', '/:id', '/orders/:id/lines', ''].map((pattern) => [pattern, false] as const),
])('whether %j matches POST /orders/:id is %s', (pattern, expected) => {
  expect(matchesPattern(pattern, 'POST /orders/:id')).toBe(expected)
})

test("a time may follow the server's clock or the application's, but not one in each trial", () => {
  const instant = (ms: number, serverMs: number) =>
    ({ ms, periods: [[1, 9]], serverPeriod: [serverMs, serverMs + 8] }) as const
  const first = instant(5003, 5001)
  expect([instant(9003, 9001), instant(3, 9001)].map((other) => isSameInstant(first, other, 0))).toEqual([true, false])
})

test.each([
  ['/* why */ create  role a', 'CREATE ROLE'],
  ['GRANT admin TO a', 'GRANT of a role'],
  ["SELECT lo_export(1, 'a')", 'lo_export'],
  ["COPY a TO 'a.csv'", 'COPY to a file'],
  ['GRANT SELECT ON a TO b', undefined],
  ['COPY a TO STDOUT', undefined],
  ["SELECT 'pg_terminate_backend(1)'", undefined],
])('the server-wide action of %s is %s', (sql, expected) => {
  expect(findServerWideAction(splitStatements(sql)[0]!)).toBe(expected)
})

test('a message without known types is passed on unchanged, however malformed', async () => {
  const ids = new TypeIds()
  await fc.assert(
    fc.property(fc.constantFrom('P', 'T', 't'), fc.uint8Array({ maxLength: 60, size: 'max' }), (type, body) => {
      expect([...ids.translateReply(ids.translateRequest({ type, body })).body]).toEqual([...body])
    }),
  )
})

test.each([
  ['UPDATE stock AS "b862da96" SET n = 7', false],
  ['UPDATE stock AS "d1bf2aee" SET n = n - 1', true],
])('whether a repetition with %s has left out its step is %s', (sql, expected) => {
  const step = (label: string) => ({ label, key: 'UPDATE stock', effect: 'commit', form: 'sql' }) as const
  const sent = step('UPDATE stock AS "d1bf2aee" SET n = 4')
  const taken = { service: 'db', key: sent.key, isCall: false, sent, access: () => WRITES_EVERYTHING }
  expect(findOmittedStep([taken], [step(sql)]) !== undefined).toBe(expected)
})

import { expect, test } from 'vitest'
import type { Attempt } from '../../../service-checks/in-suite/check/attempt.ts'
import { Checker } from '../../../service-checks/in-suite/check/checker.ts'
import type { Goal } from '../../../service-checks/in-suite/check/goals.ts'
import { Ledger } from '../../../service-checks/in-suite/check/ledger.ts'
import type { Sendable } from '../../../service-checks/in-suite/trials/calls.ts'

test.each<[string, Attempt, string[]]>([
  ['did not apply lists no route', { status: 'not applicable' }, []],
  ['met an obstacle lists its route', { status: 'obstructed', obstacle: { kind: 'busy' } }, ['POST /run']],
])('a guess that %s', (_name, attempt, expected) => {
  const ledger = new Ledger({})
  const request = { original: { route: 'POST /run' } } as Sendable
  const goal: Goal = { key: 'refusal', requests: [request], states: [], isGuess: true }
  ledger.record(goal, attempt)
  expect(ledger.summarize().routes.map(({ name }) => name)).toEqual(expected)
})

function recordUpload(ledger: Ledger, fileName: string) {
  const request = { original: { route: 'POST /upload' } } as Sendable
  const goal: Goal = { key: fileName, requests: [request], states: [], isGuess: false }
  ledger.record(goal, { status: 'obstructed', obstacle: { kind: 'file', subject: fileName } })
}

test('a route that writes many files names one', () => {
  const ledger = new Ledger({})
  for (const name of ['a.png', 'b.png']) recordUpload(ledger, name)
  expect(ledger.summarize().routes[0]!.gaps).toMatchObject([{ obstacle: { subject: 'a.png' } }])
})

test.each([
  ['POST /upload', 1, true],
  ['POST /upload', 2, false],
  ['POST /new', 2, true],
])('whether %s is unfinished after a request without trials in run %i is %s', async (route, run, expected) => {
  const ledger = Object.assign(new Ledger({}), { run: 1, noteRequest: () => {} })
  recordUpload(ledger, 'a.png')
  Object.assign(ledger, { run, isOutOfTime: true })
  const write = { access: () => ({ effect: 'write', reads: [], writes: ['files'] }) }
  await new Checker({} as never, {} as never, { ledger } as never).answered({
    route,
    isOk: true,
    taken: [write],
  } as never)
  expect(ledger.routeNamed(route).gaps).toEqual(expected ? [{ reason: 'not finished' }] : [])
})

test('a fourth kind of write is checked only if it writes a further table', () => {
  const ledger = new Ledger({ isThorough: true })
  const writing = (...writtenTables: string[]): Goal => {
    const request = { original: { route: 'POST /create', writtenTables } } as unknown as Sendable
    return { key: writtenTables.join(), requests: [request], states: [], isGuess: false }
  }
  for (const table of ['apps', 'boards', 'teams']) ledger.record(writing(table))
  expect(ledger.wants(writing('apps', 'boards'))).toBe(false)
  expect(ledger.wants(writing('apps', 'users'))).toBe(true)
  for (let kind = 3; kind < 20; kind++) ledger.record(writing(`key ${kind}`))
  expect(ledger.wants(writing('users'))).toBe(false)
})

test.each([false, true])('a route or a pair is searched again if the check is thorough: %s', (isThorough) => {
  const ledger = new Ledger({ isThorough })
  const goal = (key: string, table: string, ...routes: string[]) => {
    const requests = routes.map((route) => ({ original: { route, taken: [], rows: [{ table, row: {} }] } }))
    return { key, requests, states: [], isGuess: routes.length > 1, isPlainPair: routes.length > 1 } as unknown as Goal
  }
  const checked = { status: 'checked', result: { trials: [{ trials: 1 }], unknown: [] } } as unknown as Attempt
  ledger.record(goal('route', 'items', 'POST /a'), checked)
  ledger.record(goal('pair', 'items', 'POST /a', 'POST /b'), checked)
  expect(ledger.wants(goal('other statement', 'items', 'POST /a'))).toBe(isThorough)
  expect(ledger.wants(goal('other requests', 'carts', 'POST /b', 'POST /a'))).toBe(isThorough)
  expect(ledger.wants(goal('other branch', 'carts', 'POST /a'))).toBe(true)
  expect(ledger.wants(goal('other pair', 'items', 'POST /a', 'POST /c'))).toBe(true)
})

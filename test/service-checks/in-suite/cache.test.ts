import { tmpdir } from 'node:os'
import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { readConditions } from '../../../commands/test/cache-conditions.ts'
import { callOrRecall } from '../../../service-checks/agent/hashing/remembered.ts'
import { markUnits, RAN_HOOK } from '../../../service-checks/agent/inputs/code-units.ts'
import { InputLog } from '../../../service-checks/agent/inputs/input-log.ts'
import { origins } from '../../../service-checks/agent/state.ts'
import { fingerprintGoal } from '../../../service-checks/in-suite/check/cache/fingerprint.ts'
import { maskGenerated, maskTemporaryFolder } from '../../../service-checks/in-suite/check/cache/generated-values.ts'
import type { Goal } from '../../../service-checks/in-suite/check/goals.ts'
import { joinSummaries } from '../../../service-checks/in-suite/check/shards.ts'
import { StoreClockWaits } from '../../../service-checks/in-suite/check/store-clock.ts'
import { WrongGuesses } from '../../../service-checks/in-suite/check/wrong-guesses.ts'
import { ResourceTurns } from '../../../service-checks/in-suite/hub/resource-turns.ts'
import { findStoredValues } from '../../../service-checks/in-suite/trials/stored-values.ts'

const NOW_MS = Date.parse('2027-01-01T10:07:08.123Z')
const [ID, OTHER_ID] = ['0b8f6c1e-55d3-4c0a-9d57-3f2a1b6c7d80', '7e1d2c3b-4a59-4687-b7c6-d5e4f3a2b190']
const SOURCE =
  'function used() {\n  return 1\n}\nfunction unused() {\n  return 2\n}\nconst short = () => { return 3 }\nused()'
const mark = (source: string, file = 'a.js') =>
  markUnits(`/app/${file}`, source, { root: '/app', marksFunctions: true })
const tableOf = (rows: Record<string, unknown>[]) => ({
  key: [],
  entries: rows.map((row) => ({ id: '', exact: '', rows: [row] })),
})

describe('units of code', () => {
  test('report when they run, and keep every position', () => {
    const ran = vi.fn<(unit: string) => void>()
    const { marked } = mark(SOURCE)
    expect(runInNewContext(marked, { [RAN_HOOK]: ran })).toBe(1)
    expect(ran.mock.calls).toEqual([['a.js#0']])
    expect(SOURCE.split('\n').every((line, at) => marked.split('\n')[at]!.startsWith(line))).toBe(true)
  })

  test.each([
    ['2', 'a.js#1'],
    ['3', 'a.js'],
  ])('an edit of %s changes only %s', (from, unit) => {
    const before = mark(SOURCE).loaded.hashes
    const after = mark(SOURCE.replace(from, '9')).loaded.hashes
    expect([...after.keys()].filter((name) => after.get(name) !== before.get(name))).toEqual([unit])
  })

  test.each(['function f() {\n"use strict"\n}', 'function f(a: number) {\n}'])('%j stays as it is', (source) => {
    expect(mark(source).marked).toBe(source)
  })
})

describe('the inputs of a later route', () => {
  function runFirstRoute(trials: number[]) {
    const log = new InputLog()
    log.noteModule(mark(SOURCE).loaded, { kind: 'start-up' }, false)
    log.noteRun('a.js#0', { kind: 'request of test', number: 1, test: 1 })
    for (const number of trials) log.noteRun('a.js#0', { kind: 'trial', number })
    log.takeInputs()
    log.noteRun('a.js#1', { kind: 'request of test', number: 2, test: 2 })
    return log
  }

  test('include earlier code unless trials have run it again and again', () => {
    expect(runFirstRoute([1]).takeInputs().code).toContain('a.js#0')
    expect(runFirstRoute([1, 2]).takeInputs().code).not.toContain('a.js#0')
  })

  test('include a repeated helper that a lazy set-up has used too', () => {
    const log = runFirstRoute([1, 2])
    log.noteRun('a.js#0', { kind: 'request of test', number: 2, test: 2 })
    log.noteRun('a.js#1', { kind: 'request of test', number: 3, test: 3 })
    expect(log.takeInputs().code).toContain('a.js#0')
  })

  test('include the file of a module that only a trial has loaded', () => {
    const log = runFirstRoute([])
    log.noteModule(mark('', 'lazy.js').loaded, { kind: 'trial', number: 1 }, false)
    expect(log.takeInputs().files).toEqual(['lazy.js'])
  })

  test('do not cover a module that the suite now loads too', () => {
    const log = runFirstRoute([])
    const saved = log.takeInputs()
    expect(log.findNewInput(saved)).toBeUndefined()
    log.noteModule(mark('', 'plugin.js').loaded, { kind: 'start-up' }, false)
    expect(log.findNewInput(saved)).toBe('plugin.js')
  })

  test("include a job's variable only if the project names it", () => {
    const log = new InputLog()
    log.noteModule(mark('env.CI_JOB_NAME').loaded, { kind: 'start-up' }, false)
    for (const name of ['CI_JOB_ID', 'CI_JOB_NAME', 'GITHUB_CLIENT_ID'])
      log.noteRead('variables', name, { kind: 'start-up' })
    expect(log.takeInputs().variables).toEqual(['CI_JOB_NAME', 'GITHUB_CLIENT_ID'])
  })
})

describe('masks for the cache', () => {
  const mask = (value: unknown) => maskGenerated(value, NOW_MS).text
  const token = (claims: object) => `Bearer eyJhbGc.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.x`

  test.each([
    [`/orders/${ID}`, `/orders/${OTHER_ID}`],
    ['2027-01-01T10:07:01.5Z', '2027-01-01 10:06:33.25+00'],
    ['V1StGXR8_Z5jdHi6B-myT', 'k3Jd9QpL0aZx7WmB2nYc4'],
    ['01MBQZXWVTSRQPNMKJHGFEDC42', '01MBQZY7K3D9A1X5T2B8R4W6E0'],
    [`PART-${NOW_MS - 5}-iz81`, `PART-${NOW_MS - 900}-qwer`],
    ['http://127.0.0.1:4000', 'http://127.0.0.1:4001'],
    [token({ sub: ID }), token({ sub: OTHER_ID })],
  ])('%s equals %s', (one, other) => expect(mask(one)).toBe(mask(other)))

  test.each<[unknown, unknown]>([
    [50, 1],
    [`PART-${NOW_MS}-iz81`, `SHELF-${NOW_MS}-iz81`],
    ['9780141036144-new', '9780141036144-used'],
    [1_000_000_000, 1_000_000_001],
    ['4242424242424242', '4000000000000002'],
    ['plan_enterprise_yearly_2026', 'plan_enterprise_yearly_2027'],
    ['canEditAllTheUsersOfOrg', 'canViewAllTheUsersOfOrg'],
    ['2027-01-01T10:01:01.5Z', '2027-01-01T10:12:01.5Z'],
    ['2030-01-01T00:00:00Z', '2030-01-02T00:00:00Z'],
    [token({ role: 'admin' }), token({ role: 'guest' })],
    [btoa('{"role":"admin","team":123}'), btoa('{"role":"guest","team":123}')],
  ])('%s differs from %s', (one, other) => expect(mask(one)).not.toBe(mask(other)))

  test('hide the random end of a temporary folder, and of no other path', () => {
    expect(maskTemporaryFolder(`${tmpdir()}/files-k3x9Qa`)).toBe(maskTemporaryFolder(`${tmpdir()}/files-PPab01`))
    expect(maskTemporaryFolder('/srv/files-public')).toBe('/srv/files-public')
  })

  test('never hide a small number beside any data', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.nat(1e6), (data, n) => void expect(mask([data, n])).not.toBe(mask([data, n + 1]))),
    )
  })
})

test('rows that look alike have one fingerprint in any order, which depends on what they refer to', () => {
  const fingerprintOf = (...owners: string[]) => {
    const users = tableOf([
      { id: ID, name: 'ann' },
      { id: OTHER_ID, name: 'bob' },
    ])
    const sessions = tableOf(owners.map((owner) => ({ id: crypto.randomUUID(), owner })))
    const state = new Map([[{}, { image: { tables: new Map(Object.entries({ users, sessions })) } }]])
    const request = { request: { headers: [], body: '' }, original: { calls: [], answeredAtMs: NOW_MS } }
    return fingerprintGoal({ requests: [request], states: [state] } as unknown as Goal, undefined)
  }
  expect(fingerprintOf(ID, ID, OTHER_ID)).toBe(fingerprintOf(OTHER_ID, ID, ID))
  expect(fingerprintOf(ID, ID, OTHER_ID)).not.toBe(fingerprintOf(OTHER_ID, OTHER_ID, ID))
})

test('a wrong guess is remembered for equal rows, but not for other values, references or tRPC callers', () => {
  const guessOn = (row: Record<string, unknown>, context = 1) => {
    const original = { calls: [], answeredAtMs: NOW_MS, captured: { context } }
    const request = { request: { headers: [], body: '' }, original }
    const state = new Map([[{}, { image: { tables: new Map([['rooms', tableOf([row])]]) } }]])
    return { key: 'pair', isGuess: true, requests: [request], states: [state] } as unknown as Goal
  }
  const guesses = new WrongGuesses()
  guesses.add(guessOn({ id: ID, owner: ID, free: 2 }))
  expect(guesses.has(guessOn({ id: OTHER_ID, owner: OTHER_ID, free: 2 }))).toBe(true)
  expect(guesses.has(guessOn({ id: ID, owner: OTHER_ID, free: 2 }))).toBe(false)
  expect(guesses.has(guessOn({ id: ID, owner: ID, free: 1 }))).toBe(false)
  expect(guesses.has(guessOn({ id: ID, owner: ID, free: 2 }, 2))).toBe(false)
})

test('only a trial gets a remembered comparison', async () => {
  const compare = vi.fn<(parameters?: unknown[]) => Promise<boolean>>(async (parameters) => parameters![0] === 'right')
  const call = (password: string) => callOrRecall('compare', compare, [password, Buffer.from('hash')])
  const inTrial = (password: string) =>
    origins.run({ id: 1, isTrial: true, isOver: false, implementations: new Map() }, call, password)
  expect([await call('right'), await call('right'), await inTrial('right'), await inTrial('wrong')]).toEqual([
    true,
    true,
    true,
    false,
  ])
  expect(compare).toHaveBeenCalledTimes(3)
  origins.disable()
})

test('only a goal that has needed it waits for the clock of a store, until false alarms are common', () => {
  const waits = new StoreClockWaits()
  waits.require('a')
  expect([waits.isNeeded('a'), waits.isNeeded('b')]).toEqual([true, false])
  for (let count = 0; count < 3; count++) waits.noteFalseAlarm()
  expect(waits.isNeeded('b')).toBe(true)
})

test('checks take turns only for a common database', async () => {
  const turns = new ResourceTurns()
  const begun: string[] = []
  void turns.take({}, ['one'], () => new Promise(() => begun.push('first')))
  void turns.take({}, ['one'], async () => begun.push('same'))
  await turns.take({}, ['two'], async () => begun.push('other'))
  expect(begun).toEqual(['first', 'other'])
})

test('a route that its own shard has not seen is not finished', () => {
  const routes = [{ name: 'POST /a', gaps: [], isInOtherShard: true }]
  expect(joinSummaries([{ attempts: [], unracedPairs: [], routes }]).routes[0]!.gaps).toEqual([
    { reason: 'not finished' },
  ])
})

test('the index of a table has exactly its values', () => {
  const names = Array.from({ length: 4000 }, (_, at) => `name${at + 100}`)
  const stored = names.filter((_, at) => at % 2 === 0)
  expect(findStoredValues(names, [tableOf(stored.map((name) => ({ name })))])).toEqual(stored)
})

test('saved results hold only on the day on which they were saved', () => {
  onTestFinished(() => void vi.useRealTimers())
  const conditionsAt = (time: string) => {
    vi.setSystemTime(time)
    return readConditions(process.cwd(), ['npm', 'test'], {})
  }
  const first = conditionsAt('2030-01-01T12:01:00Z')
  expect(conditionsAt('2030-01-01T12:02:00Z')).toEqual(first)
  expect(conditionsAt('2030-01-02T12:01:00Z')).not.toEqual(first)
})

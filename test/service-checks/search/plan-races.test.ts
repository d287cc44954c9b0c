import { describe, expect, test } from 'vitest'
import type { Spec } from '../../../service-checks/search/data/spec.ts'
import type { SeenStep, Trial } from '../../../service-checks/search/data/trial.ts'
import type { Memory } from '../../../service-checks/search/learn/memory.ts'
import { planTrials } from '../../../service-checks/search/plan/plan.ts'
import { exchange, profileOf, serial, specWith, stepsOf } from './support/records.ts'

const NONE = { kind: 'none' } as Memory

/** The trials of the operations `a` and `b` with these steps. */
function trialsOf(steps: SeenStep[][], spec = specWith(), memory = NONE): Trial[] {
  const singles = steps.map((own, index) => serial([index === 0 ? 'a' : 'b'], {}, { steps: own }))
  return planTrials(profileOf(singles, {}, spec), {}, memory).units.flat()
}

const stepsIn = (trials: Trial[]) => trials.flatMap(({ target }) => target?.step ?? [])
const racesIn = (trials: Trial[], operations: string) =>
  trials.filter((trial) => trial.kind === 'race' && trial.operations.join() === operations)

describe('an autocommit statement is held before its commit', () => {
  const autocommit = (text: string, usesSnapshot: boolean, more: Partial<SeenStep> = {}) =>
    exchange(text, { autocommit: { usesSnapshot }, ...more })
  const numbering = autocommit('commit orders', true)
  const plain = autocommit('commit orders', false)
  const summing = autocommit('commit totals', true, { reads: ['orders'] })
  const heldIn = (trials: Trial[], operations: string) =>
    stepsIn(racesIn(trials, operations).filter(({ holdsCommit }) => holdsCommit))

  test.each<[string, boolean, SeenStep[], SeenStep[]]>([
    ['depends on rows that it does not lock', true, numbering, plain],
    ['locks what it reads', false, plain, plain],
    ['writes what such a statement of the rival reads', true, plain, summing],
    ['writes what a plain query of the rival reads', false, plain, stepsOf('read orders')],
    ['only reads', false, autocommit('read orders', true), plain],
    ['is in fact part of a transaction', false, stepsOf('commit orders'), summing],
    ['uses other tables than the rival', false, [...numbering, ...stepsOf('read users')], stepsOf('commit users')],
  ])('if it %s: %s', (_, isHeld, own, rival) => {
    const trials = trialsOf([own, rival])
    expect(heldIn(trials, 'a,b')).toEqual(isHeld ? ['commit orders'] : [])
    expect(heldIn(trialsOf([rival, own]), 'b,a')).toEqual(heldIn(trials, 'a,b'))
  })

  test('in a loop only at its first four occurrences and its last', () => {
    const loop = Array.from({ length: 8 }, () => numbering).flat()
    expect(heldIn(trialsOf([loop]), 'a,a')).toHaveLength(5)
  })
})

describe('the hold before a synchronous write', () => {
  const synchronous = (text: string) => exchange(text, { isSynchronous: true })
  const [read, reply] = synchronous('read stock') as [SeenStep, SeenStep]
  const write = synchronous('commit stock')

  test.each<[string, SeenStep[], string]>([
    ['moves to the response to the previous conflict', [read, reply, ...write], 'reply to read stock'],
    ['does not move further back', [...synchronous('read users'), read, reply, ...write], 'reply to read stock'],
    [
      'skips the response of another service',
      [read, ...exchange('read n', { to: 'cache' }), reply, ...write],
      'reply to read stock',
    ],
    ['stays if that conflict has no response', [read, write[0]!], 'commit stock'],
  ])('%s', (_, steps, expected) => {
    expect(stepsIn(racesIn(trialsOf([steps, stepsOf('commit stock')]), 'a,b'))[0]).toBe(expected)
  })

  test('stays if it is the first step of a service with state in memory', () => {
    const everywhere: Memory = { kind: 'everywhere', cause: { kind: 'files' } }
    expect(stepsIn(racesIn(trialsOf([write], specWith(), everywhere), 'a,a'))[0]).toBe('commit stock')
  })
})

test.each<[string, SeenStep[], string[]]>([
  ['its first query', stepsOf('read users', 'read plans'), ['read users']],
  ['a first write that reads nothing', exchange('commit log', { reads: [] }), ['commit log']],
  ['no statement without a table', stepsOf('begin', 'read', 'read users'), ['read users']],
  ['no request outside SQL', exchange('read users', { to: 'cache' }), []],
])('an operation without two conflicts is held at %s', (_, steps, expected) => {
  expect(stepsIn(racesIn(trialsOf([steps]), 'a,a'))).toEqual(expected)
})

describe('one request from two users', () => {
  const READS = stepsOf('read users', 'read plans')
  const scoped = (...pairsOfUsers: [string, string][]): Spec => ({
    ...specWith(),
    scope: { alone: ['a'], pairs: [['a', 'b']], pairsOfUsers },
  })
  const EVERY_STEP = ['read users', 'read plans', 'reply to read plans']

  test('is held at every step for one of them, although they share no data', () => {
    const trials = trialsOf([READS, READS], scoped(['b', 'c'], ['b', 'a']))
    expect([stepsIn(racesIn(trials, 'a,b')), racesIn(trials, 'b,a')]).toEqual([EVERY_STEP, []])
  })

  test('gets those holds beside the usual ones if they do', () => {
    const steps = stepsOf('read users', 'read stock', 'commit stock')
    const trials = trialsOf([steps, steps], scoped(['a', 'b']))
    expect(stepsIn(racesIn(trials, 'a,b'))).toEqual([
      'commit stock',
      'read users',
      'read stock',
      'reply to commit stock',
    ])
    expect(stepsIn(racesIn(trials, 'b,a'))).toEqual(['commit stock', 'read users'])
  })

  test('adds no hold to other pairs', () => {
    const trials = trialsOf([READS, READS], scoped(['a', 'c'], ['b', 'c']))
    expect([racesIn(trials, 'a,b'), stepsIn(racesIn(trials, 'a,a'))]).toEqual([[], ['read users']])
  })
})

describe('a read replica lags', () => {
  const onReplica = (text: string) => exchange(text, { isOnReplica: true })
  const WRITE = stepsOf('commit stock')
  const lagsOf = (...steps: SeenStep[][]) => trialsOf(steps).filter(({ kind }) => kind === 'lag')

  test.each<[string, SeenStep[][], string[]]>([
    ['reads its own write there', [[...WRITE, ...onReplica('read stock')]], ['a,a', 'a']],
    ['reads its own write from the primary', [[...WRITE, ...stepsOf('read stock')]], []],
    ['reads other data there', [[...WRITE, ...onReplica('read users')]], []],
    ['reads there what an earlier one in the test writes', [WRITE, onReplica('read stock')], ['a,b']],
    ['reads there what a later one writes', [onReplica('read stock'), WRITE], ['b,a']],
  ])('for an operation that %s (case %#)', (_, steps, expected) => {
    expect(lagsOf(...steps).map(({ operations }) => operations.join())).toEqual(expected)
  })

  test.each([
    [5, 0],
    [520, 500],
    [60_000, 1500],
  ])('and after a write at %i ms, the second call waits for %i ms', (atMs, gapMs) => {
    expect(lagsOf(exchange('commit stock', { atMs }), onReplica('read stock'))).toMatchObject([{ gapMs }])
  })
})

test('a write in a loop is held and delayed only at its first four occurrences and its last', () => {
  const trials = trialsOf([Array.from({ length: 8 }, () => exchange('commit stock', { atMs: 90 })).flat()])
  const occurrencesOf = (kind: Trial['kind']) =>
    new Set(trials.flatMap((trial) => (trial.kind === kind ? (trial.target?.occurrence ?? []) : [])))
  expect([occurrencesOf('race'), occurrencesOf('delay')]).toEqual([new Set([0, 1, 2, 3, 7]), new Set([0, 1, 2, 3, 7])])
})

test('a write to a file is never held', () => {
  const file = { ...exchange('commit stock', { form: undefined })[0]!, id: 'file', kind: 'file' } as const
  expect(stepsIn(racesIn(trialsOf([[...stepsOf('read stock'), file]]), 'a,a'))).toEqual(['read stock'])
})

describe('the plan of two operations', () => {
  const SELL = stepsOf('read stock', 'commit stock')
  const spec = specWith()
  const withFaults = (trials: Trial[]) => [
    ...new Set(trials.filter(({ kind }) => kind !== 'race').map(({ operations }) => operations.join())),
  ]
  const planOf = (given: Spec) => {
    const singles = [serial(['a'], {}, { steps: SELL }), serial(['b'], {}, { steps: stepsOf('read users') })]
    return planTrials(profileOf(singles, {}, given), {}, NONE)
  }

  test('gives a refusal races, but no faults', () => {
    const operations = { ...spec.operations, a: { ...spec.operations['a']!, expectedStatus: 401 } }
    const trials = trialsOf([SELL, SELL], { ...spec, operations })
    expect([racesIn(trials, 'a,a').length > 0, withFaults(trials)]).toEqual([true, ['b']])
  })

  test('gives faults only to those in its scope', () => {
    expect(withFaults(trialsOf([SELL, SELL], { ...spec, scope: { alone: ['b'], pairs: [] } }))).toEqual(['b'])
  })

  test.each<[[string, string][], boolean]>([
    [
      [
        ['a', 'c'],
        ['a', 'b'],
      ],
      true,
    ],
    [
      [
        ['a', 'c'],
        ['b', 'c'],
      ],
      false,
    ],
  ])('races them if its scope has the pairs %j: %s', (pairs, isRaced) => {
    expect(racesIn(trialsOf([SELL, SELL], { ...spec, scope: { alone: [], pairs } }), 'a,b').length > 0).toBe(isRaced)
  })

  test('has no serial runs and no unit for a pair that it skips, and a restart if one of them is killed', () => {
    const { references, units } = planOf(spec)
    expect(references.map(({ kind, operations }) => operations.join() || kind)).toEqual(['a,a', 'b,b', 'restart'])
    expect(units).toHaveLength(4)
  })

  test('skips them if only the second is declared with anyOrder', () => {
    expect(planOf(specWith({}, { b: { anyOrder: true } })).skippedPairs).toEqual([['a', 'b']])
  })

  test('spreads the calls if just one of the services has replicas', () => {
    const replicated = specWith({ services: { api: { run: 'x', replicas: 2 }, worker: { run: 'y' } }, fakes: [] })
    expect(
      planOf(replicated)
        .units.flat()
        .some(({ isSpread }) => isSpread),
    ).toBe(true)
  })
})

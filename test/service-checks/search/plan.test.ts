import { describe, expect, test } from 'vitest'
import { withDerivations } from '../../../service-checks/search/data/spec.ts'
import type { SeenStep, Trial } from '../../../service-checks/search/data/trial.ts'
import type { Memory } from '../../../service-checks/search/learn/memory.ts'
import type { Profile } from '../../../service-checks/search/learn/profile.ts'
import { planTrials } from '../../../service-checks/search/plan/plan.ts'
import {
  exchange,
  insert,
  keyed,
  profileOf,
  serial,
  specWith,
  stepsOf,
  type Tables,
  update,
} from './support/records.ts'

const NONE = { kind: 'none' } as Memory
const STOCK: Tables = { 'db/stock': update({ n: 10 }, { n: 9 }) }
const single = (label: string, steps: SeenStep[], tables = STOCK) => serial([label], tables, { steps })
const SELL = stepsOf('read users', 'read stock', 'commit stock')

const trialsOf = (profile: Profile, memory = NONE) => planTrials(profile, {}, memory).units.flat()
const stepOf = ({ target }: Trial) =>
  target ? `${target.step}${target.occurrence > 0 ? ` #${target.occurrence}` : ''}` : 'together'
const targets = (kind: Trial['kind'], profile: Profile, operations?: string, memory = NONE) =>
  trialsOf(profile, memory)
    .filter((trial) => trial.kind === kind && (operations ?? trial.operations.join()) === trial.operations.join())
    .map(stepOf)

describe('races', () => {
  test('hold an operation between two conflicting steps, and at its first query', () => {
    expect(targets('race', profileOf([single('a', SELL)]))).toEqual(['commit stock', 'read users', 'together'])
  })

  test('hold long enough for the other call, and longer if that has background work', () => {
    const late = exchange('commit stock', { atMs: 520 })
    const trials = trialsOf(profileOf([single('a', SELL), single('b', late)])).filter(({ kind }) => kind === 'race')
    const timesOf = (operations: string) => trials.find((trial) => trial.operations.join() === operations)
    expect(timesOf('a,a')).toMatchObject({ gapMs: 130, waitMs: 2000 })
    expect(timesOf('a,b')).toMatchObject({ gapMs: 1630, waitMs: 3000 })
  })

  test('also hold the previous response outside SQL, where calls share a connection', () => {
    const steps = [...exchange('read n', { to: 'cache' }), ...exchange('commit n', { to: 'cache' })]
    expect(targets('race', profileOf([single('a', steps, { 'cache/n': insert({}) })]))).toEqual([
      'commit n',
      'reply to read n',
      'together',
    ])
  })

  test('hold no previous response before a read outside SQL', () => {
    const steps = ['read n', 'read n m', 'commit n'].flatMap((text) => exchange(text, { to: 'cache' }))
    const holds = targets('race', profileOf([single('a', steps, { 'cache/n': insert({}) })]))
    expect(holds).toEqual(['read n m', 'commit n', 'reply to read n m', 'together'])
  })

  test('delay no write of an operation that takes turns and also writes a file', () => {
    const file = { ...exchange('commit notes.txt')[0]!, kind: 'file' } as const
    expect(targets('delay', profileOf([single('a', [file, ...SELL])]))).toEqual([])
  })

  test('hold every step of a service with state in memory, and its last response', () => {
    const everywhere: Memory = { kind: 'everywhere', cause: { kind: 'files' } }
    expect(targets('race', profileOf([single('a', SELL)]), 'a,a', everywhere)).toEqual([
      'read users',
      'read stock',
      'commit stock',
      'reply to commit stock',
      'together',
    ])
  })

  test('try a step in a loop at its first four occurrences and its last', () => {
    const loop = stepsOf(...Array.from({ length: 8 }, () => 'commit stock'))
    expect(targets('kill', profileOf([single('a', loop)]))).toEqual(
      ['', ' #1', ' #2', ' #3', ' #7'].map((n) => `reply to commit stock${n}`),
    )
  })

  test('run on two replicas too, if there are any', () => {
    const spread = (replicas: number) =>
      trialsOf(profileOf([single('a', SELL)], {}, specWith({ services: { api: { run: 'x', replicas } }, fakes: [] })))
        .filter(({ isSpread }) => isSpread)
        .map(({ kind }) => kind)
    expect(spread(1)).toEqual([])
    expect(new Set(spread(2))).toEqual(new Set(['race', 'lose', 'kill']))
    expect(spread(2).filter((kind) => kind === 'race')).toHaveLength(3)
  })

  test('pair a derived request only with its original, and give it no faults', () => {
    const derivations = { a2: { from: 'a', edit: {} } }
    const profile = profileOf(
      [single('a', SELL), single('b', SELL), single('a2', SELL)],
      {},
      withDerivations(specWith(), derivations),
    )
    const { units, references } = planTrials(profile, derivations, NONE)
    const withDerived = (trials: readonly Trial[]) =>
      new Set(trials.filter(({ operations }) => operations.includes('a2')).map(({ operations }) => operations.join()))
    expect([withDerived(units.flat()), withDerived(references)]).toEqual([
      new Set(['a,a2', 'a2,a']),
      new Set(['a,a2', 'a2,a']),
    ])
  })

  test('stay within a scope', () => {
    const spec = { ...specWith(), scope: { alone: ['c'], pairs: [['b', 'a'] as const] } }
    const singles = ['a', 'b', 'c'].map((label) => single(label, SELL))
    const races = trialsOf(profileOf(singles, {}, spec)).filter(({ kind }) => kind === 'race')
    expect(new Set(races.map(({ operations }) => operations.join()))).toEqual(new Set(['c,c', 'a,b', 'b,a']))
  })

  test('come first for an operation with itself, and last for two operations', () => {
    const { units, references } = planTrials(profileOf([single('a', SELL), single('b', SELL)]), {}, NONE)
    expect(units.map(([first]) => `${first!.kind} ${first!.operations.join()}`)).toEqual([
      'race a,a',
      'race b,b',
      'lose a',
      'lose b',
      'race a,b',
    ])
    expect(references.map(({ kind, operations }) => operations.join() || kind)).toEqual([
      'a,a',
      'b,b',
      'a,b',
      'b,a',
      'restart',
    ])
  })
})

describe('the size of an operation', () => {
  const padded = (count: number) => [
    ...stepsOf(...Array.from({ length: count }, (_, n) => `read t${n}`)),
    ...stepsOf('read stock', 'read stock x', 'commit stock', 'read stock y'),
  ]

  test('decides whether its reads are tried', () => {
    const [small, large] = [36, 37].map((count) => profileOf([single('a', padded(count))]))
    expect([targets('lose', small!).length, targets('lose', large!)]).toEqual([
      41,
      ['commit stock', 'reply to commit stock'],
    ])
    expect(targets('race', small!)).toContain('read stock x')
    expect(targets('race', large!)).toEqual(['commit stock', 'read stock y', 'read t0', 'together'])
  })

  test('does not matter for holding a read operation', () => {
    const profile = profileOf(
      [single('a', padded(50).slice(0, -4), {}), single('b', SELL)],
      {},
      specWith({}, { a: { read: true } }),
    )
    expect(targets('race', profile, 'a,b')).toEqual(['read stock x', 'together'])
  })

  test('does not change what is tried for another', () => {
    const own = (profile: Profile) =>
      trialsOf(profile).filter(({ operations }) => operations.every((label) => label === 'a'))
    expect(own(profileOf([single('a', SELL), single('b', padded(90))]))).toEqual(own(profileOf([single('a', SELL)])))
  })
})

describe('two operations conflict', () => {
  const where = (id: number) => [[{ column: 'id', comparison: 'integer', values: [`${id}`] } as const]]
  const row = (id: number, table = 'stock'): Tables => ({ [`db/${table}`]: update({ id, n: 10 }, { n: 9 }) })
  const reading = (id: number) => exchange('read stock', { rows: [{ table: 'stock', reads: where(id), writes: [] }] })
  const writing = (id: number, more = {}) =>
    exchange('commit stock', { rows: [{ table: 'stock', reads: where(id), writes: where(id) }], ...more })
  const naming = (name: string) =>
    exchange('read stock', { rows: [{ table: 'stock', reads: [[]], writes: [], names: [name] }] })
  const logging = exchange('commit log', { rows: [{ table: 'log', reads: [], writes: [[]] }] })
  const LOG = { 'db/log': insert({ what: 'x' }) }
  const blind = (id: number) =>
    exchange('commit stock', { form: undefined, reads: [], rows: [{ table: 'stock', reads: [], writes: where(id) }] })
  const planOf = (a: [SeenStep[], Tables], b: [SeenStep[], Tables], spec = specWith(), memory = NONE) =>
    planTrials(profileOf([single('a', ...a), single('b', ...b)], {}, spec), {}, memory)

  test.each<[string, boolean, [SeenStep[], Tables], [SeenStep[], Tables]]>([
    ['use other tables', false, [writing(1), row(1)], [stepsOf('commit users'), row(1, 'users')]],
    ['write other rows', false, [writing(1), row(1)], [writing(2), row(2)]],
    ['write the same row', true, [writing(1), row(1)], [writing(1), row(1)]],
    ['read and write one row', true, [reading(1), {}], [writing(1), row(1)]],
    ['write and read one row', true, [writing(1), row(1)], [reading(1), {}]],
    ['query other columns of an updated row', false, [naming('id'), {}], [writing(1), row(1)]],
    ['query the updated column', true, [naming('n'), {}], [writing(1), row(1)]],
    ['query other columns of a new row', true, [naming('x'), {}], [writing(1), { 'db/stock': keyed({ id: 1 }) }]],
    [
      'query other columns of a table without a key',
      true,
      [naming('x'), {}],
      [writing(1), { 'db/stock': { ...row(1)['db/stock']!, key: [] } }],
    ],
    ['read another row', false, [reading(2), {}], [writing(1), row(1)]],
    ['only read one row', false, [reading(1), {}], [reading(1), {}]],
    ['read rows that are not known', true, [stepsOf('read stock'), {}], [writing(1), row(1)]],
    ['read tables that are not known', true, [exchange('read', { reads: 'all' }), {}], [writing(1), row(1)]],
    ['read a table of that name elsewhere', false, [exchange('read stock', { to: 'cache' }), {}], [writing(1), row(1)]],
    ['append to a log', false, [logging, LOG], [logging, LOG]],
    ['append to a log twice', false, [[...logging, ...logging], LOG], [logging, LOG]],
    ['update unknown rows and one known row', true, [stepsOf('commit stock'), {}], [writing(1), row(1)]],
    ['append to a log and read it', true, [logging, LOG], [stepsOf('read log'), {}]],
    ['overwrite one key', true, [blind(1), row(1)], [blind(1), row(1)]],
    ['overwrite other keys', false, [blind(1), row(1)], [blind(2), row(2)]],
    ['overwrite a key with the value that it has', true, [blind(1), {}], [blind(1), {}]],
    ['have a write that matched no row', true, [writing(1), {}], [reading(2), {}]],
    ['commit twice, with a state in between', true, [[...writing(1), ...writing(1)], row(1)], [reading(2), {}]],
    [
      'write twice in one transaction',
      false,
      [[...writing(1, { effect: 'write' }), ...writing(1)], row(1)],
      [reading(2), {}],
    ],
    ['change a table that no step names', true, [stepsOf('commit users'), row(1)], [reading(2), {}]],
  ])('if they %s: %s', (_, isRaced, a, b) => {
    expect(planOf(a, b).skippedPairs).toEqual(isRaced ? [] : [['a', 'b']])
  })

  test('not through the new ids that each gets in a world of its own', () => {
    const isRaced = (id: number, tables: Tables, path = 'db/stock.id') => {
      const profile = profileOf([single('a', writing(id), tables), single('b', writing(id), tables)])
      return planTrials(profile, {}, NONE, [{ path, kind: 'id', first: 0 }]).skippedPairs.length === 0
    }
    const added = (id: number): Tables => ({ 'db/stock': insert({ id }) })
    const NEW_ID = 710_100_001
    expect(isRaced(NEW_ID, added(NEW_ID))).toBe(false)
    expect([
      isRaced(5, added(5)),
      isRaced(9e8, added(9e8)),
      isRaced(NEW_ID, row(NEW_ID)),
      isRaced(NEW_ID, added(NEW_ID), 'db/stock.n'),
    ]).toEqual([true, true, true, true])
  })

  test('only at the steps that touch common rows', () => {
    const steps = [
      ...reading(1),
      ...writing(3, { id: 'other row', effect: 'write' }),
      ...writing(1, { id: 'same row' }),
    ]
    const tables = { 'db/stock': { key: ['id'], removed: [{ id: 1 }, { id: 3 }], added: [] } }
    const holds = (b: [SeenStep[], Tables], first = steps) =>
      planOf([first, tables], b)
        .units.flat()
        .filter(({ operations }) => operations.join() === 'a,b')
        .map(stepOf)
    expect(holds([writing(1), row(1)])).toEqual(['same row', 'read stock', 'together'])
    expect(holds([[...reading(1), ...reading(3)], {}])).toEqual(['same row', 'read stock', 'together'])
    expect(holds([reading(1), {}])).toEqual(['read stock', 'together'])
  })

  test('by table with prune: false, and the plan counts what pruning leaves out', () => {
    const [pruned, whole] = [true, false].map((prune) =>
      planOf([writing(1), row(1)], [writing(2), row(2)], specWith({ prune })),
    )
    expect([whole!.skippedPairs, whole!.prunedTrials]).toEqual([[], 0])
    expect(pruned!.prunedTrials).toBe(whole!.units.flat().length - pruned!.units.flat().length)
    expect(pruned!.prunedTrials).toBe(3)
  })

  test.each<[string[], [string, string[]][], boolean, boolean]>([
    [['a'], [], true, false],
    [['a'], [], false, true],
    [['a', 'b'], [], true, true],
    [['a'], [['a', ['b']]], true, true],
    [['b'], [['b', ['a']]], true, true],
  ])('through memory if %j leave some, %j notice it and prune is %s: %s', (dirty, affected, prune, isRaced) => {
    const memory: Memory = { kind: 'some', dirty, affected: new Map(affected) }
    expect(planOf([writing(1), row(1)], [logging, LOG], specWith({ prune }), memory).skippedPairs.length === 0).toBe(
      isRaced,
    )
  })

  test.each<[string[], boolean]>([
    [['a'], true],
    [['b'], true],
    [['c'], false],
  ])('through files if %j write some: %s', (fileWriters, isRaced) => {
    const { skippedPairs } = planOf([writing(1), row(1)], [logging, LOG], specWith(), { kind: 'none', fileWriters })
    expect(skippedPairs.length === 0).toBe(isRaced)
  })

  test('always if both are declared with anyOrder', () => {
    const skipped = (b: boolean) =>
      planOf([writing(1), row(1)], [logging, LOG], specWith({}, { a: { anyOrder: true }, b: { anyOrder: b } }))
        .skippedPairs.length
    expect([skipped(true), skipped(false)]).toEqual([0, 1])
  })
})

describe('faults', () => {
  const charge = exchange('commit charges', { to: 'bank' })
  const steps = [
    ...stepsOf('begin', 'read stock', 'write stock', 'commit stock'),
    ...exchange('read rates', { to: 'bank' }),
    ...charge,
    ...exchange('commit hook', { from: 'bank', to: 'api' }),
  ]
  const profile = profileOf([single('a', steps)])

  test.each<[Trial['kind'], string[]]>([
    [
      'lose',
      [
        'begin',

        'write stock',
        'commit stock',
        'read rates',
        'commit charges',
        'reply to commit stock',
        'reply to commit charges',
      ],
    ],
    ['stall', ['commit charges']],
    ['kill', ['reply to commit stock', 'reply to commit charges']],
    ['leak', ['begin', 'write stock', 'read rates']],
    ['retry', []],
  ])('%s aims at %j', (kind, expected) => {
    expect(targets(kind, profile)).toEqual(expected)
  })

  test.each<[string, SeenStep[], boolean, boolean]>([
    ['before a write of its transaction', stepsOf('begin', 'read x', 'write stock'), true, false],
    ['before such a write, without pruning', stepsOf('begin', 'read x', 'write stock'), false, true],
    [
      'on another connection',
      [...stepsOf('begin'), ...exchange('read x', { connection: 1 }), ...stepsOf('write stock')],
      true,
      true,
    ],
    ['before the next transaction', stepsOf('begin', 'read x', 'begin', 'write stock'), true, true],
    ['after a commit', stepsOf('begin', 'commit stock', 'read x', 'write stock'), true, true],
  ])('a read %s is lost (case %#)', (_, given, prune, isLost) => {
    const { units, prunedTrials } = planTrials(profileOf([single('a', given)], {}, specWith({ prune })), {}, NONE)
    expect(units.flat().some(({ kind, target }) => kind === 'lose' && target!.step === 'read x')).toBe(isLost)
    expect(prunedTrials).toBe(isLost ? 0 : 1)
  })

  test('a retryable operation is repeated at once and after its background work', () => {
    const retries = trialsOf(profileOf([single('a', SELL)], {}, specWith({}, { a: { retryable: true } }))).filter(
      ({ kind }) => kind === 'retry',
    )
    expect(retries).toMatchObject([{ operations: ['a', 'a'], waitMs: 15_000 }, { gapMs: 2000 }])
  })

  test('wait for all of settle if there is background work', () => {
    const waitMs = (idleSteps: SeenStep[]) =>
      trialsOf(profileOf([single('a', SELL)], { idle: serial([], {}, { steps: idleSteps }) })).find(
        ({ kind }) => kind === 'lose',
      )!.waitMs
    expect([waitMs([]), waitMs(stepsOf('read jobs'))]).toEqual([15_000, undefined])
  })

  const acknowledged = (atMs: number, from = 'api') => [
    ...exchange('commit order', { from: 'test', to: 'api' }),
    ...exchange('commit stock', { atMs, from }),
  ]

  test('a kill follows a response that comes before the work', () => {
    const kills = (given: SeenStep[]) =>
      targets('kill', profileOf([single('a', given)])).includes('reply to commit order')
    expect([kills(acknowledged(50)), kills(acknowledged(20)), kills(acknowledged(50, 'worker'))]).toEqual([
      true,
      false,
      false,
    ])
  })

  test('a service with faults: false is not killed or restarted', () => {
    const spared = profileOf(
      [single('a', acknowledged(50))],
      {},
      specWith({ services: { api: { run: 'x', faults: false } }, fakes: [] }),
    )
    expect(targets('kill', spared)).toEqual([])
    expect(planTrials(spared, {}, NONE).references.map(({ kind }) => kind)).not.toContain('restart')
  })
})

describe('background work', () => {
  const [request, response] = exchange('commit stock')

  test.each<[string, SeenStep[], string[]]>([
    ['one step after another', SELL, []],
    [
      'a worker',
      [...stepsOf('read x', 'commit stock'), ...exchange('commit jobs', { from: 'worker' })],
      ['commit stock', 'commit jobs'],
    ],
    ['two steps at once', [request!, ...stepsOf('commit jobs'), response!], ['commit stock', 'commit jobs']],
    ['work after the response', exchange('commit stock', { atMs: 90 }), ['commit stock']],
  ])('an operation with %s has its writes delayed', (_, steps, expected) => {
    expect(targets('delay', profileOf([single('a', steps)]))).toEqual(expected)
  })

  test('that is pending gets a late call, and the full wait between two calls', () => {
    const { references } = planTrials(profileOf([single('a', SELL)], { hasPendingWork: true }), {}, NONE)
    expect(references).toMatchObject([
      { gapMs: 0, waitMs: 120_000 },
      { gapMs: 120_000 },
      { pauseMs: 120_000 },
      { kind: 'restart' },
    ])
  })
})

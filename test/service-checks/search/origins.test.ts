import { describe, expect, test } from 'vitest'
import type { ValueSource } from '../../../service-checks/results/operation-results.ts'
import { timeOf } from '../../../service-checks/search/data/instants.ts'
import { Comparer } from '../../../service-checks/search/judge/comparer.ts'
import { classify, type Twin } from '../../../service-checks/search/learn/classify.ts'
import { excusesOf } from '../../../service-checks/search/learn/excuses.ts'
import {
  call,
  cached,
  changesOf,
  exchange,
  HOUR,
  insert,
  iso,
  keyed,
  NOW,
  profileOf,
  recorded,
  sent,
  serial,
  specWith,
  stepsOf,
  type Tables,
  update,
} from './support/records.ts'

const ID = 710_100_001
const AMOUNTS = { random: 1, ids: 1237, clock: 3_667_001, elapsed: 3 }
const LATER = NOW + AMOUNTS.clock
const value = (v: unknown): Tables => ({ 'db/t': insert({ v }) })

function twin(
  source: ValueSource,
  v: unknown,
  { order = 0, oldValues = [] as string[], tables = value(v) } = {},
): Twin {
  const shiftMs = source === 'clock' ? AMOUNTS.clock : 0
  const period = [NOW + shiftMs, NOW + shiftMs + 100] as const
  const changes = changesOf(tables, { oldValues, period, setupPeriods: [[period[0] - 600_000, period[0] - 599_000]] })
  return { source, amount: AMOUNTS[source], result: serial(['a'], {}, { changes, order }) }
}

function originsOf(v: unknown, twins: Twin[], oldValues: string[] = []): string {
  const base = serial(
    ['a'],
    {},
    { changes: changesOf(value(v), { oldValues, setupPeriods: [[NOW - 600_000, NOW - 599_000]] }) },
  )
  const { origins, doubtful } = classify(specWith(), base, twins)
  const names = origins.flatMap((origin) => {
    if (origin.kind === 'varying') return []
    return origin.kind === 'opaque' ? `${origin.after}<${origin.source}>${origin.before}` : origin.kind
  })
  return [...names, ...doubtful.map((source) => `${source}?`)].join(' | ')
}

describe('the origin of a value', () => {
  const diverged = { order: 1 }

  test.each<[string, string, unknown, Twin[]]>([
    ['that stays', 'data', 750_000_000, [twin('ids', 750_000_000), twin('clock', 750_000_000)]],
    ['that a twin lacks', '', 5, [twin('ids', 5), twin('clock', null)]],
    ['that follows the counters', 'id', `ORD-${ID}`, [twin('ids', `ORD-${ID + 1237}`), twin('random', `ORD-${ID}`)]],
    ['that is computed from an id', '<ids>', ID % 1000, [twin('ids', (ID + 1237) % 1000)]],
    ['that moves like an id for another reason', '<random>', 5, [twin('random', 6)]],
    ['that is an id after a gap', 'id', ID, [twin('ids', ID + 1238), twin('random', ID + 1, diverged)]],
    ['that is an id plus a random number', 'id | <random>', ID, [twin('ids', ID + 1237), twin('random', ID + 500)]],
    ['that follows the clock', 'time', iso(NOW + HOUR), [twin('clock', iso(LATER + HOUR))]],
    ['that follows it in seconds', 'time', NOW / 1000, [twin('clock', Math.round(LATER / 1000))]],
    [
      'that is a time with jitter before it',
      'time',
      NOW + 10,
      [twin('clock', LATER + 10), twin('random', NOW + 60, diverged)],
    ],
    [
      'that is a time with jitter in it',
      'time | <random>',
      NOW + 10,
      [twin('clock', LATER + 10), twin('random', NOW + 30_000)],
    ],
    ['that is an age', '<clock>', 3600, [twin('clock', 7267)]],
    ['that moves twice as far as the clock', '<clock>', NOW, [twin('clock', LATER + AMOUNTS.clock)]],
    ['that is a hash of the time', '<clock>', 'ab12', [twin('clock', 'cd34')]],
    [
      'that has a random part',
      'code: <random>. Bye',
      'Your code: ab. Bye now',
      [twin('random', 'Your code: cd. Bye now')],
    ],
    ['that has two', 'a <random> b | b <random>', 'a x b y', [twin('random', 'a p b q')]],
    ['whose random part has separators', 'to <random> now', 'go to a/b+c now', [twin('random', 'go to xyz now')]],
    ['whose twin has more parts', '<random>', 'x', [twin('random', 'x/y')]],
    [
      'that joins an id and a random part',
      'id | key:<random>',
      `key:${ID}:ab`,
      [twin('ids', `key:${ID + 1237}:ab`), twin('random', `key:${ID}:cd`)],
    ],
    ['that is random and follows the clock', '<random>', 'ab', [twin('clock', 'cd'), twin('random', 'ef')]],
    ['that changes with the order of steps', 'data | random?', 'new', [twin('random', 'indexed', diverged)]],
    [
      'that has two outcomes in three runs',
      'data',
      'new',
      [twin('random', 'indexed', diverged), twin('random', 'indexed', diverged)],
    ],
    ['that differs in all three', '<random>', 'ab', [twin('random', 'cd', diverged), twin('random', 'ef', diverged)]],
    ['that a second twin lacks', '', 'ab', [twin('random', 'cd', diverged), twin('random', null, diverged)]],
    ['that a slower network changes once', 'data | elapsed?', 4, [twin('elapsed', 12)]],
    ['that grows with the latency', '<elapsed>', 4, [twin('elapsed', 12), twin('elapsed', 28)]],
    ['that has three states', 'data', 'new', [twin('elapsed', 'busy'), twin('elapsed', 'done')]],
    ['that is keyed by a random id', 'map | <random> | data', { ab: 1 }, [twin('random', { cd: 1 })]],
    ['that is an object here and a text in a twin', '', { ab: 1 }, [twin('random', 'x')]],
    ['that has a field more in a twin', 'data', { ab: 1 }, [twin('random', { ab: 1, cd: 1 })]],
    [
      'in a list that a twin orders otherwise',
      'data | <random> | data',
      [
        { n: 1, k: 'a' },
        { n: 2, k: 'b' },
      ],
      [
        twin('random', [
          { n: 2, k: 'c' },
          { n: 1, k: 'd' },
        ]),
      ],
    ],
  ])('%s: %s', (_, expected, v, twins) => {
    expect(originsOf(v, twins)).toBe(expected)
  })

  test('that setup generated is data, also inside a text', () => {
    expect(originsOf('old-one', [twin('random', 'old-two', { oldValues: ['old-two'] })], ['old-one'])).toBe('data')
    expect(originsOf('for old-one', [twin('random', 'for old-two', { oldValues: ['old-two'] })], ['old-one'])).toBe(
      'data',
    )
    expect(originsOf('old-one', [twin('random', 'new-two')], ['old-one'])).toBe('<random>')
    expect(originsOf('new-one', [twin('random', 'old-two', { oldValues: ['old-two'] })])).toBe('<random>')
  })

  test('in a long list is learned by position, and only if the twin has as many items', () => {
    const list = (length: number, prefix: string) => Array.from({ length }, (_, index) => `${prefix}${index}`)
    const originsWith = (length: number) => originsOf(list(201, 'a'), [twin('random', list(length, 'b'))])
    expect([originsWith(201), originsWith(202)]).toEqual(['<random>', ''])
  })

  test.each([
    ['seconds', `${NOW / 1000}`],
    ['milliseconds', `${NOW}`],
    ['microseconds', `${NOW}000`],
    ['nanoseconds', `${NOW}000000`],
  ])('can be a time in %s', (_, quantity) => {
    expect(timeOf(quantity, NOW + HOUR)).toBe(NOW)
  })

  test('is learned for responses and for the later state too, and remembers both sides of a change', () => {
    const run = (text: string) => serial([call('a', text)], {}, { later: { changes: changesOf(value(text)) } })
    const { origins } = classify(specWith(), run('x'), [{ source: 'random', amount: 1, result: run('y') }])
    expect(origins.filter(({ kind }) => kind === 'opaque').map(({ path }) => path)).toEqual(['db/t.v', 'response/a'])
    expect(origins.flatMap((origin) => (origin.kind === 'varying' ? origin.text : []))).toEqual(['x', 'y', 'x', 'y'])
  })
})

describe('data is excused', () => {
  const balance = (n: number): Tables => ({ 'db/accounts': update({ n: 1000 }, { n }) })
  const idleWith = (first: Tables, later: Tables, steps = stepsOf()) => ({
    idle: serial([], first, { later: { changes: changesOf(later) }, steps }),
  })
  const paths = (...args: Parameters<typeof excusesOf>) => excusesOf(...args).paths
  const log = (...rows: object[]): Tables => ({ 'db/log': insert(...rows.map((row) => ({ ...row }))) })

  test('if it changes while the system is idle, but only up to that drift if an operation changes it by more', () => {
    const excuseWith = (n: number) =>
      paths(profileOf([serial(['a'], balance(n))], idleWith(balance(998), balance(996))), [], [])
    expect(excuseWith(1498)).toEqual([{ path: 'db/accounts.n', reason: 'idle', maxDrift: 8 }])
    expect(excuseWith(1014)).toEqual([{ path: 'db/accounts.n', reason: 'idle' }])
  })

  test('up to the largest drift of any of its rows', () => {
    const accounts = (...amounts: number[]): Tables => ({
      'db/accounts': {
        key: ['id'],
        removed: amounts.map((_, id) => ({ id, n: 1000 })),
        added: amounts.map((n, id) => ({ id, n })),
      },
    })
    const profile = profileOf([serial(['a'], accounts(1499, 998))], idleWith(accounts(999, 998), accounts(998, 996)))
    expect(paths(profile, [], [])).toEqual([{ path: 'db/accounts.n', reason: 'idle', maxDrift: 8 }])
  })

  test('row by row if an idle system keeps adding the same row', () => {
    const excuses = excusesOf(profileOf([], idleWith(log({ v: 1 }), log({ v: 1 }, { v: 1 }))), [], [])
    expect(excuses).toMatchObject({ paths: [], idleRows: [{ table: 'db/log' }] })
  })

  test('except for the rows of an operation, if the table is read', () => {
    const excuseWith = (step: string) =>
      paths(
        profileOf(
          [serial(['a'], log({ v: 1 }, { v: 'own' }), { steps: stepsOf(step) })],
          idleWith(log({ v: 1 }), log({ v: 1 }, { v: 2 })),
        ),
        [],
        [],
      )[0]
    expect(excuseWith('read log')!.exceptRows).toHaveLength(1)
    expect(excuseWith('commit log')).toEqual({ path: 'db/log', reason: 'idle' })
  })

  test('if a read writes it and nothing reads it', () => {
    const excusesFor = (read: boolean, step: string) =>
      paths(profileOf([serial(['a'], log({}), { steps: stepsOf(step) })], {}, specWith({}, { a: { read } })), [], [])
    expect([excusesFor(true, 'commit log'), excusesFor(true, 'read log'), excusesFor(false, 'commit log')]).toEqual([
      [{ path: 'db/log', reason: 'reads' }],
      [],
      [],
    ])
  })

  test.each<[string, boolean, object, object, string?]>([
    ['logs the attempt', true, { what: 'withdraw', user: 7 }, { what: 'withdraw', user: 7 }],
    ['logs the refusal with its amount', true, { amount: 60, ok: true }, { amount: 60, ok: false }],
    ['leaves a ledger row', false, { amount: -60 }, { amount: -60 }],
    ['is no refusal', false, { what: 'withdraw' }, { what: 'withdraw' }, 'a'],
  ])('if a refused call writes it: one that %s, %s', (_, isExcused, first, second, response = 'a 402') => {
    const profile = profileOf([serial(['a'], { ...balance(940), ...log(first) })])
    const twice = serial(['a', response], { ...balance(940), ...log(first, second) })
    expect(paths(profile, [], [twice])).toEqual(isExcused ? [{ path: 'db/log', reason: 'refusals' }] : [])
  })

  test('not if a refused call adds to the only table, or to one whose rows the operation also changes', () => {
    const excusesFor = (more: Tables, removed: { v: number }[]) => {
      const state = (count: number): Tables => ({
        ...more,
        'db/log': { ...log(...Array.from({ length: count }, () => ({})))['db/log']!, removed },
      })
      return paths(profileOf([serial(['a'], state(1))]), [], [serial(['a', 'a 404'], state(2))]).length
    }
    expect([excusesFor({}, []), excusesFor(balance(1), [{ v: 1 }]), excusesFor(balance(1), [])]).toEqual([0, 0, 1])
  })

  test('not if a refused call leaves the row whose id a successful one returns', () => {
    const orders = (count: number): Tables => ({
      ...balance(1),
      'db/orders': keyed(...[{ id: ID }, { id: ID + 1 }].slice(0, count)),
    })
    const ids = ['db/orders.id', 'response/a.id'].map((path) => ({ path, kind: 'id', first: ID }) as const)
    const excusesFor = (body: object) =>
      paths(profileOf([serial([call('a', body)], orders(1))]), ids, [serial(['a', 'a 409'], orders(2))])
    expect([excusesFor({ id: ID }).length, excusesFor({}).length]).toEqual([0, 1])
  })

  test('if it is a counter whose values name new keys, whatever it is called', () => {
    const state = (count: number, keyOf: (n: number) => string, canExpire = true): Tables => ({
      'cache/n': { ...insert({ key: 'n', value: `${count + 4}` }), canExpire },
      'cache/note:*': {
        ...insert(...Array.from({ length: count }, (_, index) => ({ key: keyOf(index + 5) }))),
        canExpire,
      },
    })
    const excusesFor = (keyOf: (n: number) => string, canExpire?: boolean) =>
      excusesOf(
        profileOf([serial(['a'], state(1, keyOf, canExpire))]),
        [],
        [serial(['a', 'a'], state(2, keyOf, canExpire))],
      )
    expect(excusesFor((n) => `note:${n}`)).toMatchObject({
      paths: [{ path: 'cache/n', reason: 'id counter' }],
      counterIds: [{ path: 'cache/note:*.key', first: 5 }],
    })
    expect([excusesFor(() => 'note:5').paths, excusesFor((n) => `note:${n}`, false).paths]).toEqual([[], []])
  })

  test('not as a counter if one call already makes the key of the next, or if the key has several rows', () => {
    const state = (values: number[], keys: number[]): Tables => ({
      'cache/n': { ...insert(...values.map((n) => ({ key: 'n', value: `${n}` }))), canExpire: true },
      'cache/note:*': { ...insert(...keys.map((n) => ({ key: `note:${n}` }))), canExpire: true },
    })
    const isCounter = (once: Tables) =>
      paths(profileOf([serial(['a'], once)]), [], [serial(['a', 'a'], state([6], [5, 6]))]).length > 0
    expect([state([5], [5]), state([5], [5, 6]), state([5, 9], [5])].map(isCounter)).toEqual([true, false, false])
  })

  test('if it belongs to a queue on which a worker blocks, and only scripts touch it', () => {
    const tables = {
      'cache/bull:mail:wait': insert({}),
      'cache/bull:mail:own': insert({}),
      'cache/bull:other': insert({}),
    }
    const steps = [
      ...exchange('commit bull:mail:wait', { to: 'cache', form: 'script' }),
      ...exchange('commit bull:mail:own', { to: 'cache' }),
    ]
    const excusesFor = (key: string, form?: 'blocking') =>
      paths(
        profileOf(
          [serial(['a'], tables, { steps })],
          idleWith({}, {}, exchange(`commit ${key}`, { to: 'cache', form })),
        ),
        [],
        [],
      )
    expect(excusesFor('bull:mail:marker', 'blocking')).toEqual([{ path: 'cache/bull:mail:wait', reason: 'job queue' }])
    expect([excusesFor('bull:mail:marker'), excusesFor('bull:jobs', 'blocking')]).toEqual([[], []])
  })

  test('if a restart writes it, but never what an operation writes', () => {
    const profile = profileOf([serial(['a'], { ...balance(940), ...log({ v: 'own' }) })])
    const restart = recorded('restart', [], {
      ...balance(0),
      ...log({ v: 'own' }, { v: 'boot' }),
      'db/hosts': insert({}),
    })
    const excuses = excusesOf(profile, [], [restart])
    expect(excuses.paths).toEqual([{ path: 'db/hosts', reason: 'restart' }])
    expect(excuses.idleRows).toHaveLength(1)
  })

  test('if it holds the id under which a process has registered itself', () => {
    const beat = { 'db/processes': update({ id: 'process-1', beats: 0 }, { beats: 1 }) }
    const profile = profileOf(
      [serial(['a'], { ...beat, ...log({ by: 'process-1', item: 'pen' }) })],
      idleWith(beat, beat),
    )
    const excusedAfter = (restart: Tables) =>
      paths(profile, [], [recorded('restart', [], restart)]).map(({ path }) => path)
    const registered = { ...beat['db/processes'], added: [...beat['db/processes'].added, { id: 'process-2' }] }
    expect([excusedAfter({ 'db/processes': registered }), excusedAfter(beat)]).toEqual([
      ['db/processes', 'db/log.by'],
      [],
    ])
  })

  test('not for expiring if it is all that a write changes', () => {
    const key = { 'cache/k': cached('k', '1') }
    const essential = (tables: Tables, read = false) =>
      excusesOf(profileOf([serial(['a'], tables)], {}, specWith({}, { a: { read } })), [], []).essential
    expect([essential(key), essential({ ...key, ...balance(1) }), essential(key, true)]).toEqual([['cache/k'], [], []])
  })
})

describe('a value that differs in the twins of a race', () => {
  const race = (v: unknown, interleaving = 0) => recorded('race', ['a', 'a'], value(v), { interleaving })
  const isMasked = (source: ValueSource, ...results: ReturnType<typeof race>[]) =>
    classify(
      specWith(),
      race(200),
      results.map((result) => ({ source, amount: AMOUNTS[source], result })),
    ).origins.some(({ kind }) => kind === 'opaque')

  test('is compared if slower networks end the race in two other ways', () => {
    expect(isMasked('elapsed', race(100), race(300))).toBe(false)
  })

  test('is compared if jitter moves a read, although the writes keep their order', () => {
    expect(isMasked('random', race(100, 1), race(300, 2))).toBe(false)
  })

  test('is masked if other random numbers change it in the same interleaving', () => {
    expect(isMasked('random', race(100))).toBe(true)
  })
})

test('the heartbeat of a restarted process is left out at any count, also in a table that a call writes', () => {
  const rows = (beats: number, ...added: object[]): Tables => {
    const heartbeat = update({ beats: 0 }, { beats })
    return { 'db/t': { ...heartbeat, added: [...heartbeat.added, ...(added as never[])] } }
  }
  const idle = serial([], rows(24), { later: { changes: changesOf(rows(48)) } })
  const profile = profileOf([serial(['a'], rows(25, { id: 'order', beats: 0 }))], { idle })
  const excuses = excusesOf(profile, [], [recorded('restart', [], rows(1, { id: 'process', beats: 23 }))])
  const differences = (row: object) =>
    new Comparer(specWith(), { origins: [], excuses }).differences(changesOf(rows(1, row)), idle.changes)
  expect(differences({ id: 'process', beats: 47 })).toEqual([])
  expect(differences({ id: 'order', beats: 0 })).toHaveLength(1)
})

test.each<[string, string, string[], number, boolean]>([
  ['a GET fills after a miss', 'GET', ['read'], 1, true],
  ['a POST sets', 'POST', ['read'], 1, false],
  ['is set without a look', 'GET', [], 1, false],
  ['counts the calls', 'GET', ['read'], 2, false],
])('whether a key that %s is a cache', (_name, method, before, afterTwoCalls, isCache) => {
  const onKey = (verb: string) => exchange(`${verb} key`, { to: 'cache' })
  const steps = [...before.flatMap(onKey), ...exchange('read products'), ...onKey('commit')]
  const single = serial(['a'], { 'cache/key': cached('key', 1) }, { steps, ...sent(method) })
  const twice = serial(['a', 'a'], { 'cache/key': cached('key', afterTwoCalls) })
  expect(excusesOf(profileOf([single]), [], [twice]).expiring?.[0]?.use === 'cache').toBe(isCache)
})

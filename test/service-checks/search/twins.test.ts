import { describe, expect, test } from 'vitest'
import type { ValueSource } from '../../../service-checks/results/operation-results.ts'
import { EARLIER_IDS } from '../../../service-checks/search/data/masks.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { align } from '../../../service-checks/search/learn/align.ts'
import { classify, type Twin } from '../../../service-checks/search/learn/classify.ts'
import { call, changesOf, HOUR, insert, NOW, recorded, serial, specWith, type Tables } from './support/records.ts'

const value = (v: unknown): Tables => ({ 'db/t': insert({ v }) })
const storing = (v: unknown, more = {}) => serial(['a'], value(v), more)

describe('the counterparts of a value in twins', () => {
  const alignment = (own: unknown, ...others: unknown[]) =>
    align(
      specWith(),
      storing(own),
      others.map((other) => storing(other)),
    )
  /** Each value with those of the twins, where `-` stands for none. */
  const pairsOf = (own: unknown, ...others: unknown[]) =>
    alignment(own, ...others).leaves.map(({ text, twins }) => [text, ...twins.map((one) => one ?? '-')].join(' '))

  test.each<[string, unknown, unknown, string[]]>([
    ['null has none', null, 'x', []],
    ['a text has none in an object', 'x', { k: 'x' }, ['x -']],
    ['an item has none in a text', ['x'], 'xy', ['x -']],
    ['a field has none in a text', { length: 1 }, 'x', ['1 -']],
    ['equal items are paired wherever they are', ['a', 'b'], ['b', 'x'], ['a x', 'b b']],
    ['other items are paired by position', ['a', 'b', 'c'], ['x', 'y', 'z'], ['a x', 'b y', 'c z']],
    ['the nearest of the remaining items is taken', ['a', 'b', 'c'], ['x', 'a', 'z'], ['a a', 'b x', 'c z']],
    ['an item of the twin is used once', ['a', 'b'], ['a'], ['a a', 'b -']],
    [
      'items without a match keep their position beside one that has',
      ['a', 'b', 'c'],
      ['x', 'y', 'a'],
      ['a a', 'b y', 'c x'],
    ],
    ['an item keeps its best partner', ['a'], ['a', 'x'], ['a a']],
  ])('%s', (_, own, other, expected) => {
    expect(pairsOf(own, other)).toEqual(expected)
  })

  test.each<[string, boolean, object[]]>([
    ['the same keys', false, [{ a: 2, b: 2 }]],
    ['one other key', true, [{ a: 1, x: 1 }]],
    ['fewer keys', false, [{ a: 1 }]],
    [
      'other keys, while a second twin has the same',
      true,
      [
        { x: 1, y: 1 },
        { a: 1, b: 1 },
      ],
    ],
  ])('are in a map if a twin has %s: %s', (_, isMap, others) => {
    expect(alignment({ a: 1, b: 1 }, ...others).maps).toEqual(isMap ? ['db/t.v'] : [])
  })

  test('are missing in a twin that has no map there', () => {
    expect(pairsOf({ a: 1 }, { x: 1 }, 'text')).toEqual(['a x -', '1 1 -'])
  })

  test('are taken from a response only if the call has the same outcome', () => {
    const twins = [serial([call('a', 'y')]), serial([call('a 500', 'error')])]
    expect(align(specWith(), serial([call('a', 'x')]), twins).leaves).toEqual([
      { path: 'response/a', text: 'x', twins: ['y', undefined], isLater: false },
    ])
  })
})

describe('what twins show about a value', () => {
  const ID = 710_100_001
  const AMOUNTS = { random: 1, ids: 1237, clock: 3_667_001, elapsed: 3 }
  const LATER = NOW + AMOUNTS.clock
  const stateAt = (startMs: number, v: unknown) =>
    changesOf(value(v), { period: [startMs, startMs + 100], setupPeriods: [[NOW - HOUR, NOW - HOUR]] })
  const twinOf = (source: ValueSource, result: TrialResult): Twin => ({ source, amount: AMOUNTS[source], result })
  const twin = (source: ValueSource, v: unknown, order = 0) =>
    twinOf(source, serial(['a'], {}, { changes: stateAt(source === 'clock' ? LATER : NOW, v), order }))
  const originsOf = (base: TrialResult, twins: Twin[]) =>
    classify(specWith(), base, twins)
      .origins.flatMap((origin) => {
        if (origin.kind === 'varying') return []
        return origin.kind === 'opaque' ? `${origin.after}<${origin.source}>${origin.before}` : origin.kind
      })
      .join(' | ')

  test.each<[string, string, unknown, Twin[]]>([
    ['with an id and another number that moves', '<ids>', `${ID}-5`, [twin('ids', `${ID + 1237}-6`)]],
    ['with an id and a number that stays', 'id', `${ID}-5`, [twin('ids', `${ID + 1237}-5`)]],
    ['with an id and letters that change', '<ids>', `${ID}-ab`, [twin('ids', `${ID + 1237}-cd`)]],
    ['with a time and another number that moves', '<clock>', `${NOW}-5`, [twin('clock', `${LATER}-6`)]],
    ['that is a time only in the twin', '<clock>', 5, [twin('clock', LATER)]],
    ['that is no time in the twin', '<clock>', NOW, [twin('clock', 5)]],
    ['that looks like a time but is random', '<random>', NOW + 10, [twin('random', NOW + 60)]],
    [
      'with an id after a gap and a random number',
      'id | <random>',
      `${ID}-5`,
      [twin('ids', `${ID + 1237}-5`), twin('random', `${ID + 1}-900`)],
    ],
    ['whose random part is longer in the twin', 'to <random>.png', 'to a.png', [twin('random', 'to x/y/z.png')]],
    ['whose random part is shorter in the twin', 'to <random> at', 'to a/b at 5 pm', [twin('random', 'to x at 5 pm')]],
    ['whose random end has more parts', 'to <random>', 'to a/b', [twin('random', 'to x/y/z')]],
    [
      'that is an id in a text of varying length',
      'id | to <random> now',
      `${ID} to a now`,
      [twin('ids', `${ID + 1237} to a now`), twin('random', `${ID} to x/y now`)],
    ],
    ['that the twin extends at its start', '<random>', 'b', [twin('random', 'a/b')]],
    ['with a random part between separators', '<random>', '/a/', [twin('random', '/x/')]],
    [
      'that changes with the order in twins of two sources',
      'data',
      'new',
      [twin('random', 'busy', 1), twin('ids', 'done', 1)],
    ],
  ])('%s: %s', (_, expected, v, twins) => {
    expect(originsOf(serial(['a'], {}, { changes: stateAt(NOW, v) }), twins)).toBe(expected)
  })

  test('an id begins below the first that was seen, and a twin without the value adds nothing', () => {
    expect(classify(specWith(), storing(ID), [twin('ids', ID + 1237), twin('random', null)]).origins).toEqual([
      { path: 'db/t.v', kind: 'id', first: ID - EARLIER_IDS },
      { path: 'db/t.v', kind: 'varying', text: `${ID}` },
      { path: 'db/t.v', kind: 'varying', text: `${ID + 1237}` },
    ])
  })

  test('a time is measured against the period of the state that holds it', () => {
    const run = (startMs: number, waitMs: number) =>
      serial(
        ['a'],
        {},
        { changes: stateAt(startMs, startMs), later: { changes: stateAt(startMs + waitMs, startMs + waitMs) } },
      )
    expect(originsOf(run(NOW, 60_000), [twinOf('clock', run(LATER, 90_000))])).toBe('time')
  })

  test('a value of setup with several parts is data', () => {
    const run = (text: string) => serial(['a'], {}, { changes: changesOf(value(text), { oldValues: [text] }) })
    expect(originsOf(run('ab/cd/ef'), [twinOf('random', run('gh/ij/kl'))])).toBe('data')
  })

  test('a race whose twin wrote in another order keeps its value, and gets no second twin', () => {
    const race = (v: string, order: number) => recorded('race', ['a', 'a'], value(v), { order })
    expect(classify(specWith(), race('x', 0), [twinOf('random', race('y', 1))])).toEqual({
      origins: [{ path: 'db/t.v', kind: 'data', text: 'x' }],
      doubtful: [],
    })
  })
})

import { expect, test } from 'vitest'
import { type Comparison, findOtherValue } from '../../../service-checks/in-suite/check/original-values.ts'
import { findUnsettledReordering } from '../../../service-checks/in-suite/check/reordering.ts'
import type { ObservedRequest } from '../../../service-checks/in-suite/hub/requests.ts'
import type { Circumstances } from '../../../service-checks/in-suite/trials/executor.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'

const DATABASE = {}
const BEGAN_AT_MS = Date.now()
const timeAfter = (ms: number): string => new Date(BEGAN_AT_MS + ms).toISOString()

function compare(
  value: unknown,
  repeat: (given: Circumstances) => unknown,
  changes = {},
  ignore: Comparison['ignore'] = [],
) {
  const run = (circumstances: Circumstances) => {
    const tables = { 'db/fees': { removed: [], added: [{ value: repeat(circumstances) }] } }
    return { calls: [{ outcome: 'ok' }], changes: { tables } } as unknown as TrialResult
  }
  const original = {
    rows: [{ service: 'db', table: 'fees', row: { value } }],
    before: new Map([[DATABASE, { service: 'db' }]]),
    writtenByOthers: new Set(),
    taken: [],
    beganAtMs: BEGAN_AT_MS,
    answeredAtMs: BEGAN_AT_MS,
    ...changes,
  } as unknown as ObservedRequest
  return findOtherValue({ original, repetition: run({}), origins: [], ignore, probe: async (given) => run(given) })
}

test.each([
  [30, 0],
  ['paid', null],
  [timeAfter(86_400_000), timeAfter(0)],
])('a repetition with another value is noticed (%#)', async (value, repeated) => {
  expect(await compare(value, () => repeated)).toBe('db/fees.value')
})

test.each<[string, unknown, (given: Circumstances) => unknown]>([
  ['an equal value', 30, () => 30],
  ['an id', 1, ({ idOffset = 0 }) => 700 + idOffset],
  ['a duration', 35, ({ stepDelayMs = 0 }) => stepDelayMs],
  ['an address', 'own', (given) => ('clientAddress' in given ? 'own' : 'other')],
  ["the application's clock", 'first', ({ startMs }) => (startMs === undefined ? 'second' : 'first')],
  ["the store's clock", timeAfter(0), () => timeAfter(2000)],
])('%s is no other value', async (_, value, repeat) => {
  expect(await compare(value, repeat)).toBeUndefined()
})

test('ignored values, and rows that others may have written, are not compared', async () => {
  expect(await compare(30, () => 0, {}, ['fees.value'])).toBeUndefined()
  expect(await compare(30, () => 0, { writtenByOthers: new Set([DATABASE]) })).toBeUndefined()
})

test.each([
  [[2, 1], {}, 'db/boards.cards'],
  [[2, 1], { ignore: ['boards.cards'] }, undefined],
  [[2, 1], { ignore: ['boards.cards.(order)'] }, undefined],
  [[2, 1], { strict: ['boards.cards.(order)'] }, undefined],
  [[2, 1], { strict: ['boards.lanes.(order)'] }, 'db/boards.cards'],
  [[2, 1], { strict: ['boards.*'] }, 'db/boards.cards'],
  [[1, 2], {}, undefined],
  [[2, 1, 3], {}, undefined],
])('a list that becomes %j, with the options %j, is reordered at %s', (cards, options, path) => {
  const boards = { key: ['id'], removed: [{ id: 1, cards: [1, 2] }], added: [{ id: 1, cards }] }
  expect(findUnsettledReordering({ 'db/boards': boards }, { ignore: [], strict: [], ...options })).toBe(path)
})

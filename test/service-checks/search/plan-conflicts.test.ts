import { describe, expect, test } from 'vitest'
import type { SeenStep, TableChanges } from '../../../service-checks/search/data/trial.ts'
import { rowConflicts } from '../../../service-checks/search/plan/conflicts.ts'
import type { RowAccess } from '../../../stores/contract/row-filters.ts'
import { exchange, insert, profileOf, serial, stepsOf, type Tables, update } from './support/records.ts'

type Operation = [SeenStep[], Tables]

const where = (id: number) => [[{ column: 'id', comparison: 'integer', values: [`${id}`] } as const]]
const reads = (table: string, id: number, names?: string[]): RowAccess => ({
  table,
  reads: where(id),
  writes: [],
  ...(names && { names }),
})
const writes = (table: string, id: number): RowAccess => ({ table, reads: where(id), writes: where(id) })
const appends = (table: string): RowAccess => ({ table, reads: [], writes: [[]] })
const statement = (text: string, ...rows: RowAccess[]) => exchange(text, { rows })
const profileWith = (...operations: Operation[]) =>
  profileOf(operations.map(([steps, tables], index) => serial([index === 0 ? 'a' : 'b'], tables, { steps })))
const conflict = (a: Operation, b: Operation) => rowConflicts(profileWith(a, b), []).between('a', 'b')

const WRITE = statement('commit stock', writes('stock', 1))
const SOLD = update({ n: 10, sold: 0, name: 'pen' }, { n: 9, sold: 1 })

describe('a query conflicts with an update of two columns', () => {
  test.each<[string, boolean, SeenStep[]]>([
    ['names one of them', true, statement('read stock', reads('stock', 1, ['n']))],
    ['names neither', false, statement('read stock', reads('stock', 1, ['name']))],
    [
      'names one in a second use of the table',
      true,
      statement('read stock', reads('stock', 1, ['name']), reads('stock', 1, ['n'])),
    ],
    [
      'names one only for another table',
      false,
      statement('read stock users', reads('stock', 1, ['name']), reads('users', 1, ['n'])),
    ],
  ])('if it %s: %s', (_, expected, query) => {
    expect(conflict([query, {}], [WRITE, { 'db/stock': SOLD }])).toBe(expected)
  })

  test('but any query does with a row that moves to another key', () => {
    const moved: TableChanges = { key: ['id', 'shelf'], removed: [{ id: 1, shelf: 1 }], added: [{ id: 1, shelf: 2 }] }
    expect(conflict([statement('read stock', reads('stock', 1, ['name'])), {}], [WRITE, { 'db/stock': moved }])).toBe(
      true,
    )
  })
})

test('two commits to different tables show no state in between', () => {
  const steps = [...WRITE, ...stepsOf('commit log')]
  const query = statement('read stock', reads('stock', 2))
  expect(conflict([query, {}], [steps, { 'db/stock': SOLD, 'db/log': insert({}) }])).toBe(false)
})

describe('a statement conflicts with a write to unknown rows of a log', () => {
  test.each<[string, boolean, SeenStep[]]>([
    ['only appends to it', false, statement('commit log', appends('log'))],
    ['appends to it and reads another table', false, statement('commit log users', appends('log'), reads('users', 1))],
    ['appends to it and reads it', true, statement('commit log', appends('log'), reads('log', 1))],
    ['updates a row of it', true, statement('commit log', writes('log', 1))],
  ])('if it %s: %s', (_, expected, steps) => {
    expect(conflict([steps, { 'db/log': insert({ id: 1 }) }], [statement('commit log', appends('log')), {}])).toBe(
      expected,
    )
  })
})

test('a step conflicts only through its own writes, and not through those of its operation elsewhere', () => {
  const own: Operation = [[...WRITE, ...stepsOf('commit users')], { 'db/stock': SOLD }]
  const conflictsAtWrite = (id: number) => {
    const profile = profileWith(own, [[...statement('read stock', reads('stock', id)), ...stepsOf('read users')], {}])
    return rowConflicts(profile, []).atStep(profile.stepsOf('a')[0]!, 'a', 'b')
  }
  expect([1, 2].map(conflictsAtWrite)).toEqual([true, false])
})

test('a step does not conflict with a row of the same name in another store', () => {
  const conflictsIn = (to: string) => {
    const elsewhere = exchange('read stock', { to, form: 'sql', rows: [reads('stock', 1)] })
    return conflict([[...statement('read stock', reads('stock', 2)), ...elsewhere], {}], [WRITE, { 'db/stock': SOLD }])
  }
  expect(['db', 'cache'].map(conflictsIn)).toEqual([true, false])
})

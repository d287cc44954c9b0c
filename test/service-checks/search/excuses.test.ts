import { describe, expect, test } from 'vitest'
import type { SeenStep, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { fingerprintOf } from '../../../service-checks/search/judge/rows.ts'
import { excusesOf } from '../../../service-checks/search/learn/excuses.ts'
import { idCounters } from '../../../service-checks/search/learn/id-counters.ts'
import {
  cached,
  changesOf,
  exchange,
  insert,
  profileOf,
  recorded,
  remove,
  serial,
  stepsOf,
  type Tables,
  update,
} from './support/records.ts'

const balance = (n: number): Tables => ({ 'db/accounts': update({ n: 1000 }, { n }) })
const log = (...texts: string[]): Tables => ({ 'db/log': insert(...texts.map((text) => ({ text }))) })
const idleWith = (first: Tables, later: Tables, steps: SeenStep[] = []) => ({
  idle: serial([], first, { later: { changes: changesOf(later) }, steps }),
})

describe('in a table that grows while the system is idle', () => {
  const OWN = [fingerprintOf('{"text":"own"}')]

  test.each<[string, string[] | undefined, string[], string[]]>([
    ['adds a row, and another operation reads the table', OWN, ['own'], ['read users', 'read log']],
    ['adds a row, and only other tables are read', undefined, ['own'], ['read users']],
    ['adds a row, and sees one of the timer', OWN, ['own', 'tick 1'], ['read log']],
    ['adds no row', undefined, [], ['read log']],
  ])('the rows that are still compared if an operation %s', (_, exceptRows, rows, reads) => {
    const singles = [serial(['a'], log(...rows)), serial(['b'], {}, { steps: stepsOf(...reads) })]
    const { paths } = excusesOf(profileOf(singles, idleWith({}, log('tick 1', 'tick 2'))), [], [])
    expect(paths).toEqual([{ path: 'db/log', reason: 'idle', exceptRows }])
  })
})

test('a drifting number is compared if just one of the operations changes it by much more', () => {
  const profile = profileOf([serial(['a'], balance(1001)), serial(['b'], balance(1500))], idleWith({}, balance(998)))
  expect(excusesOf(profile, [], []).paths).toMatchObject([{ maxDrift: 8 }])
})

describe('a log that a refused call writes', () => {
  const PAID = { ...balance(940), ...log('paid') }
  const REFUSED = { ...balance(940), ...log('paid', 'refused') }

  test.each<[string, boolean, TrialResult, string[]?]>([
    ['after a success', true, serial(['a', 'a 402'], REFUSED)],
    ['after a success, and that an operation reads', false, serial(['a', 'a 402'], REFUSED), ['read log']],
    ['after a failure, which may have written it', false, serial(['a 500', 'a 402'], REFUSED)],
    ['in a race', false, recorded('race', ['a', 'a 402'], REFUSED)],
    ['before a third call, which may have written it', false, serial(['a', 'a 402', 'a'], REFUSED)],
  ])('%s is left out: %s', (_, isExcused, result, reads = []) => {
    const profile = profileOf([serial(['a'], PAID, { steps: stepsOf(...reads) })])
    expect(excusesOf(profile, [], [result]).paths).toEqual(isExcused ? [{ path: 'db/log', reason: 'refusals' }] : [])
  })

  test('is compared if the row is one of those that are the whole effect of a success', () => {
    const twice = serial(['a', 'a 402'], log('debit', 'credit', 'debit'))
    expect(excusesOf(profileOf([serial(['a'], log('debit', 'credit'))]), [], [twice]).paths).toEqual([])
  })
})

test.each<[string, boolean, string, SeenStep[]]>([
  ['that only scripts touch', true, 'bull:mail:wait', []],
  [
    'on which a call blocks',
    true,
    'bull:mail:wait',
    exchange('read bull:mail:wait', { to: 'cache', form: 'blocking' }),
  ],
  [
    'that a command reads',
    false,
    'bull:mail:wait',
    [...stepsOf('read x'), ...exchange('read bull:mail:wait', { to: 'cache' })],
  ],
  ['of a queue with a similar name', false, 'bull:mailing:wait', []],
])('a key %s is left out with the job queue: %s', (_, isExcused, key, steps) => {
  const worker = exchange('read bull:mail:marker', { to: 'cache', form: 'blocking' })
  const profile = profileOf([serial(['a'], { [`cache/${key}`]: insert({}) }, { steps })], idleWith({}, {}, worker))
  expect(excusesOf(profile, [], []).paths).toHaveLength(isExcused ? 1 : 0)
})

describe('what a restart changes', () => {
  const excusesAfter = (restart: Tables, own: Tables, idle = idleWith({}, {})) =>
    excusesOf(profileOf([serial(['a'], own)], idle), [], [recorded('restart', [], restart)])

  test.each<[string, Tables, Tables]>([
    ['in the result of observe', { observe: update({ n: 1 }, { n: 0 }) }, balance(940)],
    ['by removing a row from a table of an operation', { 'db/log': remove({ id: 1 }) }, log('own')],
    ['in a column of such a table', { 'db/log': update({ text: 'old' }, { text: 'new' }) }, log('own')],
  ])('%s is still compared', (_, restart, own) => {
    expect(excusesAfter(restart, own)).toMatchObject({ paths: [], idleRows: [] })
  })

  test('does not excuse a column that equals a short key by chance', () => {
    const beat = { 'db/processes': update({ beats: 0 }, { beats: 1 }) }
    const registered = {
      'db/processes': { ...beat['db/processes'], added: [...beat['db/processes'].added, { id: 2 }] },
    }
    const { paths } = excusesAfter(registered, { ...beat, ...log('1') }, idleWith(beat, beat))
    expect(paths).toEqual([{ path: 'db/processes', reason: 'restart' }])
  })
})

test('only the expiring keys of an operation are essential, and not its other data that is left out', () => {
  const profile = profileOf([serial(['a'], { 'cache/k': cached('k', '1'), ...log('own') })], idleWith({}, log('tick')))
  expect(excusesOf(profile, [], []).essential).toEqual(['cache/k'])
})

describe('a counter issues ids', () => {
  const counter = (n: number): Tables => ({ 'cache/n': { ...insert({ key: 'n', value: `${n}` }), canExpire: true } })
  type RowsOf = (numbers: number[]) => Tables
  const named =
    (table: string, column: string, removed: { key: string }[] = []): RowsOf =>
    (numbers) => ({
      [table]: { ...insert(...numbers.map((n) => ({ [column]: `note:${n}` }))), removed },
    })
  const KEYS = named('cache/note:*', 'key')

  test.each<[string, boolean, RowsOf, number, number]>([
    ['its values name new keys', true, KEYS, 5, 6],
    ['it counts down', false, KEYS, 6, 5],
    ['it is no integer', false, KEYS, 5.5, 6.5],
    ['its values are only stored under keys', false, named('cache/note:*', 'value'), 5, 6],
    ['they name the rows of another store', false, named('db/notes', 'key'), 5, 6],
    ['the keys replace others', false, named('cache/note:*', 'key', [{ key: 'note:4' }]), 5, 6],
  ])('if %s: %s', (_, isIssuing, rowsOf, first, second) => {
    const once = changesOf({ ...counter(first), ...rowsOf([first]) })
    const twice = changesOf({ ...counter(second), ...rowsOf([first, second]) })
    expect(idCounters(once, twice)).toHaveLength(isIssuing ? 1 : 0)
  })
})

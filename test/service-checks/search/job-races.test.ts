import { describe, expect, test } from 'vitest'
import type { Trial, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { copies, insert, keyed, recorded, remove, serial, type Tables, update } from './support/records.ts'
import { verdict } from './support/verdicts.ts'

const OVERWRITTEN = 'overwritten by background'
const at = (step: string, occurrence = 0) => ({ step, occurrence })
const RACE = { job: at('read'), target: at('write') }

function raced(kind: Trial['kind'], tables: Tables, { service = 'db', response = 'a' } = {}): TrialResult {
  return recorded(kind, [response], tables, { trial: RACE, hit: { step: 'write', service, isAfterResponse: false } })
}

const order = (state: string, checked = false): Tables => ({
  'db/orders': update({ state: 'open', checked: false }, { state, checked }),
})
const mails = (count: number, text = 'expired'): Tables => ({ 'bank/POST /mail': copies(count, { text }) })
const events = (count: number, text = 'closed'): Tables => ({ 'db/events': copies(count, { text }) })
const PAID = order('paid')

describe('a job that is interrupted by a call', () => {
  const twoOrders = (second: string): Tables => ({
    'db/orders': {
      key: ['id'],
      removed: [1, 2].map((id) => ({ id, state: 'open' })),
      added: ['paid', second].map((state, index) => ({ id: index + 1, state })),
    },
  })
  const cart = { 'db/carts': remove({ id: 1 }) }
  const checked = order('open', true)
  const receipts = (...ids: number[]): Tables => ({ 'db/receipts': keyed(...ids.map((id) => ({ id }))) })

  // The states are those of the job alone, of the call with the job, and of the race.
  test.each<[string, string, Tables, Tables, Tables, string?]>([
    ['overwrites a column of the call', OVERWRITTEN, order('expired'), PAID, order('expired')],
    ['leaves its mark in another column', 'pass', checked, order('paid', true), PAID],
    ['changes that column in another row', 'pass', {}, twoOrders('open'), twoOrders('expired')],
    ['brings back a row that the call has removed', OVERWRITTEN, {}, { ...PAID, ...cart }, PAID],
    ['does not get to add a row', 'pass', events(1), { ...PAID, ...events(1) }, PAID],
    [
      'adds another row to a table of the call',
      'pass',
      {},
      { ...cart, ...receipts(1) },
      { ...cart, ...receipts(1, 2) },
    ],
    [
      'repeats an effect that both have',
      OVERWRITTEN,
      { ...checked, ...events(1) },
      { ...PAID, ...events(1) },
      { ...PAID, ...events(2) },
    ],
    ['repeats a row that it never adds alone', 'pass', checked, { ...PAID, ...events(1) }, { ...PAID, ...events(2) }],
    ['makes a call that the operation prevents', OVERWRITTEN, mails(1), PAID, { ...PAID, ...mails(1) }, 'bank'],
    ['has made that call before its held step', 'pass', mails(1), PAID, { ...PAID, ...mails(1) }, 'db'],
    ['makes a call that has nothing to do with the operation', 'pass', {}, PAID, { ...PAID, ...mails(1) }, 'bank'],
    ['omits a call that the operation causes', 'pass', {}, { ...PAID, ...mails(1) }, PAID, 'bank'],
    ['adds a row that the operation prevents', 'pass', events(1), PAID, { ...PAID, ...events(1) }, 'db'],
  ])('and %s: %s', (_, expected, ofJob, ofBoth, tables, service) => {
    expect(verdict(raced('background', tables, { service }), [serial([], ofJob), serial(['a'], ofBoth)])).toBe(expected)
  })

  test('is not judged if the call fails, because it has promised nothing', () => {
    expect(verdict(raced('background', order('expired'), { response: 'a 500' }), [serial(['a'], PAID)])).toBe('pass')
  })

  test('is not judged without a serial call that succeeds', () => {
    expect(verdict(raced('background', order('expired')), [serial(['a 409'], PAID)])).toBe('pass')
  })
})

test.each<[string, string, Tables]>([
  ['ends as it does serially', 'pass', order('paid', true)],
  ['loses its own change', 'depends on schedule', order('open', true)],
  ['undoes the change of the job', 'depends on schedule', PAID],
  ['changes data that neither changes serially', 'pass', { ...order('paid', true), 'db/log': insert({}) }],
])('a call that is interrupted by a job and %s: %s', (_, expected, tables) => {
  const references = [serial([], order('open', true)), serial(['a'], order('paid', true))]
  expect(verdict(raced('delay', tables), references)).toBe(expected)
})

test.each<[string, string, Partial<Trial>]>([
  ['is not timed against a job', 'pass', {}],
  ['comes while this job waits at its start', 'pass', { job: at('read') }],
  ['comes while another job waits', OVERWRITTEN, { job: at('other') }],
  ['follows the last step of this job', 'pass', { job: at('write'), pauseMs: 1 }],
  ['follows its first step', OVERWRITTEN, { job: at('read'), pauseMs: 1 }],
])('a race with a job that ends like a serial call that %s: %s', (_, expected, trial) => {
  const references = [serial(['a'], PAID), serial(['a'], order('expired'), { trial })]
  expect(verdict(raced('background', order('expired')), references)).toBe(expected)
})

describe('a row of a job that the call prevents before the job', () => {
  const BEFORE = [serial([], events(1)), serial(['a'], PAID, { trial: { job: at('read') } })]
  const AFTER = { job: at('write'), pauseMs: 1 }
  const ADDED = { ...PAID, ...events(1) }

  test.each<[string, string, Partial<Trial>, Tables, Tables]>([
    ['and after it', OVERWRITTEN, AFTER, PAID, ADDED],
    ['and before its next run', OVERWRITTEN, { job: at('read', 1) }, PAID, ADDED],
    ['and after it, beside an unrelated row', OVERWRITTEN, AFTER, PAID, { ...ADDED, 'db/log': insert({}) }],
    ['and is not tried after it', 'pass', { job: at('read') }, PAID, ADDED],
    ['but not after it', 'pass', AFTER, ADDED, ADDED],
  ])('%s: %s', (_, expected, trial, ofSecondCall, tables) => {
    expect(verdict(raced('background', tables), [...BEFORE, serial(['a'], ofSecondCall, { trial })])).toBe(expected)
  })

  test('does not make an unrelated row count', () => {
    const references = [...BEFORE, serial(['a'], PAID, { trial: AFTER })]
    expect(verdict(raced('background', { ...PAID, 'db/log': insert({}) }), references)).toBe('pass')
  })

  test('may be there if each serial call explains a part of the rows', () => {
    const rows = (...texts: string[]): Tables => ({ ...PAID, 'db/events': insert(...texts.map((text) => ({ text }))) })
    const references = [serial(['a'], rows('early')), serial(['a'], rows('late'), { trial: AFTER })]
    expect(verdict(raced('background', rows('early', 'late')), references)).toBe('pass')
  })
})

test.each<[string, string, number, Tables?]>([
  ['subtracts its amount once', 'pass', 8],
  ['subtracts it twice', 'repeated', 6],
  ['subtracts it twice and adds a row', 'repeated', 6, events(1)],
  ['subtracts a part of it', 'lost', 9],
])('after a fault, a pending job that %s: %s', (_, expected, n, more) => {
  const stock = (left: number): Tables => ({ 'db/stock': update({ n: 10 }, { n: left }) })
  expect(verdict(recorded('kill', [], { ...stock(n), ...more }), [serial([], stock(8))])).toBe(expected)
})

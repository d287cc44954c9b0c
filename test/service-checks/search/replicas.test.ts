import { describe, expect, test } from 'vitest'
import type { Excuses } from '../../../service-checks/search/data/masks.ts'
import { fingerprintOf } from '../../../service-checks/search/judge/rows.ts'
import {
  changesOf,
  copies,
  insert,
  keyed,
  masksWith,
  randomAt,
  recorded,
  serial,
  specWith,
  type Tables,
  update,
} from './support/records.ts'
import { judged, verdict } from './support/verdicts.ts'

const ADDRESS = 'b@example.com'
const reminders = (count: number): Tables => ({ 'bank/POST /remind': copies(count, { to: ADDRESS }) })
const logged = (count: number): Tables => ({ 'db/log': copies(count, { to: ADDRESS }) })
const stock = (n: number): Tables => ({ 'db/stock': update({ n: 10 }, { n }) })
const beats = (n: number): Tables => ({ 'db/beats': update({ n: 0 }, { n }) })
const total = (n: number): Tables => ({ 'db/totals': keyed({ id: 1, n }) })

describe('after a call, several replicas', () => {
  const judgedWith = (one: Tables, all: Tables, idle: Tables = {}, masks = masksWith()) =>
    judged(recorded('replicas', ['a'], all), [serial([], idle), serial(['a'], one)], specWith(), masks)
  const repeatedTables = (...args: Parameters<typeof judgedWith>) =>
    judgedWith(...args).anomalies.flatMap(({ differences }) => differences.map(({ table }) => table))

  test.each<[string, string[], Tables, Tables, Tables?]>([
    ['each subtract an amount', ['db/stock'], stock(8), stock(4)],
    ['subtract an amount that is no multiple', [], stock(8), stock(5)],
    ['subtract nothing', [], stock(8), {}],
    ['each add to a number in a new row', ['db/totals'], total(5), total(10)],
    ['leave another number in a new row', [], total(5), total(7)],
    ['each count a heartbeat', [], { ...stock(9), ...beats(2) }, { ...stock(9), ...beats(4) }, beats(2)],
    ['each add a row that an idle system adds too', [], logged(1), logged(2), logged(1)],
    ['repeat one of two effects', ['db/stock'], { ...stock(9), ...reminders(1) }, { ...stock(8), ...reminders(1) }],
    [
      'repeat one of two different rows',
      ['db/log'],
      { 'db/log': insert({ n: 1 }, { n: 2 }, { n: 3 }) },
      { 'db/log': insert({ n: 1 }, { n: 1 }, { n: 2 }, { n: 3 }) },
    ],
  ])('that %s repeat %j', (_, expected, one, all, idle) => {
    expect(repeatedTables(one, all, idle)).toEqual(expected)
  })

  test('have their other differences listed as excused', () => {
    const one = { ...reminders(1), ...stock(9), ...total(5) }
    const excusedIn = (all: Tables) => judgedWith(one, all).excused!.map(({ table }) => table)
    expect(excusedIn({ ...one, ...total(7) })).toEqual(['db/totals'])
    expect(excusedIn({ ...reminders(2), ...stock(8), ...total(7) })).toEqual(['db/totals'])
  })

  const fingerprint = fingerprintOf(JSON.stringify({ to: ADDRESS }))

  test.each<[string, string[], Partial<Excuses>]>([
    ['a table that a daily job changes', ['db/log'], { paths: [{ path: 'db/log', reason: 'recurring' }] }],
    ['a table that changes all the time', [], { paths: [{ path: 'db/log', reason: 'idle' }] }],
    ['a row that a daily job adds', ['db/log'], { idleRows: [{ table: 'db/log', fingerprint, isSlow: true }] }],
    ['a row that is added all the time', [], { idleRows: [{ table: 'db/log', fingerprint }] }],
  ])('that each write %s repeat %j', (_, expected, excuses) => {
    expect(repeatedTables(logged(1), logged(2), {}, masksWith([], excuses))).toEqual(expected)
  })

  test('are not judged if the call never succeeds on one replica', () => {
    expect(verdict(recorded('replicas', ['a'], logged(2)), [serial(['a 409'], logged(1))])).toBe('pass')
  })
})

describe('a repeated row with a generated value', () => {
  const note = (by: string, id: string, text = 'sent') => ({ by, id, text })
  const notes = (...rows: ReturnType<typeof note>[]): Tables => ({ 'db/notes': insert(...rows) })
  const masks = masksWith([randomAt('db/notes.by'), randomAt('db/notes.id')])
  const ON_TWO_REPLICAS = notes(note('x', '8'), note('y', '9'))

  test.each<[string, string, Tables[], string[]?]>([
    ['one value is the same for each call', 'pass', [notes(note('p', '1'), note('p', '2'))]],
    ['both are new for each call', 'repeated', [notes(note('p', '1'), note('q', '2'))]],
    [
      'one is the same in one of two serial runs',
      'pass',
      [notes(note('p', '1'), note('q', '2')), notes(note('p', '1'), note('p', '2'))],
    ],
    ['only another kind of row has it too', 'repeated', [notes(note('p', '1'), note('p', '2', 'queued'))]],
    ['the same value is declared strict', 'repeated', [notes(note('p', '1'), note('p', '2'))], ['notes.by']],
  ])('may name its process. If %s: %s', (_, expected, pairs, strict = []) => {
    const references = [serial(['a'], notes(note('p', '1'))), ...pairs.map((tables) => serial(['a', 'a'], tables))]
    expect(verdict(recorded('replicas', ['a'], ON_TWO_REPLICAS), references, specWith({ strict }), masks)).toBe(
      expected,
    )
  })

  test.each([
    ['the same', 'pass', 'p'],
    ['new', 'repeated', 'q'],
  ])('from a job whose next run writes %s value: %s', (_, expected, next) => {
    const later = { changes: changesOf({ ...stock(9), ...notes(note('p', '1'), note(next, '2')) }) }
    const idle = serial([], { ...stock(9), ...notes(note('p', '1')) }, { later })
    const result = recorded('replicas', [], { ...stock(9), ...ON_TWO_REPLICAS })
    expect(verdict(result, [idle], specWith(), masks)).toBe(expected)
  })
})

describe('without a call, several replicas', () => {
  const mails = (count: number): Tables => ({ 'bank/mails': copies(count, { subject: 'Digest' }) })
  const metric = (n: number): Tables => ({ 'bank/PUT /metric': keyed({ id: 1, n, to: ADDRESS }) })

  test.each<[string, string, Tables, Tables, string[]?]>([
    ['each change a stored number', 'repeated', stock(9), stock(8)],
    ['change it once', 'pass', stock(9), stock(9)],
    ['each count in a row of the job', 'pass', total(5), total(10)],
    ['each add a row', 'pass', logged(1), logged(2)],
    ['each add a row with a stored value', 'pass', logged(1), logged(2), [ADDRESS]],
    ['each add a row for a stored row', 'repeated', { ...stock(9), ...logged(1) }, { ...stock(9), ...logged(2) }],
    [
      'change a stored row and each add to another',
      'pass',
      { ...stock(9), ...total(5) },
      { ...stock(9), ...total(10) },
    ],
    ['each send a mail', 'repeated', mails(1), mails(2)],
    ['each call a provider', 'pass', reminders(1), reminders(2), ['other@example.com']],
    ['each call it with a stored value', 'repeated', reminders(1), reminders(2), ['other@example.com', ADDRESS]],
    ['report a larger number to it', 'pass', metric(1), metric(2), [ADDRESS]],
  ])('that %s: %s', (_, expected, one, all, oldValues = []) => {
    const idle = serial([], {}, { changes: changesOf(one, { oldValues }) })
    expect(verdict(recorded('replicas', [], {}, { changes: changesOf(all, { oldValues }) }), [idle])).toBe(expected)
  })
})

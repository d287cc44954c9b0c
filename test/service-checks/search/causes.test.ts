import { describe, expect, test } from 'vitest'
import type { Statement } from '../../../stores/contract/statements.ts'
import { worstFirst } from '../../../service-checks/reports/findings/report.ts'
import { violationOf } from '../../../service-checks/reports/operations/finding.ts'
import type { JournalStep } from '../../../service-checks/search/data/journal.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { causeOf } from '../../../service-checks/search/explain/cause.ts'
import { findingOf, groupFactsOf } from '../../../service-checks/search/explain/finding.ts'
import { Adviser } from '../../../service-checks/search/explain/hints.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { insert, masksWith, profileOf, recorded, serial, specWith, update } from './support/records.ts'

/** Each line is a call, a verb and a table, such as `0 read stock`. `lock` is a read that locks. */
function journalOf(...lines: string[]): { journal: JournalStep[] } {
  const open = new Set<number>()
  const journal = lines.map((line, at): JournalStep => {
    const [caller, word, ...tables] = line.split(' ') as [string, string, ...string[]]
    const call = Number(caller)
    const isWrite = word === 'update' || word === 'insert'
    if (word === 'begin') open.add(call)
    if (word === 'commit' || word === 'rollback') open.delete(call)
    const verb = (word === 'lock' ? 'read' : word === 'begin' ? 'other' : word) as Statement['verb']
    const name = [word, ...tables].join(' ')
    return {
      id: name,
      name,
      label: line,
      call,
      connection: call,
      from: 'api',
      to: 'db',
      seenAt: at,
      beginsTransaction: word === 'begin',
      isHit: false,
      isLost: false,
      isFollowUp: false,
      reads: tables[0] === 'anything' ? 'all' : tables,
      writes: isWrite ? tables : [],
      changed: isWrite ? tables : [],
      effect: !isWrite ? 'read' : open.has(call) ? 'write' : 'commit',
      statement: { store: 'postgres', verb, isLocking: word === 'lock' },
    }
  })
  return { journal }
}

function stepsOf(result: TrialResult, references: TrialResult[]): string[] | undefined {
  const runs = new SerialRuns(specWith(), masksWith(), [serial([]), ...references])
  const [anomaly] = judge(result, runs).anomalies
  return causeOf(specWith(), anomaly!, runs)?.steps.map(({ role, text }) => `${role}: ${text}`)
}

const stock = (n: number) => ({ 'db/stock': update({ n: 4 }, { n }) })

describe('the cause of a race', () => {
  const references = [serial(['a'], stock(6)), serial(['b'], stock(3)), serial(['a', 'b'], stock(5))]
  const raceOf = (...lines: string[]) =>
    stepsOf(recorded('race', ['a', 'b'], stock(3), journalOf(...lines)), references)

  test('is the read without a lock, although the other call was the one that was held', () => {
    expect(raceOf('0 begin', '0 lock stock', '1 read stock', '0 update stock', '0 commit', '1 update stock')).toEqual([
      'stale read: 1 read stock',
      'other write: 0 update stock',
      'relying write: 1 update stock',
    ])
  })

  test('can be a lock that was taken outside a transaction', () => {
    expect(raceOf('1 lock stock', '0 update stock', '1 update stock')![0]).toBe('stale read: 1 lock stock')
  })

  test('is a statement with unknown tables only if no other read has gone stale', () => {
    const rest = ['1 read anything', '0 update stock', '1 update stock']
    expect(raceOf('1 read stock', ...rest)![0]).toBe('stale read: 1 read stock')
    expect(raceOf(...rest)![0]).toBe('stale read: 1 read anything')
  })

  test('is not a write to a table that the operation changes only as bookkeeping', () => {
    const steps = raceOf('1 read stock', '1 read sessions', '0 update sessions', '0 update stock', '1 update stock')
    expect(steps![0]).toBe('stale read: 1 read stock')
  })

  test.each([
    ['came after the other write', ['0 update stock', '1 read stock', '1 update stock']],
    [
      'missed only a write that was rolled back',
      ['1 read stock', '0 begin', '0 update stock', '0 rollback', '1 update stock'],
    ],
  ])('is no read that %s', (_, lines) => {
    expect(raceOf(...lines)).toEqual(['write: 0 update stock', 'write: 1 update stock'])
  })
})

test('a read that misses the write of a job is the cause, although only a copy of its row is wrong', () => {
  const tablesWith = (n: number) => ({ ...stock(3), 'db/history': insert({ n }) })
  const { journal } = journalOf('0 read stock', '9 update stock', '0 update stock', '0 insert history')
  const withJob = journal.map((step) => (step.call === 9 ? { ...step, call: undefined } : step))
  const result = recorded('race', ['a', 'a'], tablesWith(1), { journal: withJob })
  expect(stepsOf(result, [serial(['a'], tablesWith(2)), serial(['a', 'a'], tablesWith(2))])).toEqual([
    'stale read: 0 read stock',
    'other write: 9 update stock',
    'relying write: 0 insert history',
  ])
})

test('after a fault, a write in a transaction that never committed has not happened', () => {
  const lines = ['0 update stock', '0 begin', '0 insert sales']
  const usual = serial(['a'], { ...stock(3), 'db/sales': insert({ n: 1 }) }, journalOf(...lines, '0 commit'))
  expect(stepsOf(recorded('kill', ['a 500'], stock(3), journalOf(...lines)), [usual])).toEqual([
    'committed: 0 update stock',
    'missing: 0 insert sales',
  ])
})

test('a lost payment precedes a duplicate mail, but not a duplicate charge', () => {
  const paid = { 'db/orders': update({ status: 'pending' }, { status: 'paid' }) }
  const [mail, charge] = [{ to: 'a' }, { amount: 500 }]
  const singles = [
    serial(['a'], { ...stock(3), 'bank/POST /mails': insert(mail) }),
    serial(['b'], paid),
    serial(['c'], { ...stock(3), 'bank/POST /charges': insert(charge) }),
  ]
  const profile = profileOf(singles)
  const runs = new SerialRuns(profile.spec, masksWith(), [serial([]), ...singles])
  const anomalies = [
    recorded('lose', ['a'], { ...stock(3), 'bank/POST /mails': insert(mail, mail) }),
    recorded('lose', ['b']),
    recorded('lose', ['c'], { ...stock(3), 'bank/POST /charges': insert(charge, charge) }),
  ].flatMap((result) => judge(result, runs).anomalies)
  const adviser = new Adviser(profile, runs, masksWith(), anomalies)
  const stories = anomalies.map((anomaly) => {
    const facts = groupFactsOf(profile.spec, [anomaly], 1, [], adviser.damageOf(anomaly))
    return { violation: { ...violationOf(findingOf(profile.spec, anomaly, facts)), atMs: 0, operations: [] } }
  })
  expect(worstFirst(stories).map(({ violation }) => violation.summary)).toEqual([
    'c takes effect more than once (bank/POST /charges)',
    'b is acknowledged, but its effect is missing or wrong (db/orders)',
    'a takes effect more than once (bank/POST /mails)',
  ])
})

test.each([
  ['before', [], 0],
  ['after', ['0 update runs'], 1],
])('a status that was written %s the fault, and its offer as a failure state', (_, later, offers) => {
  const run = (status: string) => ({ 'db/runs': insert({ status }) })
  const journal = journalOf('0 insert runs', '0 insert jobs', ...later).journal.map((step, at) => ({
    ...step,
    isHit: at === 1,
  }))
  const runs = new SerialRuns(specWith(), masksWith(), [serial([]), serial(['a'], run('done'))])
  const [anomaly] = judge(recorded('kill', ['a 500'], run('pending'), { journal }), runs).anomalies
  const hints = [{ option: 'failureStates', path: 'db/runs.status', value: 'pending' }] as const
  const facts = groupFactsOf(specWith(), [anomaly!], 1, [{ hints, isPossiblyHarmless: false }])
  expect(findingOf(specWith(), anomaly!, facts).hints).toHaveLength(offers)
})

test.each([
  [{ status: 'paid', history: ['open', 'paid'] }, 'status'],
  [{ history: ['open', 'paid'] }, 'history'],
])('after a change to %j, a conditional update compares only %s', (after, column) => {
  const paid = { 'db/orders': update({ status: 'open', history: ['open'] }, after) }
  const references = [serial([]), serial(['a'], paid), serial(['a', 'a 409'], paid)]
  const runs = new SerialRuns(specWith(), masksWith(), references)
  const result = recorded('race', ['a', 'a'], paid, journalOf('0 read orders', '1 update orders', '0 update orders'))
  expect(causeOf(specWith(), judge(result, runs).anomalies[0]!, runs)).toMatchObject({ data: { columns: [column] } })
})

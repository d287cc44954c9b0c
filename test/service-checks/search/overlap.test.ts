import { describe, expect, test } from 'vitest'
import type { JournalStep } from '../../../service-checks/search/data/journal.ts'
import type { Trial } from '../../../service-checks/search/data/trial.ts'
import { overlapsJob } from '../../../service-checks/search/judge/overlap.ts'
import { exchange, recorded, serial, type Tables, update } from './support/records.ts'
import { verdict } from './support/verdicts.ts'

/** Such as `'job: read orders'`, or that with other properties. */
type Entry = string | [string, Partial<JournalStep>]

/** Step n is sent at position 10 n, and is answered before the next. */
function journalOf(entries: Entry[]): JournalStep[] {
  return entries.map((entry, index) => {
    const [text, more] = typeof entry === 'string' ? [entry, {}] : entry
    const [sender, statement] = text.split(': ') as [string, string]
    return {
      ...exchange(statement)[0]!,
      call: sender === 'call' ? 0 : undefined,
      name: statement,
      label: statement,
      beginsTransaction: false,
      seenAt: 10 * index,
      answeredAt: 10 * index + 1,
      isHit: false,
      isLost: false,
      isFollowUp: false,
      ...more,
    }
  })
}

const at = (step: string) => ({ step, occurrence: 0 })
const raceOf = (kind: Trial['kind']): Trial => ({
  kind,
  operations: ['a'],
  job: at('read orders'),
  target: at('commit orders'),
})
const overlaps = (kind: Trial['kind'], entries: Entry[], trial: Partial<Trial> = {}) =>
  overlapsJob(serial(['a'], {}, { journal: journalOf(entries), trial }), raceOf(kind))

describe('where the race holds the job, a serial call overlaps it', () => {
  const [READ, WRITE, CALL] = ['job: read orders', 'job: commit orders', 'call: commit orders']

  test.each<[string, boolean, Entry[]]>([
    ['commits between its read and its write', true, [READ, CALL, WRITE]],
    ['commits before its read', false, [CALL, READ, WRITE]],
    ['commits after its write', false, [READ, WRITE, CALL]],
    ['commits during its second run', true, [READ, WRITE, READ, CALL, WRITE]],
    ['commits between two runs', false, [READ, WRITE, CALL, READ, WRITE]],
    ['commits between two writes of one run', false, [READ, WRITE, CALL, WRITE]],
    ['commits during a run that writes nothing', false, [READ, CALL, READ, WRITE]],
    ['commits before another step of the job', false, [READ, CALL, 'job: commit log']],
    ['commits before a write that follows no read', false, [CALL, WRITE]],
    ['sends a commit earlier that ends after the read', true, [[CALL, { answeredAt: 15 }], READ, WRITE]],
    ['sends a commit earlier that gets no answer', true, [[CALL, { answeredAt: undefined }], READ, WRITE]],
    ['commits before the write is answered', true, [READ, [WRITE, { answeredAt: 25 }], CALL]],
    ['only reads in between', false, [READ, 'call: read orders', WRITE]],
    ['writes in between without a commit', false, [READ, 'call: write orders', WRITE]],
    ['commits without changing a row', false, [READ, [CALL, { changed: [] }], WRITE]],
    ['commits to another table', false, [READ, 'call: commit users', WRITE]],
    ['commits to that table and another', true, [READ, 'call: commit users orders', WRITE]],
    ['commits to tables that are not known', true, [READ, [CALL, { writes: 'all' }], WRITE]],
    ['commits to a table of that name elsewhere', false, [READ, [CALL, { to: 'cache' }], WRITE]],
    ['has one such commit among other steps', true, ['call: read users', READ, CALL, WRITE]],
    ['does nothing while another job commits', false, [READ, 'job: commit orders log', WRITE]],
    ['runs the statements of the job itself', false, ['call: read orders', 'call: commit orders log', CALL]],
  ])('if it %s: %s', (_, expected, entries) => {
    expect(overlaps('background', entries)).toBe(expected)
  })

  test('not if the job was held for that call, but still if the call only followed it', () => {
    const timings = [{ job: at('read orders') }, { job: at('read orders'), pauseMs: 1500 }, { pauseMs: 1500 }]
    expect(timings.map((trial) => overlaps('background', [READ, CALL, WRITE], trial))).toEqual([false, true, true])
  })
})

describe('where the race holds the call, a serial call overlaps the job', () => {
  const [READ, WRITE, JOB] = ['call: read orders', 'call: commit orders', 'job: commit orders']

  test.each<[string, boolean, Entry[]]>([
    ['between its read and its write', true, [READ, JOB, WRITE]],
    ['before its read', false, [JOB, READ, WRITE]],
    ['after its write', false, [READ, WRITE, JOB]],
    ['after a read of other data', false, ['call: read users', JOB, WRITE]],
    ['after a write, which locks what it reads', false, ['call: write orders', JOB, WRITE]],
    ['before another write than the one that is held', false, [READ, JOB, 'call: commit log']],
    ['during a read that follows the write', false, [[WRITE, { answeredAt: 25 }], READ, JOB]],
  ])('if the job commits %s: %s', (_, expected, entries) => {
    expect(overlaps('delay', entries)).toBe(expected)
  })
})

test.each([
  ['came before the job', 'pass', ['call: commit orders', 'job: read orders', 'job: commit orders']],
  [
    'overlapped the job',
    'overwritten by background',
    ['job: read orders', 'call: commit orders', 'job: commit orders'],
  ],
])('a race that ends like a serial call that %s: %s', (_, expected, entries) => {
  const order = (state: string): Tables => ({ 'db/orders': update({ state: 'open' }, { state }) })
  const references = [serial(['a'], order('paid')), serial(['a'], order('expired'), { journal: journalOf(entries) })]
  const result = recorded('background', ['a'], order('expired'), { trial: raceOf('background') })
  expect(verdict(result, references)).toBe(expected)
})

import { describe, expect, test } from 'vitest'
import type { Origin } from '../../../service-checks/search/data/masks.ts'
import type { SeenStep, TrialResult } from '../../../service-checks/search/data/trial.ts'
import { idOf } from '../../../service-checks/search/judge/anomaly.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { involvesReplicas, lateWrites } from '../../../service-checks/search/learn/jobs.ts'
import { jobRaces, pendingFaults, pendingWrites } from '../../../service-checks/search/plan/jobs.ts'
import { schedulesIn } from '../../../service-checks/simulated/schedules.ts'
import {
  changesOf,
  exchange,
  insert,
  masksWith,
  NOW,
  profileOf,
  recorded,
  remove,
  serial,
  specWith,
  stepsOf,
  type Tables,
  update,
} from './support/records.ts'

const ofJob = (text: string, more: Partial<SeenStep> = {}) => exchange(text, { from: 'worker', atMs: 1010, ...more })
const job = (read: string, write: string, more: Partial<SeenStep> = {}) => [
  ...ofJob(read, { atMs: 1000 }),
  ...ofJob(write, more),
]
const stock = (n: number): Tables => ({ 'db/stock': update({ n: 10 }, { n }) })
const profileWith = (idle: SeenStep[], own = stepsOf('commit stock'), spec = specWith()) =>
  profileOf([serial(['a'], stock(9), { steps: own })], { idle: serial([], {}, { steps: idle }) }, spec)

describe('races with a job', () => {
  const planned = (profile: ReturnType<typeof profileWith>, rounds = 0, isQueue = false) =>
    jobRaces(profile, 'a', rounds, () => isQueue).map(({ kind, job: start, target }) => [
      kind,
      start!.step,
      target!.step,
    ])
  const READ_THEN_WRITE = job('read stock', 'commit stock')

  test.each<[string, SeenStep[], number]>([
    ['reads and then writes its data', READ_THEN_WRITE, 1],
    ['does so every minute', [...READ_THEN_WRITE, ...READ_THEN_WRITE], 1],
    ['reads its data and then calls a fake', job('read stock', 'commit mail', { to: 'bank' }), 1],
    ['claims its work before it calls', [...job('read stock', 'commit log'), ...ofJob('commit x', { to: 'bank' })], 0],
    ['reads other data', job('read users', 'commit stock'), 0],
    ['writes other data', job('read stock', 'commit users'), 0],
    ['changes nothing', job('read stock', 'commit stock', { changed: [] }), 0],
    ['writes much later', job('read stock', 'commit stock', { atMs: 60_000 }), 0],
    ['claims its data and writes much later', job('commit stock jobs', 'commit stock', { atMs: 60_000 }), 1],
    ['writes from another process', job('read stock', 'commit stock', { from: 'api' }), 0],
    ['blocks', job('read stock', 'commit stock', { form: 'blocking' }), 0],
    ['has one statement', [...ofJob('commit stock'), ...ofJob('commit stock')], 0],
    ['is a fake', READ_THEN_WRITE.map((step) => ({ ...step, from: 'bank' })), 0],
  ])('hold one that %s %#', (_, steps, count) => {
    expect(planned(profileWith(steps))).toHaveLength(count)
  })

  test('reach as far as the rounds', () => {
    const late = profileWith(READ_THEN_WRITE.map((step) => ({ ...step, atMs: step.atMs + 3_600_000, round: 2 })))
    expect([0, 1, 2].map((rounds) => planned(late, rounds))).toEqual([
      [],
      [],
      [['background', 'read stock', 'commit stock']],
    ])
  })

  test('hold the operation between reading what the job writes and its own write', () => {
    const own = stepsOf('commit log', 'read orders', 'commit stock')
    expect(planned(profileWith(ofJob('commit orders'), own))).toEqual([['delay', 'commit orders', 'commit stock']])
    expect(planned(profileWith(ofJob('commit users'), own))).toEqual([])
  })

  test('leave out data that changes only long after the call', () => {
    expect(planned(profileWith(READ_THEN_WRITE, exchange('commit stock', { atMs: 60_000, sizeBytes: 3 })))).toEqual([])
  })

  test('leave out reads, and the tables of job queues', () => {
    expect(planned(profileWith(READ_THEN_WRITE, undefined, specWith({}, { a: { read: true } })))).toEqual([])
    expect(planned(profileWith(READ_THEN_WRITE), 0, true)).toEqual([])
  })
})

test('the faults of a pending job aim at the writes that no operation causes', () => {
  const profile = profileWith([...job('read plans', 'commit plans'), ...ofJob('commit stock', { sizeBytes: 3 })])
  const trials = pendingFaults(profile, pendingWrites(profile, 2, ['db/plans', 'db/stock']))
  expect(trials.map(({ kind, target }) => `${kind} ${target!.step}`)).toEqual([
    'lose commit plans',
    'lose reply to commit plans',
    'kill reply to commit plans',
  ])
})

describe('late work', () => {
  const inRounds = (rounds: number[], more = {}) => rounds.flatMap((round) => ofJob('commit mails', { round, ...more }))
  const idlePolls = inRounds([0, 1, 2], { changed: [] })

  test.each<[string, SeenStep[], SeenStep[], object[]]>([
    ['is caused', [], inRounds([2]), [{ round: 2, isPolled: false }]],
    ['is prevented', inRounds([1]), [], [{ round: 1, isPolled: false }]],
    ['is done by a poll', idlePolls, [...idlePolls, ...inRounds([3])], [{ round: 3, isPolled: true }]],
    ['is not work within settle', [], inRounds([0]), []],
    ['is not what happens anyway', inRounds([2]), inRounds([2]), []],
    ['is not one more heartbeat', inRounds([0, 1, 2]), inRounds([0, 1, 2, 2]), []],
  ])('%s', (_, idle, own, expected) => {
    const profile = profileWith(idle, own)
    expect(lateWrites(profile, profile.single('a'))).toEqual(expected)
  })

  test('of two replicas is noticed', () => {
    const writesOf = (...replicas: string[]) => replicas.flatMap((replica) => exchange('commit log', { replica }))
    expect(involvesReplicas(profileWith([], writesOf('api-1', 'api-2')), 'a')).toBe(true)
    expect(involvesReplicas(profileWith([], writesOf('api-1', 'api-1')), 'a')).toBe(false)
  })
})

test.each<[object, string[]]>([
  [{ cron: '30 3 * * *' }, ['2023-11-15T03:30:00.000Z']],
  [{ cron: '30 3 * * *', zone: 'Europe/Berlin' }, ['2023-11-15T02:30:00.000Z']],
  [{ options: '{"pattern":"0 0 9 * * MON-FRI"}' }, ['2023-11-15T09:00:00.000Z']],
  [{ cron: '0/60 9 * * *', zone: 'US/Eastern' }, ['2023-11-15T14:00:00.000Z']],
  [{ cron: ' 0\t9 * * *', name: 'Mail/daily', zone: 'america/new_york' }, ['2023-11-15T14:00:00.000Z']],
  [{ cron: '@daily', zone: 'CET' }, ['2023-11-14T23:00:00.000Z', '2023-11-15T00:00:00.000Z']],
  [{ cron: '0/15 * * * *', owner: 'system' }, ['2023-11-14T22:15:00.000Z']],
  [{ phone: '49 30 99 12 34', note: 'five words are no schedule' }, []],
])('the stored schedule in %j is next due at %j', (row, expected) => {
  expect(schedulesIn([row as never], NOW)).toEqual({ dueMs: expected.map(Date.parse), unreadable: [] })
})

test.each(['0 0 9 * * ? 2030', 'H 9 * * *', '0 25 * * *', '@every 3h', 'FREQ=DAILY;BYHOUR=9'])(
  'the stored schedule %s is reported as unreadable',
  (cron) => {
    expect(schedulesIn([{ cron }], NOW)).toEqual({ dueMs: [], unreadable: [cron] })
  },
)

function idsOf(result: TrialResult, references: TrialResult[], origins: Origin[] = [], options = {}): string[] {
  const spec = specWith(options)
  return judge(result, new SerialRuns(spec, masksWith(origins), references)).anomalies.map((one) => idOf(spec, one))
}
const mails = (count: number, to = 'b@example.com'): Tables =>
  count === 0 ? {} : { 'bank/POST /mail': insert(...Array.from({ length: count }, () => ({ to }))) }

describe('replicas', () => {
  const REPEATED = ['repeated: a']
  const notes = (...writers: string[]): Tables => ({ 'db/notes': insert(...writers.map((writer) => ({ writer }))) })

  test.each<[string, Tables, Tables, string[]]>([
    ['do the same as one', mails(1), mails(1), []],
    ['each send the mail', mails(1), mails(2), REPEATED],
    ['each repeat all turns of a job', mails(3), mails(6), REPEATED],
    ['get one more turn of a job', mails(3), mails(4), []],
    ['send less than one', mails(1), mails(0), []],
    ['each change a number', stock(9), stock(8), REPEATED],
    ['each write a row of their own', notes('first'), notes('first', 'second'), []],
  ])('that %s', (_, one, all, expected) => {
    expect(idsOf(recorded('replicas', ['a'], all), [serial([]), serial(['a'], one)])).toEqual(expected)
  })

  test('may repeat what the test allows', () => {
    const references = [serial([]), serial(['a'], mails(1))]
    expect(idsOf(recorded('replicas', ['a'], mails(2)), references, [], { atLeastOnce: ['bank'] })).toEqual([])
  })

  test('may each write their name', () => {
    const origins: Origin[] = [{ path: 'db/notes.writer', kind: 'replica', names: ['api-1', 'api-2'] }]
    const references = [serial([]), serial(['a'], notes('api-1'))]
    expect(idsOf(recorded('replicas', ['a'], notes('api-1', 'api-2')), references, origins)).toEqual([])
  })

  test.each([
    ['the same for each call', 'p', []],
    ['new for each call', 'q', REPEATED],
  ])('write a random value that is %s', (_, second, expected) => {
    const origins: Origin[] = [{ path: 'db/notes.writer', kind: 'opaque', source: 'random', after: '', before: '' }]
    const references = [serial([]), serial(['a'], notes('p')), serial(['a', 'a'], notes('p', second))]
    expect(idsOf(recorded('replicas', ['a'], notes('x', 'y')), references, origins)).toEqual(expected)
  })

  test.each<[string, Tables, string[], string[]]>([
    ['pass on a stored value', {}, ['b@example.com'], ['repeated: background work']],
    ['work on a stored row', stock(9), [], ['repeated: background work']],
    ['only announce themselves', {}, [], []],
  ])('that without a call %s', (_, rows, oldValues, expected) => {
    const state = (count: number) => ({ changes: changesOf({ ...mails(count), ...rows }, { oldValues }) })
    expect(idsOf(recorded('replicas', [], {}, state(2)), [serial([], {}, state(1))])).toEqual(expected)
  })

  test.each([
    [2, ['repeated: background work']],
    [1, []],
  ])('that without a call or a stored value send %i mails over SMTP', (count, expected) => {
    const sent = (times: number) => ({ 'bank/mails': mails(times)['bank/POST /mail']! })
    expect(idsOf(recorded('replicas', [], sent(count)), [serial([], sent(1))])).toEqual(expected)
  })
})

test.each([
  [1, []],
  [2, ['repeated: background work']],
  [0, ['lost: background work']],
])('a pending job that sends %i mails after a fault has the findings %j', (count, expected) => {
  expect(idsOf(recorded('kill', [], mails(count)), [serial([], mails(1))])).toEqual(expected)
})

describe('a call that races with a job', () => {
  const RACE = ['race: a || background']
  const order = (state: string, started = false): Tables => ({
    'db/orders': update({ state: 'open', started: false }, { state, started }),
  })
  // The job marks the order as started, sends a mail, releases stock and ends. A cancellation before it releases stock too.
  const done = { ...order('done', true), ...mails(1), ...stock(11) }
  const cancelled = { ...order('cancelled'), ...stock(11) }
  const references = [serial([], done), serial(['a'], cancelled), serial(['a 409'], done)]
  const at = (service: string) => ({
    trial: { job: { step: 'read', occurrence: 0 } },
    hit: { step: 'write', service, isAfterResponse: false },
  })

  test.each<[string, 'background' | 'delay', string, Tables, string[]]>([
    ['comes first', 'background', 'db', cancelled, []],
    ['is overwritten', 'background', 'db', { ...cancelled, ...order('done', true) }, RACE],
    [
      'stops a job that has started',
      'background',
      'db',
      { ...cancelled, ...order('cancelled', true), ...mails(1) },
      [],
    ],
    ['does not prevent a call that rests on an old read', 'background', 'bank', { ...cancelled, ...mails(1) }, RACE],
    ['releases what the job releases too', 'background', 'db', { ...cancelled, ...stock(12) }, RACE],
    ['relies on a read from before the job', 'delay', 'db', { ...cancelled, ...mails(1) }, RACE],
    ['makes the job log something unusual', 'delay', 'db', { ...cancelled, 'db/log': insert({}) }, []],
  ])('and %s', (_, kind, service, tables, expected) => {
    expect(idsOf(recorded(kind, ['a'], tables, at(service)), references)).toEqual(expected)
  })

  test('is not excused by a call in the middle of the job, which meets the same bug', () => {
    const overwritten = { ...cancelled, ...order('done', true) }
    const after = (step: string) => serial(['a'], overwritten, { trial: { job: { step, occurrence: 0 }, pauseMs: 1 } })
    const trial = { ...at('db').trial, target: { step: 'write', occurrence: 0 } }
    const result = recorded('background', ['a'], overwritten, { ...at('db'), trial })
    expect(['read', 'write'].map((step) => idsOf(result, [...references, after(step)]))).toEqual([RACE, []])
  })

  test('must prevent what it prevents both before and after the step of the job', () => {
    const trial = { ...at('db').trial, target: { step: 'write', occurrence: 0 } }
    const result = recorded('background', ['a'], { ...cancelled, ...mails(1) }, { ...at('db'), trial })
    const after = (tables: Tables) => serial(['a'], tables, { trial: { job: trial.target, pauseMs: 1 } })
    expect(idsOf(result, [...references, after(cancelled)])).toEqual(RACE)
    expect(idsOf(result, [...references, after({ ...cancelled, ...mails(1), 'db/log': insert({}) })])).toEqual([])
  })

  test('must not get back a row that it has removed', () => {
    const runs = [serial([]), serial(['a'], { 'db/orders': remove({ id: 1 }) })]
    expect(idsOf(recorded('background', ['a'], {}, at('db')), runs)).toEqual(RACE)
  })
})

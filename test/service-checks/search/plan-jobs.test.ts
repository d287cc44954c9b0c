import { describe, expect, test } from 'vitest'
import type { SeenStep, Trial } from '../../../service-checks/search/data/trial.ts'
import { faultTrials } from '../../../service-checks/search/plan/faults.ts'
import {
  aroundJob,
  jobRaces,
  pendingFaults,
  pendingWrites,
  replicaTrials,
} from '../../../service-checks/search/plan/jobs.ts'
import { exchange, profileOf, serial, specWith, stepsOf } from './support/records.ts'

const ofJob = (text: string, atMs: number, more: Partial<SeenStep> = {}) =>
  exchange(text, { from: 'worker', atMs, ...more })
const profileWith = (idle: SeenStep[], own = stepsOf('commit stock'), spec = specWith()) =>
  profileOf([serial(['a'], {}, { steps: own })], { idle: serial([], {}, { steps: idle }) }, spec)
const at = (step: string, occurrence = 0) => ({ step, occurrence })
const named = (trials: readonly Trial[]) =>
  trials.map(({ kind, status, target }) => `${status ?? kind} ${target?.step ?? 'without a hold'}`)

describe('the race with a job begins', () => {
  const startsOf = (idle: SeenStep[][], own?: SeenStep[]) =>
    jobRaces(profileWith(idle.flat(), own), 'a', 0, () => false)
      .filter(({ target }) => target!.step === 'commit stock')
      .map(({ job }) => job!.step)
  const WRITE = ofJob('commit stock', 10_000)

  test.each<[string, SeenStep[][], string[]]>([
    [
      'at the first read of a burst',
      [ofJob('read stock x', 9950), ofJob('read stock y', 9990), WRITE],
      ['read stock x'],
    ],
    [
      'at the last read before a pause',
      [ofJob('read stock x', 7000), ofJob('read stock y', 8000), WRITE],
      ['read stock y'],
    ],
    ['nowhere if the read belongs to an earlier run', [ofJob('read stock', 4000), ofJob('read x', 7000), WRITE], []],
    ['nowhere if another replica reads', [ofJob('read stock', 9990, { replica: 'worker-2' }), WRITE], []],
    ['nowhere if the read follows the write', [WRITE, ofJob('read stock', 10_010)], []],
    ['at an early claim of the row', [ofJob('commit stock jobs', 100), WRITE], ['commit stock jobs']],
    ['not at the claim of another service', [ofJob('commit stock jobs', 100, { from: 'api' }), WRITE], []],
    ['not at an early write to other data', [ofJob('commit jobs', 100, { reads: ['stock'] }), WRITE], []],
    ['not at a claim that found nothing', [ofJob('commit stock jobs', 100, { changed: [] }), WRITE], []],
    ['nowhere after settle', [ofJob('read stock', 130_000), ofJob('commit stock', 130_010)], []],
  ])('%s', (_, idle, expected) => {
    expect(startsOf(idle)).toEqual(expected)
  })

  test('also for data that the call writes just after its response', () => {
    const own = exchange('commit stock', { atMs: 1000, sizeBytes: 3 })
    expect(startsOf([ofJob('read stock', 9990), WRITE], own)).toEqual(['read stock'])
  })
})

describe('a call is held for a job that writes orders', () => {
  const delaysOf = (own: SeenStep[], more: Partial<SeenStep> = {}, isQueue = false) =>
    named(jobRaces(profileWith(ofJob('commit orders', 1000, more), own), 'a', 0, () => isQueue))
  const READ_THEN_WRITE = stepsOf('read orders', 'read users', 'commit stock')

  test.each<[string, SeenStep[], string[]]>([
    ['at its writes after it has read them', READ_THEN_WRITE, ['delay commit stock']],
    ['not if it only writes them', stepsOf('write orders', 'commit stock'), []],
    ['not after its response', [...stepsOf('read orders'), ...exchange('commit stock', { atMs: 500 })], []],
  ])('%s', (_, own, expected) => {
    expect(delaysOf(own)).toEqual(expected)
  })

  test('not if they are a job queue, or belong to a provider', () => {
    const fromProvider = [...exchange('read orders', { to: 'bank' }), ...stepsOf('commit stock')]
    expect([delaysOf(READ_THEN_WRITE, {}, true), delaysOf(fromProvider, { to: 'bank' })]).toEqual([[], []])
  })
})

describe('the serial runs around a job', () => {
  const runAt = (atMs: number) => [...ofJob('read stock', atMs), ...ofJob('commit stock', atMs + 10)]
  const race: Trial = { kind: 'background', operations: ['a'], job: at('read stock'), target: at('commit stock') }
  const around = (startsMs: number[], trial = race) => aroundJob(profileWith(startsMs.flatMap(runAt)), trial)

  test('hold it at its start, and follow its last step soon and after settle', () => {
    expect(around([1000])).toEqual([
      { kind: 'serial', operations: ['a'], job: at('read stock'), gapMs: 1500 },
      { kind: 'serial', operations: ['a'], job: at('commit stock'), pauseMs: 1500 },
      { kind: 'serial', operations: ['a'], job: at('commit stock'), pauseMs: 120_000 },
    ])
  })

  test.each<[string, number[], number, object[]]>([
    ['comes within seconds', [10_000, 12_000], 0, [at('read stock', 1)]],
    ['comes before a call after the longest pause has ended', [10_000, 14_020], 0, [at('read stock', 1)]],
    ['comes a minute later', [10_000, 70_000], 0, []],
    ['comes within seconds of the second run, which is raced', [10_000, 70_000, 72_000], 1, [at('read stock', 2)]],
    ['is not known, because the raced run is not', [10_000, 12_000], 5, []],
  ])('hold its next run only if that is imminent: one that %s', (_, startsMs, occurrence, expected) => {
    const trial = { ...race, job: at('read stock', occurrence), target: at('commit stock', occurrence) }
    expect(
      around(startsMs, trial)
        .slice(3)
        .map(({ job }) => job),
    ).toEqual(expected)
  })

  test('measure the pause before the next run from the last step of the job', () => {
    const idle = [...ofJob('read stock', 1000), ...ofJob('commit stock', 9000), ...runAt(11_000)]
    expect(aroundJob(profileWith(idle), race)).toHaveLength(4)
  })

  test('do not exist for a trial without a job', () => {
    expect(around([1000], { ...race, job: undefined })).toEqual([])
  })
})

describe('the faults of a pending job', () => {
  const faultsOf = (idle: SeenStep[], spec = specWith()) => {
    const profile = profileWith(idle, [], spec)
    return pendingFaults(profile, pendingWrites(profile, 0, ['db/plans', 'bank/plans', 'api/plans']))
  }
  const ALL = ['lose commit plans', 'lose reply to commit plans', 'kill reply to commit plans']

  test.each<[string, SeenStep[], string[]]>([
    ['a write in a transaction', ofJob('write plans', 10), ['lose write plans']],
    ['a commit without a reply', ofJob('commit plans', 10).slice(0, 1), ['lose commit plans']],
    ['a commit that changes nothing', ofJob('commit plans', 10, { changed: [] }), []],
    ['a commit to other data', ofJob('commit beats', 10), []],
    [
      'an HTTP call to a provider',
      ofJob('commit plans', 10, { to: 'bank', isHttp: true }),
      [...ALL, '503 commit plans', '429 commit plans', '502 reply to commit plans'],
    ],
    ['another call to a provider', ofJob('commit plans', 10, { to: 'bank' }), ALL],
    ['an HTTP call to a service', ofJob('commit plans', 10, { to: 'api', isHttp: true }), ALL],
  ])('with %s (case %#)', (_, idle, expected) => {
    expect(named(faultsOf(idle))).toEqual(expected)
  })

  test('do not kill a service with faults: false', () => {
    const spared = specWith({ services: { worker: { run: 'x', faults: false } }, fakes: [] })
    expect(named(faultsOf(ofJob('commit plans', 10), spared))).toEqual(ALL.slice(0, 2))
  })

  test('aim at the reply to that very commit', () => {
    const [request, reply] = ofJob('commit plans', 10) as [SeenStep, SeenStep]
    const others = [...ofJob('read users', 10), { ...reply, connection: 1 }]
    expect(faultsOf([request, ...others, reply])[1]!.target).toEqual(at('reply to commit plans', 1))
  })
})

test('several replicas run once freely, and once for the first of each write that is no poll', () => {
  const polls = Array.from({ length: 6 }, () => exchange('commit jobs', { sizeBytes: 3 })).flat()
  const own = stepsOf('commit stock', 'commit stock', 'commit jobs', 'commit log', 'commit log')
  const writes = profileWith(polls, own)
    .stepsOf('a')
    .filter(({ kind }) => kind === 'request')
  const withoutFirstLog = writes.filter(({ id, target }) => id !== 'commit log' || target.occurrence > 0)
  expect(named(replicaTrials(['a'], withoutFirstLog))).toEqual(['replicas without a hold', 'replicas commit stock'])
})

describe('the faults of an operation', () => {
  const faultsOf = (steps: SeenStep[], isSpread = false) => faultTrials(profileWith([], steps), 'a', isSpread, true)

  test.each<[string, Partial<SeenStep>, number[]]>([
    ['an HTTP call to a provider', { to: 'bank', isHttp: true }, [503, 429, 502]],
    ['another call to a provider', { to: 'bank' }, []],
    ['an HTTP call to a service', { from: 'worker', to: 'api', isHttp: true }, []],
  ])('answer %s with errors (case %#)', (_, more, expected) => {
    expect(faultsOf(exchange('commit charges', more)).flatMap(({ status }) => status ?? [])).toEqual(expected)
  })

  test('cannot lose the response to a synchronous commit', () => {
    const losesReply = (isSynchronous: boolean) =>
      named(faultsOf(exchange('commit stock', { isSynchronous }))).includes('lose reply to commit stock')
    expect([losesReply(true), losesReply(false)]).toEqual([false, true])
  })

  test('kill after a write to a file, which cannot be lost', () => {
    const file = { ...exchange('commit notes.txt')[0]!, kind: 'file' } as const
    expect(named(faultsOf([file]))).toEqual(['kill commit notes.txt'])
  })
})

describe('a service is killed after its response', () => {
  const ORDER = exchange('read order', { from: 'test', to: 'api' })
  const killsOf = (steps: SeenStep[]) =>
    named(faultTrials(profileWith([], steps), 'a', false, true).filter(({ kind }) => kind === 'kill'))

  test.each<[string, SeenStep[], string[]]>([
    [
      'if it writes later',
      [...ORDER, ...stepsOf('read stock'), ...exchange('write stock', { atMs: 50 })],
      ['kill reply to read order'],
    ],
    ['not if it only reads later', [...ORDER, ...exchange('read stock', { atMs: 50 })], []],
    ['not if it sends none', [ORDER[0]!, ...exchange('write stock', { atMs: 50 })], []],
    [
      'not if that goes to another service',
      [...exchange('read order', { from: 'worker', to: 'api' }), ...exchange('write stock', { atMs: 50 })],
      [],
    ],
  ])('%s', (_, steps, expected) => {
    expect(killsOf(steps)).toEqual(expected)
  })
})

test('a step that is also a poll is not tried at its last occurrence, which varies', () => {
  const repeated = (count: number, sizeBytes: number) =>
    Array.from({ length: count }, () => exchange('commit jobs', { sizeBytes })).flat()
  const killsWith = (idle: SeenStep[]) =>
    faultTrials(profileWith(idle, repeated(8, 10)), 'a', false, true).filter(({ kind }) => kind === 'kill').length
  expect([killsWith([]), killsWith(repeated(6, 3))]).toEqual([5, 4])
})

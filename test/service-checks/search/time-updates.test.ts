import { describe, expect, test } from 'vitest'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { acceptingEntry } from '../../../service-checks/search/explain/known.ts'
import { judge } from '../../../service-checks/search/judge/judge.ts'
import { SerialRuns } from '../../../service-checks/search/judge/serial-runs.ts'
import { iso, masksWith, NOW, recorded, serial, specWith, type Tables, update } from './support/records.ts'

const [OLD_MS, NEW_MS] = [NOW - 2050, NOW + 50]
const TIMES = [{ path: 'db/users.seen', kind: 'time' } as const]

function user(seenMs: number, oldMs = OLD_MS, key = ['id']): Tables {
  return { 'db/users': { ...update({ name: 'old', seen: iso(oldMs) }, { name: 'new', seen: iso(seenMs) }), key } }
}

/** `a` refreshes the time, and the race leaves the old one. */
function differencesOf({
  refreshed = user(NEW_MS),
  kept = user(OLD_MS),
  trial = recorded('race', ['a', 'b'], kept),
  inTurn = serial(['a', 'b'], refreshed),
  singles = [serial(['a'], refreshed)] as TrialResult[],
  idle = serial([]),
  spec = specWith(),
  masks = masksWith(TIMES),
}) {
  const runs = new SerialRuns(spec, masks, [idle, ...singles, serial(['b'], kept), inTurn])
  return runs.matches(trial, [inTurn])[0]!.differences
}

type Setting = Parameters<typeof differencesOf>[0]
const raceTo = (seenMs: number) => recorded('race', ['a', 'b'], user(seenMs))

describe('a time that a serial run refreshes', () => {
  test.each<[string, Setting]>([
    ['a race leaves the old one', {}],
    ['the old one is put back rounded', { trial: raceTo(OLD_MS + 1) }],
    ['only the new one is a whole second', { refreshed: user(NOW) }],
    [
      'the old one is also far from the clock',
      { refreshed: user(NEW_MS, NOW - 1e6), kept: user(NOW - 1e6, NOW - 1e6) },
    ],
  ])('is one difference if %s', (_case, setting) => {
    expect(differencesOf(setting)).toMatchObject([{ table: 'db/users', column: 'seen', row: 'id 1' }])
  })

  test.each<[string, Setting]>([
    ['the race refreshes it too', { trial: raceTo(OLD_MS + 2) }],
    ['this serial order leaves the old one too', { inTurn: serial(['a', 'b'], user(OLD_MS)) }],
    ['no call refreshes it on its own', { singles: [serial(['a'], user(OLD_MS))] }],
    ['a call refreshes it only sometimes', { singles: [NEW_MS, OLD_MS].map((ms) => serial(['a'], user(ms))) }],
    ['an idle system refreshes it', { idle: serial([], user(NEW_MS)) }],
    ['a call has failed', { trial: recorded('race', ['a 500', 'b'], user(OLD_MS)) }],
    ['the trial is a fault', { trial: recorded('lose', ['a'], user(OLD_MS)) }],
    ['it has whole seconds', { refreshed: user(NOW, NOW - 2000), kept: user(NOW - 2000, NOW - 2000) }],
    ['its table has no key', { refreshed: user(NEW_MS, OLD_MS, []), kept: user(OLD_MS, OLD_MS, []) }],
    ['it is ignored', { spec: specWith({ ignore: ['users.seen'] }) }],
    ['its table is left out', { masks: masksWith(TIMES, { paths: [{ path: 'db/users', reason: 'reads' }] }) }],
  ])('is no difference if %s', (_case, setting) => {
    expect(differencesOf(setting)).toEqual([])
  })
})

describe('an entry of known from before lost times were found', () => {
  const row = (logins: number, name: string, seenMs: number): Tables => ({
    'db/users': update({ logins: 0, name: 'old', seen: iso(OLD_MS) }, { logins, name, seen: iso(seenMs) }),
  })
  const IN_TURN = row(1, 'new', NEW_MS)

  test.each<[string, boolean, Tables, Tables]>([
    ['its race, which also loses a time', true, row(0, 'new', OLD_MS), IN_TURN],
    ['its race, although another order is as near without that time', true, row(0, 'new', OLD_MS), row(0, 'b', OLD_MS)],
    ['a race that loses only the time', false, row(1, 'new', OLD_MS), IN_TURN],
  ])('accepts %s: %s', (_case, isAccepted, raced, reversed) => {
    const spec = specWith({ known: ['race: a || b in db/users.logins'] })
    const singles = [serial(['a'], row(1, 'old', NEW_MS)), serial(['b'], row(0, 'new', OLD_MS))]
    const orders = [serial(['a', 'b'], IN_TURN), serial(['b', 'a'], reversed)]
    const runs = new SerialRuns(spec, masksWith(TIMES), [serial([]), ...singles, ...orders])
    const [anomaly] = judge(recorded('race', ['a', 'b'], raced), runs).anomalies
    expect(acceptingEntry(spec, anomaly!) !== undefined).toBe(isAccepted)
  })
})

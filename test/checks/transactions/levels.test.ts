import { describe, expect, test } from 'vitest'
import { ANOMALIES, impliedBy } from '../../../checks/transactions/levels/anomalies.ts'
import { ISOLATION_LEVELS, isolationLevel, ruledOutBy, standingOf } from '../../../checks/transactions/levels/levels.ts'
import type { IsolationLevel } from '../../../checks/transactions/levels/levels.ts'

type Found = Parameters<typeof ruledOutBy>[0]

function isRuledOut(level: IsolationLevel, found: Found): boolean {
  return ruledOutBy(found).has(level)
}

function standing(...found: Found) {
  return standingOf(ruledOutBy(found))
}

describe('levels ruled out by anomalies', () => {
  test('every anomaly rules out strict serializability', () => {
    for (const name of ANOMALIES) expect([name, isRuledOut('strict-serializable', [name])]).toEqual([name, true])
  })

  test('no level is ruled out without anomalies', () => {
    expect(standing()).toEqual({ not: [], alsoNot: [], mayHold: ['strict-serializable'] })
  })

  test('not, alsoNot and mayHold are disjoint', () => {
    for (const name of ANOMALIES) {
      const { not, alsoNot, mayHold } = standing(name)
      const ruledOut = new Set([...not, ...alsoNot])
      expect(ruledOut.size).toBe(not.length + alsoNot.length)
      expect(mayHold.filter((level) => ruledOut.has(level))).toEqual([])
    }
  })

  test.each([
    ['G0', 'read-uncommitted'],
    ['G1a', 'read-committed'],
    ['G1b', 'read-committed'],
    ['G1c', 'read-committed'],
    ['lost-update', 'cursor-stability'],
    ['G-single', 'consistent-view'],
    ['G-nonadjacent', 'snapshot-isolation'],
    ['G2-item', 'repeatable-read'],
    ['internal', 'read-atomic'],
    ['G0-process', 'strong-session-read-uncommitted'],
    ['G1c-realtime', 'strong-read-committed'],
    ['G-single-process', 'strong-session-snapshot-isolation'],
    ['G-nonadjacent-realtime', 'strong-snapshot-isolation'],
    ['G2-item-realtime', 'strict-serializable'],
  ] as const)('the weakest levels that %s rules out include %s', (anomaly, level) => {
    expect(standing(anomaly).not).toContain(level)
  })

  test.each<[Found[number], IsolationLevel]>([
    ['G2-item', 'snapshot-isolation'],
    ['G-nonadjacent', 'parallel-snapshot-isolation'],
    ['G-single-realtime', 'strong-session-serializable'],
    ['G-single-process', 'serializable'],
    ['lost-update', 'monotonic-view'],
    ['internal', 'read-committed'],
  ])('%s does not rule out %s', (anomaly, level) => {
    expect(isRuledOut(level, [anomaly])).toBe(false)
  })
})

test('implication between anomalies is transitive', () => {
  expect([...impliedBy('G-single-process')].sort()).toEqual([
    'G-nonadjacent-process',
    'G-nonadjacent-realtime',
    'G-single-process',
    'G-single-realtime',
    'G2-item-process',
    'G2-item-realtime',
  ])
  for (const name of ANOMALIES) {
    for (const other of impliedBy(name)) {
      for (const further of impliedBy(other)) expect(impliedBy(name)).toContain(further)
    }
  }
})

test('isolationLevel resolves aliases and lists the valid levels for an unknown name', () => {
  expect([isolationLevel('PL-2+'), isolationLevel('strong-serializable')]).toEqual([
    'consistent-view',
    'strict-serializable',
  ])
  expect(() => isolationLevel('serialisable')).toThrow(/Unknown isolation level "serialisable".*read-uncommitted/s)
  for (const level of ISOLATION_LEVELS) expect(isolationLevel(level)).toBe(level)
})

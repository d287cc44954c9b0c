import { describe, expect, test } from 'vitest'
import { executeRun } from '../../explore/run/run.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { calmRun } from './support/calm-run.ts'
import { sized } from '../support/extended.ts'

// The median of a few dozen runs varies by tens of operations. That of 300 runs is about 265.
const SEEDS = Array.from({ length: sized(40, 300) }, (_, seed) => seed + 1)

describe('raft-kv', () => {
  test('satisfies its properties under faults, and most operations succeed', () => {
    const results = SEEDS.map((seed) => executeRun(raftKv, planRun(raftKv, seed, raftKv.defaults)))
    expect(
      results
        .filter(({ verdict }) => verdict !== 'ok')
        .map(({ seed, violations, reason }) => ({ seed, violations, reason })),
    ).toEqual([])
    const ok = results.map(({ operations }) => operations.ok).sort((one, other) => one - other)
    expect(ok[ok.length >> 1]).toBeGreaterThanOrEqual(sized(200, 250))
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    for (const name of [
      'leader changed',
      'log conflict overwritten',
      'read served by a follower',
      'two candidates in one term',
    ]) {
      expect(seen).toContain(name)
    }
  })

  test('completes over 95% of operations without faults, across network and client configurations', () => {
    for (const seed of SEEDS.slice(0, sized(3, 12))) expect(calmRun(raftKv, seed)).toBeGreaterThan(0.95)
  })

  test('works with 1, 3 and 7 servers', () => {
    for (const nodes of [1, 3, 7]) {
      expect(calmRun(raftKv, 5, { ...raftKv.defaults, nodes, operations: 60, durationMs: 4_000 })).toBeGreaterThan(0.9)
    }
  })

  test('lists all its planted bugs', () => {
    expect(raftKv.bugs!.map(({ id }) => id).join(' ')).toContain(
      'R01 R02 R04 R05 R06 R07 R09 R10 R12 R14 R15 R17 R18 R19 R20 R21 R23 R24 R26 R28 R30 R31 R32 R33 S01 S02 S05 S07 S08',
    )
  })
})

test('no-quota stops the servers in a run with small disks, which passes with the quota', () => {
  const violatedWith = (bug?: string): readonly string[] => {
    const plan = planRun(raftKv, 1097, { ...raftKv.defaults, ...(bug && { bug }) })
    return executeRun(raftKv, plan).violations.map(({ property }) => property)
  }
  expect(violatedWith('no-quota')).toContain('a leader commits in its term')
  expect(violatedWith()).toEqual([])
})

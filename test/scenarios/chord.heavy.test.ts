import { describe, expect, test } from 'vitest'
import type { History } from '../../checks/history.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Settings } from '../../explore/scenario/scenario.ts'
import { type ChordCommand, isRingCommand } from '../../nodes/chord/messages/messages.ts'
import { chord } from '../../scenarios/chord.ts'
import { sized } from '../support/extended.ts'

const SEEDS = Array.from({ length: sized(7, 24) }, (_, seed) => seed + 1)

/** Runs without faults and returns the fraction of reads and writes that succeeded. */
function faultFreeSuccessRate(seed: number, settings: Settings): number {
  const plan = planRun(chord, seed, settings)
  const network = { ...plan.network, loss: 0, duplication: 0 }
  const { verdict, violations, history } = executeRun(chord, { ...plan, network, syncMs: [0.2, 2], faults: [] })
  expect({ verdict, violations }).toEqual({ verdict: 'ok', violations: [] })
  const asked = (history as History<ChordCommand>).filter(({ input }) => !isRingCommand(input))
  return asked.filter(({ outcome }) => outcome === 'ok').length / asked.length
}

describe('chord', () => {
  test('preserves its ring and data while nodes concurrently join, leave and crash', () => {
    const results = SEEDS.map((seed) => executeRun(chord, planRun(chord, seed, chord.defaults)))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const ok = results.map(({ operations }) => operations.ok).sort((one, other) => one - other)
    expect(ok[ok.length >> 1]! / chord.defaults.operations).toBeGreaterThanOrEqual(chord.evidence)
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    expect([...seen].sort()).toEqual(
      chord
        .properties(chord.defaults)
        .filter(({ kind }) => kind === 'sometimes')
        .map(({ name }) => name)
        .sort(),
    )
  })

  test('serves over 95% of reads and writes when nodes join and leave without faults', () => {
    for (const seed of SEEDS.slice(0, sized(2, 6)))
      expect(faultFreeSuccessRate(seed, chord.defaults)).toBeGreaterThan(0.95)
  })

  test('works with 1, 3 and 20 nodes', () => {
    for (const nodes of [1, 3, 20]) {
      const settings = { ...chord.defaults, nodes, operations: 60, durationMs: 6_000 }
      expect(faultFreeSuccessRate(5, settings)).toBeGreaterThan(0.8)
    }
  })
})

describe('an invariant catches a node that wrongly drops its copy of a value, even if the value survives', () => {
  test.each([
    ['CH09', 1, 'n1 had said that it holds c2.1, and has come back without it'],
    ['CH10', 1, 'n2 has dropped c1.1, which has 2 of 3 copies elsewhere'],
    ['CH11', 1, 'n1 has dropped c2.1, which has 2 of 3 copies elsewhere'],
    ['CH12', 179, 'n5 has dropped c1.2, which has 2 of 3 copies elsewhere'],
  ])('%s', (bug, seed, summary) => {
    const plan = planRun(chord, seed, { ...chord.defaults, bug }, { strategy: 'default' })
    const property = chord.bugs!.find(({ id }) => id === bug)!.violates
    expect(executeRun(chord, plan, { keepGoing: true }).violations).toMatchObject([{ property, summary }])
    expect(executeRun(chord, { ...plan, settings: chord.defaults }).verdict).toBe('ok')
  })
})

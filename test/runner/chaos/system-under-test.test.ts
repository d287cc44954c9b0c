import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { specsOf, systemUnderTest } from '../../../runner/chaos/system-under-test.ts'
import { chord } from '../../../scenarios/chord.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test('a seed produces the same plan as in simulation', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const settings = { ...raftKv.defaults, clients: 30, operations: 1_200 }
    for (const strategy of ['cycles', 'default'] as const)
      expect(systemUnderTest({ scenario: raftKv, seed, settings, strategy }).plan).toEqual(
        planRun(raftKv, seed, settings, { strategy }),
      )
    const nemesis = ['partition'] as const
    const { plan } = systemUnderTest({ scenario: raftKv, seed, settings, nemesis, strategy: 'cycles' })
    expect(plan).toEqual(planRun(raftKv, seed, settings, { nemesis, strategy: 'cycles' }))
  }
})

test('the same scenario, seed and settings produce the same system under test', () => {
  const request = { scenario: raftKv, seed: 11, settings: raftKv.defaults, strategy: 'cycles' } as const
  expect(JSON.stringify(systemUnderTest(request))).toBe(JSON.stringify(systemUnderTest(request)))
})

test('the topology differs from simulation only in having doubled timeouts', () => {
  const inputs: unknown[] = []
  const scenario: Scenario = {
    ...raftKv,
    topology: ({ choose: _choose, ...input }) => {
      inputs.push(input)
      return raftKv.topology({ choose: _choose, ...input })
    },
  }
  const { plan } = systemUnderTest({ scenario, seed: 3, settings: raftKv.defaults, strategy: 'cycles' })
  expect(inputs.at(-1)).toEqual({ settings: plan.settings, operations: plan.operations, timeoutFactor: 2 })
})

test('nodes that join later are known from the start, keyed by their spawn index', () => {
  const seed = Array.from({ length: 100 }, (_, place) => place + 1).find((one) =>
    planRun(chord, one, chord.defaults).faults.some(({ kind }) => kind === 'spawn'),
  )!
  const system = systemUnderTest({ scenario: chord, seed, settings: chord.defaults, strategy: 'default' })
  expect(system.late.size).toBeGreaterThan(0)
  for (const [index, spec] of system.late) expect(spec.id).toBe(`n${chord.defaults.nodes + index + 1}`)
  expect(specsOf(system)).toHaveLength(system.nodes.length + system.late.size)
})

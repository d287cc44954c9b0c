import { describe, expect, test } from 'vitest'
import { planRun, topologyOf } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { shippedScenarios } from '../../runner/project/shipped-scenarios.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import type { Fault } from '../../sim/faults/faults.ts'

const SERVED = 'clients are served in the calm'

const scenarios = await Promise.all(shippedScenarios.map(({ load }) => load()))
const serving = scenarios.filter((one) => one.properties(one.defaults).some(({ name }) => name === SERVED))

describe('that clients are served in the calm', { timeout: 60_000 }, () => {
  test.each(serving)('is violated in $name where only the clients outlive the storm', (scenario) => {
    const isViolated = (seed: number) => {
      const plan = planRun(scenario, seed, scenario.defaults)
      const faults = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
        .nodes.filter(({ role }) => role !== 'client')
        .map(({ id }, place): Fault => ({
          id: place + 1,
          kind: 'kill',
          node: id,
          atMs: plan.calmAtMs - 1,
          forGood: true,
        }))
      const { violations } = executeRun(scenario, { ...plan, faults })
      return violations.some(({ property }) => property === SERVED)
    }
    // Chord is asked only in the last tenth of a run, in which a client that waits may begin nothing.
    expect((scenario.name === 'chord' ? [1, 2, 3, 4, 5] : [1]).some(isViolated)).toBe(true)
  })

  test('is violated by a leader of Raft that hears nobody and goes on, which only clients notice', () => {
    const plan = planRun(raftKv, 24, { ...raftKv.defaults, bug: 'R24' }, { strategy: 'default' })
    expect(executeRun(raftKv, plan).violations.map(({ property }) => property)).toEqual([SERVED])
  })

  test('holds of a Raft that serves nobody until the end, as the connections of its clients come back only then', () => {
    const plan = planRun(raftKv, 46_689, raftKv.defaults, { strategy: 'default' })
    const { verdict, history } = executeRun(raftKv, plan)
    expect(history.filter(({ invokedAtMs, outcome }) => invokedAtMs >= plan.calmAtMs && outcome === 'ok')).toEqual([])
    expect(verdict).toBe('ok')
  })

  test('is not violated by the only operation of the calm, which may fail by chance', () => {
    const plan = planRun(raftKv, 215, { ...raftKv.defaults, clients: 1, operations: 8 }, { strategy: 'default' })
    const { verdict, history } = executeRun(raftKv, plan)
    const outcomes = history.filter(({ invokedAtMs }) => invokedAtMs >= plan.calmAtMs).map(({ outcome }) => outcome)
    expect(outcomes.length).toBeGreaterThan(0)
    expect(outcomes).not.toContain('ok')
    expect(verdict).toBe('ok')
  })
})

import { describe, expect, test } from 'vitest'
import { planRun, topologyOf } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { RaftMessage } from '../../nodes/raft/messages/messages.ts'
import { shippedScenarios } from '../../runner/project/shipped-scenarios.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { firstViolation, mishearing } from './support/altered.ts'

const SERVED = 'clients are served in the calm'

const scenarios = await Promise.all(shippedScenarios.map(({ load }) => load()))
const serving = scenarios.filter((one) => one.properties(one.defaults).some(({ name }) => name === SERVED))

/** What is said of the service where all but the clients die for good, so long after the calm has begun. */
function whereAllDie(scenario: Scenario, seed: number, afterMs: number) {
  const plan = planRun(scenario, seed, scenario.defaults)
  const faults = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
    .nodes.filter(({ role }) => role !== 'client')
    .map(({ id }, place): Fault => ({
      id: place + 1,
      kind: 'kill',
      node: id,
      atMs: plan.calmAtMs + afterMs,
      forGood: true,
    }))
  return executeRun(scenario, { ...plan, faults }).violations.find(({ property }) => property === SERVED)?.summary
}

describe('that clients are served in the calm', { timeout: 60_000 }, () => {
  test.each(serving)('is violated in $name where only the clients outlive the storm', (scenario) => {
    const isViolated = (seed: number) => whereAllDie(scenario, seed, -1) !== undefined
    // Chord is asked only in the last tenth of a run, in which a client that waits may begin nothing.
    expect((scenario.name === 'chord' ? [1, 2, 3, 4, 5] : [1]).some(isViolated)).toBe(true)
  })

  test.each(['raft-kv', 'dht-kv', 'distrisearch', 'broker'])(
    'is violated in %s where the service comes back and stops again',
    (name) => {
      const scenario = serving.find((one) => one.name === name)!
      expect(whereAllDie(scenario, 1, 500)).toMatch(/^clients were served in the calm, and then none of/)
    },
  )

  test.each(['reads', 'writes'])('is violated by a Raft that answers no %s, and all else', (kind) => {
    const ignoring = mishearing((message: RaftMessage) =>
      message.type === 'ClientRequest' && (message.command['action'] === 'get') === (kind === 'reads')
        ? undefined
        : message,
    )
    expect(firstViolation(raftKv, ignoring, 30)?.summary).toMatch(new RegExp(`none of the last \\d+ ${kind} has`))
  })

  test('is violated by a leader of Raft that hears nobody and goes on, which only clients notice', () => {
    const plan = planRun(raftKv, 27, { ...raftKv.defaults, bug: 'R24' }, { strategy: 'default' })
    expect(executeRun(raftKv, plan).violations.map(({ property }) => property)).toEqual([SERVED])
  })

  test('holds of a Raft that serves nobody until the end, as the connections of its clients come back only then', () => {
    const plan = planRun(raftKv, 46_689, raftKv.defaults, { strategy: 'default' })
    const { verdict, history } = executeRun(raftKv, plan)
    expect(history.filter(({ invokedAtMs, outcome }) => invokedAtMs >= plan.calmAtMs && outcome === 'ok')).toEqual([])
    expect(verdict).toBe('ok')
  })

  test.each([
    ['writes that need two copies of two', 3_477],
    ['reads that need three copies of three', 6_267],
  ])('holds of a table that has lost an owner for good, and is asked last for %s', (_what, seed) => {
    const { verdict, history } = executeRun(dhtKv, planRun(dhtKv, seed, dhtKv.defaults, { strategy: 'default' }))
    expect(history.slice(-6).map(({ outcome }) => outcome)).not.toContain('ok')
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

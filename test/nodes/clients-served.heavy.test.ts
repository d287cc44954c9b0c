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
import { sample } from '../support/extended.ts'

const SERVED = 'clients are served in the calm'

type KeyInput = { readonly key: string; readonly action: string }

const scenarios = await Promise.all(shippedScenarios.map(({ load }) => load()))
const serving = scenarios.filter((one) => one.properties(one.defaults).some(({ name }) => name === SERVED))

/** The violation summary when all nodes except clients die permanently, `afterMs` into the recovery phase. */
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

describe('the property that clients are served during recovery', () => {
  // A client of rolling-upgrade stays with one server, and expects no answer if that one has lost its majority.
  const alwaysServing = serving.filter(({ name }) => name !== 'rolling-upgrade')
  test.each(sample(alwaysServing, 3))(
    'is violated in $name when only the clients survive the fault phase',
    (scenario) => {
      const isViolated = (seed: number) => whereAllDie(scenario, seed, -1) !== undefined
      // Chord is checked only in the last tenth of a run, during which a waiting client may start no operation.
      expect((scenario.name === 'chord' ? [1, 2, 3, 4, 5] : [1]).some(isViolated)).toBe(true)
    },
  )

  test.each(sample(['raft-kv', 'dht-kv', 'distrisearch', 'broker'], 1))(
    'is violated in %s when the service recovers and then stops',
    (name) => {
      const scenario = serving.find((one) => one.name === name)!
      expect(whereAllDie(scenario, 1, 500)).toMatch(/^clients were served in the calm, and then none of/)
    },
  )

  test.each(['reads', 'writes'])('is violated by a Raft cluster that ignores only %s', (kind) => {
    const ignoring = mishearing((message: RaftMessage) =>
      message.type === 'ClientRequest' && (message.command['action'] === 'get') === (kind === 'reads')
        ? undefined
        : message,
    )
    // A client that waits for an ignored request starts no other, so in some runs all the last operations are of that kind.
    expect(firstViolation(raftKv, ignoring, 30)?.summary).toMatch(
      new RegExp(`none of (the last \\d+ ${kind}|\\d+ operations) has`),
    )
  })

  test('is the only property violated by a Raft leader that receives nothing but stays leader', () => {
    const plan = planRun(raftKv, 24, { ...raftKv.defaults, bug: 'R24' }, { strategy: 'default' })
    expect(executeRun(raftKv, plan).violations.map(({ property }) => property)).toEqual([SERVED])
  })

  test('holds for Raft when client connections recover only at the end of the run', () => {
    const plan = planRun(raftKv, 2, raftKv.defaults, { nemesis: [] })
    const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
    const cutOff: Fault = {
      id: 1,
      kind: 'partition',
      atMs: plan.calmAtMs - 100,
      forMs: plan.endMs,
      groups: [servers, ['c1', 'c2', 'c3', 'c4', 'c5'].slice(0, plan.settings.clients)],
    }
    const { verdict, history } = executeRun(raftKv, { ...plan, faults: [cutOff], calmAtMs: plan.endMs - 1 })
    expect(history.filter(({ invokedAtMs, outcome }) => invokedAtMs >= plan.calmAtMs && outcome === 'ok')).toEqual([])
    expect(verdict).toBe('ok')
  })

  test.each([
    ['writes that need both of two replicas', 1_037],
    ['reads that need all three replicas', 6_267],
  ])('holds for a DHT with a permanently lost owner whose last operations are %s', (_what, seed) => {
    const plan = planRun(dhtKv, seed, dhtKv.defaults, { strategy: 'default' })
    const kindOf = (input: unknown): string => `${(input as KeyInput).key} ${(input as KeyInput).action === 'get'}`
    const { history: whole } = executeRun(dhtKv, plan)
    const lastUnserved = whole.map(({ outcome }) => outcome !== 'ok').lastIndexOf(true)
    const unserved = whole[lastUnserved]!
    const operations = plan.operations.filter(
      ({ atMs, input }) =>
        atMs < plan.calmAtMs / 2 || 'node' in (input as object) || kindOf(input) === kindOf(unserved.input),
    )
    const { verdict, history } = executeRun(dhtKv, { ...plan, operations })
    expect(history.slice(-3).map(({ outcome }) => outcome)).not.toContain('ok')
    expect(verdict).toBe('ok')
  })

  test('holds when the only operation during recovery fails by chance', () => {
    const plan = planRun(raftKv, 215, { ...raftKv.defaults, clients: 1, operations: 8 }, { strategy: 'default' })
    const { verdict, history } = executeRun(raftKv, plan)
    const outcomes = history.filter(({ invokedAtMs }) => invokedAtMs >= plan.calmAtMs).map(({ outcome }) => outcome)
    expect(outcomes.length).toBeGreaterThan(0)
    expect(outcomes).not.toContain('ok')
    expect(verdict).toBe('ok')
  })
})

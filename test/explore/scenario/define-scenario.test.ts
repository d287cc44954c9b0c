import { describe, expect, test } from 'vitest'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun, topologyOf } from '../../../explore/plan/plan-run.ts'
import { echo } from '../../runner/vitest/echo.ts'

describe('defineScenario', () => {
  test('defaults to three servers, two clients and 60 operations in five seconds', () => {
    const { defaults } = echo()
    expect(defaults).toEqual({ nodes: 3, clients: 2, operations: 60, durationMs: 5000 })
    expect(echo({ defaults: { nodes: 5 } }).defaults).toMatchObject({ nodes: 5, clients: 2 })
  })

  test('passes each client its id, the server names and its own operations', () => {
    const setups: unknown[] = []
    const scenario = echo({
      client: (setup) => (setups.push(setup), { start: () => null, onMessage: () => undefined }),
    })
    const { operations } = planRun(scenario, 1, scenario.defaults)
    const { nodes } = topologyOf(scenario, 1, scenario.defaults, operations)
    expect(nodes.map(({ id, role }) => `${role} ${id}`)).toEqual([
      'server n1',
      'server n2',
      'server n3',
      'client c1',
      'client c2',
    ])
    // Planning has called the factories too, to find out which nodes are programs.
    setups.length = 0
    for (const node of nodes) node.machine()
    expect(setups).toHaveLength(2)
    expect(setups[1]).toMatchObject({ id: 'c2', servers: ['n1', 'n2', 'n3'] })
    expect((setups[1] as { operations: { client: number }[] }).operations.every(({ client }) => client === 1)).toBe(
      true,
    )
  })

  test('spreads operations over the run, and all succeed without faults', () => {
    const scenario = echo({ network: { loss: 0, duplication: 0 } })
    const plan = planRun(scenario, 1, scenario.defaults)
    expect(Math.max(...plan.operations.map(({ atMs }) => atMs))).toBeGreaterThan(3000)
    expect(executeRun(scenario, { ...plan, faults: [] }).operations).toEqual({ ok: 60, fail: 0, info: 0 })
  })

  test('accepts zones and bandwidth, and scales zone latency per seed', () => {
    const latencyMs = [
      [
        [1, 2],
        [40, 50],
      ],
      [
        [40, 50],
        [1, 2],
      ],
    ] as const
    const zones = {
      nodes: [
        ['n1', 'c1'],
        ['n2', 'n3'],
      ],
      latencyMs,
    }
    const scenario = echo({ network: { zones, bytesPerSecond: 100_000 } })
    const { network } = planRun(scenario, 1, scenario.defaults)
    expect(network).toMatchObject({ zones: { nodes: zones.nodes }, bytesPerSecond: 100_000 })
    const scale = network.latencyMs[0] / scenario.network.latencyMs[0]
    expect(network.zones!.latencyMs[0]![1]).toEqual([40 * scale, 50 * scale])
    expect(() => echo({ network: { zones: { nodes: [['n1']], latencyMs } } })).toThrow('there are 1 zones')
  })

  test('keeps separate protocols for the original and the upgraded code', () => {
    const later = { transport: 'datagram' } as const
    const scenario = echo({ upgradedProtocol: { later } })
    const { nodes, protocol } = topologyOf(scenario, 1, scenario.defaults, [])
    expect(protocol).toHaveProperty('later', later)
    expect([nodes[0]!.protocol, nodes[0]!.upgradedProtocol]).toEqual([
      expect.not.objectContaining({ later }),
      { later },
    ])
  })

  test('passes a planted bug to its machines', () => {
    const bugs: unknown[] = []
    const scenario = defineScenario({
      name: 'bugs',
      about: '',
      protocol: {},
      operation: () => null,
      properties: [],
      server: ({ bug }) => (bugs.push(bug), { start: () => null, onMessage: () => undefined }),
      client: () => ({ start: () => null, onMessage: () => undefined }),
    })
    for (const settings of [scenario.defaults, { ...scenario.defaults, bug: 'X1' }])
      topologyOf(scenario, 1, settings, []).nodes[0]!.machine()
    expect(bugs).toEqual([undefined, 'X1'])
  })
})

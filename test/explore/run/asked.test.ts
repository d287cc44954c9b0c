import { describe, expect, test } from 'vitest'
import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import { dictionary } from '../../../checks/models/dictionary.ts'
import { workloadClient } from '../../../nodes/workload-client.ts'
import type { ScenarioDefinition } from '../../../explore/scenario/define-scenario.ts'
import { afterwards, always, eventually, type Property, sometimes } from '../../../checks/property.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { echo } from '../../runner/vitest/echo.ts'

const runWith = (more: Partial<ScenarioDefinition>) => {
  const scenario = echo(more)
  return executeRun(scenario, planRun(scenario, 1, scenario.defaults))
}
const run = (property: Property) => runWith({ properties: [property] })

const forgetful = undefined as unknown as { readonly values: never }

describe('a property that throws', () => {
  const throwing = (() => forgetful.values) as unknown as () => never
  test.each([
    always('asked always', throwing),
    sometimes('asked always', throwing),
    eventually('asked in the calm', throwing),
    afterwards('asked in the end', throwing),
  ])("is a violation that points to the user's source line: $kind", (property) => {
    const { verdict, violations } = run(property)
    expect([verdict, violations.length, violations[0]!.property]).toEqual(['violated', 1, property.name])
    expect(violations[0]!.summary).toMatch(/^the property itself threw TypeError: .*, at \/.*asked\.test\.ts:\d+:\d+$/)
    expect(violations[0]!.shape).not.toContain('asked.test')
    expect(violations[0]!.atEvent).toBeGreaterThan(0)
  })
})

describe('rejects a property that returns', () => {
  const later = (async () => 'later') as unknown as () => never
  const nothing = (() => null) as unknown as () => never
  test.each([always('p', later), sometimes('p', later), eventually('p', later), afterwards('p', later)])(
    'a promise, $kind',
    (property) =>
      expect(() => run(property)).toThrow('the property "p" returned a promise: properties must not be async'),
  )
  test.each([always('p', nothing), eventually('p', nothing), afterwards('p', nothing)])('null, $kind', (property) =>
    expect(() => run(property)).toThrow('the property "p" returned null; it must return'),
  )
})

describe('rejects async callbacks:', () => {
  const input = { action: 'get', key: 'x', value: '' }
  const late = async () => undefined
  test.each(['init', 'step', 'key', 'readOnly'])('%s of a model', (name) => {
    const model = { ...dictionary, [name]: late }
    const message = `the property "linearizable": ${name} of the model dictionary returned a promise: models must not be async`
    expect(() => runWith({ operation: () => input, properties: [linearizable(model as never)] })).toThrow(message)
  })

  test('the operation generator', () => {
    expect(() => runWith({ operation: (async () => input) as never })).toThrow('scenarios must not be async')
  })

  test.each(['topology', 'workload'])('%s of a scenario', (name) => {
    const scenario = { ...echo(), [name]: late } as ReturnType<typeof echo>
    expect(() => planRun(scenario, 1, scenario.defaults)).toThrow(
      `${name} of echo returned a promise: scenarios must not be async`,
    )
  })

  test.each(['request', 'reply', 'choose'])('%s of a workload client', (name) => {
    const client: ScenarioDefinition['client'] = ({ servers, operations }) =>
      workloadClient({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'say', id }),
        reply: () => undefined,
        [name]: late,
      })
    expect(() => runWith({ client })).toThrow(`${name} of workloadClient returned a promise: clients must not be async`)
  })
})

test('rejects a message without a type field', () => {
  const server = () => ({
    start: () => ({}),
    onMessage: (_: object, ctx: { send: Function }) => ctx.send('n1', { id: 1 }),
  })
  expect(() => runWith({ server: server as never })).toThrow(
    /n\d sent an object with id, but a message must be an object with a "type" field/,
  )
})

describe('unknown node names', () => {
  test.each([
    always('p', (view) => (view.node('nobody')?.up === false ? 'it is down' : undefined)),
    eventually('p', (view) => (view.node('nobody')?.up === false ? 'it is down' : undefined)),
    afterwards('p', (_, view) => (view.node('nobody')?.up === false ? { summary: 'it is down' } : undefined)),
  ])('throw when a property looks them up: $kind', (property) => {
    expect(() => run(property)).toThrow('view.node: there is no node "nobody"; available nodes: n1, n2, n3, c1')
  })

  test('give undefined when they are placeholders or would exist in a larger cluster', () => {
    const names = ['n9', '', '-']
    const asking = always('p', (view) => names.map((id) => view.node(id)).find((node) => node !== undefined)?.id)
    expect(run(asking).verdict).toBe('ok')
  })

  test('in a hand-written plan are rejected before the run starts', () => {
    const scenario = echo()
    const plan = planRun(scenario, 1, scenario.defaults)
    const faults: readonly Fault[] = [{ id: 1, kind: 'kill', node: 'server1', atMs: 1e9 }]
    expect(() => executeRun(scenario, { ...plan, faults })).toThrow(
      'there is no node "server1"; available nodes: n1, n2, n3, c1',
    )
  })

  test('used as message destinations are counted by the sweep', () => {
    const client = echo()
    const scenario = {
      ...client,
      topology: (input: Parameters<typeof client.topology>[0]) => {
        const topology = client.topology(input)
        return { ...topology, nodes: topology.nodes.map((node) => (node.id === 'n1' ? { ...node, id: 'm1' } : node)) }
      },
    }
    const merge = new SweepMerge(scenario, scenario.defaults)
    for (const seed of [1, 2]) merge.add(sweepSeeds(scenario, { settings: scenario.defaults }, seed, 1))
    const { unknownNodes } = merge.totals()
    expect(Object.keys(unknownNodes!)).toEqual(['n1'])
    expect(unknownNodes!['n1']).toBeGreaterThan(1)
  })
})

import { describe, expect, test } from 'vitest'
import type { RunPlan } from '../../../explore/result.ts'
import { readToken, thinCheckpoints, writeToken } from '../../../explore/run/token.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import {
  always,
  type AnyMachine,
  defineScenario,
  executeRun,
  type Fault,
  planRun,
  type Scenario,
  type ScenarioDefinition,
  workloadClient,
  World,
} from '../../../index.ts'

const silent: AnyMachine = { start: () => ({}), onMessage: () => {} }

function echo(socketRules: boolean | undefined, changes: Partial<ScenarioDefinition> = {}): Scenario {
  return defineScenario({
    name: 'echo',
    about: 'A server answers each request',
    protocol: { ask: { transport: 'datagram', open: true }, answer: { transport: 'datagram' } },
    defaults: { nodes: 1, clients: 1, operations: 4 },
    real: socketRules === undefined ? {} : { socketRules },
    server: () => ({ ...silent, onMessage: (_state, ctx, from, { id }) => ctx.send(from, { type: 'answer', id }) }),
    client: ({ operations, servers }) =>
      workloadClient<{ type: string; id: number }>({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'ask', id }),
        reply: ({ id }) => ({ operation: id, outcome: 'ok' }),
      }),
    operation: () => null,
    properties: [],
    ...changes,
  })
}

function sweep(scenario: Scenario, firstSeed = 1, runs = 2) {
  const merge = new SweepMerge(scenario, scenario.defaults, [])
  merge.add(sweepSeeds(scenario, { settings: scenario.defaults, nemesis: [] }, firstSeed, runs))
  return merge.totals()
}

describe('a scenario that breaks a rule without faults', () => {
  const protocol = { ask: { transport: 'datagram', open: true }, answer: { transport: 'stream' } } as const

  test('keeps its verdict, with a warning', () => {
    const { verdict, warnings } = sweep(echo(undefined, { protocol }))
    expect(verdict).toBe('ok')
    expect(warnings).toEqual([expect.stringMatching(/could not send "answer".*socket rules are off/)])
  })

  test('is warned of each rule that it breaks', () => {
    const { warnings } = sweep(echo(undefined, { protocol: { ...protocol, ask: { transport: 'datagram' } } }))
    expect(warnings).toEqual([expect.stringContaining('would drop "ask"'), expect.stringContaining('send "answer"')])
  })

  test('loses the messages if it turns the rules on, and is told why', () => {
    const { verdict, reason } = sweep(echo(true, { protocol }))
    expect(verdict).toBe('unknown')
    expect(reason).toContain('could not send "answer" to the client c1')
  })

  test('gets no warning if it turns them off', () => {
    const { verdict, warnings } = sweep(echo(false, { protocol }))
    expect([verdict, warnings]).toEqual(['ok', undefined])
  })
})

describe('a scenario that breaks a rule only after a restart', () => {
  const server = (): AnyMachine => ({
    start: (ctx) => (ctx.disk.read('asked') && ctx.send('c1', { type: 'answer', id: -1 }), {}),
    onMessage: (_state, ctx, from, { id }) => {
      ctx.disk.append('asked', Uint8Array.of(1))
      ctx.send(from, { type: 'answer', id })
    },
  })
  const faults: Fault[] = [{ id: 1, kind: 'kill', node: 'n1', atMs: 2_900, restartAfterMs: 10 }]
  const planOf = (scenario: Scenario): RunPlan => ({
    ...planRun(scenario, 2, scenario.defaults, { nemesis: [] }),
    faults,
  })
  const drops = (scenario: Scenario, plan = planOf(scenario)) =>
    executeRun(scenario, plan, { trace: true }).trace!.events.flatMap(({ kind, reason }) =>
      kind === 'drop' ? [reason] : [],
    )

  test('gets the rules by default, and the trace says why the message is lost', () => {
    expect(drops(echo(undefined, { server }))).toEqual(['n1 has no address for c1'])
    expect(sweep(echo(undefined, { server })).warnings).toBeUndefined()
  })

  test.each([
    [true, 'v7', ['n1 has no address for c1']],
    [false, 'v2', []],
  ])('with socketRules: %s has a token that keeps those rules', (socketRules, version, expected) => {
    const [recorded, changed] = [echo(socketRules, { server }), echo(!socketRules, { server })]
    const plan = planOf(recorded)
    const content = {
      scenario: 'echo',
      seed: 2,
      plan,
      code: '0000000',
      traceHash: '',
      checkpoints: thinCheckpoints([]),
    }
    const token = writeToken(recorded, content)
    expect(token.slice(0, 2)).toBe(version)
    expect(drops(changed, readToken(changed, token).plan)).toEqual(expected)
  })
})

describe.each<[string, object, (values: { got: object; sent: object }) => boolean]>([
  ['the order of fields', { zoe: 1, amy: 2 }, ({ got }) => Object.keys(got)[0] === 'zoe'],
  ['a Buffer', Buffer.from('hi'), ({ got }) => got.toString() === 'hi'],
  ['a shared reference', [1], ({ got, sent }) => got === sent],
])('a machine that relies on %s', (_name, sent, holds) => {
  const scenarioWith = (socketRules?: boolean) =>
    echo(socketRules, {
      defaults: { nodes: 2, clients: 0, operations: 0 },
      protocol: { put: { transport: 'stream' } },
      evidence: 0,
      server: ({ id }) => ({
        start: (ctx) => (id === 'n1' && ctx.send('n2', { type: 'put', sent }), { isRight: true }),
        onMessage: (state, _ctx, _from, message) => void (state.isRight = holds({ got: message.sent, sent })),
      }),
      properties: [
        always('right', (_view, _memory, { state }) =>
          (state as { isRight?: boolean })?.isRight === false ? 'wrong' : undefined,
        ),
      ],
    })

  test('fails in any twenty consecutive seeds under the rules', () => {
    expect([2, 1_007].map((first) => sweep(scenarioWith(true), first, 20).verdict)).toEqual(['violated', 'violated'])
  })

  test('keeps its verdict by default, with a warning', () => {
    const { verdict, warnings } = sweep(scenarioWith(), 1, 20)
    expect(verdict).toBe('ok')
    expect(warnings).toEqual([expect.stringContaining('socket rules are off')])
  })
})

test('a scenario can configure a node with fewer peers than all servers', () => {
  const scenario = echo(true, { peers: () => [] })
  expect(sweep(scenario).reason).toContain('c1 could not send "ask" to the server n1')
})

describe('an introduction at the address of another node', () => {
  const received: string[] = []
  const worldWith = (hasAddresses: boolean) => {
    const introduces: AnyMachine['start'] = (ctx) => {
      ctx.introduce('b', { host: 'c', port: 1 })
      ctx.send('b', { type: 'hi' })
    }
    const nodes = ['a', 'b', 'c'].map((id) => ({
      id,
      role: 'server',
      address: hasAddresses ? { host: id, port: 1 } : undefined,
      machine: () => ({ start: id === 'a' ? introduces : silent.start, onMessage: () => void received.push(id) }),
    }))
    received.length = 0
    const world = new World({ seed: 1, protocol: { hi: { transport: 'datagram' } }, nodes, socketRules: true })
    world.run(100)
    return world.delivery.refusals.found.map(({ rule }) => rule)
  }

  test('sends datagrams to that node', () => {
    expect([worldWith(true), received]).toEqual([['wrong address'], ['c']])
  })

  test('is reported as unchecked if the nodes declare no addresses', () => {
    expect([worldWith(false), received]).toEqual([['unchecked address'], ['b']])
  })
})

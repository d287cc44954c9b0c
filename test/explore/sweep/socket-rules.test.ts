import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import type { RunPlan } from '../../../explore/result.ts'
import { SweepMerge, sweepSeeds } from '../../../explore/sweep/sweep.ts'
import {
  always,
  type AnyMachine,
  defineScenario,
  executeRun,
  exploreAll,
  type Fault,
  planRun,
  type Scenario,
  type ScenarioDefinition,
  smallSystem,
  workloadClient,
} from '../../../index.ts'
import { World } from '../../../sim/world.ts'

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

  const closed = { ask: { transport: 'datagram' }, answer: { transport: 'datagram' } } as const
  const checkEveryOrder = (scenario: Scenario) => exploreAll(smallSystem(scenario, scenario.defaults), { depth: 4 })
  const checkWholeRuns = (scenario: Scenario) => exploreAll(smallSystem(scenario, scenario.defaults), { deviations: 0 })
  const firstRun = (scenario: Scenario) =>
    executeRun(scenario, planRun(scenario, 2, scenario.defaults, { nemesis: [] }))
  const CHECKS = {
    'a run': (scenario: Scenario) => firstRun(scenario).violations[0],
    'the check of every order': (scenario: Scenario) => checkEveryOrder(scenario).violation,
    'the check of whole runs': (scenario: Scenario) => checkWholeRuns(scenario).violation,
  }

  describe.each(Object.entries(CHECKS))('in %s', (_name, findViolation) => {
    test.each([
      [protocol, /could not send "answer" to the client c1.*Reply on the transport of the request/],
      [closed, /would drop "ask".*open: true/],
    ])('fails, and is told the fix', (broken, fix) => {
      const violation = findViolation(echo(undefined, { protocol: broken }))
      expect(violation).toMatchObject({ property: 'sockets carry every message', summary: expect.stringMatching(fix) })
    })

    test('passes once it is fixed, or if it turns the rules off', () => {
      expect(findViolation(echo(undefined))).toBeUndefined()
      expect(findViolation(echo(false, { protocol: closed }))).toBeUndefined()
    })

    test('passes if it introduces the sender', () => {
      const server = (): AnyMachine => ({
        start: (ctx) => (ctx.introduce('c1'), {}),
        onMessage: (_state, ctx, from, { id }) => ctx.send(from, { type: 'answer', id }),
      })
      const deployment = { namesAreAddresses: true }
      expect(findViolation(echo(undefined, { protocol: closed, server, deployment }))).toBeUndefined()
    })

    test('fails if it sends a type that it has not declared', () => {
      const violation = findViolation(echo(undefined, { protocol: { ask: protocol.ask } }))
      expect(violation?.summary).toContain('the protocol has no message "answer"')
    })
  })

  test('fails a sweep, which has no warning if the rules are off', () => {
    expect(sweep(echo(undefined, { protocol })).verdict).toBe('violated')
    const { verdict, warnings } = sweep(echo(false, { protocol }))
    expect([verdict, warnings]).toEqual(['ok', undefined])
  })

  test('fails if a schema strips a field, in a run that decodes its messages and in the check of every order', () => {
    const answer = { transport: 'datagram', schema: z.object({ type: z.literal('answer') }) } as const
    const scenario = echo(undefined, { protocol: { ask: protocol.ask, answer } })
    const decoded = executeRun(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] }))
    expect(decoded.violations[0]?.summary).toContain('without its field "id"')
    expect(checkEveryOrder(scenario).violation?.summary).toContain('without its field "id"')
  })
})

test.each([
  [1_000, []],
  [6_000, [expect.stringContaining('b would drop "hi"')]],
])('a message is lost if its receiver introduces the sender after %i ms, with the findings %j', (afterMs, findings) => {
  const received: string[] = []
  const a = (): AnyMachine => ({ ...silent, start: (ctx) => (ctx.introduce('b'), ctx.send('b', { type: 'hi' }), {}) })
  const b = (): AnyMachine => ({
    start: (ctx) => (ctx.setTimer('gossip', afterMs), {}),
    onTimer: (_state, ctx) => ctx.introduce('a'),
    onMessage: (_state, _ctx, from) => void received.push(from),
  })
  const nodes = Object.entries({ a, b }).map(([id, machine]) => ({ id, role: 'server', peers: [], machine }))
  const deployment = { namesAreAddresses: true }
  const world = new World({ seed: 1, protocol: { hi: { transport: 'datagram' } }, nodes, deployment })
  world.run(10_000)
  expect([received, world.findings.map(({ summary }) => summary)]).toEqual([[], findings])
})

test('a reply to a client that has exited is lost without failing', () => {
  const protocol = { ask: { transport: 'stream', open: true }, answer: { transport: 'stream' } } as const
  const server = (): AnyMachine => ({
    ...silent,
    onMessage: (_state, ctx) => ctx.setTimer('answer', 500),
    onTimer: (_state, ctx) => ctx.send('c1', { type: 'answer' }),
  })
  const client = (): AnyMachine => ({
    ...silent,
    start: (ctx) => (ctx.send('n1', { type: 'ask' }), ctx.setTimer('leave', 100), {}),
    onTimer: (_state, ctx) => ctx.exit('done'),
  })
  const nodes = [
    { id: 'n1', role: 'server', machine: server },
    { id: 'c1', role: 'client', machine: client },
  ]
  const world = new World({ seed: 1, protocol, nodes })
  world.run(1_000)
  expect([world.delivery.sockets.refusals.map(({ rule }) => rule), world.findings]).toEqual([['no connection'], []])
})

describe('a datagram that a node sends to itself', () => {
  const protocol = { tick: { transport: 'datagram' } } as const
  const machine = (): AnyMachine => ({
    start: (ctx) => (ctx.send('n1', { type: 'tick' }), { ticks: 0 }),
    onMessage: (state) => void state.ticks++,
  })
  const nodes = [{ id: 'n1', role: 'server', machine }]

  test.each([undefined, false])('arrives on a network that loses everything (socketRules: %s)', (socketRules) => {
    const world = new World({ seed: 1, protocol, nodes, network: { loss: 1 }, socketRules })
    world.run(100)
    expect(world.state('n1')).toEqual({ ticks: 1 })
  })

  test('is neither lost nor duplicated in the check of every order', () => {
    expect(exploreAll({ protocol, nodes, properties: [] }, { drops: 1, duplicates: 1 }).states).toBe(2)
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

  test('loses the message without failing, and the trace says why', () => {
    const scenario = echo(undefined, { server })
    expect(drops(scenario)).toEqual(['n1 has no address for c1'])
    expect(executeRun(scenario, planOf(scenario)).verdict).toBe('ok')
  })

  test('gets the message if it turns the rules off', () => {
    expect(drops(echo(false, { server }))).toEqual([])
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

  test('fails in any twenty consecutive seeds', () => {
    expect([2, 1_007].map((first) => sweep(scenarioWith(), first, 20).verdict)).toEqual(['violated', 'violated'])
  })

  test('passes if it turns the rules off', () => {
    expect(sweep(scenarioWith(false), 1, 20).verdict).toBe('ok')
  })
})

test('a scenario can configure a node with fewer peers than all servers', () => {
  const scenario = echo(undefined, { peers: () => [] })
  expect(sweep(scenario).failures[0]!.violation.summary).toContain('c1 could not send "ask" to the server n1')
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
    const world = new World({ seed: 1, protocol: { hi: { transport: 'datagram' } }, nodes })
    world.run(100)
    return [...world.delivery.sockets.refusals.map(({ rule }) => rule), ...world.node('a').doubts.keys()]
  }

  test('sends datagrams to that node', () => {
    expect([worldWith(true), received]).toEqual([['wrong address'], ['c']])
  })

  test('is a doubt if the nodes declare no addresses', () => {
    expect([worldWith(false), received]).toEqual([['a introduces b at c:1, which Petrel cannot check.'], ['b']])
  })
})

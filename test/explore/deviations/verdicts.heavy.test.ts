import { describe, expect, test } from 'vitest'
import { always, eventually, inHistory } from '../../../checks/property.ts'
import { chooseModels } from '../../../explore/deviations/default-models.ts'
import { createModel } from '../../../explore/deviations/model.ts'
import type { Bounds } from '../../../explore/exhaustive/bounds.ts'
import { exploreDeviations } from '../../../explore/exhaustive/by-deviations.ts'
import { exploreAll } from '../../../explore/exhaustive/explore-all.ts'
import type { ExhaustiveResult } from '../../../explore/exhaustive/result.ts'
import { smallSystem } from '../../../explore/exhaustive/small-scenario.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../../explore/run/token-content.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { FaultMenu, Scenario } from '../../../explore/scenario/scenario.ts'
import type { AnyMachine, ClientContext, PlainData } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import { commit } from './systems/commit.ts'
import { APPEND, GET, mirror } from './systems/mirror.ts'

type Context = ClientContext<{ type: string }, string>

function check(scenario: Scenario, bounds: Partial<Bounds>, bug?: string, inputs?: readonly PlainData[]) {
  return exploreAll(smallSystem(scenario, { ...scenario.defaults, ...(bug && { bug }) }, 1, inputs), bounds)
}

/** The violations of the counterexample, after a round trip through its token. */
function replay(scenario: Scenario, { plan }: ExhaustiveResult) {
  const { traceHash, checkpoints } = executeRun(scenario, plan!)
  const content = { scenario: scenario.name, seed: plan!.seed, plan: plan!, code: '', traceHash }
  const token = writeToken(scenario, { ...content, checkpoints: thinCheckpoints(checkpoints) })
  const replayed = executeRun(scenario, readToken(scenario, token).plan)
  expect([token.slice(0, 3), replayed.traceHash]).toEqual(['v8.', traceHash])
  return replayed.violations
}

function twoServers(
  protocol: Protocol,
  server: (id: string) => AnyMachine,
  faults: FaultMenu,
  properties: ReturnType<Scenario['properties']>,
) {
  const defaults = { nodes: 2, clients: 0 } as const
  const network = { loss: 0, duplication: 0 }
  return defineScenario({
    name: 'pair',
    about: 'Two servers',
    protocol,
    defaults,
    network,
    faults,
    properties,
    server: ({ id }) => server(id),
  })
}

describe('liveness', () => {
  test('a deadlock is a violation, and is called one', () => {
    const result = check(commit, { deviations: 2 }, 'forgets-to-ask')
    expect(result.violation).toMatchObject({
      summary: 'n2 is in doubt',
      because: expect.arrayContaining([expect.stringContaining('deadlocked')]),
    })
    expect(replay(commit, result)).toEqual([result.violation])
  })

  test('so are steps that repeat without progress', () => {
    const result = check(commit, { deviations: 2 }, 'never-presumes')
    expect(result).toMatchObject({ verdict: 'violated', deviations: 1 })
    expect(result.violation!.because.join()).not.toContain('deadlocked')
    expect(result.path.length).toBeLessThan(30)
    expect(replay(commit, result)).toEqual([result.violation])
  })

  test('the correct protocol passes two deviations, with its property judged', () => {
    expect(check(commit, { deviations: 2 })).toMatchObject({ verdict: 'ok', completeDeviations: 2, leftOut: [] })
  })

  test('a protocol that counts ticks has deviations after its first tick', () => {
    const ticking = (id: string): AnyMachine => ({
      start: (ctx: Context) => (ctx.setTimer('tick', 10), { ticks: 0, isTold: false }),
      onTimer: (state: { ticks: number }, ctx: Context) => {
        if (++state.ticks === 20 && id === 'n1') ctx.send('n2', { type: 'news' })
        ctx.setTimer('tick', 10)
      },
      onMessage: (state: { isTold: boolean }) => void (state.isTold = true),
    })
    const told = eventually('told', (view) =>
      (view.node('n2')!.state as { isTold: boolean }).isTold ? undefined : 'no',
    )
    const scenario = twoServers({ news: { transport: 'datagram' } }, ticking, { kinds: ['loss'] }, [told])
    expect(createModel({ scenario, settings: scenario.defaults, seed: 1, limits: {} }).settledUs).toBe(210_000)
    expect(check(scenario, { deviations: 0 }).verdict).toBe('ok')
    expect(check(scenario, { deviations: 1 }).verdict).toBe('violated')
  })

  test('a recovery that takes longer than the run is no violation', () => {
    const slow = (afterMs: number) =>
      twoServers(
        {},
        () => ({
          start: (ctx: Context) => (ctx.setTimer('ready', afterMs), { isReady: false }),
          onMessage: () => {},
          onTimer: (state: { isReady: boolean }) => void (state.isReady = true),
        }),
        { kinds: [] },
        [
          eventually('ready', (view) =>
            (view.node('n1')!.state as { isReady: boolean }).isReady ? undefined : 'not ready',
          ),
        ],
      )
    expect(check(slow(20_000), { deviations: 1 }).verdict).toBe('ok')
    expect(check(slow(40_000), { deviations: 1 }).verdict).toBe('violated')
  })
})

describe('the rules of the simulator', () => {
  /** n1 holds a lease for 100 ms from its start, and n2 takes it over 50 ms after that. */
  const lease = (faults: FaultMenu) =>
    twoServers(
      {},
      (id) => ({
        start: (ctx: Context) => (ctx.setTimer('switch', id === 'n1' ? 100 : 150), { holds: id === 'n1' }),
        onMessage: () => {},
        onTimer: (state: { holds: boolean }) => void (state.holds = !state.holds),
      }),
      faults,
      [
        always('one holder', ({ nodes }) =>
          nodes.every(({ state }) => (state as { holds?: boolean })?.holds) ? 'two' : undefined,
        ),
      ],
    )

  test.each([
    ['no pause', { kinds: ['delay', 'partition'] }, 'ok'],
    ['short pauses', { kinds: ['pause'], bounds: { outageMs: 20 } }, 'ok'],
    ['spared servers', { kinds: ['pause'], sparedRoles: ['server'] }, 'ok'],
    ['any pause', { kinds: ['pause'] }, 'violated'],
  ] as const)('clocks run, and the fault model decides about a lease: %s', (_name, faults, verdict) => {
    expect(check(lease(faults), { deviations: 1 }).verdict).toBe(verdict)
  })

  test.each([
    [true, 'ok'],
    [false, 'violated'],
  ])('a node that sends again when its stream is back recovers: %s', (sendsAgain, verdict) => {
    const greeter = (id: string): AnyMachine => ({
      start: (ctx: Context) => {
        if (id === 'n1') ctx.send('n2', { type: 'hello' })
        ctx.setTimer('idle', 20)
        return { isGreeted: false }
      },
      onTimer: () => {},
      onMessage: (state: { isGreeted: boolean }) => void (state.isGreeted = true),
      onPeer: (_state: unknown, ctx: Context, peer: string, status: string) => {
        if (sendsAgain && status === 'up' && id === 'n1') ctx.send(peer, { type: 'hello' })
      },
    })
    const greeted = eventually('greeted', (view) =>
      (view.node('n2')!.state as { isGreeted?: boolean })?.isGreeted ? undefined : 'no',
    )
    const scenario = twoServers({ hello: { transport: 'stream' } }, greeter, { kinds: ['kill'] }, [greeted])
    expect(check(scenario, { deviations: 1 }).verdict).toBe(verdict)
  })

  test.each([
    [true, 'ok'],
    [false, 'violated'],
  ])('a restart forgets an introduction, as on sockets. Introduced at each start: %s', (introducesAgain, verdict) => {
    const pinger = (id: string): AnyMachine => ({
      start: (ctx: Context) => {
        const isFirstStart = ctx.disk.read('started') === undefined
        ctx.disk.append('started', Uint8Array.of(1))
        if (id === 'n2' && (isFirstStart || introducesAgain)) ctx.introduce('n1')
        if (id === 'n1') ctx.setTimer('ping', 50)
        return { isPinged: false }
      },
      onTimer: (_state: unknown, ctx: Context) => (ctx.send('n2', { type: 'ping' }), ctx.setTimer('ping', 50)),
      onMessage: (state: { isPinged: boolean }) => void (state.isPinged = true),
    })
    const scenario = defineScenario({
      name: 'pings',
      about: 'n2 knows n1 only by an introduction',
      protocol: { ping: { transport: 'datagram' } },
      defaults: { nodes: 2, clients: 0 },
      deployment: { namesAreAddresses: true },
      peers: ({ id }) => (id === 'n1' ? ['n2'] : []),
      server: ({ id }) => pinger(id),
      faults: { kinds: ['kill'] },
      properties: [
        eventually('pinged', (view) =>
          (view.node('n2')!.state as { isPinged?: boolean })?.isPinged ? undefined : 'no',
        ),
      ],
    })
    expect(check(scenario, { deviations: 1 }).verdict).toBe(verdict)
  })

  test('a known failure does not fail the check', () => {
    const scenario = mirror({ known: ['cannot be ordered'] })
    expect(check(scenario, { deviations: 1 }, 'ack-before-sync', [APPEND, GET]).verdict).toBe('ok')
  })
})

describe('bounds', () => {
  const writeAndRead = (bounds: Partial<Bounds>) => check(mirror(), bounds, 'ack-before-sync', [APPEND, GET])

  test('a lost write needs one deviation, which is a power loss', () => {
    expect(writeAndRead({ deviations: 0 })).toMatchObject({ verdict: 'ok', completeDeviations: 0 })
    expect(writeAndRead({ deviations: 1, powerLosses: 0 }).verdict).toBe('ok')
    const result = writeAndRead({ deviations: 2 })
    expect(result).toMatchObject({
      deviations: 1,
      plan: { faults: [{ kind: 'power-loss', node: 'n1', keptWrites: 0 }] },
    })
    expect(result.path).toContainEqual({ kind: 'power loss', node: 'n1', kept: 0, notes: [] })
    expect(replay(mirror(), result)).toEqual([result.violation])
  })

  test('too many states make the verdict unknown, with the deviations that are complete', () => {
    const result = check(commit, { deviations: 2, maxStates: 5_000 })
    expect(result).toMatchObject({ verdict: 'unknown', completeDeviations: 1, cutBy: ['depth', 'maxStates'] })
  })

  test.each([{ depth: 3 }, { symmetry: true }, { deviations: -1 }, { deviations: 0.5 }])('%j is refused', (bounds) => {
    expect(() => check(commit, { deviations: 1, ...bounds })).toThrow(/^deviations /)
  })

  test('a model that is written by hand has only late messages, unless a bound adds a fault', () => {
    const { protocol, nodes, properties, operations } = smallSystem(commit, {
      ...commit.defaults,
      bug: 'never-presumes',
    })
    const system = { protocol, nodes: [...nodes], properties, operations }
    expect(exploreAll(system, { deviations: 1 }).verdict).toBe('ok')
    expect(exploreAll(system, { deviations: 1, kills: 1 }).verdict).toBe('violated')
  })
})

describe('workloads', () => {
  const checkDefault = (scenario: Scenario, bug?: string) => {
    const { main, further } = chooseModels(scenario, { bug, limits: {} })
    return exploreDeviations([...main, ...further].map((model) => ({ model, deviations: 0 })))
  }

  test('the default ones have a read that the model checks', () => {
    expect(checkDefault(mirror())).toMatchObject({ verdict: 'ok', leftOut: [] })
    expect(checkDefault(mirror(), 'local-reads').verdict).toBe('violated')
  })

  test('a given read goes to each server', () => {
    expect(check(mirror(), { deviations: 0 }, undefined, [APPEND, GET]).workloads).toHaveLength(3)
    expect(check(mirror(), { deviations: 0 }, 'local-reads', [APPEND, GET]).verdict).toBe('violated')
  })

  test.each([{ deviations: 1 }, { timeouts: 1 }])(
    'operations whose results the model ignores check nothing: %j',
    (bounds) => {
      expect(check(mirror(), bounds, 'local-reads', [APPEND, APPEND])).toMatchObject({
        verdict: 'unknown',
        reason: expect.stringContaining('no result of these operations can violate a property'),
        leftOut: ['linearizable'],
        unbreakable: ['linearizable'],
      })
    },
  )

  test.each([{ deviations: 0 }, { timeouts: 1 }])(
    'a check for one particular result passes as not judged: %j',
    (bounds) => {
      const property = inHistory('intact', (history) =>
        history.some(({ output }) => output === 'corrupt') ? { summary: 'corrupt' } : undefined,
      )
      const result = check(mirror({ properties: [property] }), bounds, undefined, [APPEND, GET])
      expect(result).toMatchObject({ verdict: 'ok', unbreakable: ['intact'] })
    },
  )

  test('a client that polls for its time gets its operations too', () => {
    const inner = mirror()
    const scenario: Scenario = {
      ...inner,
      topology: (input) =>
        inner.topology({ ...input, operations: input.operations.map((one) => ({ ...one, atMs: one.atMs + 0.001 })) }),
    }
    expect(check(scenario, { deviations: 1 }, undefined, [APPEND, GET])).toMatchObject({ verdict: 'ok', leftOut: [] })
    expect(check(scenario, { deviations: 1 }, 'ack-before-sync', [APPEND, GET]).verdict).toBe('violated')
  })
})

import { describe, expect, test } from 'vitest'
import { convergence, exactlyOnce, setFull, totalQueue } from '../../../checks/index.ts'
import type { ScenarioDefinition } from '../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { asking, smallStore, sweepOf } from '../support/small-store.ts'

function gossip(more: Partial<ScenarioDefinition>, { everyMs = 300, deaf = '', mute = '' } = {}) {
  return smallStore({
    server: ({ id: self, servers }) => ({
      start: (ctx) => (ctx.setTimer('gossip', everyMs), new Set()),
      onTimer: (set, ctx) => {
        for (const to of servers) ctx.send(to, { type: 'gossip', values: [...set] })
        ctx.setTimer('gossip', everyMs)
      },
      onMessage: (set, ctx, from, { type, id, input, values }) => {
        if (type === 'gossip' && self !== deaf) for (const value of values) set.add(value)
        if (type === 'gossip' || self === mute) return
        if (input.action === 'add') set.add(input.value)
        ctx.send(from, { type: 'answer', id, output: [...set].sort() })
      },
    }),
    operation: (random) => random.pick([{ action: 'add', value: random.integer(0, 1e9) }, { action: 'read' }]),
    properties: [convergence({ keepsAdded: true })],
    ...more,
  })
}

describe('convergence with a plain workload', () => {
  const onlyFirst = { client: asking({ servers: ['n1'] }) }

  test.each([
    ['quick gossip', gossip({})],
    ['gossip that takes much longer than the run', gossip({}, { everyMs: 20_000 })],
    ['partitions, some of them permanent', gossip({ faults: { kinds: ['partition', 'loss'] }, evidence: 0.1 })],
    ['a workload without reads', gossip({ operation: (random) => ({ action: 'add', value: random.integer(0, 1e9) }) })],
    ['clients that stop early', gossip({ client: asking({ untilMs: 600 }) })],
  ])('passes %s', (_, scenario) => {
    expect(sweepOf(scenario, 30)).toMatchObject({ verdict: 'ok' })
  })

  test('fails a replica that stays behind, although no client of the workload asks it', () => {
    const { failures } = sweepOf(gossip(onlyFirst, { deaf: 'n3' }), 3)
    expect(failures).toMatchObject([{ count: 3 }])
    expect(failures[0]!.violation.because.join()).toContain('n3')
  })

  test('is unknown if a server never answers, unless it is not one of the replicas', () => {
    expect(sweepOf(gossip(onlyFirst, { mute: 'n3' }), 1).reason).toContain('no read of "n3" succeeded')
    const properties = [convergence({ replicas: ['n1', 'n2'] })]
    expect(sweepOf(gossip({ ...onlyFirst, properties }, { mute: 'n3' }), 1).verdict).toBe('ok')
  })
})

test('setFull waits for a value that is still on its way, and fails one that never arrives', () => {
  expect(sweepOf(gossip({ properties: [setFull()] }), 10).verdict).toBe('ok')
  expect(sweepOf(gossip({ properties: [setFull()] }, { deaf: 'n3' }), 10).verdict).toBe('violated')
  expect(sweepOf(gossip({ properties: [setFull({ fresh: true })] }), 10).verdict).toBe('violated')
})

test('setFull does not excuse a missing value while a replica is silent', () => {
  const { verdict, reason } = sweepOf(gossip({ properties: [setFull()] }, { mute: 'n3', everyMs: 20_000 }), 3)
  expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('"n3" did not answer its final read')])
})

test('a missing value is unknown if the final reads exceed a limit of the run', () => {
  const scenario = gossip({ properties: [setFull()] }, { deaf: 'n3' })
  const limitedAfter = (limitMs: number): Scenario => ({
    ...scenario,
    topology: (...settings) => ({
      ...scenario.topology(...settings),
      limitExceeded: (nowMs) => (nowMs > limitMs ? 'too many messages' : undefined),
    }),
  })
  const { verdict, reason } = sweepOf(limitedAfter(scenario.defaults.durationMs + 1000), 3)
  expect([verdict, reason]).toEqual(['unknown', expect.stringContaining('too many messages')])
  expect(sweepOf(limitedAfter(Infinity), 3).verdict).toBe('violated')
})

test.each([
  ['enqueue', 'dequeue', totalQueue()],
  ['send', 'receive', exactlyOnce({ order: 'none' })],
])('values that were left after %s and %s are drained before any counts as lost', (put, take, property) => {
  const queue = (droppedId: number, loss = 0) =>
    smallStore({
      network: { loss, duplication: 0 },
      server: () => ({
        start: () => [],
        onMessage: (values, ctx, from, { id, input }) => {
          if (input.action === put && id !== droppedId) values.push(input.value)
          ctx.send(from, { type: 'answer', id, output: input.action === put ? null : (values.shift() ?? null) })
        },
      }),
      operation: (random, index) => (index === 3 ? { action: take } : { action: put, value: random.integer(0, 1e9) }),
      properties: [property],
    })
  expect(sweepOf(queue(-1), 3).verdict).toBe('ok')
  // A lost reply to a final read would take its value with it.
  expect(sweepOf(queue(-1, 0.05), 5).failures).toEqual([])
  expect(sweepOf(queue(0), 3).failures).toMatchObject([
    { count: 3, violation: { summary: expect.stringMatching(/^1 /) } },
  ])
})

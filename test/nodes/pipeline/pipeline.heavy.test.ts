import { describe, expect, test } from 'vitest'
import type { Pipeline, Stage } from '../../../nodes/pipeline/declaration/pipeline.ts'
import type { BrokerMessage } from '../../../nodes/broker/messages.ts'
import type { GatewayOptions } from '../../../nodes/pipeline/gateway/state.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'
import { gatewayOf, resultOf, sessionsKept, upload, WORKERS, workersOf, worldOf } from './support/world.ts'

const all = { shops, sales }

describe('a pipeline', () => {
  test('gives each concurrent client its own results', () => {
    const world = worldOf([
      [upload(1, all)],
      [upload(1, { shops, sales: [['b', '5']] }), upload(2, all, { atMs: 500 })],
    ])
    world.run(3_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1')).toEqual(answers)
    expect(resultOf(world, 'c2', 1)).toEqual({ best: [['Harbour', '5']], refused: [] })
    expect(resultOf(world, 'c2', 2)).toEqual(answers)
  })

  test('applies backpressure when too much is waiting for the broker, and loses no batches', () => {
    const many = Array.from({ length: 60 }, () => ['a', '1'])
    const options = { mostWaitingBytes: 100 }
    const world = worldOf([[upload(1, { shops, sales: many }, { rowsPerBatch: 2 })]], { options })
    world.run(20_000)
    expect(gatewayOf(world).tally.putOff).toBeGreaterThan(0)
    expect(resultOf(world, 'c1')).toHaveProperty('best', [['Old Town', '60']])
  })

  test('completes with empty input', () => {
    const world = worldOf([[upload(1, { shops: [], sales: [] })]])
    world.run(2_000)
    expect(resultOf(world, 'c1')).toEqual({ best: [], refused: [] })
  })

  test('counts each row exactly once, whichever node crashes and when', () => {
    let duplicates = 0
    for (const [place, node] of ['broker', 'gateway', 'w1', 'w2', 'c1'].entries()) {
      for (let atMs = 10 + 4 * place; atMs < 250; atMs += 20) {
        const kind = atMs % 40 < 20 ? 'kill' : 'power-loss'
        const world = worldOf([[upload(1, all)]], { seed: atMs })
        world.run(atMs)
        world.inject({ kind, node, restartAfterMs: 30 })
        world.run(5_000)
        expect(world.findings).toEqual([])
        expect(resultOf(world, 'c1'), `${kind} of ${node} at ${atMs}`).toEqual(answers)
        for (const { tally } of workersOf(world)) duplicates += tally.duplicates
      }
    }
    expect(duplicates).toBeGreaterThan(10)
  })

  test('gives the same results with journal compaction', () => {
    const many = Array.from({ length: 400 }, (_, place) => ['abc'[place % 3]!, String(place)])
    const run = (options: Partial<GatewayOptions>): PlainData => {
      const world = worldOf([[upload(1, { shops, sales: many }, { rowsPerBatch: 4 })]], { options })
      world.run(300)
      for (const node of [...WORKERS, 'gateway']) world.inject({ kind: 'power-loss', node, restartAfterMs: 20 })
      world.run(20_000)
      return resultOf(world, 'c1')
    }
    const result = run({ journalBytes: 300 })
    expect(result).toHaveProperty('best', [
      ['Old Town', '26733'],
      ['Airport', '26600'],
    ])
    expect(run({})).toEqual(result)
  })

  test('keeps only the id and outcome of a finished session', () => {
    const world = worldOf([[upload(1, all)]])
    world.run(3_000)
    expect(sessionsKept(world)).toBe(0)
    expect(gatewayOf(world).keeper.sessions.size).toBe(0)
    expect([...gatewayOf(world).keeper.ended.values()]).toEqual([{ reason: 'answered', isNews: false }])
  })
})

describe('a session ends with an error', () => {
  const withStage = (name: keyof typeof shopSums.stages, changed: object): Pipeline => ({
    ...shopSums,
    stages: { ...shopSums.stages, [name]: { ...shopSums.stages[name], ...changed } as Stage },
  })
  const fail = (): never => {
    throw new RangeError('too much')
  }

  test.each([
    ['a stateless stage', 'sold', { where: fail }],
    ['a stateful stage', 'sums', { merge: fail }],
  ] as const)('when a function of %s throws, while other sessions continue', (_what, name, changed) => {
    const world = worldOf([[upload(1, all)], [upload(1, { shops, sales: [] })]], { pipeline: withStage(name, changed) })
    world.run(8_000)
    expect(world.findings).toEqual([])
    expect(resultOf(world, 'c1')).toBe(`${name}: too much`)
    expect(resultOf(world, 'c2')).toEqual({ best: [], refused: [] })
  })

  test('when a poison batch kills every worker that receives it', () => {
    const world = worldOf([[upload(1, all)]], { options: { deliveryLimit: 3 } })
    world.rule<BrokerMessage>(({ message, to }) => {
      const isPoison = message.type === 'basic.deliver' && message.consumer === 'sold'
      if (isPoison) world.inject({ kind: 'kill', node: to, restartAfterMs: 20 })
      return isPoison ? 'drop' : 'pass'
    })
    world.run(10_000)
    expect(resultOf(world, 'c1')).toBe('a batch reached the delivery limit in shops.sold')
  })

  test('when rows do not match the columns of their table', () => {
    const world = worldOf([[upload(1, { shops, sales: [['a']] })]])
    world.run(3_000)
    expect(resultOf(world, 'c1')).toBe('batch 0 of sales is malformed')
  })

  test('when its client disappears, which frees its slot', () => {
    const world = worldOf([[upload(1, all)], [upload(1, all, { atMs: 1_000 })]], { options: { mostSessions: 1 } })
    world.run(60)
    world.inject({ kind: 'kill', node: 'c1', forGood: true })
    world.run(1_500)
    expect(gatewayOf(world).tally.refused).toBeGreaterThan(0)
    world.run(8_000)
    expect(gatewayOf(world).tally.aborted).toBe(1)
    expect(resultOf(world, 'c2')).toEqual(answers)
  })

  test('when it is idle for too long because its gateway is gone', () => {
    const many = Array.from({ length: 400 }, () => ['a', '1'])
    const world = worldOf([[upload(1, { shops, sales: many })]], { options: { idleMs: 2_000 } })
    world.run(300)
    world.inject({ kind: 'kill', node: 'c1', forGood: true })
    world.inject({ kind: 'kill', node: 'gateway', forGood: true })
    world.run(500)
    expect(sessionsKept(world)).toBeGreaterThan(0)
    world.run(6_000)
    expect(sessionsKept(world)).toBe(0)
  })
})

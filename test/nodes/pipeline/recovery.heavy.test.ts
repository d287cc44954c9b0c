import { describe, expect, test } from 'vitest'
import type { BrokerState } from '../../../nodes/broker/state/state.ts'
import type { Pipeline } from '../../../nodes/pipeline/declaration/pipeline.ts'
import { LOST, type PipelineMessage } from '../../../nodes/pipeline/gateway/messages.ts'
import { pipelineWorker } from '../../../nodes/pipeline/worker/worker.ts'
import type { World } from '../../../sim/world.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'
import { gatewayOf, resultOf, sessionsKept, upload, WORKERS, worldOf } from './support/world.ts'
import { findBrokerProblem } from '../../../nodes/deployments/pipeline-system.ts'

const options = { probeMs: 200 }
const slowUpload = (atMs = 0) => [[upload(1, { shops, sales }, { rowsPerBatch: 1, atMs })]]
const manySales = (count: number) => Array.from({ length: count }, (_, index) => ['abc'[index % 3]!, '1'])

function shardedBy(instances: number): Pipeline {
  const { stages } = shopSums
  return {
    ...shopSums,
    stages: { ...stages, sums: { ...stages.sums, instances }, named: { ...stages.named, instances } },
  }
}

function sentBy(world: World): readonly PipelineMessage[] {
  const messages: PipelineMessage[] = []
  world.rule<PipelineMessage>(({ message }) => {
    messages.push(message)
    return 'pass'
  })
  return messages
}

describe('a session restarts and gets the right answers', () => {
  test.each([
    [2, 1],
    [1, 2],
  ])('when %i shards become %i', (before, after) => {
    let instances = before
    const world = worldOf([[upload(1, { shops, sales: manySales(300) })]], { pipelineOf: () => shardedBy(instances) })
    world.run(200)
    expect(sessionsKept(world)).toBeGreaterThan(0)
    instances = after
    for (const node of ['gateway', ...WORKERS]) world.inject({ kind: 'kill', node, restartAfterMs: 20 })
    world.run(5_000)
    expect(resultOf(world, 'c1')).toHaveProperty('best', [
      ['Airport', '100'],
      ['Harbour', '100'],
    ])
  })

  test.each(['disk', 'queue'])('when the broker loses a %s', (loss) => {
    const world = worldOf(slowUpload(500), { options })
    world.run(400)
    world.inject({ kind: 'kill', node: 'w2', restartAfterMs: 1_000 })
    world.run(1_000)
    const { epoch } = gatewayOf(world).keeper
    if (loss === 'disk') world.inject({ kind: 'kill', node: 'broker', disk: 'empty', restartAfterMs: 20 })
    else world.state<BrokerState>('broker')!.queues.get('shops.sums.1')!.fresh.items.length = 0
    world.run(5_000)
    expect(resultOf(world, 'c1')).toEqual(answers)
    expect(gatewayOf(world).keeper.epoch).toBe(loss === 'disk' ? epoch + 1 : epoch)
    expect(sessionsKept(world)).toBe(0)
  })
})

describe('an edited function', () => {
  const edited: Pipeline = {
    ...shopSums,
    stages: {
      ...shopSums.stages,
      sold: { ...shopSums.stages.sold, where: (sale: { shop: string }) => sale.shop !== 'a' },
    },
  }

  test.each([
    ['restarts a session, so that all its rows meet the new code', edited, 1],
    ['is not assumed if the code is the same', { ...shopSums }, 0],
  ])('%s', (_, after, newEpochs) => {
    let pipeline: Pipeline = shopSums
    const world = worldOf([[upload(1, { shops, sales: manySales(300) })]], { pipelineOf: () => pipeline })
    world.run(200)
    const { epoch } = gatewayOf(world).keeper
    expect(sessionsKept(world)).toBeGreaterThan(0)
    pipeline = after
    for (const node of ['gateway', ...WORKERS]) world.inject({ kind: 'kill', node, restartAfterMs: 20 })
    world.run(5_000)
    expect(resultOf(world, 'c1')).toHaveProperty('best', [
      ['Airport', '100'],
      ['Harbour', '100'],
    ])
    expect(Math.sign(gatewayOf(world).keeper.epoch - epoch)).toBe(newEpochs)
  })

  test.each([
    ['stops a worker that only filters before it computes a batch', edited, "differ from the gateway's"],
    ['is not assumed in such a worker if its code is the same', shopSums, undefined],
  ])('%s', (_, pipeline, exitReason) => {
    const world = worldOf(slowUpload())
    const machine = () =>
      pipelineWorker(pipeline, { broker: 'broker', heartbeatMs: 200, instance: 0, stages: ['sold'] })
    world.spawn({ id: 'filter', role: 'worker', machine })
    world.run(5_000)
    expect(world.node('filter').exitReason).toEqual(exitReason && expect.stringContaining(exitReason))
    expect(resultOf(world, 'c1')).toEqual(answers)
  })
})

test('a worker exits if its shard count differs from that of the gateway', () => {
  const world = worldOf(slowUpload(), { pipelineOf: (node) => shardedBy(node === 'w1' ? 1 : 2) })
  world.run(2_000)
  expect(world.node('w1').exitReason).toContain("differ from the gateway's")
  expect(resultOf(world, 'c1')).toBeUndefined()
})

test('when a worker loses its disk mid-upload, the session ends with a retryable error and the retry succeeds', () => {
  const world = worldOf([[upload(1, { shops, sales: manySales(300) })]])
  const messages = sentBy(world)
  world.run(150)
  world.inject({ kind: 'kill', node: 'w2', disk: 'empty', restartAfterMs: 5 })
  world.run(4_000)
  const reasons = messages.flatMap((message) => (message.type === 'session.over' ? [message.reason] : []))
  expect(new Set(reasons)).toEqual(new Set([LOST, 'answered']))
})

test('the idle timeout does not end an upload that is still sending data', () => {
  const world = worldOf([[upload(1, { shops, sales: manySales(900) })]], { options: { probeMs: 100, idleMs: 400 } })
  world.run(8_000)
  expect([...gatewayOf(world).keeper.ended.values()].map(({ reason }) => reason)).toEqual(['answered'])
})

test.each([
  ['w2', 'worker-2 is not connected'],
  ['broker', 'the broker is unavailable'],
])('a client is told that %s is down, and keeps its session', (node, problem) => {
  const world = worldOf(slowUpload(500), { options })
  const messages = sentBy(world)
  const problems = () => [...messages].reverse().find((message) => message.type === 'session.status')?.problems
  world.run(400)
  world.inject({ kind: 'kill', node, restartAfterMs: 3_000 })
  world.run(3_000)
  expect(problems()).toEqual([expect.stringContaining(problem)])
  world.run(6_000)
  expect(resultOf(world, 'c1')).toEqual(answers)
  expect(gatewayOf(world).keeper.ended.size).toBe(1)
})

describe('only the offending session fails', () => {
  const distinct = Array.from({ length: 60 }, (_, index) => [`shop ${index}`, '1'])
  const failOn = (text: unknown): void => {
    if (JSON.stringify(text).includes('shop 1')) throw new Error('bad row')
  }
  const [shopsSource, salesSource] = shopSums.sources
  const read = (cells: readonly string[]) => {
    failOn(cells)
    return salesSource!.read(cells)
  }
  const lines: typeof shopSums.answers.best.lines = (rows) => {
    failOn(rows)
    return shopSums.answers.best.lines(rows)
  }

  test.each([
    ['exceeds its memory', { options: { maxStageBytes: 8_000 } }, 'named: the session exceeds its memory limit'],
    [
      'throws in a source',
      { pipeline: { ...shopSums, sources: [shopsSource!, { ...salesSource!, read }] } },
      'bad row',
    ],
    [
      'throws in an answer',
      { pipeline: { ...shopSums, answers: { ...shopSums.answers, best: { from: 'best', lines } } } },
      'bad row',
    ],
  ])('when it %s', (_, setup, reason) => {
    const world = worldOf([[upload(1, { shops, sales: distinct })], ...slowUpload()], setup)
    world.run(5_000)
    expect(world.findings).toEqual([])
    expect([resultOf(world, 'c1'), resultOf(world, 'c2')]).toEqual([expect.stringContaining(reason), answers])
  })
})

test('a full broker disk shows in the status and the health check until it clears', () => {
  const world = worldOf(slowUpload(500))
  const messages = sentBy(world)
  world.run(400)
  world.inject({ kind: 'disk-full', node: 'broker', forMs: 1_500 })
  world.run(1_500)
  expect([...messages].reverse().find((message) => message.type === 'session.status')?.problems).toEqual([
    expect.stringContaining('blocking publishers'),
  ])
  expect(findBrokerProblem(gatewayOf(world))).toContain('blocking publishers')
  world.run(5_000)
  expect([findBrokerProblem(gatewayOf(world)), resultOf(world, 'c1')]).toEqual([undefined, answers])
})

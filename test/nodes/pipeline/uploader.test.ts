import { describe, expect, test } from 'vitest'
import { messageBroker } from '../../../nodes/broker/broker.ts'
import { pipelineUploader, type UploaderState } from '../../../nodes/pipeline/client/uploader.ts'
import { batchesOf } from '../../../nodes/pipeline/client/uploads.ts'
import { pipelineGateway } from '../../../nodes/pipeline/gateway/gateway.ts'
import type { AnswerLines, PipelineMessage } from '../../../nodes/pipeline/gateway/messages.ts'
import { pipelineProtocol } from '../../../nodes/pipeline/gateway/protocol.ts'
import type { GatewayState } from '../../../nodes/pipeline/gateway/state.ts'
import { pipelineWorker } from '../../../nodes/pipeline/worker/worker.ts'
import type { Machine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'
import { answers, sales, shops, shopSums } from './support/shop-sums.ts'

const session = '00000000-0000-4000-8000-000000000001'

type Rows = readonly (readonly string[])[]

interface FilesState {
  taken: number
  parts: number
  lines: AnswerLines
  isWhole: boolean
}

interface Setup {
  readonly rowsNow?: () => Rows
  /** The source aborts the session after this many batches have been accepted. */
  readonly leaveAfter?: number
}

/** Stands in for the file reader and writer: it supplies all batches and collects the results on each client start. */
function files({ rowsNow = () => sales, leaveAfter }: Setup): Machine<FilesState, PipelineMessage> {
  const begin = (): FilesState => ({ taken: 0, parts: 0, lines: {}, isWhole: false })
  return {
    start: begin,
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'session.taken' && ++state.taken === leaveAfter)
        ctx.send(from, { type: 'session.leave', session, hasAnswers: false })
      if (message.type === 'session.opened') {
        Object.assign(state, begin())
        const tables = [
          { source: 'shops', rows: shops },
          { source: 'sales', rows: rowsNow() },
        ]
        for (const batch of batchesOf(tables, 2)) ctx.send(from, { type: 'session.batch', session, ...batch })
      }
      if (message.type !== 'session.answers') return
      const { part, isLast, json } = message
      state.parts++
      for (const [name, lines] of Object.entries(JSON.parse(json) as AnswerLines))
        state.lines = { ...state.lines, [name]: [...(state.lines[name] ?? []), ...lines] }
      state.isWhole = isLast
      ctx.send(
        from,
        isLast
          ? { type: 'session.leave', session, hasAnswers: true }
          : { type: 'session.open', session, part: part + 1, isBegun: true },
      )
    },
  }
}

interface Shop {
  readonly world: World
  /** The client's latest state, kept here because the world discards it on exit. */
  readonly client: () => UploaderState
  readonly files: () => FilesState
}

function shopOf(seed: number, setup: Setup = {}): Shop {
  let latest: UploaderState | undefined
  const options = { broker: 'broker', rowsPerBatch: 2, heartbeatMs: 200, backoffMs: [10, 100] } as const
  const uploader = pipelineUploader({ gateway: 'gateway', source: 'files', session, askEveryMs: 300 })
  const client = { ...uploader, start: (ctx: Parameters<typeof uploader.start>[0]) => (latest = uploader.start(ctx)) }
  const world = new World({
    seed,
    protocol: pipelineProtocol,
    nodes: [
      { id: 'broker', role: 'broker', machine: () => messageBroker() },
      { id: 'gateway', role: 'gateway', machine: () => pipelineGateway(shopSums, { ...options, partLength: 10 }) },
      { id: 'w1', role: 'worker', machine: () => pipelineWorker(shopSums, { ...options, instance: 0 }) },
      { id: 'w2', role: 'worker', machine: () => pipelineWorker(shopSums, { ...options, instance: 1 }) },
      { id: 'files', role: 'files', machine: () => files(setup) },
      { id: 'client', role: 'client', machine: () => client },
    ],
  })
  return { world, client: () => latest!, files: () => world.state<FilesState>('files')! }
}

describe('the streaming upload client', () => {
  test('receives results in parts and acknowledges each batch to its source', () => {
    const shop = shopOf(1)
    shop.world.run(3_000)
    expect(shop.files()).toEqual({ taken: 10, parts: 3, lines: answers, isWhole: true })
    expect(shop.client().ending).toEqual({ kind: 'over', reason: 'answered' })
  })

  test('resumes its session after a client or gateway crash at any time', () => {
    for (const node of ['client', 'gateway'])
      for (let atMs = 5; atMs < 200; atMs += 15) {
        const { world, files: source } = shopOf(atMs)
        world.run(atMs)
        world.inject({ kind: atMs % 2 === 0 ? 'kill' : 'power-loss', node, restartAfterMs: 30 })
        world.run(5_000)
        expect(world.findings).toEqual([])
        expect(source(), `${node} at ${atMs}`).toMatchObject({ lines: answers, isWhole: true })
      }
  })

  test('abandons a session when its input has changed across a restart', () => {
    const changed = sales.map(([shop, amount], place) => [shop!, place === 0 ? `${amount}0` : amount!])
    let rows = sales
    for (let atMs = 5; atMs < 90; atMs += 5) {
      rows = sales
      const { world, client, files: source } = shopOf(atMs, { rowsNow: () => rows })
      world.run(atMs)
      world.inject({ kind: atMs % 2 === 0 ? 'kill' : 'power-loss', node: 'client', restartAfterMs: 30 })
      rows = changed
      world.run(5_000)
      expect(world.findings).toEqual([])
      const { other, ending } = client()
      const sent = other !== null
      // Either nothing had been sent before the crash, or the client detects the change.
      expect(ending, `at ${atMs}`).toEqual({ kind: 'over', reason: sent ? 'its client has left' : 'answered' })
      expect(source().isWhole).toBe(!sent)
      if (!sent) expect(source().lines).toEqual(expect.not.objectContaining({ best: answers['best'] }))
    }
  })

  test('frees its session slot as soon as it leaves', () => {
    const { world, client } = shopOf(1, { leaveAfter: 3 })
    world.run(1_000)
    expect(client().ending).toEqual({ kind: 'over', reason: 'its client has left' })
    expect(world.state<GatewayState>('gateway')!.keeper.sessions.size).toBe(0)
  })
})

import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { passiveService } from '../../../runtime/host/services.ts'
import { HttpEdge } from '../../../runtime/http/http-edge.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { AnyMachine, Context, Tagged } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { World } from '../../../sim/world.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { hosted, until } from './support/hosted.ts'

type Message =
  | { readonly type: 'put'; readonly id: number; readonly key: string }
  | { readonly type: 'submit'; readonly body: Record<string, number> }
  | { readonly type: 'done'; readonly id: number }

const messages = protocol<Message>({
  put: { transport: 'stream', schema: z.object({ type: z.literal('put'), id: z.number(), key: z.string().max(3) }) },
  submit: { transport: 'stream' },
  done: { transport: 'stream' },
})

/** Keeps every message as JSON, and answers a `put` from a service after a short time. */
function recorder(own: readonly Message[] = []): AnyMachine {
  return {
    start: (ctx: Context<Message, never>) => {
      for (const message of own) ctx.send(ctx.self, message)
      return []
    },
    onMessage: (state: string[], ctx: Context<Message, Message>, from: string, message: Message) => {
      state.push(JSON.stringify(message.type === 'submit' ? message.body : message.type === 'put' && message.key))
      if (message.type === 'put' && from === 'http') ctx.setTimer({ type: 'done', id: message.id }, 300)
    },
    onTimer: (_state: string[], ctx: Context<Message, Message>, timer: Message) => ctx.send('http', timer),
  }
}

const SENT: readonly Message[] = [
  { type: 'put', id: 1, key: 'too long' },
  { type: 'put', id: 2, key: 'ok' },
  { type: 'submit', body: { to: 1, amount: 5 } },
]
const RECEIVED = ['"ok"', '{"amount":5,"to":1}']

describe.each([false, true])('with a recording: %s', (records) => {
  const options = () => ({
    protocol: messages,
    log: silentLog,
    ...(records && { tap: recordTo(join(temporaryFolder(), 'recording'), { system: 'test', configuration: {} }) }),
  })

  test("a service's messages meet the schema, and arrive as copies with sorted fields", async () => {
    const node = await hosted('n1', {}, { ...options(), machine: recorder, services: { edge: passiveService } })
    for (const message of [{ type: 'undeclared' }, ...SENT]) node.deliver('edge', message)
    expect(node.state()).toEqual(RECEIVED)
    expect(node.figures.drops.get('not a valid message')).toBe(2)
  })

  test("so do a node's messages to itself", async () => {
    const node = await hosted('n1', {}, { ...options(), machine: () => recorder(SENT) })
    await expect.poll(() => node.state()).toEqual(RECEIVED)
  })
})

test("a simulation that decodes messages treats a node's messages to itself in the same way", () => {
  const nodes = [{ id: 'n1', role: 'server', machine: () => recorder(SENT) }]
  const network = { latencyMs: [1, 1], loss: 0, duplication: 0 } as const
  const world = new World({ seed: 1, protocol: messages, network, nodes, wire: true })
  world.run(100)
  expect(world.state('n1')).toEqual(RECEIVED)
})

describe('an HTTP request', () => {
  async function served() {
    const http = new HttpEdge({
      listen: { host: '127.0.0.1', port: 0 },
      routes: [
        {
          method: 'PUT',
          path: '/:key',
          ask: ({ id, parameters }) => ({ type: 'put', id, key: parameters['key'] }) as Tagged,
        },
      ],
      answer: (message) => ({ id: (message as Tagged & { id: number }).id, answer: { status: 200 } }),
    })
    const node = await hosted('n1', {}, { machine: recorder, protocol: messages, log: silentLog, services: { http } })
    const put = async (key: string) =>
      (await fetch(`http://127.0.0.1:${http.address!.port}/${key}`, { method: 'PUT' })).status
    return { node, put, received: () => node.state() as readonly string[] }
  }

  test('gets 400 if the protocol refuses its message', async () => {
    const { put, received } = await served()
    expect([await put('toolong'), await put('ok')]).toEqual([400, 200])
    expect(received()).toEqual(['"ok"'])
  })

  test('that the machine has is finished at a graceful stop, and a later one gets 503 without effect', async () => {
    const { node, put, received } = await served()
    const first = put('one')
    await until(() => received().length > 0)
    const stopped = node.stop()
    expect([await put('two'), await first]).toEqual([503, 200])
    await stopped
    expect(received()).toEqual(['"one"'])
  })

  test('that the machine has gets 504 if the node is killed', async () => {
    const { node, put, received } = await served()
    const first = put('one')
    await until(() => received().length > 0)
    await node.kill()
    expect(await first).toBe(504)
  })
})

import { randomUUID } from 'node:crypto'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { messageBroker } from '../../../nodes/broker/broker.ts'
import {
  brokerClient,
  type BrokerClientState,
  type BrokerClientTimer,
  type BrokerEvent,
} from '../../../nodes/broker/client/client.ts'
import type { BrokerMessage } from '../../../nodes/broker/messages.ts'
import { brokerProtocol } from '../../../nodes/broker/protocol.ts'
import { rabbitMq } from '../../../runtime/broker/rabbitmq.ts'
import { hostMachine, type HostedMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { reservePorts } from '../../support/ports.ts'
import type { Context, Machine } from '../../../sim/machine/machine.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { hasRabbitMq, RABBITMQ_URL } from './rabbitmq.ts'

const COUNT = 600
const EVERY_MS = 1

interface RelayState {
  readonly broker: BrokerClientState
  published: number
  readonly received: Set<string>
  connections: number
}

type Timer = BrokerClientTimer | 'publish'

/** Publishes numbered messages, a few at a time, and consumes them. */
function relay(queue: string): Machine<RelayState, BrokerMessage, Timer> {
  const client = brokerClient({
    broker: 'broker',
    topology: { queues: [{ queue }] },
    consumers: [{ consumer: 'in', queue, prefetch: 20 }],
    heartbeatMs: 1_000,
    backoffMs: [10, 100],
  })
  const hear = (state: RelayState, ctx: Context<BrokerMessage, Timer>, event: BrokerEvent | undefined): void => {
    if (event?.event === 'connected') state.connections++
    if (event?.event !== 'delivered') return
    for (const { messageId } of event.deliveries) state.received.add(messageId)
    client.ack(state.broker, ctx, event.deliveries)
  }
  return {
    start: (ctx) => {
      ctx.setTimer('publish', EVERY_MS)
      return { broker: client.start(ctx), published: 0, received: new Set(), connections: 0 }
    },
    onMessage: (state, ctx, from, message) => {
      if (client.isMessage(message)) hear(state, ctx, client.onMessage(state.broker, ctx, from, message))
    },
    onTimer: (state, ctx, timer) => {
      if (timer !== 'publish') {
        hear(state, ctx, client.onTimer(state.broker, ctx, timer))
        return
      }
      const messages = Array.from({ length: 5 }, () => ({
        exchange: '',
        routingKey: queue,
        messageId: String(state.published++),
        body: new Uint8Array(1_000),
      }))
      client.publish(state.broker, ctx, messages)
      if (state.published < COUNT) ctx.setTimer('publish', EVERY_MS)
    },
    onPeer: (state, ctx, peer, status) => hear(state, ctx, client.onPeer(state.broker, ctx, peer, status)),
  }
}

/** Runs a relay, interrupts its broker three times and expects every message to arrive. */
async function expectAllThrough(
  queue: string,
  reach: Pick<HostOptions, 'peers' | 'services'>,
  interrupt: () => Promise<void>,
): Promise<void> {
  const node = await hostMachine({
    self: 'relay',
    machine: () => relay(queue),
    protocol: brokerProtocol,
    dataDirectory: join(temporaryFolder(), 'relay'),
    ...reach,
  })
  onTestFinished(async () => void (await node.kill()))
  const state = node.state() as RelayState
  for (const round of [1, 2, 3]) {
    await expect.poll(() => state.received.size, { timeout: 20_000, interval: 1 }).toBeGreaterThanOrEqual(round * 100)
    await interrupt()
    await expect.poll(() => state.connections, { timeout: 20_000 }).toBeGreaterThan(round)
  }
  await expect.poll(() => state.received.size, { timeout: 20_000 }).toBe(COUNT)
  await expect.poll(() => state.broker.outbox.ids.size, { timeout: 20_000 }).toBe(0)
}

describe('a reconnecting broker client', () => {
  test('loses no messages when the broker is killed', async () => {
    const [port] = await reservePorts(1)
    const peers = { broker: { host: '127.0.0.1', port: port! } }
    const dataDirectory = join(temporaryFolder(), 'broker')
    const start = (): Promise<HostedMachine> =>
      hostMachine({ self: 'broker', machine: () => messageBroker(), protocol: brokerProtocol, peers, dataDirectory })
    let broker = await start()
    onTestFinished(async () => void (await broker.kill()))
    await expectAllThrough('relayed', { peers }, async () => {
      await broker.kill()
      broker = await start()
    })
  })

  test.runIf(hasRabbitMq)('loses no messages when RabbitMQ connections break', async () => {
    const queue = `petrel.test.${randomUUID().slice(0, 8)}.relayed`
    onTestFinished(() => deleteQueue(queue))
    const proxy = await proxyTo(new URL(RABBITMQ_URL))
    const broker = await rabbitMq(proxy.url)
    await expectAllThrough(queue, { services: { broker } }, async () => proxy.cut())
  })
})

async function deleteQueue(queue: string): Promise<void> {
  const { Connection } = await import('rabbitmq-client')
  const connection = new Connection(RABBITMQ_URL)
  await connection.queueDelete(queue)
  await connection.close()
}

/** A TCP proxy for RabbitMQ whose `cut` breaks all connections. */
async function proxyTo(target: URL): Promise<{ readonly url: string; cut(): void }> {
  const sockets = new Set<Socket>()
  const server = createServer((near) => {
    const far = connect(Number(target.port || 5672), target.hostname)
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one)
      one.on('error', () => undefined)
      one.on('close', () => other.destroy())
      one.pipe(other)
    }
  })
  const cut = (): void => {
    for (const socket of sockets) socket.destroy()
    sockets.clear()
  }
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    cut()
  })
  const url = new URL(target)
  url.host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url: url.href, cut }
}

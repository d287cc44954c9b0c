import { join } from 'node:path'
import { Connection } from 'rabbitmq-client'
import { describe, expect, onTestFinished, test } from 'vitest'
import { brokerClient } from '../../../../nodes/broker/client/client.ts'
import { brokerProtocol } from '../../../../nodes/broker/protocol.ts'
import { BorrowedBroker } from '../../../../runner/chaos/rabbitmq/borrowed-broker.ts'
import { BrokerPeer } from '../../../../runner/chaos/servers/broker-peer.ts'
import { InjectedLinkFaults } from '../../../../runner/chaos/servers/injected-link-faults.ts'
import { hostMachine } from '../../../../runtime/host/host-machine.ts'
import type { AnyMachine } from '../../../../sim/machine/machine.ts'
import { independentStream } from '../../../../sim/random/random.ts'
import { hasRabbitMq, RABBITMQ_URL } from '../../../conformance/broker/rabbitmq.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

const NETWORK = { latencyMs: [0, 1], loss: 0, duplication: 0 } as const

function borrow(restart?: readonly string[]) {
  const troubles: string[] = []
  const choice = { url: RABBITMQ_URL, restart, restartedMs: -Infinity }
  const broker = new BorrowedBroker('broker', choice, temporaryFolder(), (clause) => troubles.push(clause))
  return { broker, troubles }
}

/** Publishes to a queue of its own, and consumes from it. */
function echo(received: string[]): AnyMachine {
  const client = brokerClient({
    broker: 'broker',
    topology: { queues: [{ queue: 'echo' }] },
    consumers: [{ consumer: 'echo', queue: 'echo', prefetch: 1 }],
    backoffMs: [10, 50],
  })
  return {
    start: (ctx) => {
      const state = client.start(ctx)
      client.publish(state, ctx, [{ exchange: '', routingKey: 'echo', messageId: 'hello', body: Uint8Array.of(1) }])
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const event = client.onMessage(state, ctx, from, message)
      if (event?.event === 'delivered') received.push(...event.deliveries.map(({ routingKey }) => routingKey))
    },
    onTimer: (state, ctx, timer) => void client.onTimer(state, ctx, timer as never),
  }
}

describe.runIf(hasRabbitMq)('a user-provided RabbitMQ', () => {
  test('serves nodes through faulty links, and the queues of the run are deleted afterwards', async () => {
    const { broker } = borrow()
    const luck = independentStream(1, 'luck')
    const links = new InjectedLinkFaults('w1', NETWORK, luck)
    const peer = new BrokerPeer(broker.node, { self: 'w1', links, network: NETWORK, luck }, broker.declared)
    const received: string[] = []
    const node = await hostMachine({
      self: 'w1',
      machine: () => echo(received),
      protocol: brokerProtocol,
      dataDirectory: join(temporaryFolder(), 'w1'),
      services: peer.services,
    })
    await expect.poll(() => received, { timeout: 20_000 }).toEqual(['echo'])
    // The message was not acknowledged, so it is redelivered on the next connection.
    peer.reset(['broker'])
    await expect.poll(() => received, { timeout: 20_000 }).toEqual(['echo', 'echo'])
    await node.stop()
    await broker.close()
    const own = new Connection({ url: RABBITMQ_URL })
    onTestFinished(() => own.close())
    own.on('error', () => undefined)
    await expect(own.queueDeclare({ queue: `${broker.node.prefix}echo`, passive: true })).rejects.toThrow('no queue')
  }, 60_000)

  test("is restarted by the user's command, but not twice in quick succession", async () => {
    const { broker, troubles } = borrow([process.execPath, '-e', ''])
    expect([broker.restart(), broker.restart(), broker.isAway]).toEqual([true, false, true])
    await broker.close()
    expect([broker.isAway, broker.restart(), troubles]).toEqual([false, false, []])
  }, 60_000)
})

test('a failed restart command is reported with its exit code and last output', async () => {
  const { broker, troubles } = borrow([process.execPath, '-e', 'console.error("no such container"); process.exit(3)'])
  expect(broker.restart()).toBe(true)
  await broker.close()
  expect(troubles).toEqual([expect.stringMatching(/ended with exit code 3\. no such container$/)])
})

test('the broker is never restarted without a restart command', () => {
  expect(borrow().broker.restart()).toBe(false)
})

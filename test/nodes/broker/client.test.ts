import { describe, expect, test } from 'vitest'
import { brokerClient, type BrokerClientState, type BrokerClientTimer } from '../../../nodes/broker/client/client.ts'
import type { BrokerEvent } from '../../../nodes/broker/client/events.ts'
import { MAX_BODY_BYTES } from '../../../nodes/broker/limits.ts'
import type { BrokerMessage, BrokerRequest } from '../../../nodes/broker/messages.ts'
import { brokerProtocol } from '../../../nodes/broker/protocol.ts'
import type { Context, Machine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

interface WorkerState {
  readonly broker: BrokerClientState
  readonly events: BrokerEvent[]
}

const client = brokerClient({
  broker: 'broker',
  topology: { queues: [{ queue: 'out' }, { queue: 'in' }] },
  consumers: [{ consumer: 'in', queue: 'in', prefetch: 2 }],
  heartbeatMs: 200,
  backoffMs: [20, 80],
})

/** Publishes three messages on start and records its client events. */
function worker(): Machine<WorkerState, BrokerMessage, BrokerClientTimer> {
  const hear = ({ events }: WorkerState, event: BrokerEvent | undefined): void => {
    if (event !== undefined) events.push(event)
  }
  return {
    start: (ctx) => {
      const state = { broker: client.start(ctx), events: [] }
      client.publish(state.broker, ctx, ['a', 'b', 'c'].map(messageOf))
      return state
    },
    onMessage: (state, ctx, from, message) => {
      if (client.isMessage(message)) hear(state, client.onMessage(state.broker, ctx, from, message))
    },
    onTimer: (state, ctx, timer) => hear(state, client.onTimer(state.broker, ctx, timer)),
    onPeer: (state, ctx, peer, status) => hear(state, client.onPeer(state.broker, ctx, peer, status)),
  }
}

const messageOf = (messageId: string) => ({ exchange: '', routingKey: 'out', messageId, body: Uint8Array.of(1) })

type Answer = (ctx: Context<BrokerMessage>, message: BrokerRequest, heard: readonly BrokerMessage[]) => void

/** A fake broker that records messages, accepts all setup requests and passes the rest to `answer`. */
function scripted(answer: Answer): () => Machine<{ readonly heard: BrokerMessage[] }, BrokerMessage> {
  return () => ({
    start: () => ({ heard: [] }),
    onMessage: ({ heard }, ctx, from, said) => {
      const message = said as BrokerRequest
      heard.push(message)
      const { connection } = message
      if (message.type === 'connection.open') ctx.send(from, { type: 'connection.opened', connection })
      else if ('id' in message) ctx.send(from, { type: 'request.done', connection, id: message.id })
      else answer(ctx, message, heard)
    },
  })
}

function worldOf(answer: Answer): World {
  return new World({
    seed: 1,
    protocol: brokerProtocol,
    network: { latencyMs: [2, 2], loss: 0, duplication: 0 },
    nodes: [
      { id: 'broker', role: 'broker', machine: scripted(answer) },
      { id: 'w1', role: 'worker', machine: worker },
    ],
  })
}

const eventsOf = (world: World) => world.state<WorkerState>('w1')!.events
const publishedIn = (heard: readonly BrokerMessage[]) =>
  heard.flatMap((message) => (message.type === 'basic.publish' ? [message.messages.map((one) => one.messageId)] : []))
const heardBy = (world: World) => world.state<{ heard: BrokerMessage[] }>('broker')!.heard

describe('the broker client', () => {
  test('declares and subscribes before publishing, and reports each confirm', () => {
    const world = worldOf((ctx, message) => {
      if (message.type !== 'basic.publish') return
      ctx.send('w1', { type: 'basic.confirm', connection: message.connection, acked: [3, 1], nacked: [] })
    })
    world.run(100)
    expect(heardBy(world).map(({ type }) => type)).toEqual([
      'connection.open',
      'topology.declare',
      'basic.consume',
      'basic.publish',
    ])
    expect(eventsOf(world)).toEqual([{ event: 'connected' }, { event: 'confirmed', messageIds: ['c', 'a'] }])
    expect(client.unconfirmed(world.state<WorkerState>('w1')!.broker)).toEqual({ messages: 1, bytes: 1 })
  })

  test('republishes unconfirmed messages in order after reconnecting', () => {
    const world = worldOf((ctx, message) => {
      if (message.type !== 'basic.publish' || message.messages.length < 3) return
      const { connection } = message
      ctx.send('w1', { type: 'basic.confirm', connection, acked: [2], nacked: [] })
      ctx.send('w1', { type: 'connection.closed', connection, reason: 'it goes down' })
    })
    world.run(100)
    expect(publishedIn(heardBy(world))).toEqual([
      ['a', 'b', 'c'],
      ['a', 'c'],
    ])
    expect(eventsOf(world).map(({ event }) => event)).toEqual(['connected', 'confirmed', 'disconnected', 'connected'])
  })

  test('republishes nacked messages', () => {
    const world = worldOf((ctx, message, heard) => {
      if (message.type !== 'basic.publish') return
      const isFirst = publishedIn(heard).length === 1
      const acked = isFirst ? [1, 3] : [4]
      ctx.send('w1', { type: 'basic.confirm', connection: message.connection, acked, nacked: isFirst ? [2] : [] })
    })
    world.run(100)
    expect(publishedIn(heardBy(world))).toEqual([['a', 'b', 'c'], ['b']])
    expect(client.unconfirmed(world.state<WorkerState>('w1')!.broker).messages).toBe(0)
  })

  test('disconnects from a silent broker and reconnects with backoff', () => {
    const world = worldOf(() => undefined)
    world.run(3_000)
    // This broker accepts connections but ignores heartbeats.
    const opened = heardBy(world).filter(({ type }) => type === 'connection.open').length
    expect(opened).toBeGreaterThan(3)
    expect(opened).toBeLessThan(3_000 / 400)
    expect(eventsOf(world)).toContainEqual({ event: 'disconnected', reason: 'heartbeat timeout' })
  })

  test('publishes nothing while the connection is blocked', () => {
    const world = worldOf((ctx, message, heard) => {
      const { connection } = message
      if (message.type === 'basic.publish' && publishedIn(heard).length === 1) {
        ctx.send('w1', { type: 'connection.blocked', connection, reason: 'low on memory' })
        ctx.send('w1', { type: 'basic.confirm', connection, acked: [1, 2], nacked: [3] })
      } else if (message.type === 'connection.heartbeat' && publishedIn(heard).length === 1)
        ctx.send('w1', { type: 'connection.unblocked', connection })
    })
    world.run(100)
    expect(publishedIn(heardBy(world))).toEqual([['a', 'b', 'c']])
    world.run(200)
    expect(publishedIn(heardBy(world))).toEqual([['a', 'b', 'c'], ['c']])
  })

  test('does not acknowledge deliveries from an earlier connection', () => {
    const sent: BrokerMessage[] = []
    const ctx = { send: (_to: string, message: BrokerMessage) => sent.push(message) } as unknown as Context<
      BrokerMessage,
      BrokerClientTimer
    >
    const state = { connection: 8 } as BrokerClientState
    const delivery = { ...messageOf('a'), redelivered: false, tag: 1 }
    client.ack(state, ctx, [
      { ...delivery, connection: 7 },
      { ...delivery, connection: 8, tag: 2 },
    ])
    client.nack(state, ctx, [{ ...delivery, connection: 7 }], true)
    expect(sent).toEqual([{ type: 'basic.ack', connection: 8, tags: [2] }])
  })

  test('throws immediately for an oversized message body', () => {
    const world = worldOf(() => undefined)
    world.run(10)
    const { broker } = world.state<WorkerState>('w1')!
    const message = { ...messageOf('long'), body: new Uint8Array(MAX_BODY_BYTES + 1) }
    expect(() => client.publish(broker, {} as never, [message])).toThrow(/message long has 8388609 bytes/)
  })
})

test('a client refuses a prefetch that AMQP cannot carry, and a name that RabbitMQ would change', () => {
  const consuming = (queue: string, prefetch: number) => () =>
    brokerClient({ broker: 'broker', consumers: [{ consumer: 'in', queue, prefetch }] })
  expect(consuming('in', 65_535)).not.toThrow()
  expect(consuming('in', 70_000)).toThrow("the prefetch of consumer 'in' must be a whole number from 0 to 65535")
  expect(consuming('in\nout', 1)).toThrow('must not have a line break')
})

import type { NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import type { BrokerReply, Published } from '../messages.ts'
import {
  begin,
  type BrokerClientOptions,
  type BrokerClientState,
  type BrokerClientTimer,
  type ClientContext,
  end,
  hear,
  inboxOf,
  isConnected,
  sendWaiting,
  streamChanged,
  timeIsUp,
} from './connection.ts'
import type { BrokerEvent, Delivery } from './events.ts'
import { post } from './outbox.ts'
import { checkOptions } from './checked-options.ts'

export type { BrokerClientOptions, BrokerClientState, BrokerClientTimer, ConsumerOptions } from './connection.ts'
export type { BrokerEvent, Delivery } from './events.ts'

/**
 * A broker client for use inside a machine. It reconnects, declares the topology, publishes and consumes. The machine
 * stores its state, forwards its messages and timers, and handles the events that it returns:
 *
 *     const broker = brokerClient({ broker: 'broker', consumers: [{ consumer: 'in', queue: 'in', prefetch: 10 }] })
 *
 *     start: (ctx) => ({ broker: broker.start(ctx) })
 *     onMessage: (state, ctx, from, message) => {
 *       if (broker.isMessage(message)) onBroker(state, ctx, broker.onMessage(state.broker, ctx, from, message))
 *     }
 *     onTimer: (state, ctx, timer) => {
 *       if (broker.isTimer(timer)) onBroker(state, ctx, broker.onTimer(state.broker, ctx, timer))
 *     }
 *     onPeer: (state, ctx, peer, status) => onBroker(state, ctx, broker.onPeer(state.broker, ctx, peer, status))
 *
 * Include `brokerProtocol` in the protocol. The client works with both the embedded broker and RabbitMQ.
 */
export interface BrokerClient {
  readonly start: (ctx: ClientContext) => BrokerClientState
  readonly isMessage: (message: Tagged) => message is BrokerReply
  readonly isTimer: (timer: TimerName) => timer is BrokerClientTimer
  readonly onMessage: (
    state: BrokerClientState,
    ctx: ClientContext,
    from: NodeId,
    message: BrokerReply,
  ) => BrokerEvent | undefined
  readonly onTimer: (state: BrokerClientState, ctx: ClientContext, timer: BrokerClientTimer) => BrokerEvent | undefined
  readonly onPeer: (
    state: BrokerClientState,
    ctx: ClientContext,
    peer: NodeId,
    status: 'up' | 'down',
  ) => BrokerEvent | undefined
  /**
   * Publishes messages in order once connected, and retries until the broker confirms them. A message can therefore
   * arrive twice, or out of order after a full queue rejects it; consumers deduplicate by `messageId`. A message whose
   * id is still unconfirmed is ignored. `mandatory` defaults to true.
   */
  readonly publish: (state: BrokerClientState, ctx: ClientContext, messages: readonly Published[]) => void
  /**
   * The reply queue of the current connection, if `inbox` is configured. Messages published to it after a disconnect
   * are lost.
   */
  readonly inbox: (state: BrokerClientState) => string
  /** The count and total body size of unconfirmed messages. Use it for backpressure. */
  readonly unconfirmed: (state: BrokerClientState) => { readonly messages: number; readonly bytes: number }
  /** Acknowledges deliveries. Those from an earlier connection are ignored, because the broker redelivers them. */
  readonly ack: (state: BrokerClientState, ctx: ClientContext, deliveries: readonly Delivery[]) => void
  /**
   * Rejects deliveries. With `requeue` they are redelivered immediately; otherwise they are dropped or dead-lettered.
   */
  readonly nack: (
    state: BrokerClientState,
    ctx: ClientContext,
    deliveries: readonly Delivery[],
    requeue: boolean,
  ) => void
  /** Closes the connection permanently. Unacknowledged messages go to other consumers immediately. */
  readonly close: (state: BrokerClientState, ctx: ClientContext) => void
}

const REPLIES: ReadonlySet<string> = new Set<BrokerReply['type']>([
  'connection.opened',
  'connection.closed',
  'connection.heartbeat',
  'connection.blocked',
  'connection.unblocked',
  'request.done',
  'request.refused',
  'basic.confirm',
  'basic.return',
  'basic.deliver',
  'consumer.cancelled',
])
const TIMERS: ReadonlySet<TimerName> = new Set<BrokerClientTimer>([
  'broker: connect',
  'broker: heartbeat',
  'broker: resend',
])

export function brokerClient(options: BrokerClientOptions): BrokerClient {
  checkOptions(options)
  const { broker } = options
  return {
    start: (ctx) => begin(options, ctx),
    isMessage: (message): message is BrokerReply => REPLIES.has(message.type),
    isTimer: (timer): timer is BrokerClientTimer => TIMERS.has(timer),
    onMessage: (state, ctx, from, message) => {
      const isCurrent = from === broker && message.connection === state.connection && isConnected(state)
      return isCurrent ? hear(options, state, ctx, message) : undefined
    },
    onTimer: (state, ctx, timer) => timeIsUp(options, state, ctx, timer),
    onPeer: (state, ctx, peer, status) =>
      peer === broker && state.status !== 'closed' ? streamChanged(options, state, ctx, status) : undefined,
    publish: (state, ctx, messages) => {
      post(state.outbox, messages)
      sendWaiting(options, state, ctx)
    },
    inbox: (state) => inboxOf(options.inbox ?? '', state),
    unconfirmed: ({ outbox }) => ({ messages: outbox.ids.size, bytes: outbox.bytes }),
    ack: (state, ctx, deliveries) => {
      const tags = tagsOf(state, deliveries)
      if (tags.length > 0) ctx.send(broker, { type: 'basic.ack', connection: state.connection, tags })
    },
    nack: (state, ctx, deliveries, requeue) => {
      const tags = tagsOf(state, deliveries)
      if (tags.length > 0) ctx.send(broker, { type: 'basic.nack', connection: state.connection, tags, requeue })
    },
    close: (state, ctx) => end(options, state, ctx),
  }
}

function tagsOf({ connection }: BrokerClientState, deliveries: readonly Delivery[]): readonly number[] {
  return deliveries.filter((delivery) => delivery.connection === connection).map(({ tag }) => tag)
}

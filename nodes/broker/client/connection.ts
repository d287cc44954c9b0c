import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import type { BrokerMessage, BrokerReply, Confirm, Deliver } from '../messages.ts'
import type { BrokerTopology } from '../topology.ts'
import type { BrokerEvent, Delivery } from './events.ts'
import { connectionLost, newOutbox, nextBatch, type Outbox, refuse, retryRefused, settle } from './outbox.ts'

export interface BrokerClientOptions {
  readonly broker: NodeId
  /** Declared whenever a connection begins, before anything is published or consumed. */
  readonly topology?: BrokerTopology
  readonly consumers?: readonly ConsumerOptions[]
  /**
   * Creates a reply queue for each connection and consumes it under this consumer name. The client's `inbox` method
   * returns the queue's name.
   */
  readonly inbox?: string
  /** The heartbeat interval. Default: 10 s. */
  readonly heartbeatMs?: Millis
  /**
   * The first and longest reconnect delay. It doubles on each attempt, and half of it is random. Default: 50 ms to 5 s.
   */
  readonly backoffMs?: readonly [first: Millis, longest: Millis]
}

export interface ConsumerOptions {
  /** The consumer's name in {@link BrokerEvent}s. */
  readonly consumer: string
  readonly queue: string
  /** The maximum number of unacknowledged deliveries. */
  readonly prefetch: number
  /** Prevents other consumers on the queue. */
  readonly exclusive?: boolean
}

export type BrokerClientTimer = 'broker: connect' | 'broker: heartbeat' | 'broker: resend'

export interface BrokerClientState {
  /** `waiting` is the backoff between attempts. `opening` and `declaring` wait for the broker's reply. */
  status: 'waiting' | 'opening' | 'declaring' | 'open' | 'closed'
  connection: number
  /** Failed attempts since the last stable connection, plus nacks since the last confirm. */
  attempts: number
  refusals: number
  /** True while there is no stream to the broker. */
  isDown: boolean
  heardAtMs: Millis
  /** Requests that the broker has not answered yet. */
  readonly asked: Set<number>
  readonly outbox: Outbox
}

export type ClientContext = Context<BrokerMessage, BrokerClientTimer>

export const HEARTBEAT_MS = 10_000
export const BACKOFF_MS = [50, 5_000] as const
const MAX_DOUBLINGS = 20

export function begin(options: BrokerClientOptions, ctx: ClientContext): BrokerClientState {
  // Start at a random number, so that replies to an earlier incarnation do not match this connection.
  const connection = ctx.random.named('broker connections').integer(0, 0xffffffff) * 1_024
  const state: BrokerClientState = {
    status: 'waiting',
    connection,
    attempts: 0,
    refusals: 0,
    isDown: false,
    heardAtMs: ctx.now,
    asked: new Set(),
    outbox: newOutbox(),
  }
  connect(options, state, ctx)
  return state
}

function connect(
  { broker, heartbeatMs = HEARTBEAT_MS }: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
): void {
  state.status = 'opening'
  state.connection++
  state.attempts++
  state.heardAtMs = ctx.now
  ctx.send(broker, { type: 'connection.open', connection: state.connection, heartbeatMs })
  ctx.cancelTimer('broker: connect')
  ctx.setTimer('broker: heartbeat', heartbeatMs / 2)
}

function disconnect(
  { backoffMs }: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
  reason: string,
): BrokerEvent {
  state.status = 'waiting'
  state.asked.clear()
  connectionLost(state.outbox)
  ctx.cancelTimer('broker: heartbeat')
  ctx.cancelTimer('broker: resend')
  ctx.setTimer('broker: connect', backoff(backoffMs, state.attempts))
  ctx.note('lost the broker', { reason })
  return { event: 'disconnected', reason }
}

export function hear(
  options: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
  message: BrokerReply,
): BrokerEvent | undefined {
  const { broker } = options
  const { connection, outbox } = state
  state.heardAtMs = ctx.now
  switch (message.type) {
    case 'connection.opened':
      if (state.status !== 'opening') return undefined
      state.status = 'declaring'
      declareAndConsume(state, ctx, options)
      return undefined
    case 'request.done':
      if (!state.asked.delete(message.id) || state.asked.size > 0) return undefined
      state.status = 'open'
      state.attempts = 0
      sendWaiting(options, state, ctx)
      return { event: 'connected' }
    case 'request.refused': {
      const { code, reason } = message
      ctx.send(broker, { type: 'connection.close', connection })
      disconnect(options, state, ctx, reason)
      return { event: 'refused', code, reason }
    }
    case 'connection.closed':
      return disconnect(options, state, ctx, message.reason)
    case 'consumer.cancelled':
      // The consumer's queue was deleted. Reconnect to declare it again.
      ctx.send(broker, { type: 'connection.close', connection })
      return disconnect(options, state, ctx, `the queue of consumer ${message.consumer} was deleted`)
    case 'connection.blocked':
      outbox.isBlocked = true
      return { event: 'blocked', reason: message.reason }
    case 'connection.unblocked':
      outbox.isBlocked = false
      sendWaiting(options, state, ctx)
      return { event: 'unblocked' }
    case 'basic.confirm':
      return confirmed(options, state, ctx, message)
    case 'basic.return':
      return { event: 'unroutable', messageIds: settle(outbox, message.unroutable) }
    case 'basic.deliver':
      return delivered(message)
    case 'connection.heartbeat':
      return undefined
  }
}

export function timeIsUp(
  options: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
  timer: BrokerClientTimer,
): BrokerEvent | undefined {
  const { broker, heartbeatMs = HEARTBEAT_MS } = options
  switch (timer) {
    case 'broker: connect':
      connect(options, state, ctx)
      return undefined
    case 'broker: resend':
      retryRefused(state.outbox)
      sendWaiting(options, state, ctx)
      return undefined
    case 'broker: heartbeat':
      if (ctx.now - state.heardAtMs > 2 * heartbeatMs) return disconnect(options, state, ctx, 'heartbeat timeout')
      ctx.send(broker, { type: 'connection.heartbeat', connection: state.connection })
      ctx.setTimer('broker: heartbeat', heartbeatMs / 2)
      return undefined
  }
}

export function streamChanged(
  options: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
  status: 'up' | 'down',
): BrokerEvent | undefined {
  const wasDown = state.isDown
  state.isDown = status === 'down'
  if (status === 'down') return isConnected(state) ? disconnect(options, state, ctx, 'the connection broke') : undefined
  if (wasDown && state.status !== 'open') connect(options, state, ctx)
  return undefined
}

export function end({ broker }: BrokerClientOptions, state: BrokerClientState, ctx: ClientContext): void {
  if (isConnected(state)) ctx.send(broker, { type: 'connection.close', connection: state.connection })
  state.status = 'closed'
  for (const timer of ['broker: connect', 'broker: heartbeat', 'broker: resend'] as const) ctx.cancelTimer(timer)
}

export function isConnected({ status }: BrokerClientState): boolean {
  return status !== 'waiting' && status !== 'closed'
}

/** Returns the delay range before an attempt. Attempts are numbered from 1. */
function backoff([first, longest]: readonly [Millis, Millis] = BACKOFF_MS, attempt: number): readonly [Millis, Millis] {
  const maxMs = Math.min(longest, first * (1 << Math.min(Math.max(attempt - 1, 0), MAX_DOUBLINGS)))
  return [maxMs / 2, maxMs]
}

/** Declares the topology and then starts the consumers. The broker handles requests in order. */
function declareAndConsume(
  state: BrokerClientState,
  ctx: ClientContext,
  { broker, topology = {}, consumers = [], inbox }: BrokerClientOptions,
): void {
  const { connection, asked } = state
  asked.add(0)
  ctx.send(broker, { type: 'topology.declare', connection, id: 0, ...topology })
  for (const [place, consumer] of consumers.entries()) {
    asked.add(place + 1)
    ctx.send(broker, { type: 'basic.consume', connection, id: place + 1, ...consumer })
  }
  if (inbox === undefined) return
  const queue = inboxOf(inbox, state)
  const id = consumers.length + 1
  asked.add(id).add(id + 1)
  ctx.send(broker, { type: 'topology.declare', connection, id, queues: [{ queue, exclusive: true }] })
  const consumer = { consumer: inbox, queue, prefetch: 0, noAck: true }
  ctx.send(broker, { type: 'basic.consume', connection, id: id + 1, ...consumer })
}

/** Names the reply queue after the connection, because the broker may not have deleted the previous one yet. */
export function inboxOf(inbox: string, { connection }: BrokerClientState): string {
  return `${inbox}.${connection}`
}

export function sendWaiting({ broker }: BrokerClientOptions, state: BrokerClientState, ctx: ClientContext): void {
  while (state.status === 'open') {
    const batch = nextBatch(state.outbox, state.connection)
    if (batch === undefined) return
    ctx.send(broker, batch)
  }
}

function confirmed(
  options: BrokerClientOptions,
  state: BrokerClientState,
  ctx: ClientContext,
  { acked, nacked }: Confirm,
): BrokerEvent | undefined {
  const { outbox } = state
  const messageIds = settle(outbox, acked)
  if (messageIds.length > 0) state.refusals = 0
  if (nacked.length > 0) {
    if (outbox.refused.size === 0) ctx.setTimer('broker: resend', backoff(options.backoffMs, ++state.refusals))
    refuse(outbox, nacked)
  }
  sendWaiting(options, state, ctx)
  return messageIds.length > 0 ? { event: 'confirmed', messageIds } : undefined
}

function delivered({ connection, consumer, first, messages }: Deliver): BrokerEvent {
  const deliveries = messages.map((message, place): Delivery => extended(message, { connection, tag: first + place }))
  return { event: 'delivered', consumer, deliveries }
}

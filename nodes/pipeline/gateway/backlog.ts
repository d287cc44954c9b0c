/** Limits what waits in the broker, so that slow or missing workers pause the uploads instead of filling it. */
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BrokerEvent } from '../../broker/client/client.ts'
import type { BrokerReply, Published } from '../../broker/messages.ts'
import { topologyOf } from '../declaration/plan.ts'
import type { SendBatch } from './messages.ts'
import type { Backlog, Gateway } from './state.ts'

/** The request id for measuring the queues. It is above the ids of the broker client's own requests. */
const MEASUREMENT_ID = 1_000_001
const MEASURE_EVERY_MS: Millis = 50
/** After this long without an alarm, a lowered limit is doubled. */
const CALM_MS: Millis = 10_000
/** Alarms lower the limit no further, because it could take minutes to recover. */
const MIN_LIMIT_BYTES = 32 * 1024

export function newBacklog(limitBytes: number): Backlog {
  return {
    bytes: 0,
    limitBytes,
    limitChangedAtMs: 0,
    largestMessageBytes: 0,
    uncountedBytes: null,
    held: new Map(),
    heldBytes: 0,
  }
}

export function isBacklogFull({ bytes, limitBytes }: Backlog): boolean {
  return bytes >= limitBytes
}

/** Keeps a batch until the backlog has room. Its client gets no acknowledgement meanwhile, and so stops sending. */
export function hold(gateway: Gateway, from: NodeId, message: SendBatch): void {
  const { backlog } = gateway.state
  const name = `${message.session} ${message.source} ${message.batch}`
  backlog.heldBytes += message.rows.length - (backlog.held.get(name)?.message.rows.length ?? 0)
  backlog.held.set(name, { from, message })
  measureBacklog(gateway)
}

/** Removes the oldest held batch, if the backlog has room for it. */
export function takeHeld(backlog: Backlog): { readonly from: NodeId; readonly message: SendBatch } | undefined {
  const [first] = backlog.held
  if (first === undefined || isBacklogFull(backlog)) return undefined
  const [name, held] = first
  backlog.held.delete(name)
  backlog.heldBytes -= held.message.rows.length
  return held
}

export function countPublished(gateway: Gateway, messages: readonly Published[]): void {
  const { backlog } = gateway.state
  for (const { body } of messages) {
    backlog.bytes += body.length
    backlog.largestMessageBytes = Math.max(backlog.largestMessageBytes, body.length)
    if (backlog.uncountedBytes !== null) backlog.uncountedBytes += body.length
  }
  // Measure early, so that uploads need not wait if the workers keep up.
  if (2 * backlog.bytes >= backlog.limitBytes) measureBacklog(gateway)
}

/** Redeclaring queues is how AMQP reports their lengths. */
export function measureBacklog({ plan, options, client, state: { backlog, broker }, ctx }: Gateway): void {
  if (backlog.uncountedBytes !== null || broker.status !== 'open') return
  backlog.uncountedBytes = client.unconfirmed(broker).bytes
  const { queues = [] } = topologyOf(plan, options.deliveryLimit)
  ctx.send(options.broker, { type: 'topology.declare', connection: broker.connection, id: MEASUREMENT_ID, queues })
}

export function onMeasurement({ options, state: { backlog, broker }, ctx }: Gateway, reply: BrokerReply): void {
  if (reply.type !== 'request.done' || reply.id !== MEASUREMENT_ID || reply.connection !== broker.connection) return
  const messages = (reply.queues ?? []).reduce((all, queue) => all + queue.messages, 0)
  // A broker reports no sizes, so each message counts as much as the largest.
  backlog.bytes = messages * backlog.largestMessageBytes + (backlog.uncountedBytes ?? 0)
  backlog.uncountedBytes = null
  if (backlog.bytes === 0) backlog.largestMessageBytes = 0
  if (ctx.now - backlog.limitChangedAtMs >= CALM_MS && !broker.outbox.isBlocked)
    setLimit(backlog, Math.min(options.maxBacklogBytes, 2 * backlog.limitBytes), ctx.now)
  if (backlog.held.size > 0) ctx.setTimer('backlog', isBacklogFull(backlog) ? MEASURE_EVERY_MS : 0)
}

/** An alarm shows that the broker has less room than the limit allows. */
export function adaptBacklog(gateway: Gateway, { event }: BrokerEvent): void {
  const { backlog } = gateway.state
  const lowestBytes = Math.min(MIN_LIMIT_BYTES, gateway.options.maxBacklogBytes)
  if (event === 'blocked') setLimit(backlog, Math.max(lowestBytes, backlog.limitBytes / 2), gateway.ctx.now)
  if (event !== 'connected') return
  // A measurement on the previous connection gets no reply.
  backlog.uncountedBytes = null
  if (backlog.held.size > 0) measureBacklog(gateway)
}

function setLimit(backlog: Backlog, bytes: number, nowMs: Millis): void {
  backlog.limitBytes = bytes
  backlog.limitChangedAtMs = nowMs
}

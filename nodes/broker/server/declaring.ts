import type { NodeId } from '../../../sim/machine/machine.ts'
import { appendLater, syncLog } from '../log/log.ts'
import { isDurable } from '../log/records.ts'
import type { Cancel, Consume, Declare, Delete, Purge, RefusalCode } from '../messages.ts'
import type { Binding, Exchange, Queue } from '../topology.ts'
import { endConnection } from './connections.ts'
import { cancelConsumer, deleteQueue } from './consumers.ts'
import { readyIn, settle, takeAll } from './queue.ts'
import type { Broker } from '../state/handling.ts'
import type { Connection, QueueState } from '../state/state.ts'
import { bind, newExchange, newQueue, PREDECLARED_EXCHANGES } from '../state/topology-state.ts'

/** Why a request is refused. */
export interface Refusal {
  readonly code: RefusalCode
  readonly reason: string
}

type Request = Declare | Delete | Purge | Consume | Cancel

export function onRequest(broker: Broker, client: NodeId, connection: Connection, request: Request): void {
  const { ctx, state } = broker
  const { id } = request
  const refusal = execute(broker, client, connection, request)
  const isOfTopology = request.type === 'topology.declare' || request.type === 'topology.delete'
  // A consumer that only repeats its declarations must get through, because it is the one that frees space.
  if (isOfTopology && state.log.deferred.some(([kind]) => kind === 'declared' || kind === 'deleted')) {
    // The change could not be made durable, so it must not be confirmed.
    endConnection(broker, client, 'the disk is full')
    return
  }
  syncLog(broker)
  const number = connection.connection
  if (refusal !== undefined) ctx.send(client, { type: 'request.refused', connection: number, id, ...refusal })
  else if (request.type !== 'topology.declare') ctx.send(client, { type: 'request.done', connection: number, id })
  else {
    const queues = (request.queues ?? []).map(({ queue }) => statsOf(state.queues.get(queue)!))
    ctx.send(client, { type: 'request.done', connection: number, id, queues })
  }
}

function statsOf(state: QueueState) {
  return { queue: state.queue.queue, messages: readyIn(state), consumers: state.consumers.length }
}

function execute(broker: Broker, client: NodeId, connection: Connection, request: Request): Refusal | undefined {
  switch (request.type) {
    case 'topology.declare':
      return declare(broker, client, request)
    case 'topology.delete':
      return remove(broker, client, request)
    case 'queue.purge': {
      const queue = usable(broker, client, request.queue)
      if ('code' in queue) return queue
      settle(broker, queue, takeAll(queue))
      return undefined
    }
    case 'basic.consume':
      return consume(broker, client, connection, request)
    case 'basic.cancel':
      cancelConsumer(broker, client, connection, request.consumer)
      return undefined
  }
}

// ── Topology ───────────────────────────────────────────────────────────────────────────────────────────────────

function declare(broker: Broker, client: NodeId, declared: Declare): Refusal | undefined {
  const { exchanges = [], queues = [], bindings = [] } = declared
  for (const exchange of exchanges) {
    const refusal = declareExchange(broker, exchange)
    if (refusal !== undefined) return refusal
  }
  for (const queue of queues) {
    const refusal = declareQueue(broker, client, queue)
    if (refusal !== undefined) return refusal
  }
  for (const binding of bindings) {
    const refusal = declareBinding(broker, client, binding)
    if (refusal !== undefined) return refusal
  }
  return undefined
}

function declareExchange(broker: Broker, exchange: Exchange): Refusal | undefined {
  const { exchanges } = broker.state
  const made = newExchange(exchange)
  const name = exchange.exchange
  const existing = exchanges.get(name)?.exchange ?? PREDECLARED_EXCHANGES.get(name)
  if (existing !== undefined) {
    const isSame = existing.kind === made.exchange.kind && existing.durable === made.exchange.durable
    return isSame ? undefined : { code: 406, reason: `exchange '${name}' already exists with different options` }
  }
  if (name.startsWith('amq.')) return { code: 403, reason: `exchange '${name}' has a reserved name` }
  exchanges.set(name, made)
  if (made.exchange.durable) appendLater(broker, ['declared', [made.exchange], [], []])
  return undefined
}

const QUEUE_DEFAULTS = {
  kind: 'classic',
  durable: true,
  exclusive: false,
  maxLength: undefined,
  maxLengthBytes: undefined,
  // RabbitMQ compares arguments as declared: a default that is spelled out differs from one that is left out.
  overflow: undefined,
  deliveryLimit: undefined,
  singleActiveConsumer: undefined,
  deadLetterExchange: undefined,
  deadLetterRoutingKey: undefined,
} as const satisfies { readonly [Option in Exclude<keyof Queue, 'queue'>]-?: unknown }

function declareQueue(broker: Broker, client: NodeId, queue: Queue): Refusal | undefined {
  const { queues } = broker.state
  const name = queue.queue
  const existing = queues.get(name)
  if (existing !== undefined) {
    if (existing.owner !== null && existing.owner !== client) return locked(name)
    for (const [option, value] of Object.entries(QUEUE_DEFAULTS) as [Exclude<keyof Queue, 'queue'>, unknown][]) {
      const [was, is] = [existing.queue[option] ?? value, queue[option] ?? value]
      if (was !== is)
        return { code: 406, reason: `queue '${name}' already exists with ${option} ${String(was)}, not ${String(is)}` }
    }
    return undefined
  }
  const refusal = contradictionIn(queue)
  if (refusal !== undefined) return { code: 406, reason: `queue '${name}': ${refusal}` }
  if (name.startsWith('amq.')) return { code: 403, reason: `queue '${name}' has a reserved name` }
  const made = newQueue(queue, queue.exclusive === true ? client : null)
  queues.set(name, made)
  if (isDurable(made)) appendLater(broker, ['declared', [], [{ ...queue }], []])
  return undefined
}

export function contradictionIn({ kind, durable, exclusive, deliveryLimit, ...queue }: Queue): string | undefined {
  if (queue.deadLetterRoutingKey !== undefined && queue.deadLetterExchange === undefined)
    return 'deadLetterRoutingKey requires deadLetterExchange'
  if (kind === 'quorum' && exclusive === true) return 'a quorum queue cannot be exclusive'
  if (kind === 'quorum' && durable === false) return 'a quorum queue is durable'
  if (kind !== 'quorum' && deliveryLimit !== undefined) return 'only a quorum queue has a delivery limit'
  return undefined
}

export function declareBinding(broker: Broker, client: NodeId, binding: Binding): Refusal | undefined {
  const { state } = broker
  const queue = usable(broker, client, binding.queue)
  if ('code' in queue) return queue
  addPredeclared(broker, binding.exchange)
  const exchange = state.exchanges.get(binding.exchange)
  if (exchange === undefined) return { code: 404, reason: `there is no exchange '${binding.exchange}'` }
  const isNew = bind(state, binding)
  if (isNew && exchange.exchange.durable && isDurable(queue))
    appendLater(broker, ['declared', [], [], [{ ...binding }]])
  return undefined
}

/** A predeclared exchange is stored only once it has a binding. */
function addPredeclared(broker: Broker, name: string): void {
  const exchange = PREDECLARED_EXCHANGES.get(name)
  if (exchange === undefined || broker.state.exchanges.has(name)) return
  broker.state.exchanges.set(name, newExchange(exchange))
  appendLater(broker, ['declared', [exchange], [], []])
}

function remove(broker: Broker, client: NodeId, { exchanges = [], queues = [] }: Delete): Refusal | undefined {
  const { state } = broker
  for (const name of queues) if ((state.queues.get(name)?.owner ?? client) !== client) return locked(name)
  const reserved = exchanges.find((name) => name.startsWith('amq.'))
  if (reserved !== undefined) return { code: 403, reason: `exchange '${reserved}' has a reserved name` }
  const known = queues.filter((name) => state.queues.has(name))
  for (const name of known) deleteQueue(broker, name)
  for (const name of exchanges) state.exchanges.delete(name)
  appendLater(broker, ['deleted', exchanges, known])
  return undefined
}

// ── Consumers ──────────────────────────────────────────────────────────────────────────────────────────────────

export function consume(broker: Broker, client: NodeId, connection: Connection, request: Consume): Refusal | undefined {
  const { consumer, prefetch, noAck = false } = request
  const queue = usable(broker, client, request.queue)
  if ('code' in queue) return queue
  if (connection.consumers.has(consumer)) return { code: 403, reason: `consumer '${consumer}' already exists` }
  // RabbitMQ ignores the flag on quorum queues.
  const exclusive = request.exclusive === true && queue.queue.kind !== 'quorum'
  if (exclusive && queue.queue.singleActiveConsumer === true)
    return {
      code: 403,
      reason: `queue '${request.queue}' uses singleActiveConsumer, which excludes exclusive consumers`,
    }
  if (queue.consumers.length > 0 && (exclusive || hasExclusiveConsumer(broker, queue)))
    return { code: 403, reason: `queue '${request.queue}' already has a consumer, and one of the two is exclusive` }
  connection.consumers.set(consumer, { queue: request.queue, prefetch, exclusive, noAck, unacked: 0 })
  queue.consumers.push({ client, consumer })
  broker.touched.add(request.queue)
  return undefined
}

function hasExclusiveConsumer({ state }: Broker, { consumers }: QueueState): boolean {
  return consumers.some(({ client, consumer }) => state.connections.get(client)!.consumers.get(consumer)!.exclusive)
}

/** The queue, or why this client may not use it. */
function usable({ state }: Broker, client: NodeId, name: string): QueueState | Refusal {
  const queue = state.queues.get(name)
  if (queue === undefined) return { code: 404, reason: `there is no queue '${name}'` }
  return queue.owner === null || queue.owner === client ? queue : locked(name)
}

function locked(name: string): Refusal {
  return { code: 405, reason: `queue '${name}' belongs to another connection` }
}

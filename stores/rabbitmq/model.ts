import { correctRules, DEFAULTS, followUp, messageBroker } from '../../nodes/broker/broker.ts'
import { contentOfMessage, keep } from '../../nodes/broker/log/contents.ts'
import { appendLater, syncLog } from '../../nodes/broker/log/log.ts'
import type { BrokerMessage } from '../../nodes/broker/messages.ts'
import { deleteQueue } from '../../nodes/broker/server/consumers.ts'
import { takeHead } from '../../nodes/broker/server/queue.ts'
import { letGo } from '../../nodes/broker/server/storing.ts'
import { first } from '../../nodes/broker/state/fifo.ts'
import type { Broker, BrokerContext, Rules } from '../../nodes/broker/state/handling.ts'
import type { QueueState } from '../../nodes/broker/state/state.ts'
import { newExchange } from '../../nodes/broker/state/topology-state.ts'
import type { Exchange } from '../../nodes/broker/topology.ts'
import { type Context, DiskError } from '../../sim/machine/machine.ts'
import { envelopeOf, withDeath } from './envelope.ts'
import type { AmqpQueue } from './queue-options.ts'

export interface AmqpExchange extends Exchange {
  readonly autoDelete?: boolean
  readonly internal?: boolean
}

export type ModelTimer = 'log' | 'deliver'

/**
 * The broker of `nodes/broker`, extended with expiry and automatic deletion. Each AMQP channel is one of its clients.
 */
export class Model {
  readonly broker: Broker
  /** What the broker has sent to its clients since this list was last emptied. */
  readonly replies: (readonly [client: string, reply: BrokerMessage])[] = []
  /** When each queue was last declared, polled or consumed from. */
  readonly usedAtMs = new WeakMap<QueueState, number>()
  /** The queues that had consumers, and the exchanges that had bindings, after the previous event. */
  private readonly inUse = new WeakSet<object>()

  constructor(node: Context<never, ModelTimer>) {
    const ctx = brokerContext(node, (...reply) => void this.replies.push(reply))
    const rules: Rules = {
      ...correctRules,
      // Only a confirm waits for the disk. This empty record schedules the sync for other publishers.
      makeDurable: (broker) => void appendLater(broker, ['settled', '']),
      activeConsumers: (queue) =>
        this.headExpiresAtMs(queue) < ctx.wallClock ? 0 : correctRules.activeConsumers(queue),
      markDead: (content, queue, reason) => withDeath(content, queue, reason, ctx.wallClock),
    }
    const state = messageBroker().start(ctx)
    const broker: Broker = { options: DEFAULTS, rules, state, ctx, touched: new Set(), outgoing: new Map() }
    this.broker = broker
    for (const kind of ['direct', 'fanout', 'topic'] as const)
      if (!state.exchanges.has(`amq.${kind}`))
        this.addExchange({ exchange: `amq.${kind}`, kind, durable: true, autoDelete: false, internal: false })
    // Queries read messages outside the node's handlers, where they must not touch its disk.
    for (const [number, { segment }] of state.messages)
      if (!state.log.segments.get(segment)!.contents.has(number)) keep(broker, number, contentOfMessage(broker, number))
  }

  addExchange(exchange: AmqpExchange): void {
    this.broker.state.exchanges.set(exchange.exchange, newExchange(exchange))
    if (exchange.durable === true) appendLater(this.broker, ['declared', [exchange], [], []])
  }

  removeExchange(name: string): void {
    this.broker.state.exchanges.delete(name)
    appendLater(this.broker, ['deleted', [name], []])
  }

  removeQueue(name: string): void {
    deleteQueue(this.broker, name)
    appendLater(this.broker, ['deleted', [], [name]])
  }

  /** Holds back later replies until all changes are durable. */
  sync(): void {
    this.crashIfDiskIsFull()
    syncLog(this.broker)
  }

  /** Delivers, expires and deletes whatever is due. Returns the wall clock time at which more will be. */
  advance(): number {
    const { broker } = this
    const { queues, exchanges } = broker.state
    do {
      followUp(broker)
      broker.touched.clear()
      for (const queue of queues.values()) this.expireHead(queue)
      this.crashIfDiskIsFull()
    } while (broker.touched.size > 0)
    broker.outgoing.clear()
    let dueAtMs = Infinity
    for (const [name, queue] of queues) {
      const endsAtMs = this.queueEndsAtMs(queue)
      if (endsAtMs <= broker.ctx.wallClock) this.removeQueue(name)
      else dueAtMs = Math.min(dueAtMs, endsAtMs, this.headExpiresAtMs(queue))
    }
    for (const [name, { exchange, bindings }] of exchanges)
      if (this.becameUnused(exchange, bindings.size) && (exchange as AmqpExchange).autoDelete === true)
        this.removeExchange(name)
    return dueAtMs
  }

  /** As in RabbitMQ, a message expires only once it has reached the head of its queue. */
  private expireHead(queue: QueueState): void {
    const { broker } = this
    if (this.headExpiresAtMs(queue) > broker.ctx.wallClock || broker.touched.has(queue.queue.queue)) return
    letGo(broker, queue, [takeHead(broker, queue)!], 'expired')
    broker.touched.add(queue.queue.queue)
  }

  private headExpiresAtMs({ queue, returned, fresh }: QueueState): number {
    const head = first(returned) ?? first(fresh)
    if (head === undefined) return Infinity
    const { enqueuedAtMs, properties } = envelopeOf(contentOfMessage(this.broker, head))
    return (
      enqueuedAtMs + Math.min((queue as AmqpQueue).messageTtlMs ?? Infinity, Number(properties.expiration ?? Infinity))
    )
  }

  private queueEndsAtMs(queue: QueueState): number {
    const { autoDelete, expiresMs = Infinity }: AmqpQueue = queue.queue
    const lostLastConsumer = this.becameUnused(queue, queue.consumers.length)
    if (lostLastConsumer && autoDelete === true) return -Infinity
    if (lostLastConsumer || !this.usedAtMs.has(queue)) this.usedAtMs.set(queue, this.broker.ctx.wallClock)
    return queue.consumers.length > 0 ? Infinity : this.usedAtMs.get(queue)! + expiresMs
  }

  private becameUnused(resource: object, users: number): boolean {
    if (users === 0) return this.inUse.delete(resource)
    this.inUse.add(resource)
    return false
  }

  private crashIfDiskIsFull(): void {
    const { isFull, journal } = this.broker.state.log
    if (isFull) throw new DiskError('ENOSPC', journal.path)
  }
}

function brokerContext(node: Context<never, ModelTimer>, send: BrokerContext['send']): BrokerContext {
  return {
    self: node.self,
    random: node.random,
    disk: node.disk,
    get now() {
      return node.now
    },
    get wallClock() {
      return node.wallClock
    },
    send,
    // The broker's heartbeats are left out, because AMQP has one for all the channels of a connection.
    setTimer: (timer, after) => {
      const name = timer === 'log' ? timer : timer.type
      if (name !== 'heartbeat') node.setTimer(name, after)
    },
    cancelTimer: () => {},
    introduce: () => {},
    buggify: () => false,
    outboxLength: () => 0,
    note: (event, detail) => node.note(event, detail),
    exit: (reason) => node.exit(reason),
  }
}

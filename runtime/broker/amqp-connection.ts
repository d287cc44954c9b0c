import type { Connection, ConnectionOptions } from 'rabbitmq-client'
import type {
  BrokerReply,
  BrokerRequest,
  Cancel,
  Consume,
  Declare,
  Delete,
  OpenConnection,
  Purge,
  QueueFigures,
} from '../../nodes/broker/messages.ts'
import { serverNameOf } from '../net/addresses/server-name.ts'
import { AmqpConsumers } from './amqp-consumers.ts'
import { AmqpPublisher } from './amqp-publisher.ts'
import { queueParameters, type RabbitMqOptions, refusalCode, plainParameters } from './amqp-topology.ts'
import type { Queue } from '../../nodes/broker/topology.ts'

/** The `Connection` class of rabbitmq-client, which is loaded on demand. */
export type ConnectionClass = new (options: ConnectionOptions) => Connection

type OnReply = (reply: BrokerReply) => void

/** The timeout for a graceful close. */
const CLOSE_MS = 1_000
type RpcRequest = Declare | Delete | Purge | Consume | Cancel

/**
 * One logical broker connection. It uses separate AMQP connections for publishing and consuming, because under a memory
 * alarm RabbitMQ stops reading from publishers and would miss their acks. The library's automatic reconnect is not
 * used, since the machine has its own recovery.
 */
export class AmqpConnection {
  readonly number: number
  private readonly consuming: Connection
  private readonly publishing: Connection
  private readonly publisher: AmqpPublisher
  private readonly consumers: AmqpConsumers
  private readonly say: OnReply
  private readonly options: RabbitMqOptions
  /** Serializes requests. */
  private requests: Promise<void> = Promise.resolve()
  private hasEnded = false
  private readonly olderQueues = new Set<string>()

  constructor(
    Connection: ConnectionClass,
    { url, ...options }: RabbitMqOptions & { readonly url: string },
    { connection, heartbeatMs }: OpenConnection,
    say: OnReply,
  ) {
    this.options = options
    this.number = connection
    this.say = say
    const fail = (error: unknown): void => this.fail(error)
    const address = new URL(url)
    const tls = address.protocol === 'amqps:' ? { tls: serverNameOf(address) } : {}
    const connect = (): Connection => {
      const made = new Connection({ url, ...tls, heartbeat: Math.max(1, Math.round(heartbeatMs / 1000)) })
      made.on('error', fail)
      return made
    }
    this.consuming = connect()
    this.publishing = connect()
    this.consumers = new AmqpConsumers(this.consuming, connection, say, fail)
    this.publisher = new AmqpPublisher(this.publishing, connection, say, fail)
    this.publishing.on('connection.blocked', (reason) => say({ type: 'connection.blocked', connection, reason }))
    this.publishing.on('connection.unblocked', () => say({ type: 'connection.unblocked', connection }))
    void this.open()
  }

  get isOpen(): boolean {
    return !this.hasEnded
  }

  carryOut(request: Exclude<BrokerRequest, OpenConnection>): void {
    switch (request.type) {
      case 'connection.close':
        void this.close()
        return
      case 'connection.heartbeat':
        this.say({ type: 'connection.heartbeat', connection: this.number })
        return
      case 'basic.publish':
        this.publisher.publish(request)
        return
      case 'basic.ack':
        this.consumers.ack(request.tags)
        return
      case 'basic.nack':
        this.consumers.nack(request.tags, request.requeue)
        return
      default:
        this.requests = this.requests.then(() => this.answer(request))
    }
  }

  /** Closes gracefully, so that pending acks are delivered unless RabbitMQ is unresponsive. */
  async close(): Promise<void> {
    if (this.hasEnded) return
    this.hasEnded = true
    this.consumers.close()
    this.publisher.close()
    const timeout = new Promise((resolve) => setTimeout(resolve, CLOSE_MS).unref())
    await Promise.race([Promise.allSettled([this.consuming.close(), this.publishing.close()]), timeout])
    this.destroy()
  }

  private destroy(): void {
    for (const connection of [this.consuming, this.publishing]) connection.unsafeDestroy()
  }

  private async open(): Promise<void> {
    try {
      await this.publisher.open()
      await this.consuming.onConnect()
      if (!this.hasEnded) this.say({ type: 'connection.opened', connection: this.number })
    } catch (error) {
      this.fail(error)
    }
  }

  private fail(error: unknown): void {
    if (this.hasEnded) return
    this.hasEnded = true
    this.destroy()
    this.say({ type: 'connection.closed', connection: this.number, reason: errorMessage(error) })
  }

  private async answer(request: RpcRequest): Promise<void> {
    const { id } = request
    try {
      const queues = await this.ask(request)
      this.reply({ type: 'request.done', connection: this.number, id, ...(queues === undefined ? {} : { queues }) })
    } catch (error) {
      const code = refusalCode(error)
      if (code === undefined) this.fail(error)
      else this.reply({ type: 'request.refused', connection: this.number, id, code, reason: errorMessage(error) })
    }
  }

  private reply(reply: BrokerReply): void {
    if (!this.hasEnded) this.say(reply)
  }

  private async ask(request: RpcRequest): Promise<readonly QueueFigures[] | undefined> {
    switch (request.type) {
      case 'topology.declare':
        return this.declare(request)
      case 'topology.delete':
        this.olderQueues.clear()
        for (const queue of request.queues ?? []) await this.consuming.queueDelete(queue)
        for (const exchange of request.exchanges ?? []) await this.consuming.exchangeDelete({ exchange })
        return undefined
      case 'queue.purge':
        await this.consuming.queuePurge(request.queue)
        return undefined
      case 'basic.consume':
        await this.consumers.consume(request)
        return undefined
      case 'basic.cancel':
        await this.consumers.cancel(request.consumer)
        return undefined
    }
  }

  /** Declares a queue. If it exists with other arguments, retries with those that earlier Petrel releases used. */
  private async declareQueue(queue: Queue): ReturnType<Connection['queueDeclare']> {
    try {
      if (!this.olderQueues.has(queue.queue))
        return await this.consuming.queueDeclare(queueParameters(queue, this.options))
    } catch (error) {
      if (refusalCode(error) !== 406) throw error
    }
    const declared = await this.consuming.queueDeclare(plainParameters(queue, this.options))
    this.olderQueues.add(queue.queue)
    return declared
  }

  private async declare({ exchanges = [], queues = [], bindings = [] }: Declare): Promise<readonly QueueFigures[]> {
    const stats: QueueFigures[] = []
    for (const { exchange, kind, durable = true } of exchanges)
      await this.consuming.exchangeDeclare({ exchange, type: kind, durable })
    for (const queue of queues) {
      const { messageCount, consumerCount } = await this.declareQueue(queue)
      stats.push({ queue: queue.queue, messages: messageCount, consumers: consumerCount })
    }
    for (const { exchange, queue, routingKey = '' } of bindings)
      await this.consuming.queueBind({ exchange, queue, routingKey })
    return stats
  }
}

function errorMessage(error: unknown): string {
  return error instanceof Error
    ? error.message.replace(/^undefined: /, '') || String((error as { code?: unknown }).code)
    : String(error)
}

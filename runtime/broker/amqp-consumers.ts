import type { AsyncMessage, Channel, Connection } from 'rabbitmq-client'
import type { BrokerReply, Consume, Death, Delivered } from '../../nodes/broker/messages.ts'

interface Delivery {
  readonly channel: Channel
  readonly tag: number
}

/**
 * A machine's consumers. Each has its own channel, so that an error on one does not close the others. AMQP numbers
 * deliveries per channel, so tags are mapped to one sequence for the machine. The library's Consumer class is not used,
 * because it acks automatically and requeues forever if a handler throws.
 */
export class AmqpConsumers {
  private readonly connection: Connection
  private readonly number: number
  private readonly say: (reply: BrokerReply) => void
  private readonly fail: (error: unknown) => void
  private readonly channels = new Set<Channel>()
  private readonly consumers = new Map<string, Channel>()
  private readonly deliveries = new Map<number, Delivery>()
  private nextTag = 1

  constructor(
    connection: Connection,
    number: number,
    say: (reply: BrokerReply) => void,
    fail: (error: unknown) => void,
  ) {
    this.connection = connection
    this.number = number
    this.say = say
    this.fail = fail
  }

  async consume({ consumer, queue, prefetch, exclusive = false, noAck = false }: Consume): Promise<void> {
    // RabbitMQ checks names per channel, and each consumer has its own.
    if (this.consumers.has(consumer))
      throw Object.assign(new Error(`consumer '${consumer}' already exists`), { code: 'ACCESS_REFUSED' })
    const channel = await this.connection.acquire({ emitErrorsFromChannel: true })
    this.channels.add(channel)
    channel.on('close', () => this.channels.delete(channel))
    channel.on('error', this.fail)
    channel.on('basic.cancel', () => {
      this.consumers.delete(consumer)
      this.say({ type: 'consumer.cancelled', connection: this.number, consumer })
    })
    await channel.basicQos({ prefetchCount: prefetch })
    await channel.basicConsume({ queue, consumerTag: consumer, exclusive, noAck }, (message) => {
      const tag = this.nextTag++
      if (!noAck) this.deliveries.set(tag, { channel, tag: message.deliveryTag })
      const messages = [deliveredFrom(message)]
      this.say({ type: 'basic.deliver', connection: this.number, consumer, first: tag, messages })
    })
    this.consumers.set(consumer, channel)
  }

  close(): void {
    for (const channel of this.channels) void channel.close()
  }

  /** Keeps the channel open, because its deliveries can still be acknowledged. */
  async cancel(consumer: string): Promise<void> {
    const channel = this.consumers.get(consumer)
    this.consumers.delete(consumer)
    await channel?.basicCancel(consumer)
  }

  ack(tags: readonly number[]): void {
    this.settle(tags, (channel, deliveryTag) => channel.basicAck({ deliveryTag }))
  }

  nack(tags: readonly number[], requeue: boolean): void {
    this.settle(tags, (channel, deliveryTag) => reject(channel, { deliveryTag, requeue }))
  }

  private settle(tags: readonly number[], act: (channel: Channel, deliveryTag: number) => void): void {
    for (const tag of tags) {
      const delivery = this.deliveries.get(tag)
      if (delivery === undefined) continue
      this.deliveries.delete(tag)
      if (delivery.channel.active) act(delivery.channel, delivery.tag)
    }
  }
}

/** The library decodes text and JSON bodies. Converts them back, since machines expect bytes. */
function bytesOf(body: unknown): Uint8Array {
  if (body instanceof Uint8Array) return new Uint8Array(body.buffer, body.byteOffset, body.length)
  return new TextEncoder().encode(typeof body === 'string' ? body : JSON.stringify(body))
}

function deliveredFrom(message: AsyncMessage): Delivered {
  const { exchange, routingKey, messageId = '', redelivered, headers = {} } = message
  const count: unknown = headers['x-delivery-count']
  const queue: unknown = headers['x-first-death-queue']
  return {
    exchange,
    routingKey,
    messageId,
    body: bytesOf(message.body),
    redelivered,
    ...(typeof count === 'number' && count > 0 ? { deliveryCount: count } : {}),
    ...(typeof queue === 'string'
      ? { death: { queue, reason: headers['x-first-death-reason'] as Death['reason'] } }
      : {}),
  }
}

/** AMQP class 60, method 90. */
const BASIC_REJECT = (60 << 16) | 90

/** From RabbitMQ 4.3, only `basic.reject` counts toward the delivery limit. The library has no public method for it. */
function reject(channel: Channel, parameters: { readonly deliveryTag: number; readonly requeue: boolean }): void {
  const invoke: unknown = Reflect.get(channel, '_invokeNowait')
  if (typeof invoke === 'function') invoke.call(channel, BASIC_REJECT, parameters)
  else channel.basicNack(parameters)
}

import type { BrokerMessage, Delivered } from '../../nodes/broker/messages.ts'
import { endConnection, openConnection } from '../../nodes/broker/server/connections.ts'
import { cancelConsumer } from '../../nodes/broker/server/consumers.ts'
import { consume } from '../../nodes/broker/server/declaring.ts'
import { deliver } from '../../nodes/broker/server/delivery.ts'
import { onPublish } from '../../nodes/broker/server/publishing.ts'
import { readyIn, takeHead } from '../../nodes/broker/server/queue.ts'
import { route } from '../../nodes/broker/server/routing.ts'
import { onAck, onNack } from '../../nodes/broker/server/settling.ts'
import type { Connection } from '../../nodes/broker/state/state.ts'
import type { AmqpContent, AmqpMessage } from '../../sim/protocols/amqp/frames.ts'
import type { MethodFields, Properties } from '../../sim/protocols/amqp/methods.ts'
import { fieldOf, plainTable } from '../../sim/protocols/amqp/values.ts'
import { envelopeOf, seal } from './envelope.ts'
import { AmqpError, notModelled } from './errors.ts'
import type { AmqpExchange, Model } from './model.ts'
import { REPLY_TO, Topology } from './topology.ts'

export type Send = (method: string, fields?: Partial<MethodFields>, content?: AmqpContent) => void

/** The consumer through which `basic.get` receives. No client can choose this tag. */
const GETTER = ''
/** RabbitMQ 4's default. */
const MAX_BODY_BYTES = 16 * 1024 * 1024

/** Translates between one AMQP channel and a client of the broker. */
export class Channel {
  private readonly model: Model
  /** All open channels of the server, by client id. */
  private readonly channels: Map<string, Channel>
  private readonly id: string
  private readonly send: Send
  private readonly topology: Topology
  private readonly client: Connection
  /** Delivery times by tag. Unlike the broker's list, it keeps the tags of deleted queues, which remain valid. */
  private readonly unacked = new Map<number, number>()
  private prefetch = 0
  /** The number of messages published in confirm mode, or undefined outside it. */
  private published: number | undefined
  private leftAfterGet = 0
  private directReplies: { readonly consumerTag: string; readonly address: string } | undefined

  constructor(model: Model, channels: Map<string, Channel>, socket: number, number: number, send: Send) {
    this.model = model
    this.id = `${socket}/${number}`
    this.channels = channels.set(this.id, this)
    this.send = send
    this.topology = new Topology(model, socket)
    openConnection(model.broker, this.id, { type: 'connection.open', connection: 1, heartbeatMs: 0 })
    this.client = model.broker.state.connections.get(this.id)!
  }

  /** The time on the node's monotonic clock at which the oldest unacknowledged delivery times out. */
  get ackDeadlineMs(): number {
    const [oldestMs = Infinity] = this.unacked.values()
    return oldestMs + this.model.broker.options.consumerTimeoutMs
  }

  close(): void {
    this.channels.delete(this.id)
    endConnection(this.model.broker, this.id)
  }

  fromClient({ name, fields, content }: AmqpMessage): void {
    if (name === 'basic.publish') this.publish(fields, content!)
    else if (name === 'basic.get') this.get(fields)
    else if (/^basic\.(?:ack|nack|reject)$/.test(name)) this.settle(name === 'basic.ack', fields)
    else {
      const reply = this.call(name, fields)
      if (!fields.noWait) this.send(`${name}-ok`, reply)
    }
  }

  fromBroker(reply: BrokerMessage): void {
    if (reply.type === 'consumer.cancelled') this.send('basic.cancel', { consumerTag: reply.consumer, noWait: true })
    else if (reply.type === 'basic.confirm') this.confirm(reply.acked.length > 0)
    else if (reply.type === 'basic.deliver')
      for (const [index, message] of reply.messages.entries())
        this.deliver(reply.consumer, reply.first + index, message)
  }

  private call(method: string, fields: MethodFields): Partial<MethodFields> {
    switch (method) {
      case 'confirm.select':
        this.published ??= 0
        return {}
      case 'basic.qos':
        if (fields.prefetchSize !== 0) throw new AmqpError(540, 'prefetch_size!=0')
        if (fields.global && fields.prefetchCount > 0) throw notModelled('a global prefetch limit')
        if (!fields.global) this.prefetch = fields.prefetchCount
        return {}
      case 'basic.consume':
        return { consumerTag: this.consume(fields) }
      case 'basic.cancel':
        if (this.directReplies?.consumerTag === fields.consumerTag) this.directReplies = undefined
        cancelConsumer(this.model.broker, this.id, this.client, fields.consumerTag)
        return fields
      case 'basic.recover':
        if (!fields.requeue) throw new AmqpError(540, 'requeue=false')
        this.settle(false, { ...fields, deliveryTag: 0, multiple: true })
        return {}
      default: {
        const reply = this.topology.handle(method, fields)
        if (!fields.passive) this.model.sync()
        return reply
      }
    }
  }

  private publish({ exchange, routingKey, mandatory, immediate }: MethodFields, content: AmqpContent): void {
    const { broker } = this.model
    const { body } = content
    if (immediate) throw new AmqpError(540, 'immediate=true')
    if (body.length > MAX_BODY_BYTES)
      throw new AmqpError(406, `message size ${body.length} is larger than configured max size ${MAX_BODY_BYTES}`)
    if (exchange !== '' && (this.topology.exchange(exchange).exchange as AmqpExchange).internal === true)
      throw new AmqpError(403, `cannot publish to internal exchange '${exchange}'`)
    const properties = this.accept(content.properties)
    const messageId = seal({ properties, enqueuedAtMs: broker.ctx.wallClock })
    const message = { exchange, routingKey, messageId, body: Uint8Array.from(body) }
    if (exchange === '' && routingKey.startsWith(REPLY_TO))
      for (const channel of this.channels.values()) channel.offerDirectReply({ ...message, redelivered: false })
    const queues = route(broker.state, exchange, routingKey)!.map((name) => broker.state.queues.get(name)!.queue)
    if (mandatory && queues.length === 0)
      this.send('basic.return', { replyCode: 312, replyText: 'NO_ROUTE', exchange, routingKey }, content)
    // A quorum queue stores every message on disk.
    const transient = properties.deliveryMode !== 2 && queues.every(({ kind }) => kind !== 'quorum')
    onPublish(broker, this.id, this.client, {
      type: 'basic.publish',
      connection: 1,
      first: 1,
      messages: [{ ...message, transient }],
    })
    if (!transient && this.published !== undefined) this.model.sync()
  }

  /** Validates the properties of a published message, and fills in the address for a direct reply. */
  private accept(properties: Properties): Properties {
    const { headers, expiration = '0', replyTo } = properties
    if (headers?.has('CC') === true || headers?.has('BCC') === true) throw notModelled('the CC and BCC headers')
    if (!/^\+?\d+$/.test(expiration)) throw new AmqpError(406, `invalid expiration '${expiration}'`)
    if (replyTo !== REPLY_TO) return properties
    if (this.directReplies === undefined) throw new AmqpError(406, 'fast reply consumer does not exist')
    return { ...properties, replyTo: this.directReplies.address }
  }

  private offerDirectReply(message: Delivered): void {
    if (this.directReplies?.address === message.routingKey)
      this.deliver(this.directReplies.consumerTag, this.client.nextTag++, message)
  }

  private confirm(isAccepted: boolean): void {
    if (this.published !== undefined)
      this.send(isAccepted ? 'basic.ack' : 'basic.nack', { deliveryTag: ++this.published })
  }

  private consume(fields: MethodFields): string {
    const { noAck, exclusive } = fields
    const consumer = fields.consumerTag || this.topology.generateName('amq.ctag-')
    if (this.client.consumers.has(consumer)) throw new AmqpError(530, `attempt to reuse consumer tag '${consumer}'`)
    if ((plainTable(fields.arguments)['x-priority'] ?? 0) !== 0) throw notModelled('consumer priorities')
    if (fields.queue === REPLY_TO) {
      if (!noAck) throw new AmqpError(406, 'reply consumer cannot acknowledge')
      if (this.directReplies !== undefined) throw new AmqpError(406, 'reply consumer already set')
      this.directReplies = { consumerTag: consumer, address: this.topology.generateName(`${REPLY_TO}.`) }
      return consumer
    }
    const { queue } = this.topology.queue(fields.queue).queue
    const options = { consumer, queue, prefetch: this.prefetch, noAck, exclusive }
    const refusal = consume(this.model.broker, this.id, this.client, {
      type: 'basic.consume',
      connection: 1,
      id: 1,
      ...options,
    })
    if (refusal !== undefined) throw new AmqpError(refusal.code, refusal.reason)
    return consumer
  }

  private get({ queue: name, noAck }: MethodFields): void {
    const { broker, usedAtMs } = this.model
    const queue = this.topology.queue(name)
    usedAtMs.set(queue, broker.ctx.wallClock)
    const head = takeHead(broker, queue)
    if (head === undefined) return this.send('basic.get-empty')
    this.leftAfterGet = readyIn(queue)
    this.client.consumers.set(GETTER, { queue: name, prefetch: 0, exclusive: false, noAck, unacked: 0 })
    deliver(broker, queue, { client: this.id, consumer: GETTER }, head)
    this.client.consumers.delete(GETTER)
  }

  private deliver(consumerTag: string, deliveryTag: number, message: Delivered): void {
    const { exchange, routingKey, redelivered, deliveryCount, body } = message
    let { properties } = envelopeOf(message)
    if (deliveryCount !== undefined)
      properties = {
        ...properties,
        headers: new Map(properties.headers).set('x-delivery-count', fieldOf(deliveryCount)),
      }
    if (this.client.unacked.has(deliveryTag)) this.unacked.set(deliveryTag, this.model.broker.ctx.now)
    const fields = { consumerTag, deliveryTag, redelivered, exchange, routingKey, messageCount: this.leftAfterGet }
    this.send(consumerTag === GETTER ? 'basic.get-ok' : 'basic.deliver', fields, { properties, body })
  }

  private settle(isAck: boolean, { deliveryTag, multiple, requeue }: MethodFields): void {
    const isAll = multiple && deliveryTag === 0
    if (!isAll && !this.unacked.has(deliveryTag)) throw new AmqpError(406, `unknown delivery tag ${deliveryTag}`)
    const tags = multiple ? [...this.unacked.keys()].filter((tag) => isAll || tag <= deliveryTag) : [deliveryTag]
    for (const tag of tags) this.unacked.delete(tag)
    if (isAck) onAck(this.model.broker, this.client, tags)
    else onNack(this.model.broker, this.client, tags, requeue)
  }
}

import { appendLater, beginSegment } from '../../nodes/broker/log/log.ts'
import { declareBinding } from '../../nodes/broker/server/declaring.ts'
import { readyIn, settle, takeAll } from '../../nodes/broker/server/queue.ts'
import type { ExchangeState, QueueState } from '../../nodes/broker/state/state.ts'
import { newQueue } from '../../nodes/broker/state/topology-state.ts'
import type { MethodFields } from '../../sim/protocols/amqp/methods.ts'
import { AmqpError, notModelled } from './errors.ts'
import type { AmqpExchange, Model } from './model.ts'
import { type AmqpQueue, mustBeEquivalent, queueOf } from './queue-options.ts'

type Reply = Partial<MethodFields>

/** The pseudo-queue of RabbitMQ's direct reply-to. */
export const REPLY_TO = 'amq.rabbitmq.reply-to'

/** The methods of one channel that manage exchanges, queues and bindings. */
export class Topology {
  private readonly model: Model
  private readonly socket: number
  /** The queue that was declared last, to which an empty queue name refers. */
  private lastDeclared = ''

  constructor(model: Model, socket: number) {
    this.model = model
    this.socket = socket
  }

  /** Returns the fields of the reply. */
  handle(method: string, fields: MethodFields): Reply {
    switch (method) {
      case 'exchange.declare':
        return this.declareExchange(fields)
      case 'exchange.delete':
        return this.deleteExchange(fields)
      case 'queue.declare':
        return this.declareQueue(fields)
      case 'queue.delete':
        return this.deleteQueue(fields)
      case 'queue.bind':
        return this.bind(fields)
      case 'queue.unbind':
        return this.unbind(fields)
      case 'queue.purge':
        return this.purge(this.queue(fields.queue))
      default:
        throw notModelled(method)
    }
  }

  queue(name: string): QueueState {
    const queue = this.findQueue(name)
    if (queue === undefined) throw new AmqpError(404, `no queue '${name}' in vhost '/'`)
    return queue
  }

  exchange(name: string): ExchangeState {
    const exchange = this.findExchange(name)
    if (exchange === undefined) throw new AmqpError(404, `no exchange '${name}' in vhost '/'`)
    return exchange
  }

  generateName(prefix: string): string {
    const bytes = Array.from({ length: 16 }, () => this.model.broker.ctx.random.integer(0, 255))
    return prefix + Buffer.from(bytes).toString('base64url')
  }

  private findQueue(name: string): QueueState | undefined {
    const queue = this.model.broker.state.queues.get(name || this.lastDeclared)
    if (((queue?.queue as AmqpQueue | undefined)?.socket ?? this.socket) !== this.socket) throw locked(name)
    return queue
  }

  private findExchange(name: string): ExchangeState | undefined {
    if (name === '') throw new AmqpError(403, 'operation not permitted on the default exchange')
    if (name === 'amq.headers' || name === 'amq.match') throw notModelled('exchanges of type "headers"')
    return this.model.broker.state.exchanges.get(name)
  }

  private declareExchange(fields: MethodFields): Reply {
    const { exchange: name, type: kind, passive, durable, autoDelete, internal } = fields
    const current = passive ? this.exchange(name) : this.findExchange(name)
    if (passive) return {}
    if (kind === 'headers' || kind.startsWith('x-')) throw notModelled(`exchanges of type ${JSON.stringify(kind)}`)
    if (kind !== 'direct' && kind !== 'fanout' && kind !== 'topic')
      throw new AmqpError(503, `unknown exchange type '${kind}'`)
    if (fields.arguments.has('alternate-exchange')) throw notModelled('alternate exchanges')
    const exchange: AmqpExchange = { exchange: name, kind, durable, autoDelete, internal }
    if (current === undefined) {
      mustNotBeReserved(name)
      this.model.addExchange(exchange)
    } else {
      const [was, is] = [current.exchange, exchange].map(({ kind: type, ...others }) => ({ type, ...others }))
      mustBeEquivalent(`exchange '${name}'`, was!, is!)
    }
    return {}
  }

  private deleteExchange({ exchange: name, ifUnused }: MethodFields): Reply {
    mustNotBeReserved(name)
    const bindings = this.findExchange(name)?.bindings.size ?? 0
    if (ifUnused && bindings > 0) throw new AmqpError(406, `exchange '${name}' in use`)
    this.model.removeExchange(name)
    return {}
  }

  private declareQueue(fields: MethodFields): Reply {
    if (fields.queue === REPLY_TO) return { queue: REPLY_TO, consumerCount: 1 }
    if (fields.queue.startsWith(REPLY_TO)) throw notModelled('declaring the address of a direct reply')
    const queue = fields.passive ? this.queue(fields.queue) : this.assertQueue(fields)
    this.model.usedAtMs.set(queue, this.model.broker.ctx.wallClock)
    this.lastDeclared = queue.queue.queue
    return { queue: this.lastDeclared, messageCount: readyIn(queue), consumerCount: queue.consumers.length }
  }

  private assertQueue(fields: MethodFields): QueueState {
    const { broker } = this.model
    mustNotBeReserved(fields.queue)
    const name = fields.queue || this.generateName('amq.gen-')
    const current = this.findQueue(name)
    const queue = queueOf(name, fields, this.socket)
    if (current === undefined) {
      broker.state.queues.set(name, newQueue(queue))
      if (queue.durable === true) appendLater(broker, ['declared', [], [queue], []])
    } else if (current.queue.exclusive === queue.exclusive) mustBeEquivalent(`queue '${name}'`, current.queue, queue)
    else throw locked(name)
    return this.queue(name)
  }

  private deleteQueue({ queue: name, ifUnused, ifEmpty }: MethodFields): Reply {
    const queue = this.findQueue(name)
    if (queue === undefined) return {}
    const messageCount = readyIn(queue)
    if (ifEmpty && messageCount > 0) throw new AmqpError(406, `queue '${name}' not empty`)
    if (ifUnused && queue.consumers.length > 0) throw new AmqpError(406, `queue '${name}' in use`)
    this.model.removeQueue(queue.queue.queue)
    return { messageCount }
  }

  private purge(queue: QueueState): Reply {
    const messages = takeAll(queue)
    settle(this.model.broker, queue, messages)
    return { messageCount: messages.length }
  }

  private bind(fields: MethodFields): Reply {
    const { exchange } = this.exchange(fields.exchange).exchange
    const { queue } = this.queue(fields.queue).queue
    declareBinding(this.model.broker, '', { exchange, queue, routingKey: this.bindingKey(fields) })
    return {}
  }

  private unbind(fields: MethodFields): Reply {
    const bindings = this.findExchange(fields.exchange)?.bindings
    const queue = this.findQueue(fields.queue)?.queue.queue
    const key = this.bindingKey(fields)
    const others = bindings?.get(key)?.filter((name) => name !== queue) ?? []
    if (others.length === 0) bindings?.delete(key)
    else bindings?.set(key, others)
    // The log has no record for a removed binding, but each segment starts with the whole topology.
    beginSegment(this.model.broker)
    return {}
  }

  private bindingKey({ queue, routingKey }: MethodFields): string {
    return queue === '' && routingKey === '' ? this.lastDeclared : routingKey
  }
}

function mustNotBeReserved(name: string): void {
  if (name.startsWith('amq.')) throw new AmqpError(403, `name '${name}' contains reserved prefix 'amq.*'`)
}

function locked(name: string): AmqpError {
  return new AmqpError(405, `cannot obtain exclusive access to locked queue '${name}'`)
}

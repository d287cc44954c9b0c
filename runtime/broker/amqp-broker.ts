import type { Tagged } from '../../sim/machine/machine.ts'
import type { BrokerReply, BrokerRequest } from '../../nodes/broker/messages.ts'
import type { PeerService } from '../host/services.ts'
import type { RabbitMqOptions } from './amqp-topology.ts'
import { AmqpConnection, type ConnectionClass } from './amqp-connection.ts'

/**
 * Adapts RabbitMQ to the embedded broker's message protocol, as a peer of a machine. It connects when the machine asks
 * it to, and leaves reconnecting to the machine.
 */
export class AmqpBroker implements PeerService {
  private readonly Connection: ConnectionClass
  private readonly url: string
  private readonly options: RabbitMqOptions
  private deliver: (message: Tagged) => boolean = () => false
  private current: AmqpConnection | undefined

  constructor(Connection: ConnectionClass, url: string, options: RabbitMqOptions = {}) {
    this.Connection = Connection
    this.url = url
    this.options = options
  }

  async start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
  }

  receive(message: Tagged): void {
    const request = message as BrokerRequest
    const { connection } = request
    if (request.type === 'connection.open') {
      void this.current?.close()
      const onReply = (reply: BrokerReply): void => void this.deliver(reply)
      this.current = new AmqpConnection(this.Connection, { url: this.url, ...this.options }, request, onReply)
    } else if (this.current?.isOpen === true && this.current.number === connection) this.current.carryOut(request)
    else if (request.type !== 'connection.close')
      this.deliver({ type: 'connection.closed', connection, reason: 'there is no such connection' } as BrokerReply)
  }

  async stop(): Promise<void> {
    this.deliver = () => false
    await this.current?.close()
  }
}

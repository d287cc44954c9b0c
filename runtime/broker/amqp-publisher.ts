import type { Channel, Connection } from 'rabbitmq-client'
import type { BrokerReply, Publish, Published } from '../../nodes/broker/messages.ts'

/** Publishes with confirms, on a channel of its own. */
export class AmqpPublisher {
  private readonly connection: Connection
  private readonly number: number
  private readonly say: (reply: BrokerReply) => void
  private readonly fail: (error: unknown) => void
  private channel: Channel | undefined
  /** The sequence numbers of pending mandatory messages by message id, because a return carries only the id. */
  private readonly mandatory = new Map<string, number[]>()
  private acked: number[] = []
  private nacked: number[] = []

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

  async open(): Promise<void> {
    const channel = await this.connection.acquire({ emitErrorsFromChannel: true })
    channel.on('error', this.fail)
    channel.on('basic.return', ({ messageId = '' }) => {
      const number = this.mandatory.get(messageId)?.shift()
      if (number !== undefined) this.say({ type: 'basic.return', connection: this.number, unroutable: [number] })
    })
    await channel.confirmSelect()
    this.channel = channel
  }

  close(): void {
    void this.channel?.close()
  }

  publish({ first, messages }: Publish): void {
    for (const [place, message] of messages.entries()) this.send(first + place, message)
  }

  private send(number: number, message: Published): void {
    const { exchange, routingKey, messageId, body, transient = false, mandatory = false } = message
    if (mandatory) this.expectReturn(messageId, number)
    // The library defaults to transient messages, and serializes any body that is not a Buffer.
    const content = Buffer.from(body.buffer, body.byteOffset, body.length)
    this.channel!.basicPublish({ exchange, routingKey, messageId, mandatory, durable: !transient }, content).then(
      () => this.confirmLater(this.acked, number, message),
      (error: { readonly code?: unknown }) => {
        if (error.code === 'NACK') this.confirmLater(this.nacked, number, message)
        else this.fail(error)
      },
    )
  }

  private expectReturn(messageId: string, number: number): void {
    const numbers = this.mandatory.get(messageId)
    if (numbers === undefined) this.mandatory.set(messageId, [number])
    else numbers.push(number)
  }

  /**
   * RabbitMQ returns a message before it confirms it, but the library reports the return one event loop turn later.
   * Confirms wait one turn to restore that order, and another to be batched.
   */
  private confirmLater(list: number[], number: number, { messageId, mandatory }: Published): void {
    setImmediate(() => {
      if (mandatory === true) this.forgetReturn(messageId, number)
      if (this.acked.length + this.nacked.length === 0) setImmediate(() => this.confirm())
      list.push(number)
    })
  }

  private forgetReturn(messageId: string, number: number): void {
    const rest = (this.mandatory.get(messageId) ?? []).filter((other) => other !== number)
    if (rest.length === 0) this.mandatory.delete(messageId)
    else this.mandatory.set(messageId, rest)
  }

  private confirm(): void {
    const [acked, nacked] = [this.acked.splice(0), this.nacked.splice(0)]
    this.say({ type: 'basic.confirm', connection: this.number, acked, nacked })
  }
}

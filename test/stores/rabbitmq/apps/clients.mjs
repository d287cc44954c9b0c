// One interface over amqplib and rabbitmq-client. CLIENT chooses between them.
import amqp from 'amqplib'
import { Connection } from 'rabbitmq-client'

const { AMQP_URL, CLIENT } = process.env
if (!AMQP_URL) throw new Error('AMQP_URL is not set.')
const CODES = { ACCESS_REFUSED: 403, NOT_FOUND: 404, RESOURCE_LOCKED: 405, PRECONDITION_FAILED: 406 }

export const codeOf = ({ code }) => CODES[code] ?? code
export const connect = CLIENT === 'amqplib' ? connectAmqplib : connectRabbitmqClient

async function connectAmqplib() {
  const connection = await amqp.connect(AMQP_URL)
  const flat = (message) => message && { ...message.fields, ...message.properties, body: String(message.content) }
  const channel = async () => {
    const ch = await connection.createConfirmChannel()
    const closed = new Promise((resolve) => ch.on('error', resolve))
    const returned = []
    ch.on('return', ({ fields }) => returned.push(fields.replyText))
    return {
      returned,
      closed: () => closed.then(codeOf),
      queue: (queue, options) => ch.assertQueue(queue, options),
      check: (queue) => ch.checkQueue(queue),
      remove: (queue, options) => ch.deleteQueue(queue, options),
      purge: (queue) => ch.purgeQueue(queue),
      exchange: (...items) => ch.assertExchange(...items),
      bind: (...items) => ch.bindQueue(...items),
      unbind: (...items) => ch.unbindQueue(...items),
      prefetch: (count) => ch.prefetch(count),
      recover: () => ch.recover(),
      publish: (exchange, key, body, options) =>
        new Promise((resolve) => ch.publish(exchange, key, Buffer.from(body), options, (error) => resolve(!error))),
      get: (queue) => ch.get(queue).then(flat),
      consume: (queue, options, receive) =>
        ch.consume(queue, (message) => receive(flat(message) ?? 'cancelled'), options),
      ack: (fields, multiple) => ch.ack({ fields }, multiple),
      nack: (fields, requeue) => ch.reject({ fields }, requeue),
    }
  }
  return { channel, close: () => connection.close() }
}

function connectRabbitmqClient() {
  const connection = new Connection(AMQP_URL)
  const flat = (message) => message && { ...message, body: String(message.body) }
  const channels = []
  const channel = async () => {
    const ch = await connection.acquire({ emitErrorsFromChannel: true })
    channels.push(ch)
    await ch.confirmSelect()
    let fail
    const closed = new Promise((resolve) => ch.on('error', (fail = resolve)))
    const returned = []
    ch.on('basic.return', ({ replyText }) => returned.push(replyText))
    return {
      returned,
      closed: () => closed.then(codeOf),
      queue: (queue, options) => ch.queueDeclare({ queue, durable: true, ...options }),
      check: (queue) => ch.queueDeclare({ queue, passive: true }),
      remove: (queue, options) => ch.queueDelete({ queue, ...options }),
      purge: (queue) => ch.queuePurge({ queue }),
      exchange: (exchange, type, options) => ch.exchangeDeclare({ exchange, type, ...options }),
      bind: (queue, exchange, routingKey) => ch.queueBind({ queue, exchange, routingKey }),
      unbind: (queue, exchange, routingKey) => ch.queueUnbind({ queue, exchange, routingKey }),
      prefetch: (prefetchCount) => ch.basicQos({ prefetchCount }),
      recover: () => ch.basicRecover({ requeue: true }),
      publish: (exchange, routingKey, body, options) =>
        ch.basicPublish({ exchange, routingKey, ...options }, Buffer.from(body)).then(
          () => true,
          (error) => Boolean(fail(error)),
        ),
      get: (queue) => ch.basicGet({ queue }).then(flat),
      consume: (queue, options, receive) =>
        ch
          .on('basic.cancel', () => receive('cancelled'))
          .basicConsume({ queue, ...options }, (message) => receive(flat(message))),
      ack: ({ deliveryTag }, multiple) => ch.basicAck({ deliveryTag, multiple }),
      nack: ({ deliveryTag }, requeue) => ch.basicNack({ deliveryTag, requeue }),
    }
  }
  return { channel, close: () => Promise.all(channels.map((ch) => ch.close())).then(() => connection.close()) }
}

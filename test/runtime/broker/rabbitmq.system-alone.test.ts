import { expect, onTestFinished, test } from 'vitest'
import type { BrokerReply } from '../../../nodes/broker/messages.ts'
import { rabbitMq, withDefaultUser } from '../../../runtime/broker/rabbitmq.ts'
import { reservePorts } from '../../support/ports.ts'
import { queueParameters } from '../../../runtime/broker/amqp-topology.ts'
import { checkLogin } from '../../../commands/pipeline/broker-login.ts'
import { RABBITMQ_URL } from '../../conformance/broker/rabbitmq.ts'

test.each(['', 'localhost', 'amqp://shop:50%off@127.0.0.1', 'amqp://shop:50#off@127.0.0.1', 'http://127.0.0.1:5672'])(
  'rejects %j as a RabbitMQ URL',
  async (url) => {
    await expect(rabbitMq(url)).rejects.toThrow('Invalid RabbitMQ URL')
  },
)

test('only a URL without a user logs in as guest', () => {
  expect(withDefaultUser('amqp://127.0.0.1:5672/shop')).toBe('amqp://guest:guest@127.0.0.1:5672/shop')
  expect(withDefaultUser('amqp://shop@127.0.0.1')).toBe('amqp://shop@127.0.0.1')
})

test('a machine receives the reason for a failed RabbitMQ connection and can retry', async () => {
  const [port] = await reservePorts(1)
  const broker = await rabbitMq(`amqp://guest:guest@127.0.0.1:${port}`)
  const received: BrokerReply[] = []
  onTestFinished(() => broker.stop())
  await broker.start((message) => received.push(message as BrokerReply) > 0)
  for (const connection of [1, 2]) {
    broker.receive({ type: 'connection.open', connection, heartbeatMs: 1_000 } as never)
    await expect.poll(() => received.length, { timeout: 10_000 }).toBe(connection)
    expect(received.at(-1)).toMatchObject({
      type: 'connection.closed',
      connection,
      reason: expect.stringContaining('ECONNREFUSED') as string,
    })
  }
  broker.receive({ type: 'connection.heartbeat', connection: 2 } as never)
  expect(received.at(-1)).toEqual({ type: 'connection.closed', connection: 2, reason: 'there is no such connection' })
})

test('queues name their type, and request at-least-once dead-lettering unless they drop on overflow', () => {
  const quorum = { queue: 'q', kind: 'quorum', deadLetterExchange: '' } as const
  expect(queueParameters({ queue: 'q' }).arguments).toEqual({ 'x-queue-type': 'classic' })
  expect(queueParameters(quorum).arguments).toMatchObject({
    'x-dead-letter-strategy': 'at-least-once',
    'x-overflow': 'reject-publish',
  })
  expect(queueParameters({ ...quorum, maxLength: 5 }).arguments).not.toHaveProperty('x-overflow')
})

test.runIf(RABBITMQ_URL.includes('//guest:guest@'))('a stock RabbitMQ accepts the URL form in the help', async () => {
  await expect(checkLogin(RABBITMQ_URL.replace('guest:guest@', ''))).resolves.toBeUndefined()
  await expect(checkLogin(RABBITMQ_URL.replace(':guest@', ':wrong@'))).rejects.toThrow('rejected the login')
})

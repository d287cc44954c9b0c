import { Connection } from 'rabbitmq-client'
import { describe, expect, onTestFinished, test } from 'vitest'
import { brokerCases } from './cases.ts'
import { hostedBroker, rabbitMqBroker } from './hosted.ts'
import { hasRabbitMq, RABBITMQ_URL } from './rabbitmq.ts'
import { plainParameters } from '../../../runtime/broker/amqp-topology.ts'

describe('the built-in broker on real sockets', () => {
  brokerCases(hostedBroker)
})

describe.runIf(hasRabbitMq)('RabbitMQ through its adapter', () => {
  brokerCases(() => rabbitMqBroker(RABBITMQ_URL))

  test('queues that an earlier release created can still be declared', async () => {
    const stage = await rabbitMqBroker(RABBITMQ_URL)
    const queues = [
      { queue: stage.name('classic') },
      { queue: stage.name('quorum'), kind: 'quorum', deadLetterExchange: '' },
    ] as const
    const connection = new Connection(RABBITMQ_URL)
    onTestFinished(async () => {
      for (const { queue } of queues) await connection.queueDelete(queue)
      await connection.close()
    })
    for (const queue of queues) await connection.queueDeclare(plainParameters(queue))
    const client = await stage.connect()
    client.say({ type: 'topology.declare', id: 1, queues })
    await stage.until(() => client.heard.length > 1)
    expect(client.heard[1]).toMatchObject({ type: 'request.done' })
  })
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { amqpDecoder, encodeContent, encodeMethod, PROTOCOL_HEADER } from '../../../sim/protocols/amqp/frames.ts'
import { amqpSteps } from '../../../sim/protocols/amqp/steps.ts'
import { fieldOf } from '../../../sim/protocols/amqp/values.ts'
import { concatBytes } from '../../../sim/encoding/bytes.ts'

const properties = { messageId: 'é', headers: new Map([['list', { items: [fieldOf(2 ** 40), fieldOf('a')] }]]) }
const content = (body: Uint8Array = Uint8Array.of(1)) => encodeContent(1, { properties, body }, 12)
const publish = (routingKey: string) =>
  concatBytes([encodeMethod(1, 'basic.publish', { exchange: 'shop', routingKey }), content()])

test('a message is decoded however it is fragmented, with another channel in between', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.integer({ min: 1, max: 40 }), (body, size) => {
      const bytes = concatBytes([
        PROTOCOL_HEADER,
        encodeMethod(1, 'basic.publish'),
        encodeMethod(2, 'basic.nack', { requeue: true }),
        content(body),
      ])
      const decoder = amqpDecoder()
      const messages = []
      for (let at = 0; at < bytes.length; at += size)
        messages.push(...decoder.push('client', bytes.slice(at, at + size)))
      expect(messages.slice(1)).toMatchObject([
        { fields: { multiple: false, requeue: true } },
        { content: { properties, body } },
      ])
    }),
  )
})

test('damaged frames never make the step reader throw', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 }), (changes) => {
      const bytes = concatBytes([publish('a'), encodeMethod(1, 'basic.ack', { deliveryTag: 1 })])
      for (const [at, byte] of changes) bytes[at % bytes.length] = byte
      const steps = amqpSteps()
      expect(() => [steps.request(concatBytes([PROTOCOL_HEADER, bytes])), steps.response!(bytes)]).not.toThrow()
    }),
    { numRuns: 500 },
  )
})

test('AMQP step names mask ids, confirms are matched to their publishes, and acks name their queue', () => {
  const steps = amqpSteps()
  steps.request(
    concatBytes([
      PROTOCOL_HEADER,
      encodeMethod(1, 'confirm.select', { noWait: true }),
      encodeMethod(1, 'basic.consume', { queue: 'jobs' }),
    ]),
  )
  const published = steps.request(concatBytes([publish('order.17.paid'), publish('order.18.paid')]))
  expect(published.map(({ key }) => key)).toEqual([
    'basic.publish shop order.*.paid',
    'basic.publish shop order.*.paid',
  ])
  expect(steps.response!(encodeMethod(1, 'basic.ack', { deliveryTag: 2 }))).toEqual([{ request: published[1] }])
  const tags = { consumerTag: 'c', deliveryTag: 1 }
  const replies = steps.response!(
    concatBytes([encodeMethod(1, 'basic.consume-ok', tags), encodeMethod(1, 'basic.deliver', tags), content()]),
  )
  expect(replies.map(({ request }) => request.key)).toEqual(['basic.consume jobs', 'basic.deliver jobs'])
  expect(steps.request(encodeMethod(1, 'basic.ack', tags))).toMatchObject([{ key: 'basic.ack jobs', effect: 'commit' }])
})

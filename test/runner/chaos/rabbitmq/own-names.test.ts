import { expect, test } from 'vitest'
import { type Declared, withOwnNames } from '../../../../runner/chaos/rabbitmq/own-names.ts'
import type { Tagged } from '../../../../sim/machine/machine.ts'

/** Wraps a fake broker that records requests and lets the test inject replies. */
async function stage() {
  const asked: unknown[] = []
  const told: unknown[] = []
  const declared: Declared[] = []
  let say: (message: Tagged) => boolean = () => false
  const broker = withOwnNames(
    {
      start: async (deliver) => void (say = deliver),
      receive: (message) => void asked.push(message),
      stop: async () => undefined,
    },
    'run-1.',
    (names) => declared.push(names),
  )
  await broker.start((message) => told.push(message) > 0)
  return {
    ask: (message: object) => broker.receive(message as Tagged),
    say: (message: object) => say(message as Tagged),
    asked,
    told,
    declared,
  }
}

test('every queue and exchange name sent to the broker gets the run prefix', async () => {
  const { ask, asked, declared } = await stage()
  ask({
    type: 'topology.declare',
    exchanges: [{ exchange: 'news', kind: 'topic' }],
    queues: [{ queue: 'in', deadLetterExchange: '', deadLetterRoutingKey: 'dead' }, { queue: 'dead' }],
    bindings: [{ exchange: 'news', queue: 'in', routingKey: 'a.b' }],
  })
  ask({ type: 'basic.consume', consumer: 'in', queue: 'in' })
  const messages = [
    { exchange: '', routingKey: 'in' },
    { exchange: 'news', routingKey: 'a.b' },
  ]
  ask({ type: 'basic.publish', first: 1, messages })
  expect(declared).toEqual([{ queues: ['run-1.in', 'run-1.dead'], exchanges: ['run-1.news'] }])
  expect(asked).toEqual([
    {
      type: 'topology.declare',
      exchanges: [{ exchange: 'run-1.news', kind: 'topic' }],
      queues: [
        { queue: 'run-1.in', deadLetterExchange: '', deadLetterRoutingKey: 'run-1.dead' },
        { queue: 'run-1.dead' },
      ],
      bindings: [{ exchange: 'run-1.news', queue: 'run-1.in', routingKey: 'a.b' }],
    },
    { type: 'basic.consume', consumer: 'in', queue: 'run-1.in' },
    {
      type: 'basic.publish',
      first: 1,
      messages: [
        { exchange: '', routingKey: 'run-1.in' },
        { exchange: 'run-1.news', routingKey: 'a.b' },
      ],
    },
  ])
})

test('the prefix is removed from names delivered to the machine', async () => {
  const { say, told } = await stage()
  const delivered = { exchange: '', routingKey: 'run-1.dead', death: { queue: 'run-1.in', reason: 'rejected' } }
  say({ type: 'basic.deliver', messages: [delivered] })
  say({ type: 'request.done', queues: [{ queue: 'run-1.in', messages: 3 }] })
  expect(told).toEqual([
    {
      type: 'basic.deliver',
      messages: [{ exchange: '', routingKey: 'dead', death: { queue: 'in', reason: 'rejected' } }],
    },
    { type: 'request.done', queues: [{ queue: 'in', messages: 3 }] },
  ])
})

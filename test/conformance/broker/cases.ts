import { describe, expect, onTestFinished, test } from 'vitest'
import type { BrokerReply, Confirm, Published } from '../../../nodes/broker/messages.ts'
import type { BrokerTopology, Queue } from '../../../nodes/broker/topology.ts'
import { confirmsOf, idsOf, published, receivedBy, type Received, tagOf } from './heard.ts'
import type { BrokerStage, Request, TestClient } from './stage.ts'

type Asking = Request extends infer Each ? (Each extends { readonly id: number } ? Omit<Each, 'id'> : never) : never
type Consuming = Extract<Asking, { readonly type: 'basic.consume' }>

/** Conformance tests that every broker must pass, in the order of RabbitMQ's documentation. */
export function brokerCases(makeStage: () => Promise<BrokerStage>): void {
  let stage: BrokerStage
  let requests = 0

  /** Sends a request and waits for its reply. */
  const ask = async (client: TestClient, request: Asking): Promise<BrokerReply> => {
    const id = ++requests
    client.say({ ...request, id } as Request)
    const answer = () => client.heard.find((heard) => 'id' in heard && heard.id === id)
    await stage.until(() => answer() !== undefined)
    return answer()!
  }

  /** Retries, because the broker may take a while to notice a killed client. */
  const askUntil = async (
    client: TestClient,
    request: Asking,
    isDone: (reply: BrokerReply) => boolean,
  ): Promise<BrokerReply> => {
    for (let attempt = 0; attempt < 5_000; attempt++) {
      const reply = await ask(client, request)
      if (isDone(reply)) return reply
    }
    throw new Error(`${request.type} never got the expected reply`)
  }
  const declare = async (client: TestClient, topology: BrokerTopology): Promise<BrokerReply> => {
    const exchanges = (topology.exchanges ?? []).map(({ exchange }) => exchange)
    const queues = (topology.queues ?? []).map(({ queue }) => queue)
    cleanUp(async () => void (await ask(client, { type: 'topology.delete', exchanges, queues })))
    return ask(client, { type: 'topology.declare', ...topology })
  }
  const cleanUp = (act: () => Promise<void>): void => onTestFinished(act, 30_000)

  const publish = (client: TestClient, first: number, ...messages: readonly Partial<Published>[]): void =>
    client.say({ type: 'basic.publish', first, messages: messages.map(published) })
  const consume = (client: TestClient, queue: string, more: Partial<Consuming> = {}): Promise<BrokerReply> =>
    ask(client, { type: 'basic.consume', consumer: 'tag', queue, prefetch: 0, ...more })
  const delivered = (client: TestClient, count: number): Promise<readonly Received[]> =>
    stage.until(() => receivedBy(client).length >= count).then(() => receivedBy(client))
  const confirmed = (client: TestClient, count: number): Promise<Confirm> =>
    stage
      .until(() => confirmsOf(client).acked.length + confirmsOf(client).nacked.length >= count)
      .then(() => confirmsOf(client))

  /** Sets up a producer, a consumer and a queue. */
  const between = async (options: Partial<Queue> = {}) => {
    stage = await makeStage()
    const [producer, consumer] = [await stage.connect(), await stage.connect()]
    const queue = stage.name('queue')
    await declare(producer, { queues: [{ queue, ...options }] })
    return { producer, consumer, queue }
  }

  describe('publishing', () => {
    test.each(['amq.direct', 'amq.fanout', 'amq.topic', 'amq.headers', 'amq.match'])(
      'the exchange %s always exists',
      async (exchange) => {
        const { producer, consumer, queue } = await between()
        publish(producer, 1, { exchange, routingKey: queue, messageId: 'before' })
        expect(await confirmed(producer, 1)).toMatchObject({ acked: [1] })
        const bindings = [{ exchange, queue, routingKey: queue }]
        expect(await declare(producer, { bindings })).toMatchObject({ type: 'request.done' })
        publish(producer, 2, { exchange, routingKey: queue, messageId: 'after' })
        await consume(consumer, queue)
        expect(await delivered(consumer, 1)).toMatchObject([{ messageId: 'after' }])
        expect(await ask(producer, { type: 'topology.delete', exchanges: [exchange] })).toMatchObject({ code: 403 })
      },
    )

    test('the default exchange delivers a message unchanged to the queue in its routing key', async () => {
      const { producer, consumer, queue } = await between()
      const body = Uint8Array.from({ length: 300_000 }, (_, place) => place % 251)
      publish(producer, 1, { routingKey: queue, messageId: 'batch 1', body })
      expect(await confirmed(producer, 1)).toMatchObject({ acked: [1], nacked: [] })
      await consume(consumer, queue)
      const [message] = await delivered(consumer, 1)
      expect(message).toMatchObject({ exchange: '', routingKey: queue, messageId: 'batch 1', redelivered: false })
      expect(Buffer.from(message!.body).equals(Buffer.from(body))).toBe(true)
    })

    test('persistent and transient messages are confirmed and arrive in publish order', async () => {
      const { producer, consumer, queue } = await between()
      const names = Array.from({ length: 200 }, (_, place) => `m${place}`)
      await consume(consumer, queue)
      publish(producer, 1, ...names.slice(0, 150).map((messageId) => ({ routingKey: queue, messageId })))
      publish(
        producer,
        151,
        ...names.slice(150).map((messageId) => ({ routingKey: queue, messageId, transient: true })),
      )
      expect((await delivered(consumer, 200)).map(({ messageId }) => messageId)).toEqual(names)
      expect([...(await confirmed(producer, 200)).acked].sort((one, other) => one - other)).toEqual(
        names.map((_, place) => place + 1),
      )
    })

    test('direct, fanout and topic exchanges choose queues by their bindings', async () => {
      stage = await makeStage()
      const client = await stage.connect()
      const [direct, fanout, topic] = ['direct', 'fanout', 'topic'].map((kind) => stage.name(kind)) as [
        string,
        string,
        string,
      ]
      const [one, two] = [stage.name('one'), stage.name('two')]
      await declare(client, {
        exchanges: [
          { exchange: direct, kind: 'direct' },
          { exchange: fanout, kind: 'fanout' },
          { exchange: topic, kind: 'topic' },
        ],
        queues: [{ queue: one }, { queue: two }],
        bindings: [
          { exchange: direct, queue: one, routingKey: 'red' },
          { exchange: direct, queue: two, routingKey: 'blue' },
          { exchange: fanout, queue: one },
          { exchange: fanout, queue: two },
          { exchange: topic, queue: one, routingKey: '*.2024.#' },
          { exchange: topic, queue: one, routingKey: 'sales.#' },
          { exchange: topic, queue: two, routingKey: 'sales.*' },
        ],
      })
      const sent = [
        [direct, 'red'],
        [direct, 'blue'],
        [direct, 'green'],
        [fanout, 'any'],
        [topic, 'sales'],
        [topic, 'sales.2024'],
        [topic, 'sales.2024.may'],
        [topic, 'costs.2024.may'],
        [topic, 'costs.2025'],
      ] as const
      publish(client, 1, ...sent.map(([exchange, routingKey]) => ({ exchange, routingKey, messageId: routingKey })))
      expect((await confirmed(client, sent.length)).acked).toHaveLength(sent.length)
      await consume(client, one, { consumer: 'one' })
      await consume(client, two, { consumer: 'two' })
      await delivered(client, 9)
      await stage.pass()
      const by = (consumer: string) =>
        receivedBy(client).flatMap((message) => (message.consumer === consumer ? [message.messageId] : []))
      expect(by('one')).toEqual(['red', 'any', 'sales', 'sales.2024', 'sales.2024.may', 'costs.2024.may'])
      expect(by('two')).toEqual(['blue', 'any', 'sales.2024'])
    })

    test('an unroutable message is acked, and returned first if it is mandatory', async () => {
      stage = await makeStage()
      const client = await stage.connect()
      const nowhere = stage.name('nowhere')
      publish(client, 1, { routingKey: nowhere }, { routingKey: nowhere, mandatory: true })
      expect((await confirmed(client, 2)).acked).toHaveLength(2)
      const told = client.heard.flatMap((heard) => {
        if (heard.type === 'basic.return') return heard.unroutable.map((number) => `returned ${number}`)
        return heard.type === 'basic.confirm' ? heard.acked.map((number) => `acked ${number}`) : []
      })
      expect(told.filter((word) => word.startsWith('returned'))).toEqual(['returned 2'])
      expect(told.indexOf('returned 2')).toBeLessThan(told.indexOf('acked 2'))
    })

    test('publishing to a missing exchange closes the connection', async () => {
      stage = await makeStage()
      const client = await stage.connect()
      publish(client, 1, { exchange: stage.name('missing') })
      await stage.until(() => client.heard.some(({ type }) => type === 'connection.closed'))
      expect(client.heard.at(-1)).toMatchObject({ reason: expect.stringMatching(/missing/) as string })
    })
  })

  describe('consuming', () => {
    test('no consumer has more messages than its prefetch, and an ack makes room for another', async () => {
      const { producer, consumer, queue } = await between()
      await consume(consumer, queue, { prefetch: 3 })
      publish(producer, 1, ...'abcdefg'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await delivered(consumer, 3)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['a', 'b', 'c'])
      consumer.say({ type: 'basic.ack', tags: [tagOf(consumer, 'b')] })
      await delivered(consumer, 4)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['a', 'b', 'c', 'd'])
      consumer.say({ type: 'basic.ack', tags: ['a', 'd'].map((id) => tagOf(consumer, id)) })
      await delivered(consumer, 6)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
    })

    test('consumers receive messages round-robin', async () => {
      const { producer, consumer, queue } = await between()
      await consume(consumer, queue, { consumer: 'one' })
      await consume(consumer, queue, { consumer: 'two' })
      publish(producer, 1, ...'abcdef'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await delivered(consumer, 6)
      expect(receivedBy(consumer).filter((message) => message.consumer === 'one')).toHaveLength(3)
    })

    test("a dead consumer's unacked messages are redelivered in order and flagged", async () => {
      const { producer, consumer, queue } = await between()
      const first = await stage.connect()
      await consume(first, queue, { prefetch: 3 })
      publish(producer, 1, ...'abcde'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await delivered(first, 3)
      first.say({ type: 'basic.ack', tags: [tagOf(first, 'b')] })
      await delivered(first, 4)
      await first.kill()
      await askUntil(
        producer,
        { type: 'topology.declare', queues: [{ queue }] },
        (reply) => reply.type === 'request.done' && reply.queues?.[0]?.messages === 4,
      )
      await consume(consumer, queue)
      await delivered(consumer, 4)
      expect(receivedBy(consumer).map(({ messageId, redelivered }) => [messageId, redelivered])).toEqual([
        ['a', true],
        ['c', true],
        ['d', true],
        ['e', false],
      ])
    })

    test('a nacked message returns to its position with requeue and is dropped without', async () => {
      const { producer, consumer, queue } = await between()
      publish(producer, 1, ...'abcde'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await confirmed(producer, 5)
      await consume(consumer, queue, { prefetch: 3 })
      await delivered(consumer, 3)
      const [a, b, c] = ['a', 'b', 'c'].map((id) => tagOf(consumer, id)) as [number, number, number]
      consumer.say({ type: 'basic.nack', tags: [a], requeue: false })
      await delivered(consumer, 4)
      consumer.say({ type: 'basic.nack', tags: [b, c], requeue: true })
      await delivered(consumer, 6)
      await stage.pass()
      expect(
        receivedBy(consumer)
          .slice(4)
          .map(({ messageId, redelivered }) => [messageId, redelivered]),
      ).toEqual([
        ['b', true],
        ['c', true],
      ])
    })

    test('a single active consumer fails over to the next', async () => {
      const { producer, consumer, queue } = await between({ singleActiveConsumer: true })
      const first = await stage.connect()
      await consume(first, queue)
      await consume(consumer, queue)
      publish(producer, 1, { routingKey: queue, messageId: 'a' }, { routingKey: queue, messageId: 'b' })
      await delivered(first, 2)
      await stage.pass()
      expect(idsOf(consumer)).toEqual([])
      first.say({ type: 'basic.ack', tags: [tagOf(first, 'a')] })
      await stage.pass()
      await first.kill()
      await delivered(consumer, 1)
      publish(producer, 3, { routingKey: queue, messageId: 'c' })
      await delivered(consumer, 2)
      expect(idsOf(consumer)).toEqual(['b', 'c'])
    })

    test('messages to a noAck consumer are removed once sent', async () => {
      const { producer, consumer, queue } = await between()
      const first = await stage.connect()
      await consume(first, queue, { noAck: true, prefetch: 1 })
      publish(producer, 1, { routingKey: queue, messageId: 'a' }, { routingKey: queue, messageId: 'b' })
      await delivered(first, 2)
      await first.kill()
      await consume(consumer, queue)
      publish(producer, 3, { routingKey: queue, messageId: 'c' })
      await delivered(consumer, 1)
      expect(idsOf(consumer)).toEqual(['c'])
    })

    test('an ack sent just before closing takes effect', async () => {
      const { producer, consumer, queue } = await between()
      const first = await stage.connect()
      publish(producer, 1, { routingKey: queue, messageId: 'a' }, { routingKey: queue, messageId: 'b' })
      await consume(first, queue)
      await delivered(first, 2)
      first.say({ type: 'basic.ack', tags: [tagOf(first, 'a')] }, { type: 'connection.close' })
      await consume(consumer, queue)
      await delivered(consumer, 1)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['b'])
    })

    test('a cancelled consumer gets no more, and may still acknowledge what it has', async () => {
      const { producer, consumer, queue } = await between()
      await consume(consumer, queue, { prefetch: 1 })
      publish(producer, 1, { routingKey: queue, messageId: 'a' }, { routingKey: queue, messageId: 'b' })
      await delivered(consumer, 1)
      await ask(consumer, { type: 'basic.cancel', consumer: 'tag' })
      consumer.say({ type: 'basic.ack', tags: [tagOf(consumer, 'a')] })
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['a'])
      await consume(producer, queue)
      await delivered(producer, 1)
      await stage.pass()
      expect(idsOf(producer)).toEqual(['b'])
    })
  })

  describe('edge cases', () => {
    test('a quorum queue ignores the exclusive flag', async () => {
      const { producer, consumer, queue } = await between({ kind: 'quorum' })
      await consume(consumer, queue, { exclusive: true })
      expect(await consume(producer, queue, { exclusive: true })).toMatchObject({ type: 'request.done' })
    })

    test('contradictory consumers and declarations are refused', async () => {
      const { consumer, queue } = await between({ singleActiveConsumer: true })
      expect(await consume(consumer, queue, { exclusive: true })).toMatchObject({ code: 403 })
      expect(await consume(consumer, queue)).toMatchObject({ type: 'request.done' })
      expect(await consume(consumer, queue)).toMatchObject({ code: 403 })
      for (const other of [
        { queue, singleActiveConsumer: true, overflow: 'drop-head' },
        { queue: stage.name('other'), deadLetterRoutingKey: 'dead' },
      ] as const)
        expect(await declare(consumer, { queues: [other] })).toMatchObject({ code: 406 })
    })

    test.each([{ kind: 'quorum', maxLength: 2 }, { maxLengthBytes: 5 }] as const)(
      'a reject-publish queue with %j can exceed its limit and keeps all confirmed messages',
      async (limit) => {
        const { producer, consumer, queue } = await between({ ...limit, overflow: 'reject-publish' })
        for (const number of [1, 2, 3]) {
          publish(producer, number, { routingKey: queue, messageId: `m${number}`, body: Uint8Array.of(1, 2) })
          await confirmed(producer, number)
        }
        const { acked } = confirmsOf(producer)
        expect(acked.length).toBeGreaterThanOrEqual('kind' in limit ? 3 : 2)
        await consume(consumer, queue, { prefetch: 5 })
        await delivered(consumer, acked.length)
        expect(idsOf(consumer)).toEqual(acked.map((number) => `m${number}`))
      },
    )

    test('a quorum queue redelivers messages in the order in which they were requeued', async () => {
      const { producer, consumer, queue } = await between({ kind: 'quorum' })
      publish(producer, 1, ...['a', 'b', 'c'].map((messageId) => ({ routingKey: queue, messageId })))
      await consume(consumer, queue, { prefetch: 3 })
      await delivered(consumer, 3)
      await ask(consumer, { type: 'basic.cancel', consumer: 'tag' })
      for (const id of 'cba') {
        consumer.say({ type: 'basic.nack', tags: [tagOf(consumer, id)], requeue: true })
        await stage.pass()
      }
      await consume(producer, queue, { prefetch: 3 })
      await delivered(producer, 3)
      expect(idsOf(producer)).toEqual(['c', 'b', 'a'])
    })

    test('a message past its delivery limit is dead-lettered with the reason', async () => {
      const { producer, consumer, queue: dead } = await between()
      const queue = stage.name('work')
      await declare(producer, {
        queues: [{ queue, kind: 'quorum', deliveryLimit: 1, deadLetterExchange: '', deadLetterRoutingKey: dead }],
      })
      publish(producer, 1, { routingKey: queue })
      await consume(consumer, queue, { prefetch: 1 })
      for (const times of [1, 2])
        consumer.say({ type: 'basic.nack', tags: [(await delivered(consumer, times)).at(-1)!.tag], requeue: true })
      await consume(producer, dead)
      expect(await delivered(producer, 1)).toMatchObject([{ death: { queue, reason: 'delivery_limit' } }])
    })
  })

  describe('queues', () => {
    test('a full queue drops its oldest message, or refuses the new one with a nack', async () => {
      const { producer, consumer, queue } = await between({ maxLength: 2 })
      const strict = stage.name('strict')
      await declare(producer, { queues: [{ queue: strict, maxLength: 2, overflow: 'reject-publish' }] })
      publish(producer, 1, ...'abc'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await confirmed(producer, 3)
      publish(producer, 4, { routingKey: strict, messageId: 'd' }, { routingKey: strict, messageId: 'e' })
      await confirmed(producer, 5)
      publish(producer, 6, { routingKey: strict, messageId: 'f' })
      expect(await confirmed(producer, 6)).toMatchObject({ nacked: [6] })
      await consume(consumer, queue, { consumer: 'one' })
      await delivered(consumer, 2)
      await consume(consumer, strict, { consumer: 'two' })
      await delivered(consumer, 4)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['b', 'c', 'd', 'e'])
    })

    test('a quorum queue counts redeliveries and drops a message past its delivery limit', async () => {
      const { producer, consumer, queue } = await between({ kind: 'quorum', deliveryLimit: 2 })
      await consume(consumer, queue, { prefetch: 1 })
      publish(producer, 1, { routingKey: queue, messageId: 'bad' }, { routingKey: queue, messageId: 'good' })
      for (const times of [1, 2, 3]) {
        const received = await delivered(consumer, times)
        consumer.say({ type: 'basic.nack', tags: [received[times - 1]!.tag], requeue: true })
      }
      await delivered(consumer, 4)
      expect(receivedBy(consumer).map(({ messageId, deliveryCount }) => [messageId, deliveryCount])).toEqual([
        ['bad', undefined],
        ['bad', 1],
        ['bad', 2],
        ['good', undefined],
      ])
    })

    test('rejected messages are dead-lettered with the reason', async () => {
      stage = await makeStage()
      const client = await stage.connect()
      const [work, dead] = [stage.name('work'), stage.name('dead')]
      await declare(client, {
        queues: [{ queue: work, deadLetterExchange: '', deadLetterRoutingKey: dead }, { queue: dead }],
      })
      await consume(client, work, { consumer: 'work' })
      publish(client, 1, { routingKey: work, messageId: 'a', body: Uint8Array.of(1, 2, 3) })
      await delivered(client, 1)
      client.say({ type: 'basic.nack', tags: [tagOf(client, 'a')], requeue: false })
      await consume(client, dead, { consumer: 'dead' })
      const [, message] = await delivered(client, 2)
      expect(message).toMatchObject({ consumer: 'dead', messageId: 'a', routingKey: dead, redelivered: false })
      expect(message!.death).toEqual({ queue: work, reason: 'rejected' })
      expect([...message!.body]).toEqual([1, 2, 3])
    })

    test('redeclaring a queue is idempotent, but fails with different options', async () => {
      const { producer, consumer, queue } = await between({ maxLength: 5 })
      publish(producer, 1, { routingKey: queue })
      await confirmed(producer, 1)
      expect(await ask(consumer, { type: 'topology.declare', queues: [{ queue, maxLength: 5 }] })).toMatchObject({
        type: 'request.done',
        queues: [{ queue, messages: 1, consumers: 0 }],
      })
      for (const other of [{ maxLength: 6 }, {}, { maxLength: 5, singleActiveConsumer: true }]) {
        const queues = [{ queue, ...other }]
        expect(await ask(consumer, { type: 'topology.declare', queues })).toMatchObject({
          type: 'request.refused',
          code: 406,
        })
      }
    })

    test('an exclusive queue belongs to one connection and is deleted with it', async () => {
      stage = await makeStage()
      const [owner, other] = [await stage.connect(), await stage.connect()]
      const queue = stage.name('own')
      await ask(owner, { type: 'topology.declare', queues: [{ queue, exclusive: true }] })
      publish(other, 1, { routingKey: queue, messageId: 'anyone may publish' })
      await confirmed(other, 1)
      await consume(owner, queue)
      await delivered(owner, 1)
      expect(await consume(other, queue)).toMatchObject({ type: 'request.refused', code: 405 })
      await owner.kill()
      const reply = await askUntil(other, { type: 'queue.purge', queue }, (one) => !('code' in one) || one.code !== 405)
      expect(reply).toMatchObject({ type: 'request.refused', code: 404 })
    })

    test('an exclusive consumer locks out other consumers', async () => {
      const { producer, consumer, queue } = await between()
      expect(await consume(consumer, queue, { exclusive: true })).toMatchObject({ type: 'request.done' })
      expect(await consume(producer, queue)).toMatchObject({ type: 'request.refused', code: 403 })
    })

    test('a consumer is notified when its queue is deleted', async () => {
      const { producer, consumer, queue } = await between()
      await consume(consumer, queue)
      await ask(producer, { type: 'topology.delete', queues: [queue] })
      await stage.until(() => consumer.heard.some(({ type }) => type === 'consumer.cancelled'))
      expect(consumer.heard.at(-1)).toMatchObject({ consumer: 'tag' })
    })

    test('a purge drops ready messages but not unacked ones', async () => {
      const { producer, consumer, queue } = await between()
      publish(producer, 1, ...'abc'.split('').map((messageId) => ({ routingKey: queue, messageId })))
      await confirmed(producer, 3)
      await consume(consumer, queue, { prefetch: 1 })
      await delivered(consumer, 1)
      await ask(producer, { type: 'queue.purge', queue })
      consumer.say({ type: 'basic.nack', tags: [tagOf(consumer, 'a')], requeue: true })
      await delivered(consumer, 2)
      await stage.pass()
      expect(idsOf(consumer)).toEqual(['a', 'a'])
    })
  })
}

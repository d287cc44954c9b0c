import { describe, expect, test } from 'vitest'
import { type BrokerConfiguration, messageBroker } from '../../../nodes/broker/broker.ts'
import type { BrokerReply, BrokerRequest, Delivered } from '../../../nodes/broker/messages.ts'
import type { BrokerState } from '../../../nodes/broker/state/state.ts'
import type { Queue } from '../../../nodes/broker/topology.ts'
import { DiskError } from '../../../sim/machine/machine.ts'
import { HandDriven } from '../support/hand-driven.ts'

type Request = BrokerRequest extends infer Each
  ? Each extends BrokerRequest
    ? Omit<Each, 'connection'>
    : never
  : never

const SMALL = { segmentBytes: 1_000, markAhead: 2 }

/** A manually driven broker that exposes its replies to clients. */
class Bench {
  private node: HandDriven<BrokerState>
  private readonly options: BrokerConfiguration
  private published = 0

  constructor(options: BrokerConfiguration = SMALL) {
    this.options = options
    this.node = new HandDriven(messageBroker(options), 'broker')
  }

  get state(): BrokerState {
    return this.node.state
  }

  get files(): Map<string, Uint8Array> {
    return this.node.ctx.disk.files
  }

  get said(): readonly string[] {
    return this.node.ctx.said
  }

  get exited(): string | undefined {
    return this.node.ctx.exited
  }

  say(client: string, request: Request): readonly BrokerReply[] {
    if (!this.state.connections.has(client))
      this.node.receive(client, { type: 'connection.open', connection: 1, heartbeatMs: 1_000 })
    const sent = this.node.receive(client, { ...request, connection: 1 })
    return sent.filter(({ to }) => to === client).map(({ message }) => message as unknown as BrokerReply)
  }

  declare(...queues: readonly Queue[]): void {
    this.say('p', { type: 'topology.declare', id: 1, queues })
  }

  publish(queue: string, ids: string, body = new Uint8Array(100), transient = false): readonly BrokerReply[] {
    const messages = ids.split('').map((messageId) => ({ exchange: '', routingKey: queue, messageId, body, transient }))
    const first = this.published + 1
    this.published += messages.length
    return this.say('p', { type: 'basic.publish', first, messages })
  }

  /** Starts a consumer on its own connection and returns its first deliveries without acknowledging them. */
  consume(queue: string, client: string, prefetch = 0): readonly Delivered[] {
    return deliveredIn(this.say(client, { type: 'basic.consume', id: 2, consumer: 'tag', queue, prefetch }))
  }

  /** Restarts the broker with the same disk. */
  restart(): void {
    this.published = 0
    this.node = this.node.restarted(messageBroker(this.options))
  }

  fire(timer: string): void {
    this.node.fire(timer)
  }

  /** Makes the disk full, or frees it again. */
  fill(isFull: boolean): void {
    const { disk } = this.node.ctx
    if (isFull)
      disk.append = (path) => {
        throw new DiskError('ENOSPC', path)
      }
    else delete (disk as Partial<typeof disk>).append
  }
}

const deliveredIn = (replies: readonly BrokerReply[]): readonly Delivered[] =>
  replies.flatMap((reply) => (reply.type === 'basic.deliver' ? reply.messages : []))
const idsIn = (messages: readonly Delivered[]): string => messages.map(({ messageId }) => messageId).join('')

describe('the log of a broker', () => {
  test('syncs before confirming only for persistent messages in durable queues', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q' }, { queue: 'short-lived', durable: false })
    bench.publish('q', 'ab')
    expect(bench.said).toEqual(['append log/0000000001', 'append log/0000000001', 'sync', 'send basic.confirm p'])
    bench.publish('q', 'c', new Uint8Array(1), true)
    expect(bench.said).toEqual(['append log/0000000001', 'send basic.confirm p'])
    bench.publish('short-lived', 'd')
    expect(bench.said).toEqual(['append log/0000000001', 'send basic.confirm p'])
  })

  test('restores unacknowledged messages after a restart, but nothing transient', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q', maxLength: 100 }, { queue: 'short-lived', durable: false })
    bench.publish('q', 'abcdefgh')
    bench.publish('q', 'x', new Uint8Array(1), true)
    bench.publish('short-lived', 'y')
    expect(idsIn(bench.consume('q', 'c', 3))).toBe('abc')
    expect(idsIn(deliveredIn(bench.say('c', { type: 'basic.ack', tags: [2] })))).toBe('d')
    bench.restart()
    expect([...bench.state.queues.keys()]).toEqual(['q'])
    expect(bench.state.queues.get('q')!.queue.maxLength).toBe(100)
    expect(idsIn(bench.consume('q', 'c'))).toBe('acdefgh')
  })

  test('marks possibly delivered messages as redelivered after a restart, and few others', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q' })
    bench.publish('q', 'abcdefgh')
    bench.consume('q', 'c', 3)
    bench.restart()
    const flagged = bench.consume('q', 'c').filter(({ redelivered }) => redelivered)
    // When a delivery passes the last mark, the log writes a new mark two messages ahead.
    expect(idsIn(flagged)).toBe('abc')
  })

  test('persists the delivery counts of a quorum queue', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q', kind: 'quorum' })
    bench.publish('q', 'a')
    bench.consume('q', 'c')
    bench.say('c', { type: 'basic.nack', tags: [1], requeue: true })
    bench.restart()
    expect(bench.consume('q', 'c')[0]).toMatchObject({ deliveryCount: 1, redelivered: true })
  })

  test('deletes segments that have no live messages', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q' })
    for (let round = 0; round < 30; round++) bench.publish('q', 'abcd')
    expect(bench.files.size).toBeGreaterThan(10)
    const messages = bench.consume('q', 'c')
    expect(messages).toHaveLength(120)
    bench.say('c', { type: 'basic.ack', tags: messages.map((_, place) => place + 1) })
    expect([...bench.files.keys()].filter((path) => path.startsWith('log/'))).toHaveLength(1)
    bench.restart()
    expect(bench.consume('q', 'c')).toEqual([])
  })

  test('relocates old messages unchanged so that their segments can be deleted', () => {
    const bench = new Bench()
    bench.declare({ queue: 'old', kind: 'quorum' }, { queue: 'busy' })
    bench.publish('old', 'ab', Uint8Array.of(7, 8))
    bench.consume('old', 'c', 1)
    bench.say('c', { type: 'basic.nack', tags: [1], requeue: true })
    bench.consume('busy', 'd')
    for (let round = 1; round <= 200; round++) {
      bench.publish('busy', 'x')
      bench.say('d', { type: 'basic.ack', tags: [round] })
    }
    expect(bench.state.tally.moved).toBeGreaterThanOrEqual(2)
    expect(bench.files.size).toBeLessThan(12)
    bench.restart()
    const messages = bench.consume('old', 'c')
    expect(idsIn(messages)).toBe('ab')
    expect(messages[0]).toMatchObject({ body: Uint8Array.of(7, 8), deliveryCount: 1 })
    expect(bench.consume('busy', 'd')).toEqual([])
  })

  test('holds queues that are larger than memory', () => {
    const bench = new Bench({ segmentBytes: 20_000, memoryBytes: 40_000 })
    bench.declare({ queue: 'q' })
    const bodyOf = (round: number) => new Uint8Array(5_000).fill(round)
    for (let round = 0; round < 100; round++) bench.publish('q', 'm', bodyOf(round))
    expect(bench.state.log.contentBytes).toBeLessThan(40_000)
    const got: number[] = []
    let [next] = bench.consume('q', 'c', 1)
    for (let tag = 1; next !== undefined; tag++) {
      expect(Buffer.from(next.body).equals(bodyOf(tag - 1))).toBe(true)
      got.push(tag)
      next = deliveredIn(bench.say('c', { type: 'basic.ack', tags: [tag] }))[0]
    }
    expect(got).toHaveLength(100)
    expect(bench.state.log.contentBytes).toBe(0)
  })

  test.each([1, 5, 20, 300])('recovers when its last %i unsynced bytes are lost', (missing) => {
    const bench = new Bench({ segmentBytes: 100_000 })
    bench.declare({ queue: 'q' })
    bench.publish('q', 'ab')
    const length = bench.files.get('log/0000000001')!.length
    bench.publish('q', 'xyz', new Uint8Array(100), true)
    const file = bench.files.get('log/0000000001')!
    bench.files.set('log/0000000001', file.slice(0, Math.max(length, file.length - missing)))
    bench.restart()
    expect(bench.exited).toBeUndefined()
    expect(idsIn(bench.consume('q', 'c'))).toBe('ab')
  })

  test('stops the broker when durable data is missing', () => {
    const damaged = (damage: (files: Map<string, Uint8Array>) => void): string | undefined => {
      const bench = new Bench()
      bench.declare({ queue: 'q' })
      for (let round = 0; round < 10; round++) bench.publish('q', 'abcd')
      damage(bench.files)
      bench.restart()
      return bench.exited
    }
    expect(damaged((files) => files.delete('log/0000000003'))).toContain('log/0000000003 is missing. Delete')
    expect(damaged((files) => (files.get('log/0000000002')![700]! ^= 1))).toMatch(
      /^log\/0000000002 is damaged at byte \d+/,
    )
    expect(damaged((files) => files.set('log/0000000002', files.get('log/0000000002')!.slice(0, -1)))).toMatch(
      /damaged/,
    )
    expect(damaged(() => {})).toBeUndefined()
  })
})

describe('a broker whose disk is full', () => {
  test('nacks and blocks publishers but keeps serving consumers', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q' })
    bench.publish('q', 'abcdefgh')
    bench.fill(true)
    const replies = bench.publish('q', 'i')
    expect(replies.map(({ type }) => type)).toEqual(['basic.confirm', 'connection.blocked'])
    expect(replies[0]).toMatchObject({ acked: [], nacked: [9] })
    expect(idsIn(bench.consume('q', 'c', 4))).toBe('abcd')
    expect(idsIn(deliveredIn(bench.say('c', { type: 'basic.ack', tags: [1, 2] })))).toBe('ef')
    bench.fire('log')
    expect(bench.state.alarm).toBe('disk')
    bench.fill(false)
    bench.fire('log')
    expect(bench.state.alarm).toBe(null)
    expect(bench.publish('q', 'i')[0]).toMatchObject({ acked: [10] })
    bench.restart()
    expect(idsIn(bench.consume('q', 'c'))).toBe('cdefghi')
  })

  test('marks a rejected message as redelivered if there was no room to dead-letter it', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q', deadLetterExchange: '', deadLetterRoutingKey: 'dead' }, { queue: 'dead' })
    bench.publish('q', 'a')
    expect(bench.consume('q', 'c')).toMatchObject([{ messageId: 'a', redelivered: false }])
    bench.fill(true)
    const again = deliveredIn(bench.say('c', { type: 'basic.nack', tags: [1], requeue: false }))
    expect(again).toMatchObject([{ messageId: 'a', redelivered: true }])
  })

  test('marks every message as redelivered after a restart, since it could not log deliveries', () => {
    const bench = new Bench()
    bench.declare({ queue: 'q' })
    bench.publish('q', 'abcdefgh')
    bench.fill(true)
    bench.consume('q', 'c', 6)
    for (const _again of [1, 2]) {
      bench.restart()
      expect(bench.consume('q', 'c').every(({ redelivered }) => redelivered)).toBe(true)
    }
  })
})

describe('a broker that is low on memory', () => {
  test('blocks publishers until consumers have freed memory', () => {
    const bench = new Bench({ memoryBytes: 2_000 })
    bench.declare({ queue: 'q' })
    bench.consume('q', 'c', 1)
    const replies = bench.publish('q', 'abcdefghijk')
    expect(replies.map(({ type }) => type)).toEqual(['basic.confirm', 'connection.blocked'])
    bench.say('c', { type: 'basic.ack', tags: [1] })
    bench.say('c', { type: 'basic.ack', tags: [2] })
    expect(bench.state.alarm).toBe(null)
  })
})

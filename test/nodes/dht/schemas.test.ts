import { describe, expect, test } from 'vitest'
import { planRun, topologyOf } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { dhtSchemas } from '../../../nodes/dht/messages/schemas.ts'
import { dhtKv } from '../../../scenarios/dht-kv.ts'

describe('the DHT protocol', () => {
  test('passes schema validation throughout runs with joins, leaves and faults', () => {
    const settings = { ...dhtKv.defaults, operations: 60, durationMs: 6_000 }
    for (const seed of [3, 4]) {
      const plan = planRun(dhtKv, seed, settings)
      const plain = executeRun(dhtKv, plan)
      expect(executeRun(dhtKv, plan, { wire: true }).traceHash).toBe(plain.traceHash)
    }
  })

  test('has a schema for each type of message', () => {
    const { protocol } = topologyOf(dhtKv, 1, dhtKv.defaults, [])
    expect(Object.keys(dhtSchemas).sort()).toEqual(Object.keys(protocol).sort())
  })
})

describe('the gossip schema rejects', () => {
  const event = {
    clock: 1,
    author: 'a',
    serial: 1,
    timestampMs: 0,
    type: 'ADD',
    member: { id: 'a', name: 'Gull', uri: 'http://127.0.0.1:8080', tokens: ['0'.repeat(40)] },
  }
  const ack = (changed: object): unknown => ({
    type: 'GossipAck',
    events: [{ ...event, member: { ...event.member, ...changed } }],
    records: [],
    known: null,
  })

  test.each([
    ['a name with terminal escape codes', ack({ name: '\u001b[2J' })],
    ['a URL with spaces', ack({ uri: 'http://a b' })],
    ['an invalid ring position', ack({ tokens: ['0'.repeat(39)] })],
    ['a member without tokens', ack({ tokens: [] })],
    ['an unknown field', { ...(ack({}) as object), more: 1 }],
    ['an undefined message', undefined],
  ])('%s', (_what, message) => {
    expect(dhtSchemas.GossipAck.safeParse(ack({})).success).toBe(true)
    expect(dhtSchemas.GossipAck.safeParse(message).success).toBe(false)
  })
})

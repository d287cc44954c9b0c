import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { RunResult } from '../../explore/result.ts'
import { brokerBugs } from '../../nodes/broker/bugs/index.ts'
import { brokerSchemas } from '../../nodes/broker/schemas.ts'
import { broker } from '../../scenarios/broker.ts'
import { sized } from '../support/extended.ts'

const SEEDS = Array.from({ length: 16 }, (_, seed) => seed + 1)

const run = (seed: number, bug?: string, strategy: 'mixed' | 'default' = 'mixed'): RunResult =>
  executeRun(broker, planRun(broker, seed, { ...broker.defaults, ...(bug && { bug }) }, { strategy }))

describe('the broker scenario', () => {
  test('keeps confirmed messages under faults and reaches every coverage property', () => {
    const results = sized([1, 5, 9], SEEDS).map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    const coverageProperties = broker.properties(broker.defaults).filter(({ kind }) => kind === 'sometimes')
    expect([...seen].sort()).toEqual(coverageProperties.map(({ name }) => name).sort())
  })

  test('sends only messages that match its schemas', () => {
    const plan = planRun(broker, 3, broker.defaults)
    expect(executeRun(broker, plan, { wire: true }).traceHash).toBe(executeRun(broker, plan).traceHash)
  })
})

describe('planted bugs of the broker', () => {
  for (const { id, violates } of brokerBugs) {
    test(`${id} violates "${violates}" within 16 runs`, () => {
      expect(
        SEEDS.some((seed) => run(seed, id, 'default').violations.some(({ property }) => property === violates)),
      ).toBe(true)
    })
  }
})

test.each([
  ['M10', 2],
  ['M11', 2],
])('a client with bug %s settles another message with a late delivery in seed %i', (bug, seed) => {
  const [violation] = run(seed, bug).violations
  expect(violation?.property).toBe('a message is settled only by its own acknowledgement')
  expect(run(seed).verdict).toBe('ok')
})

describe('the publish schema rejects', () => {
  const message = { exchange: '', routingKey: 'q', messageId: 'm', body: Uint8Array.of(1) }
  const publish = (changed: object): unknown => ({
    type: 'basic.publish',
    connection: 1,
    first: 1,
    messages: [{ ...message, ...changed }],
  })

  test.each([
    ['a body that is not a byte array', publish({ body: 'text' })],
    ['a routing key over the AMQP length limit', publish({ routingKey: 'ä'.repeat(128) })],
    ['an unknown field', publish({ more: 1 })],
  ])('%s', (_what, refused) => {
    expect(brokerSchemas['basic.publish'].safeParse(publish({ routingKey: 'ä'.repeat(127) })).success).toBe(true)
    expect(brokerSchemas['basic.publish'].safeParse(refused).success).toBe(false)
  })
})

import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { RunResult } from '../../explore/result.ts'
import { brokerBugs } from '../../nodes/broker/bugs/index.ts'
import { brokerSchemas } from '../../nodes/broker/schemas.ts'
import { broker } from '../../scenarios/broker.ts'

const SEEDS = Array.from({ length: 16 }, (_, seed) => seed + 1)

const run = (seed: number, bug?: string): RunResult =>
  executeRun(broker, planRun(broker, seed, { ...broker.defaults, ...(bug && { bug }) }, { strategy: 'mixed' }))

describe('a message broker among machines that crash', () => {
  test('keeps what it confirmed, and sees everything that can happen to a message (CS-5)', { timeout: 120_000 }, () => {
    const results = SEEDS.map((seed) => run(seed))
    expect(
      results.filter(({ verdict }) => verdict !== 'ok').map(({ seed, violations }) => ({ seed, violations })),
    ).toEqual([])
    const seen = new Set(results.flatMap(({ sometimes }) => Object.keys(sometimes)))
    const sightings = broker.properties(broker.defaults).filter(({ kind }) => kind === 'sometimes')
    expect([...seen].sort()).toEqual(sightings.map(({ name }) => name).sort())
  })

  test('says nothing that its schemas would refuse', () => {
    const plan = planRun(broker, 3, broker.defaults)
    expect(executeRun(broker, plan, { wire: true }).traceHash).toBe(executeRun(broker, plan).traceHash)
  })
})

describe('planted bugs of the broker', () => {
  for (const { id, violates } of brokerBugs) {
    test(`${id} breaks "${violates}" within the runs above`, () => {
      expect(SEEDS.some((seed) => run(seed, id).violations.some(({ property }) => property === violates))).toBe(true)
    })
  }
})

describe('a word from outside is refused', () => {
  const message = { exchange: '', routingKey: 'q', messageId: 'm', body: Uint8Array.of(1) }
  const publish = (changed: object): unknown => ({
    type: 'basic.publish',
    connection: 1,
    first: 1,
    messages: [{ ...message, ...changed }],
  })

  test.each([
    ['where a body is no bytes', publish({ body: 'text' })],
    ['where a name is longer than AMQP takes', publish({ routingKey: 'ä'.repeat(128) })],
    ['where it has more than it may', publish({ more: 1 })],
  ])('%s', (_what, refused) => {
    expect(brokerSchemas['basic.publish'].safeParse(publish({ routingKey: 'ä'.repeat(127) })).success).toBe(true)
    expect(brokerSchemas['basic.publish'].safeParse(refused).success).toBe(false)
  })
})

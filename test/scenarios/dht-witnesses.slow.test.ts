import { describe, expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { EXTENDED } from '../support/extended.ts'

/**
 * For each planted bug and each flaw of the original design: a seed that exposes it, and the violated property. The
 * correct implementation passes with the same seed. test/nodes/dht/transcripts walks through the bugs step by step.
 */
const WITNESSES = [
  ['D01', 14, 'a write is acknowledged only with a quorum in each ring in force'],
  ['D04', 357, 'a node forgets no membership event'],
  ['D05', 193, 'the same events are applied in the same order'],
  ['D06', 4, 'a node has fetched what it says it has'],
  ['D08', 26, 'no two writes have one dot'],
  ['as-published-clock', 56, 'the ring settles'],
  ['as-published-forwarding', 33, 'no request goes round for ever'],
  ['as-published-ghost', 324, 'the ring has no ghosts'],
  ['as-published-leave', 1_000, 'the ring has no ghosts'],
  ['as-published-migration', 55, 'a node has fetched what it says it has'],
  ['as-published-missing', 27, 'an answer holds every acknowledged write'],
  ['as-published-neighbours', 4, 'no acknowledged write is lost'],
  ['as-published-one-copy', 91, 'no acknowledged write is lost'],
] as const

/** The seeds are those of random plans. exemptions.heavy.test.ts covers aimed plans and their bugs. */
const unaimed: typeof dhtKv = { ...dhtKv, adjustPlan: (drawn) => drawn }

describe('planted bugs of the DHT', () => {
  for (const [bug, seed, property] of WITNESSES) {
    test(`${bug} violates "${property}"`, () => {
      const run = (settings: object) =>
        executeRun(dhtKv, planRun(unaimed, seed, { ...dhtKv.defaults, ...settings }, { strategy: 'mixed' }))
      expect(run({ bug }).violations.map((violation) => violation.property)).toContain(property)
      if (EXTENDED) expect(run({}).verdict).toBe('ok')
    })
  }

  test.runIf(EXTENDED).each([
    ['D01', 40, 'an answer holds every acknowledged write'],
    ['D06', 4, 'all replicas are equal'],
    ['as-published-migration', 40, 'an answer holds every acknowledged write'],
  ])('%s also causes lost or divergent data if the run continues past the first violation', (bug, seed, property) => {
    const plan = planRun(unaimed, seed, { ...dhtKv.defaults, bug }, { strategy: 'mixed' })
    const { violations } = executeRun(dhtKv, plan, { keepGoing: true })
    expect(violations.map((violation) => violation.property)).toContain(property)
  })

  test('growing-context violates "bounded" in a long run, which the correct ring passes', () => {
    const run = (settings: object) =>
      executeRun(dhtKv, planRun(dhtKv, 1, { ...dhtKv.defaults, ...settings }, { strategy: 'long' }))
    expect(run({ bug: 'growing-context' }).violations).toMatchObject([
      { property: 'bounded', summary: expect.stringContaining('siblings.clock keeps growing') },
    ])
    expect(run({}).verdict).toBe('ok')
  })

  test('are all listed by the scenario', () => {
    expect(dhtKv.bugs!.map(({ id }) => id).join(' ')).toContain(
      'D01 D04 D05 D06 D08 as-published-clock as-published-forwarding as-published-ghost as-published-leave as-published-migration as-published-missing as-published-neighbours as-published-one-copy forgets-removed growing-context no-read-confirmation',
    )
  })
})

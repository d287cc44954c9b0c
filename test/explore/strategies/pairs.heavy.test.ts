import { describe, expect, test } from 'vitest'
import { type DrawChoice, planDrawnRun } from '../../../explore/plan/drawn-plan.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { isSurvivable } from '../../../explore/shrinking/claims.ts'
import { plainPlan } from '../../../explore/shrinking/plain-plan.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import { EXTENDED, sample } from '../../support/extended.ts'

const SEEDS = Array.from({ length: 60 }, (_, place) => place + 1)
const planWith = (scenario: Scenario, seed: number, strategy: DrawChoice['strategy'], settings = scenario.defaults) =>
  planDrawnRun({ scenario, seed, settings, choice: { strategy } })
/** Plans whose triggered faults are resolved to their actual times and nodes. */
const plans = SEEDS.map((seed) => {
  const plan = planWith(raftKv, seed, 'pairs')
  return plainPlan(plan, executeRun(raftKv, plan))
})
const runsWith = (belong: (one: Fault, other: Fault) => boolean): number =>
  plans.filter(({ faults }) => faults.some((one) => faults.some((other) => belong(one, other)))).length

test.each(sample(shippedScenarios, 3))('$name passes under pairs of faults', async ({ load }) => {
  const scenario = await load()
  for (const seed of [1, 2]) expect(executeRun(scenario, planWith(scenario, seed, 'pairs')).violations).toEqual([])
})

describe('the pairs strategy', () => {
  test.each(['slow-sync', 'disk-error'] as const)('cuts power to a node during its %s fault', (kind) => {
    const runs = runsWith(
      (one, other) =>
        one.kind === kind &&
        other.kind === 'power-loss' &&
        other.node === one.node &&
        other.atMs > one.atMs &&
        other.atMs <= one.atMs + one.forMs,
    )
    expect(runs).toBeGreaterThan(5)
  })

  test('clogs both directions between one server and its peers, but not its client links', () => {
    const runs = runsWith(
      (out, back) =>
        out.kind === 'clog' &&
        back.kind === 'clog' &&
        out.atMs === back.atMs &&
        out.from?.length === 1 &&
        `${out.from}` === `${back.to}` &&
        `${out.to}` === 'n1,n2,n3,n4,n5',
    )
    expect(runs).toBeGreaterThan(5)
  })

  test('partitions a server from just after it pauses until after it resumes', () => {
    const runs = runsWith(
      (pause, cut) =>
        pause.kind === 'pause' &&
        pause.timersLast === true &&
        cut.kind === 'partition' &&
        `${cut.groups[0]}` === pause.node &&
        cut.atMs > pause.atMs &&
        cut.atMs < pause.atMs + 50 &&
        cut.atMs + cut.forMs > pause.atMs + pause.forMs,
    )
    expect(runs).toBeGreaterThan(5)
  })

  test('draws only plans within the declared fault tolerance of the system', () => {
    expect(plans.filter((plan) => !isSurvivable(raftKv, plan))).toEqual([])
  })

  test.runIf(EXTENDED)('finds planted bug R10 at least three times as often as the uniform strategy', () => {
    const [ofPairs, ofUniform] = (['pairs', 'uniform'] as const).map(
      (strategy) =>
        SEEDS.filter(
          (seed) =>
            executeRun(raftKv, planWith(raftKv, seed, strategy, { ...raftKv.defaults, bug: 'R10' })).verdict ===
            'violated',
        ).length,
    )
    expect(ofPairs).toBeGreaterThanOrEqual(3 * Math.max(1, ofUniform!))
  })
})

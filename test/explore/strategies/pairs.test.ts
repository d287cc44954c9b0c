import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { isSurvivable } from '../../../explore/shrinking/claims.ts'
import { plainPlan } from '../../../explore/shrinking/plain-plan.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

const SEEDS = Array.from({ length: 60 }, (_, place) => place + 1)
/** With each fault where it came to. */
const plans = SEEDS.map((seed) => {
  const plan = planRun(raftKv, seed, raftKv.defaults, { strategy: 'pairs' })
  return plainPlan(plan, executeRun(raftKv, plan))
})
const runsWith = (belong: (one: Fault, other: Fault) => boolean): number =>
  plans.filter(({ faults }) => faults.some((one) => faults.some((other) => belong(one, other)))).length

test.each(shippedScenarios)('$name stands pairs of faults', { timeout: 120_000 }, async ({ load }) => {
  const scenario = await load()
  for (const seed of [1, 2])
    expect(executeRun(scenario, planRun(scenario, seed, scenario.defaults, { strategy: 'pairs' })).violations).toEqual(
      [],
    )
})

describe('the strategy of pairs', () => {
  test.each(['slow-sync', 'disk-error'] as const)('cuts the power of a node within its %s', (kind) => {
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

  test('holds up what passes between one server and the others, both ways, and nothing of clients', () => {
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

  test('cuts a server off only once it sleeps, and until it has woken to its clients', () => {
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

  test('stays within what the system claims to survive', () => {
    expect(plans.filter((plan) => !isSurvivable(raftKv, plan))).toEqual([])
  })

  test(
    'shows a leader that trusts its guess of a log several times as often as uniform faults do',
    { timeout: 120_000 },
    () => {
      const [ofPairs, ofUniform] = (['pairs', 'uniform'] as const).map(
        (strategy) =>
          SEEDS.filter(
            (seed) =>
              executeRun(raftKv, planRun(raftKv, seed, { ...raftKv.defaults, bug: 'R10' }, { strategy })).verdict ===
              'violated',
          ).length,
      )
      expect(ofPairs).toBeGreaterThanOrEqual(3 * Math.max(1, ofUniform!))
    },
  )
})

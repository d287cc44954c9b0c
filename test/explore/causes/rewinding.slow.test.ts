import { describe, expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import { forkPlan, replayedFutures, reroll, rewoundFutures } from '../../../explore/causes/futures.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, rewindable } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { sample } from '../../support/extended.ts'

function requestFor(scenario: Scenario, atEvent: number, futures: number, bug?: string) {
  const plan = planRun(scenario, 3, { ...scenario.defaults, ...(bug && { bug }) })
  return { scenario, plan, atEvent, futures, fingerprint: undefined, options: {} }
}

describe('rewinding a run', () => {
  test.each([0.05, 0.5, 0.95])('to %d of its length gives the same results as replaying from the start', (share) => {
    for (const seed of sample([1, 2, 3], 1)) {
      const plan = planRun(raftKv, seed, raftKv.defaults)
      const fork = { atEvent: Math.round(share * executeRun(raftKv, plan).events), kind: 'new-luck' as const, luck: 0 }
      const runRest = rewindable(raftKv, forkPlan(plan, fork), fork.atEvent - 1, {})!
      for (fork.luck of [1, 2, 3]) expect(runRest()).toEqual(executeRun(raftKv, forkPlan(plan, fork)))
    }
  })

  test.each(sample(shippedScenarios, 3))('works for $name unless it declares hidden state', async ({ load }) => {
    const scenario = await load()
    expect(scenario.hiddenState === true || rewoundFutures(requestFor(scenario, 500, 2)) !== undefined).toBe(true)
  })

  test('gives the same outcome groups as replaying when only some continuations fail', () => {
    const request = requestFor(raftKv, 50, 30, 'R09')
    const groups = replayedFutures(request)
    expect(groups.length).toBeGreaterThan(1)
    expect(rewoundFutures(request)).toEqual(groups)
  })

  test('executes the events before the fork only once, plus once to verify', () => {
    let checks = 0
    const counted = { ...raftKv, properties: () => [always('counts', () => void checks++)] }
    const { plan } = requestFor(counted, 0, 0)
    const { events } = executeRun(counted, plan)
    const ofOneRun = checks
    reroll(counted, plan, events - 50, 20, undefined)
    expect(checks - ofOneRun).toBeLessThan(3 * ofOneRun)
  })

  test('falls back to replaying when a closure keeps state between continuations', () => {
    const properties = () => {
      let lastMs = 0
      return [always('time goes forward', ({ nowMs }) => (nowMs < lastMs ? 'it went back' : void (lastMs = nowMs)))]
    }
    const request = requestFor({ ...raftKv, properties }, 2_000, 4)
    expect(rewoundFutures(request)).toBeUndefined()
    expect(reroll(request.scenario, request.plan, 2_000, 4, undefined).groups).toMatchObject([
      { outcome: 'passes', count: 4 },
    ])
  })
})

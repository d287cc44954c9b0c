import { describe, expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import { forkPlan, replayedFutures, reroll, rewoundFutures } from '../../../explore/causes/futures.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, rewindable } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { shippedScenarios } from '../../../runner/project/shipped-scenarios.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

function asking(scenario: Scenario, atEvent: number, futures: number, bug?: string) {
  const plan = planRun(scenario, 3, { ...scenario.defaults, ...(bug && { bug }) })
  return { scenario, plan, atEvent, futures, fingerprint: undefined, options: {} }
}

describe('a run that is rewound', () => {
  test.each([0.05, 0.5, 0.95])('goes on from %d of its length as one from the start does, with each luck', (share) => {
    for (const seed of [1, 2, 3]) {
      const plan = planRun(raftKv, seed, raftKv.defaults)
      const fork = { atEvent: Math.round(share * executeRun(raftKv, plan).events), kind: 'new-luck' as const, luck: 0 }
      const runRest = rewindable(raftKv, forkPlan(plan, fork), fork.atEvent - 1, {})!
      for (fork.luck of [1, 2, 3]) expect(runRest()).toEqual(executeRun(raftKv, forkPlan(plan, fork)))
    }
  })

  test.each(shippedScenarios)('is borne out in $name, unless that says it has hidden state', async ({ load }) => {
    const scenario = await load()
    expect(scenario.hiddenState === true || rewoundFutures(asking(scenario, 500, 2)) !== undefined).toBe(true)
  })

  test('gives the same groups of futures, where some fail and some do not', () => {
    const asked = asking(raftKv, 50, 30, 'R09')
    const groups = replayedFutures(asked)
    expect(groups.length).toBeGreaterThan(1)
    expect(rewoundFutures(asked)).toEqual(groups)
  })

  test('handles what comes before the fork once, and once more for the proof', () => {
    let looks = 0
    const counted = { ...raftKv, properties: () => [always('counts', () => void looks++)] }
    const { plan } = asking(counted, 0, 0)
    const { events } = executeRun(counted, plan)
    const ofOneRun = looks
    reroll(counted, plan, events - 50, 20, undefined)
    expect(looks - ofOneRun).toBeLessThan(3 * ofOneRun)
  })

  test('is not trusted where a closure remembers earlier futures: all are run from the start then', () => {
    const properties = () => {
      let lastMs = 0
      return [always('time goes forward', ({ nowMs }) => (nowMs < lastMs ? 'it went back' : void (lastMs = nowMs)))]
    }
    const asked = asking({ ...raftKv, properties }, 2_000, 4)
    expect(rewoundFutures(asked)).toBeUndefined()
    expect(reroll(asked.scenario, asked.plan, 2_000, 4, undefined).groups).toMatchObject([
      { outcome: 'passes', count: 4 },
    ])
  })
})

import { expect, test } from 'vitest'
import { settingsWithBug } from '../../../../explore/scenario/planted.ts'
import { planRun } from '../../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../../explore/run/run.ts'
import type { Scenario } from '../../../../explore/scenario/scenario.ts'
import { raftKv } from '../../../../scenarios/raft-kv.ts'
import { sample, sized } from '../../../support/extended.ts'

/** The same properties without gates, so that each is evaluated after every event. */
const ungated: Scenario = {
  ...raftKv,
  properties: (settings) =>
    raftKv.properties(settings).map((property) => {
      if (property.kind !== 'always' && property.kind !== 'sometimes') return property
      const { gate: _gate, ...rest } = property
      return rest
    }),
}

function findings(scenario: Scenario, seed: number, bug?: string) {
  const { violations, sometimes } = executeRun(scenario, planRun(scenario, seed, settingsWithBug(scenario, bug)))
  return { violations, sometimes }
}

test('gated Raft properties give the same results as ungated ones', () => {
  for (let seed = 1; seed <= sized(3, 15); seed++) expect(findings(raftKv, seed)).toEqual(findings(ungated, seed))
})

test('gated Raft properties detect planted bugs at the same event as ungated ones', () => {
  for (const { id } of sample(raftKv.bugs ?? [], 14))
    for (let seed = 1; seed <= sized(1, 5); seed++)
      expect(findings(raftKv, seed, id)).toEqual(findings(ungated, seed, id))
})

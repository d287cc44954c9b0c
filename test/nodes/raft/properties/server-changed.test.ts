import { describe, expect, test } from 'vitest'
import { planRun } from '../../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../../explore/run/run.ts'
import type { Scenario } from '../../../../explore/scenario/scenario.ts'
import { raftKv } from '../../../../scenarios/raft-kv.ts'

/** Every property is asked after every event. */
const withoutGate: Scenario = {
  ...raftKv,
  properties: (settings) =>
    raftKv.properties(settings).map((property) => ('gate' in property ? { ...property, gate: undefined } : property)),
} as Scenario

function outcome(scenario: Scenario, seed: number, bug?: string) {
  const settings = bug === undefined ? raftKv.defaults : { ...raftKv.defaults, bug }
  const { violations, sometimes, events } = executeRun(scenario, planRun(scenario, seed, settings))
  return { violations, sometimes, events }
}

describe("the gate in front of Raft's properties", () => {
  test('hides no sighting', () => {
    for (let seed = 1; seed <= 20; seed++) expect(outcome(raftKv, seed)).toEqual(outcome(withoutGate, seed))
  })

  test.each(raftKv.bugs!.map(({ id }) => id))('lets %s be found at the very event at which it shows', (bug) => {
    for (let seed = 1; seed <= 5; seed++) expect(outcome(raftKv, seed, bug)).toEqual(outcome(withoutGate, seed, bug))
  })
})

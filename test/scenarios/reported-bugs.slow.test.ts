import { describe, expect, test } from 'vitest'
import { planDrawnRun } from '../../explore/plan/drawn-plan.ts'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { reportedBrokerBugs } from '../../scenarios/reported-bugs/broker.ts'
import { reportedDhtBugs } from '../../scenarios/reported-bugs/dht.ts'
import { reportedRaftBugs } from '../../scenarios/reported-bugs/raft.ts'
import { MORE_WITNESSES } from './support/more-reported-bug-plans.ts'
import { withOneVersion } from './support/one-version.ts'
import { planWitness, type Witness, WITNESSES } from './support/reported-bug-plans.ts'

test.each([...reportedRaftBugs, ...reportedDhtBugs, ...reportedBrokerBugs])(
  '$id violates $violates under a plan that the correct code passes',
  ({ id, violates }) => {
    const witness = WITNESSES[id] ?? MORE_WITNESSES[id]!
    const { scenario } = witness
    // An internal invariant could end the run before the harm is done.
    const properties: Scenario['properties'] = (settings) =>
      scenario.properties(settings).filter(({ name }) => name.startsWith(violates))
    expect(executeRun(scenario, planWitness(witness))).toMatchObject({ verdict: 'ok', violations: [] })
    expect(executeRun({ ...scenario, properties }, planWitness(witness, id)).violations[0]?.property).toContain(
      violates,
    )
  },
)

test.each([
  ['hashicorp-raft-696', 17],
  ['etcd-21399', 103],
  ['stale-members', 228],
  ['silent-newcomer', 62],
])('strikes at rare steps find %s with seed %i, in a plan that the correct code passes', (bug, seed) => {
  const plan = planRun(raftKv, seed, { ...raftKv.defaults, bug }, { strategy: 'rare-steps' })
  expect(executeRun(raftKv, plan).verdict).toBe('violated')
  expect(executeRun(raftKv, { ...plan, settings: raftKv.defaults }).verdict).toBe('ok')
})

describe('a leader that refuses writes after an interrupted transfer', () => {
  const bug = 'hashicorp-raft-696'
  const settings = { ...raftKv.defaults, bug }

  test.each([
    ['whose clients fail only a few times', 2_003, 'default'],
    ['in which a late transfer moves the role', 435, 'churn'],
  ] as const)('fails a run %s', (_what, seed, strategy) => {
    // These seeds show the rare situation only without the further restarts of a deploy or a rollout.
    const withoutDeploys: Scenario = { ...withOneVersion(raftKv), faults: { ...raftKv.faults, without: ['deploy'] } }
    const request = { scenario: withoutDeploys, seed, settings }
    const plan =
      strategy === 'default'
        ? planRun(withoutDeploys, seed, settings)
        : planDrawnRun({ ...request, choice: { strategy } })
    expect(executeRun(raftKv, plan).verdict).toBe('violated')
  })

  test('is not excused by an operator who moves the role during the recovery', () => {
    const { scenario, operations, faults } = WITNESSES[bug]!
    const transfer = [7_000, { action: 'transfer leadership', server: 'n3' }] as const
    const onTime = operations.filter(([atMs]) => atMs < 3_500 || atMs > 6_800)
    const helped: Witness = { scenario, faults, operations: [...onTime, transfer] }
    const plan = planWitness(helped, bug)
    expect(executeRun({ ...scenario, isOperatorCommand: () => false }, plan).verdict).toBe('ok')
    expect(executeRun(scenario, plan).violations[0]?.because[0]).toContain("only with an operator's help")
    expect(executeRun(scenario, planWitness(helped)).verdict).toBe('ok')
  })
})

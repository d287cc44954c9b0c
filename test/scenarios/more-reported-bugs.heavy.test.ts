import { expect, test } from 'vitest'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { MORE_WITNESSES } from './support/more-reported-bug-plans.ts'
import { planWitness } from './support/reported-bug-plans.ts'

test.each(Object.entries(MORE_WITNESSES))(
  '%s does its harm under a plan that the correct code passes',
  (id, witness) => {
    const { scenario } = witness
    const { violates } = scenario.bugs!.find((bug) => bug.id === id)!
    // An internal invariant could end the run before the harm is done.
    const properties: Scenario['properties'] = (settings) =>
      scenario.properties(settings).filter(({ name }) => name.startsWith(violates))
    expect(executeRun(scenario, planWitness(witness))).toMatchObject({ verdict: 'ok', violations: [] })
    expect(executeRun({ ...scenario, properties }, planWitness(witness, id)).violations[0]?.property).toContain(
      violates,
    )
  },
)

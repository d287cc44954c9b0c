/** Applies `known` and the baseline to a run on real processes. */
import type { Violation } from '../../checks/verdict.ts'
import { listMatchingEntries } from '../../explore/run/known-entries.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { judgementOf } from './judge.ts'
import type { ChaosRun } from './run.ts'
import { listKindsOfEffects } from '../../sim/faults/effects.ts'

export function withoutKnown(scenario: Scenario, run: ChaosRun): ChaosRun {
  const known = new Set<string>()
  const faultKinds = listKindsOfEffects([...run.made.keys(), ...run.madeInstead.keys()])
  const remaining: Violation[] = []
  for (const [index, violation] of run.violations.entries()) {
    const entries = listMatchingEntries(scenario, violation, { faultKinds, isSecondary: index > 0 })
    for (const entry of entries) known.add(entry)
    if (entries.length === 0) remaining.push(violation)
  }
  return { ...run, ...judgementOf(remaining, run.reason), known: [...known] }
}

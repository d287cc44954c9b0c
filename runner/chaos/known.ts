/** Applies `known` and the baseline to a run on real processes. */
import type { Violation } from '../../checks/verdict.ts'
import { listMatchingEntries } from '../../explore/run/known-entries.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { listKindsOfEffects } from '../../sim/faults/effects.ts'
import { judgementOf } from './judge.ts'
import type { ChaosRun } from './run.ts'

export function withoutKnown(scenario: Scenario, run: ChaosRun): ChaosRun {
  const known = new Set<string>()
  const remaining: Violation[] = []
  for (const [index, violation] of run.violations.entries()) {
    const faultKinds = listFaultsBefore(run, violation)
    const entries = listMatchingEntries(scenario, violation, { faultKinds, isSecondary: index > 0 })
    for (const entry of entries) known.add(entry)
    if (entries.length === 0) remaining.push(violation)
  }
  return { ...run, ...judgementOf(remaining, run.reason), known: [...known] }
}

/** A later fault cannot have caused the violation. */
function listFaultsBefore({ made, madeInstead, firstFaultsMs }: ChaosRun, { atMs }: Violation): readonly string[] {
  const kinds = [...made.keys(), ...madeInstead.keys()]
  return listKindsOfEffects(kinds.filter((kind) => (firstFaultsMs?.get(kind) ?? 0) <= atMs))
}

import { factKey } from '../coverage.ts'
import { listMatchingEntries } from '../run/known-entries.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { RawFailure } from './raw-failures.ts'

type Counts = Readonly<Record<string, number>>

interface Counted {
  readonly failures: readonly RawFailure[]
  readonly facts?: Counts | undefined
}

/** Moves the known failures of one run of a script test to `known`. Any other run has continued past them by itself. */
export function withoutKnown<Part extends Counted>(part: Part, scenario: Scenario): Part {
  if (scenario.scripted !== true || (scenario.known ?? []).length === 0) return part
  const known = new Map<string, number>()
  const failures = part.failures.filter(({ violation, count, provocations }) => {
    const entries = listMatchingEntries(scenario, violation, provocations[0]!)
    for (const entry of entries) known.set(entry, (known.get(entry) ?? 0) + count)
    return entries.length === 0
  })
  const facts = { ...part.facts, [factKey('ended at known')]: part.failures.length - failures.length }
  return { ...part, failures, facts, known: Object.fromEntries(known) }
}

/** The number of runs in which each of the scenario's entries matched. Undefined if it has none. */
export function countKnown({ known = [] }: Scenario, counts: Counts | undefined): Counts | undefined {
  return known.length === 0 ? undefined : addCounts(Object.fromEntries(known.map((entry) => [entry, 0])), counts)
}

export function addCounts(...all: readonly (Counts | undefined)[]): Counts {
  const totals = new Map<string, number>()
  for (const [entry, runs] of all.flatMap((counts) => Object.entries(counts ?? {})))
    totals.set(entry, (totals.get(entry) ?? 0) + runs)
  return Object.fromEntries(totals)
}

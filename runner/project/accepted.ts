/** Gives a scenario the failures that `petrel accept` has accepted for it. */
import { join } from 'node:path'
import type { KnownEntry } from '../../explore/run/known-entries.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { Place } from '../../nodejs/helpers/place.ts'
import { withAccepted } from '../../service-checks/search/baseline.ts'

/** The file under which the baseline lists a scenario. One that is a plain object belongs to the project of `usedIn`. */
export function homeOf({ definedIn }: Scenario, usedIn: string): string {
  return definedIn ?? join(new Place(usedIn).root, 'package.json')
}

/** Adds a test's own entries and those of the baseline to `known`. A check of operations has read its baseline itself. */
export function withKnown(scenario: Scenario, usedIn: string, ofTest: readonly KnownEntry[] = []): Scenario {
  if (scenario.search?.isFinite === true) return scenario
  return withAccepted(withEntries(scenario, ofTest), scenario.name, homeOf(scenario, usedIn))
}

export function withEntries(scenario: Scenario, entries: readonly KnownEntry[] = []): Scenario {
  return entries.length === 0 ? scenario : { ...scenario, known: [...(scenario.known ?? []), ...entries] }
}

import type { Violation } from '../../checks/verdict.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import { listMatchingEntries } from '../run/known-entries.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Spent } from './state/state.ts'

const KINDS: Readonly<Record<keyof Spent, FaultKind>> = {
  drops: 'loss',
  duplicates: 'duplication',
  kills: 'kill',
  powerLosses: 'power-loss',
}

/** Decides which violations of a search of every order are known, and counts them. */
export class KnownFailures {
  /** The number of paths that each entry has ended. */
  readonly counts: Record<string, number> = {}
  private readonly scenario: Scenario | undefined

  /** A model that was written by hand has no scenario, and so no entries. */
  constructor(scenario: Scenario | undefined) {
    this.scenario = scenario
  }

  accepts(violation: Violation, spent: Spent): boolean {
    if (this.scenario === undefined) return false
    const faultKinds = Object.entries(KINDS).flatMap(([fault, kind]) => (spent[fault as keyof Spent] > 0 ? kind : []))
    const entries = listMatchingEntries(this.scenario, violation, { faultKinds })
    for (const entry of entries) this.counts[entry] = (this.counts[entry] ?? 0) + 1
    return entries.length > 0
  }
}

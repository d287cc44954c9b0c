/** The twins with another clock that have run without waiting for the next second of the stores. */
import type { TrialDamage } from '../../results/operation-results.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { Experiment, TrialResult } from '../../search/data/trial.ts'
import { isWord, tokensOf } from '../../search/data/values.ts'
import { align, type AlignedLeaf } from '../../search/learn/align.ts'

export interface EarlyTwin {
  readonly experiment: Experiment
  readonly results: readonly TrialResult[]
  /** The results of the same trials without any variation. */
  readonly plainResults: readonly TrialResult[]
}

export class EarlyTwins {
  readonly twins: EarlyTwin[] = []
  /** The time at which the latest twin ended. */
  endedMs = 0
  private readonly plainResults = new Map<string, readonly TrialResult[]>()

  note(experiment: Experiment, results: readonly TrialResult[]): void {
    const key = JSON.stringify(experiment.trials)
    if (experiment.variation === undefined) this.plainResults.set(key, results)
    if (experiment.variation?.clock === undefined) return
    this.twins.push({ experiment, results, plainResults: this.plainResults.get(key) ?? [] })
    this.endedMs = performance.now()
  }
}

/** Returns true if the twin, repeated in a later second, differs in something that it had taken for constant. */
export function showsMoreLater(spec: Spec, early: EarlyTwin, lateResults: readonly TrialResult[]): boolean {
  return lateResults.some((late, index) => {
    const plain = early.plainResults[index]
    return plain === undefined || align(spec, plain, [early.results[index]!, late]).leaves.some(differsOnlyLater)
  })
}

function differsOnlyLater({ text, twins: [early = '', late = ''] }: AlignedLeaf): boolean {
  const earlyTokens = new Set(tokensOf(early))
  const lateTokens = new Set(tokensOf(late))
  return tokensOf(text).some((token) => isWord(token) && earlyTokens.has(token) && !lateTokens.has(token))
}

/**
 * Whether an unmasked value from a store's clock could explain some of this damage. Such a value has digits, and
 * takes the place of another. It cannot cause a crash, or make a failed request lose a row.
 */
export function mayFollowClock({ symptom, differences }: TrialDamage): boolean {
  // In a race, two rows may also become one because both calls see the same second.
  const lacksRow = differences.some(({ now, serial = '' }) => now === undefined && /\d\d/.test(serial))
  if (symptom === 'no serial order' && lacksRow) return true
  const hasDigits = (json = ''): boolean => /\d/.test(json)
  return differences.some(({ table, column, now, serial }) => {
    if (!hasDigits(now)) return false
    if (column !== undefined) return hasDigits(serial)
    return differences.some((other) => other.table === table && other.now === undefined)
  })
}

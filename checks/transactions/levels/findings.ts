import { ANOMALIES } from './anomalies.ts'
import type { AnomalyName, Mark } from './anomalies.ts'

/** One occurrence of an anomaly. */
export interface Finding {
  readonly name: AnomalyName
  /** The transactions that the explanation calls T1, T2 and so on. */
  readonly transactions: readonly number[]
  /** The explanation, one sentence per step. */
  readonly because: readonly string[]
}

/** The number of occurrences reported for each anomaly. The rest are only counted. */
const MAX_REPORTED = 8

/** Counts anomalies and keeps the first few occurrences of each. */
export class Findings {
  private readonly kept = new Map<AnomalyName, Finding[]>()
  private readonly counts = new Map<AnomalyName, number>()
  private readonly marks = new Map<AnomalyName, Set<Mark>>()

  /** `because` is called only if the occurrence is kept. */
  add(name: AnomalyName, transactions: readonly number[], because: () => readonly string[]): void {
    const count = this.count(name)
    this.counts.set(name, count + 1)
    if (count >= MAX_REPORTED) return
    const kept = this.kept.get(name) ?? []
    kept.push({ name, transactions, because: because() })
    this.kept.set(name, kept)
  }

  /** Records an additional classification for an occurrence of the anomaly. */
  mark(name: AnomalyName, mark: Mark): void {
    this.marks.set(name, (this.marks.get(name) ?? new Set()).add(mark))
  }

  marksOf(name: AnomalyName): readonly Mark[] {
    return [...(this.marks.get(name) ?? [])]
  }

  count(name: AnomalyName): number {
    return this.counts.get(name) ?? 0
  }

  /** The names found, the worst first. */
  get names(): readonly AnomalyName[] {
    return ANOMALIES.filter((name) => this.counts.has(name))
  }

  of(name: AnomalyName): readonly Finding[] {
    return this.kept.get(name) ?? []
  }
}

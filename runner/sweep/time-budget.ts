/** Decides when a finite search must wind down, so that its findings are confirmed and reported within its budget. */

/** A last finding takes its trial and about five serial runs, each in a new world, and as long as three more to report. */
const WORLDS_TO_CONFIRM = 9
/** Where worlds are slow, most of the budget still goes to the search. */
const MAX_CONFIRMING_SHARE = 0.25
/** One traced run settles a finding in its state, and one more writes its report. */
const RUNS_TO_REPORT = 2
/** How much longer than a confirming run a traced run is expected to take, until one has been timed. */
const TRACING_FACTOR = 1.5
/** A confirmation may still begin this late, since an anomaly that is not confirmed is not reported. */
const GRACE_SHARE = 0.1
const MIN_GRACE_MS = 6000
/** Recent enough to forget the first runs, which load and compile the code. */
const TIMED_RUNS = 15

export type RunPurpose = 'search' | 'confirmation' | 'report'

export class TimeBudget {
  private readonly budgetMs: number
  private readonly elapsedMs: () => number
  private readonly recentMs: Readonly<Record<RunPurpose, number[]>> = { search: [], confirmation: [], report: [] }
  private findings = 0
  private hasRunOut = false

  constructor(budgetMs: number, elapsedMs: () => number) {
    this.budgetMs = budgetMs
    this.elapsedMs = elapsedMs
  }

  addRun(durationMs: number, purpose: RunPurpose): void {
    const durationsMs = this.recentMs[purpose]
    if (durationsMs.push(durationMs) > TIMED_RUNS) durationsMs.shift()
  }

  addFinding(): void {
    this.findings++
  }

  /** The time that is left for the search itself. */
  leftMs(): number {
    // Most worlds of a search have one trial, as those of a confirmation do.
    const worldMs = medianOf(this.recentMs.search)
    const confirmingMs = Math.min(WORLDS_TO_CONFIRM * worldMs, MAX_CONFIRMING_SHARE * this.budgetMs)
    return this.budgetMs - confirmingMs - this.reportingMs() - this.elapsedMs()
  }

  /** Stays true, even if later runs are faster than the estimate. */
  isUsedUp(): boolean {
    return (this.hasRunOut ||= this.leftMs() <= 0)
  }

  /** True once there is no time for confirming either. */
  isOverdue(): boolean {
    const graceMs = Math.max(MIN_GRACE_MS, GRACE_SHARE * this.budgetMs)
    return this.isUsedUp() && this.elapsedMs() + this.reportingMs() >= this.budgetMs + graceMs
  }

  private reportingMs(): number {
    const { confirmation, report } = this.recentMs
    const runMs = report.length > 0 ? meanOf(report) : TRACING_FACTOR * meanOf(confirmation)
    return this.findings * RUNS_TO_REPORT * runMs
  }
}

function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value / values.length, 0)
}

function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[(values.length - 1) >> 1] ?? 0
}

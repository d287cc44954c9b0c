/** Decides when a finite search must wind down, so that its findings are confirmed and reported within its budget. */

/** A finding is confirmed by its trial and about five serial runs, each in a new world. */
const WORLDS_TO_CONFIRM = 6
/** Where worlds are slow, most of the budget still goes to the search. */
const MAX_CONFIRMING_SHARE = 0.2
/** One traced run settles a finding in its state, and one more writes its report. */
const RUNS_TO_REPORT = 2
/** How much longer than a world a traced run is expected to take, until one has been timed. */
const TRACING_FACTOR = 1.5
/** A confirmation may still begin this late, since an anomaly that is not confirmed is not reported. */
const GRACE_SHARE = 0.1
const MIN_GRACE_MS = 6000
/** Recent enough to forget the first runs, which load and compile the code. */
const TIMED_RUNS = 15

export class TimeBudget {
  private readonly budgetMs: number
  private readonly elapsedMs: () => number
  private readonly worldsMs: number[] = []
  private readonly reportsMs: number[] = []
  private findings = 0
  private hasRunOut = false

  constructor(budgetMs: number, elapsedMs: () => number) {
    this.budgetMs = budgetMs
    this.elapsedMs = elapsedMs
  }

  addRun(durationMs: number, isReport: boolean): void {
    const durationsMs = isReport ? this.reportsMs : this.worldsMs
    if (durationsMs.push(durationMs) > TIMED_RUNS) durationsMs.shift()
  }

  addFinding(): void {
    this.findings++
  }

  /** The time that is left for the search itself. */
  leftMs(): number {
    const confirmingMs = Math.min(WORLDS_TO_CONFIRM * medianOf(this.worldsMs), MAX_CONFIRMING_SHARE * this.budgetMs)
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
    const runMs = this.reportsMs.length > 0 ? medianOf(this.reportsMs) : TRACING_FACTOR * medianOf(this.worldsMs)
    return this.findings * RUNS_TO_REPORT * runMs
  }
}

function medianOf(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[(values.length - 1) >> 1] ?? 0
}

/**
 * Decides when the suite runs again. Trials cannot restore memory, so a failed run is repeated without them. Only a
 * run without the agent shows that a failure is the suite's own.
 */
import type { SuiteOutcome } from '../../service-checks/results/suite-results.ts'
import type { SuiteRun } from './run-suite.ts'

export interface FinishedRun extends Pick<SuiteRun, 'exitCode' | 'fileResults'> {
  readonly hadTrials: boolean
  /** The files with goals that a further run has time for. Undefined stands for an unknown file. */
  readonly unfinishedFiles: ReadonlySet<string | undefined>
}

export type RerunReason = 'disturbed' | 'unfinished' | 'needs all files' | 'fails without trials'

/** Decides after each run whether another is needed, and which test files that one can skip. */
export class Reruns {
  skippedFiles: readonly string[] = []
  /** The files of `--file`, until they turn out to need the others. */
  onlyFiles: readonly string[] | undefined
  private readonly passedFiles = new Set<string>()
  private hasPassed = false
  private hasFailed = false
  private needsAllFiles = false

  constructor(onlyFiles?: readonly string[]) {
    this.onlyFiles = onlyFiles
  }

  get status(): SuiteOutcome['status'] {
    if (this.hasPassed) return this.hasFailed ? 'disturbed' : 'passed'
    return 'undecided'
  }

  /** Returns undefined if no further run is needed. */
  follow(run: FinishedRun): RerunReason | undefined {
    this.hasPassed ||= run.exitCode === 0
    this.hasFailed ||= !this.hasPassed
    for (const [file, hasPassed] of run.fileResults) {
      if (hasPassed) this.passedFiles.add(file)
      else if (!this.hasPassed) this.passedFiles.delete(file)
    }
    const reason = this.findReason(run)
    this.needsAllFiles ||= reason === 'needs all files'
    if (this.needsAllFiles) this.onlyFiles = undefined
    this.skippedFiles = reason === 'fails without trials' ? [] : this.chooseSkippedFiles(run)
    return reason
  }

  private findReason({ exitCode, hadTrials, unfinishedFiles }: FinishedRun): RerunReason | undefined {
    const hasSkipped = this.skippedFiles.length > 0 || this.onlyFiles !== undefined
    // A file may depend on an earlier one, and a threshold of coverage on all of them.
    if (exitCode !== 0 && !hadTrials && hasSkipped) return 'needs all files'
    if (!this.hasPassed) return hadTrials ? 'disturbed' : 'fails without trials'
    return unfinishedFiles.size > 0 ? 'unfinished' : undefined
  }

  private chooseSkippedFiles({ fileResults, unfinishedFiles }: FinishedRun): readonly string[] {
    const isFailureUnexplained = !this.hasPassed && [...fileResults.values()].every(Boolean)
    if (this.needsAllFiles || isFailureUnexplained || unfinishedFiles.has(undefined)) return []
    return [...this.passedFiles].filter((file) => !unfinishedFiles.has(file))
  }
}

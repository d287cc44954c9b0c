import type { BakedIn, Failure, RunPlan, RunResult, Shrunk, SweepSummary } from '../../explore/result.ts'
import type { Violation } from '../../checks/verdict.ts'

/** The data for a failure report, from a sweep or a replay. Missing fields are omitted from the report. */
export interface Story {
  readonly token: string
  readonly violation: Violation
  /** The run that is shown: the shrunk one if there is one. */
  readonly plan?: RunPlan | undefined
  readonly result?: RunResult | undefined
  readonly shrunk?: Shrunk | undefined
  /** The failure probability over time. */
  readonly bakedIn?: BakedIn | undefined
  readonly scenario: string
  readonly bug?: string | undefined
  readonly seed: number
  readonly strategy?: Failure['strategy']
  readonly fingerprint?: string | undefined
  /** The run's position in the sweep (from 1), the total number of runs, and how many have this failure. */
  readonly run?: number | undefined
  readonly runs?: number | undefined
  readonly count?: number | undefined
  readonly wallMs?: number | undefined
  /** Suggested commands, replacing the default ones that take a token. */
  readonly next?: readonly string[] | undefined
  /** The command that reproduces the run. Default: `npx petrel replay` with the token. */
  readonly replay?: string | undefined
  /** True for a replay, whose report has everything that the programs printed. */
  readonly showsOutput?: boolean | undefined
  /** Where the HTML report was written. */
  readonly reportPath?: string | undefined
  /** The code hash, as 7 hex digits. */
  readonly codeHash?: string | undefined
  /** Petrel's version. */
  readonly version?: string | undefined
}

/** The report data that a `Failure` does not contain. */
export type StoryContext = Pick<
  Story,
  'plan' | 'result' | 'runs' | 'wallMs' | 'codeHash' | 'version' | 'next' | 'replay' | 'reportPath'
>

/** The size of the pass in which a sweep's first failure was found, and of those after it. */
export function failingPass(summary: SweepSummary): Pick<SweepSummary, 'runs' | 'wallMs'> {
  const later = [summary.secondPass, summary.thirdPass, summary.fourthPass].flatMap((pass) => pass ?? [])
  const passes = [summary, ...later]
  const indexes = summary.failures.map(({ strategy }) => 1 + later.findIndex((pass) => pass.strategy === strategy))
  const failing = passes.slice(Math.min(later.length, ...indexes))
  return {
    runs: failing.reduce((sum, { runs }) => sum + runs, 0),
    wallMs: failing.reduce((sum, { wallMs }) => sum + wallMs, 0),
  }
}

/** Builds the report data for a failure. If it was not shrunk, the run comes from `context`. */
export function storyOf(failure: Failure, context: StoryContext = {}): Story {
  const result = failure.shrunk?.result ?? context.result
  const same = result?.violations.find(
    (violation) => violation.property === failure.violation.property && violation.shape === failure.violation.shape,
  )
  return {
    ...context,
    ...failure,
    bug: failure.settings.bug,
    violation: same ?? result?.violations[0] ?? failure.violation,
    plan: failure.shrunk?.plan ?? context.plan,
    bakedIn: failure.shrunk?.bakedIn,
    result,
  }
}

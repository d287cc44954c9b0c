import type { BakedIn, Failure, RunPlan, RunResult, Shrunk, SweepSummary } from '../../explore/result.ts'
import type { Finding, Violation } from '../../checks/verdict.ts'
import type { Activity } from '../activity/readable.ts'
import type { Row } from '../activity/selection.ts'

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
  readonly findingView?: FindingView | undefined
}

/** Shows the finding of a violation, which only its own search understands. */
export interface FindingView {
  /** Adds what only the trace knows to the violation, and explains it in `because`. */
  readonly explain: (violation: Violation, activity: Activity | undefined) => Violation
  /** Ranks the rows of the timeline by how much they explain the finding. */
  readonly focus: (rows: readonly Row[], activity: Activity, finding: Finding) => readonly Row[]
  readonly html: (violation: Violation) => string | undefined
  /** The CSS of `html`. */
  readonly style: string
}

/** The report data that a `Failure` does not contain. */
export type StoryContext = Pick<
  Story,
  'plan' | 'result' | 'runs' | 'wallMs' | 'codeHash' | 'version' | 'next' | 'replay' | 'reportPath'
>

/** The size of the pass in which a sweep's first failure was found, and of those after it. */
export function failingPass(summary: SweepSummary): Pick<SweepSummary, 'runs' | 'wallMs'> {
  const { passes, failures } = summary
  const indexes = failures.map(({ strategy }) =>
    Math.max(
      0,
      passes.findIndex((pass) => pass.strategy === strategy),
    ),
  )
  const failing = passes.slice(Math.min(passes.length - 1, ...indexes))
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

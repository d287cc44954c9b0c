import { type CheckResult, type CheckText, problemsOf, verdictOf } from '../../results/check-result.ts'
import { DAMAGES } from '../../results/finding-cause.ts'
import { OPERATION_CHECKS, type OperationFinding, type ReportedFinding } from '../../results/operation-results.ts'
import type { Remark } from '../../../checks/remarks.ts'
import { failsCheck } from '../../../checks/verdict.ts'
import { differsOnlyInTimes } from '../../../sim/encoding/time-cells.ts'
import type { RouteCoverage } from '../../results/suite-results.ts'
import type { VerdictName, Violation } from '../../../checks/verdict.ts'
import type { Coverage } from '../../../explore/coverage.ts'
import type { UndeclaredCall } from '../../../explore/undeclared.ts'
import type { Secrets } from '../../../reports/activity/secrets.ts'
import { readableStory } from '../../../reports/failure/readable-story.ts'
import type { Story } from '../../../reports/failure/story.ts'
import { describeCheck } from '../operations/check-text.ts'
import { headlineOf, violationOf } from '../operations/finding.ts'
import type { OptionSyntax } from '../operations/hints.ts'
import { locationOf } from '../operations/parts.ts'
import { patternOf } from '../operations/patterns.ts'
import { remediesFor } from '../operations/remedies.ts'
import { narrowReplies } from '../operations/reply-columns.ts'
import { plural } from '../../../reports/text/words.ts'
import { withFindingView } from '../operations/finding-view.ts'

/** A finding or another failure of a check, with its credentials masked. */
export interface CheckFailure {
  readonly violation: Violation
  /** Empty unless it was found in simulation. */
  readonly token: string
  /** The command that repeats it. */
  readonly replay?: string | undefined
  /** Its timeline, in the same folder as the report. */
  readonly reportPath?: string | undefined
}

/** All that the outputs of a check show. */
export interface CheckReport extends CheckText {
  readonly name: string
  readonly verdict: VerdictName
  readonly result: CheckResult
  /** Worst first. */
  readonly failures: readonly CheckFailure[]
  /** From the simulator, such as what a database engine leaves out. Unlike the `notes` of the check, a pass shows them. */
  readonly notices?: readonly Remark[]
  readonly routeCoverage?: RouteCoverage | undefined
  readonly undeclared?: readonly UndeclaredCall[] | undefined
  readonly reportPath?: string | undefined
  /** The path of the manual's recipes, from the place where the report is read. */
  readonly recipes?: string | undefined
  readonly optionSyntax?: OptionSyntax | undefined
  /** True if the terminal opens with a list of the errors, and explains only the first ones. */
  readonly listsErrors?: boolean | undefined
}

export const VERDICT_WORDS = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' } as const

export function allNotesOf({ notes, notices = [] }: CheckReport): readonly string[] {
  return [...notes, ...notices]
}

export function failureOfFinding(finding: OperationFinding, replay?: string, secrets?: Secrets): CheckFailure {
  return {
    violation: { ...violationOf(narrowReplies(finding), { secrets }), atMs: 0, operations: [] },
    token: '',
    replay,
  }
}

export function failureOfStory(story: Story): CheckFailure {
  const { violation, token, replay, reportPath } = readableStory(withFindingView(story))
  return { violation, token, replay, reportPath }
}

function verdictWith(result: CheckResult, failures: readonly CheckFailure[]): VerdictName {
  if (failures.length === 0) return verdictOf(result)
  if (failures.some(({ violation }) => failsCheck(violation.finding))) return 'violated'
  return problemsOf(result).length > 0 ? 'unknown' : 'ok'
}

export function checkReport(name: string, result: CheckResult, failures: readonly CheckFailure[]): CheckReport {
  const verdict = verdictWith(result, failures)
  return { name, verdict, result, failures: worstFirst(failures), ...describeCheck(result) }
}

/** Adds what the simulator has noticed in the runs of a check. Undefined if the check has no result. */
export function simulatedReport(name: string, coverage: Coverage, stories: readonly Story[]): CheckReport | undefined {
  if (coverage.check === undefined) return undefined
  const report = checkReport(name, coverage.check, stories.map(failureOfStory))
  const { warnings, undeclared } = coverage.summary()
  const problems = coverage.gaps()
  const verdict = report.verdict === 'ok' && problems.length > 0 ? 'unknown' : report.verdict
  return { ...report, verdict, notices: coverage.notices(), warnings, problems, undeclared }
}

const TIERS = ['error', 'only times', 'warning'] as const

export function chooseTier(finding: OperationFinding | undefined): (typeof TIERS)[number] {
  if (finding === undefined) return 'error'
  if (finding.severity === 'warning') return 'warning'
  return differsOnlyInTimes(finding) ? 'only times' : 'error'
}

/** A failure of the services or the setup comes first, and warnings last. */
export function worstFirst<Item extends { readonly violation: Violation }>(items: readonly Item[]): Item[] {
  const rankOf = ({ violation: { finding } }: Item): number => {
    if (finding === undefined) return -1
    const damage = finding.isPossiblyHarmless ? DAMAGES.length : DAMAGES.indexOf(finding.damage)
    return damage * OPERATION_CHECKS.length + OPERATION_CHECKS.indexOf(finding.check)
  }
  const tierOf = ({ violation }: Item): number => TIERS.indexOf(chooseTier(violation.finding))
  return [...items].sort((a, b) => tierOf(a) - tierOf(b) || rankOf(a) - rankOf(b))
}

/** A finding as data. */
export function reportedFinding({ violation: { finding }, token }: CheckFailure): ReportedFinding | undefined {
  if (finding === undefined) return undefined
  return {
    ...finding,
    headline: headlineOf(finding),
    pattern: patternOf(finding),
    location: locationOf(finding),
    remedies: remediesFor(finding),
    token,
  }
}

export function reportTitle({ name, failures, result }: CheckReport): string {
  const trials = result.operations.trials.reduce((sum, count) => sum + count.trials, 0)
  return `${name}: ${plural(failures.length, 'finding')}${trials === 0 ? '' : ` in ${plural(trials, 'trial')}`}`
}

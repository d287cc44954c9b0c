/** Prints the report of `petrel test`, and saves it for `petrel findings` and `petrel accept`. */
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { problemsOf } from '../../service-checks/results/check-result.ts'
import { RACE_KINDS } from '../../service-checks/results/operation-results.ts'
import type { RouteCoverage, SuiteOutcome } from '../../service-checks/results/suite-results.ts'
import { remark } from '../../checks/remarks.ts'
import type { VerdictName } from '../../checks/verdict.ts'
import type { CheckRecord } from '../../service-checks/reports/documents/check-record.ts'
import { reportPage } from '../../service-checks/reports/findings/page.ts'
import { checkReport, type CheckReport, failureOfFinding } from '../../service-checks/reports/findings/report.ts'
import { reportText } from '../../service-checks/reports/findings/text.ts'
import { withSuiteOutcome } from '../../service-checks/reports/suite/report.ts'
import { recordOf, saveRecord } from '../../runner/project/check-records.ts'
import { recipesFrom, writeReportFile } from '../../runner/project/report-files.ts'
import { pagePath, reportsFolder } from '../../runner/project/saved-page.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { shellCommand } from '../../runner/terminal/shell-command.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import {
  type CheckSummary,
  concludeCheck,
  type RouteFinding,
} from '../../service-checks/in-suite/check/merge-attempts.ts'
import type { SuiteRules } from '../../service-checks/in-suite/check/options.ts'
import { parsedIfJson } from '../../service-checks/search/data/values.ts'
import { exportAttempts, type KnownSecrets, maskSecrets, seal } from './exported-data.ts'
import { DEFAULT_NAME, type TestOptions } from './test-options.ts'

/** The input of a report, as plain data so that a shard can pass it on. */
export interface FinishedCheck {
  readonly command: readonly string[]
  readonly options: TestOptions
  readonly rules: SuiteRules
  readonly summary: CheckSummary
  readonly routeCoverage: RouteCoverage | undefined
  readonly outcome: SuiteOutcome
}

export const EXIT_CODES = { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown } as const

/** Packages that keep a database within the process, where it has no connections to race. */
const EMBEDDED_DATABASES = ['@electric-sql/pglite', 'pg-mem', 'sqlite3', '@libsql/client', 'sql.js', 'ioredis-mock']
const TEST_SCRIPT = /\b(?:tests?|e2e|integration|spec)\b/
/** Matches the names of package scripts that run the same tests in another way, or run before or after them. */
const SCRIPT_VARIANT = /\b(?:watch|debug|cov|coverage)\b|^(?:pre|post)test/

/** A partial check covers only some files or trials, so its result must not replace that of a whole check. */
export function isPartial({ finding, file, trials }: TestOptions): boolean {
  return (finding ?? file ?? trials) !== undefined
}

export function publishReport(check: FinishedCheck, known: KnownSecrets): VerdictName {
  const { options, outcome } = check
  const { report, record } = saveReport(check, known)
  const testShard = options.shard && seal(exportCheck(check, known))
  const document = { schema: 1, command: 'test', verdict: report.verdict, suite: outcome, checks: [record], testShard }
  if (options.outputFile !== undefined)
    writeReport('--output-file', options.outputFile, JSON.stringify(document, undefined, 2))
  if (options.json === true) printJson(document)
  else print(describeReport(report, options))
  return report.verdict
}

export function describeReport(report: CheckReport, { verbose, finding }: TestOptions): string {
  const isVerbose = verbose === true || finding !== undefined
  return reportText({ ...report, recipes: recipesFrom('.') }, styleFor(process.stdout), { isVerbose })
}

export function saveReport(check: FinishedCheck, known: KnownSecrets): { report: CheckReport; record: CheckRecord } {
  const definedIn = resolve('package.json')
  const report = buildReport(check, known, definedIn)
  const record = recordOf({ definedIn }, report)
  if (!isPartial(check.options)) saveRecord({ definedIn }, record)
  return { report: { ...report, reportPath: writePage(report) }, record }
}

function exportCheck(check: FinishedCheck, known: KnownSecrets): FinishedCheck {
  const summary = { ...check.summary, attempts: exportAttempts(check.summary.attempts, known) }
  return maskSecrets({ ...check, summary }, known)
}

function buildReport(check: FinishedCheck, known: KnownSecrets, manifestPath: string): CheckReport {
  const { options, outcome } = check
  const { secrets } = known
  const { result, findings } = maskSecrets(concludeCheck(check.summary, check.rules, options.finding), known)
  const routeCoverage = options.file === undefined ? secrets.redactData(check.routeCoverage) : undefined
  const failures = findings.map((one) =>
    failureOfFinding(one.finding, secrets.redact(repeatCommand(check, one)), secrets),
  )
  // A partial check cannot show that a known finding has gone.
  const seenKnown = Object.entries(result.operations.known).filter(([, trials]) => trials > 0 || !isPartial(options))
  const operations = { ...result.operations, known: Object.fromEntries(seenKnown) }
  const report = checkReport(options.name, { ...result, operations }, failures)
  const manifest = existsSync(manifestPath) ? readFileSync(manifestPath, 'utf8') : ''
  const embedded = EMBEDDED_DATABASES.filter((name) => manifest.includes(`"${name}"`))
  return withSuiteOutcome(
    { ...(options.shard === undefined ? report : asShard(report)), routeCoverage },
    outcome,
    embedded,
    findOtherTestScripts(manifest, check.command),
  )
}

/**
 * Adapts a report to one shard. A shard may own few routes or none, so only the merged result can say that too few were
 * checked.
 */
function asShard(report: CheckReport): CheckReport {
  const warnings = [
    ...report.warnings,
    remark('user choice', 'This is one shard. petrel merge gives the verdict of the whole check.'),
  ]
  const hasOwnProblem = problemsOf(report.result).some(({ kind }) => kind !== 'too few routes')
  if (report.verdict !== 'unknown' || hasOwnProblem) return { ...report, warnings }
  return { ...report, warnings, verdict: 'ok', problems: [] }
}

function findOtherTestScripts(manifest: string, command: readonly string[]): readonly string[] {
  const { scripts } = Object(parsedIfJson(manifest.trim())) as { readonly scripts?: object }
  return Object.keys(scripts ?? {}).filter(
    (name) => TEST_SCRIPT.test(name) && !SCRIPT_VARIANT.test(name) && !command.includes(name),
  )
}

function repeatCommand(
  { command, options, outcome }: FinishedCheck,
  { finding, routes, testFiles = [] }: RouteFinding,
): string {
  const hasOtherFiles = options.file !== undefined || (outcome.testFiles ?? 0) > testFiles.length
  return shellCommand([
    ...'npx petrel test'.split(' '),
    ...routes.flatMap((route) => ['--route', route]),
    '--finding',
    finding.id,
    '--trials',
    RACE_KINDS.has(finding.trial.kind) ? 'races' : 'faults',
    ...(hasOtherFiles ? testFiles.flatMap((file) => ['--file', file]) : []),
    ...(finding.severity === 'warning' ? ['--fail-on', 'warning'] : []),
    ...(options.name === DEFAULT_NAME ? [] : ['--name', options.name]),
    ...(options.allowRemoteDatabase === true ? ['--allow-remote-database'] : []),
    ...(options.thorough === true ? ['--thorough'] : []),
    ...(options.rerun === true ? ['--rerun'] : []),
    ...(options.rerun === false ? ['--no-rerun'] : []),
    '--',
    ...command,
  ])
}

function writePage(report: CheckReport): string | undefined {
  const path = pagePath(report.name, 'findings')
  try {
    writeReportFile(path, reportPage({ ...report, recipes: recipesFrom(reportsFolder()) }))
    return path
  } catch (error) {
    // Only warn, so that this error does not hide the verdict.
    warn(`could not write the report ${path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
    return undefined
  }
}

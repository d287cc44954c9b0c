/** Prints the report of `petrel test`, and saves it for `petrel findings` and `petrel accept`. */
import { existsSync, readFileSync } from 'node:fs'
import type { SuiteOutcome } from '../../checks/suite-results.ts'
import type { VerdictName } from '../../checks/verdict.ts'
import { reportPage } from '../../reports/findings/page.ts'
import { checkReport, type CheckReport, failureOfFinding } from '../../reports/findings/report.ts'
import { reportText } from '../../reports/findings/text.ts'
import { withSuiteOutcome } from '../../reports/suite/report.ts'
import { recordOf, saveRecord } from '../../runner/project/check-records.ts'
import { recipesFrom, writeReportFile } from '../../runner/project/report-files.ts'
import { pagePath, reportsFolder } from '../../runner/project/saved-page.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { shellCommand } from '../../runner/terminal/shell-command.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { RouteFinding } from '../../service-checks/in-suite/check/merge-attempts.ts'
import { parsedIfJson } from '../../service-checks/search/data/values.ts'
import { secretValues } from '../../sim/process/secret-variables.ts'
import type { Ledger } from '../../service-checks/in-suite/check/ledger.ts'
import { learnProviderSecrets } from '../../service-checks/search/explain/provider-secrets.ts'
import { DEFAULT_NAME, type TestOptions } from './test-options.ts'

export interface FinishedCheck {
  readonly command: readonly string[]
  readonly options: TestOptions
  /** The project's package.json. */
  readonly definedIn: string
  readonly ledger: Ledger
  readonly outcome: SuiteOutcome
}

/** Packages that keep a database within the process, where it has no connections to race. */
const EMBEDDED_DATABASES = ['@electric-sql/pglite', 'pg-mem', 'sqlite3', '@libsql/client', 'sql.js', 'ioredis-mock']
const TEST_SCRIPT = /\b(?:tests?|e2e|integration|spec)\b/
/** Such a script runs the same tests in another way, or runs around them. */
const SCRIPT_VARIANT = /\b(?:watch|debug|cov|coverage)\b|^(?:pre|post)test/

export function publishReport(check: FinishedCheck): VerdictName {
  const { options, definedIn, outcome } = check
  const report = reportOf(check)
  const record = recordOf({ definedIn }, report)
  // The result of a part would replace that of the whole check.
  if (options.finding === undefined) saveRecord({ definedIn }, record)
  const reportPath = writePage(report)
  const isVerbose = options.verbose === true || options.finding !== undefined
  if (options.json === true)
    printJson({ schema: 1, command: 'test', verdict: report.verdict, suite: outcome, checks: [record] })
  else print(reportText({ ...report, reportPath, recipes: recipesFrom('.') }, styleFor(process.stdout), { isVerbose }))
  return report.verdict
}

function reportOf(check: FinishedCheck): CheckReport {
  const { options, ledger, outcome, definedIn } = check
  const { secrets } = ledger
  secrets.addVariables(secretValues(process.env))
  const unmasked = ledger.result(options.finding)
  // The first pass learns the credentials that have a name somewhere, and the second masks them everywhere.
  secrets.redactData(unmasked)
  learnProviderSecrets(secrets, ledger.providerTargets, JSON.stringify(unmasked))
  const { result, findings } = secrets.redactData(unmasked)
  const routeCoverage = secrets.redactData(ledger.declaredRoutes.compareWith(ledger.seenRoutes))
  const failures = findings.map((one) =>
    failureOfFinding(one.finding, secrets.redact(repeatCommand(check, one)), secrets),
  )
  const manifest = existsSync(definedIn) ? readFileSync(definedIn, 'utf8') : ''
  const embedded = EMBEDDED_DATABASES.filter((name) => manifest.includes(`"${name}"`))
  return withSuiteOutcome(
    { ...checkReport(options.name, result, failures), routeCoverage },
    outcome,
    embedded,
    findOtherTestScripts(manifest, check.command),
  )
}

function findOtherTestScripts(manifest: string, command: readonly string[]): readonly string[] {
  const { scripts } = Object(parsedIfJson(manifest.trim())) as { readonly scripts?: object }
  return Object.keys(scripts ?? {}).filter(
    (name) => TEST_SCRIPT.test(name) && !SCRIPT_VARIANT.test(name) && !command.includes(name),
  )
}

function repeatCommand({ command, options }: FinishedCheck, { finding, routes }: RouteFinding): string {
  return shellCommand([
    ...'npx petrel test'.split(' '),
    ...routes.flatMap((route) => ['--route', route]),
    '--finding',
    finding.id,
    ...(finding.severity === 'warning' ? ['--fail-on', 'warning'] : []),
    ...(options.name === DEFAULT_NAME ? [] : ['--name', options.name]),
    ...(options.allowRemoteDatabase === true ? ['--allow-remote-database'] : []),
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

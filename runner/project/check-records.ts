/** Each check saves its latest result among the reports, because test runners have no channel for data between processes. */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, relative, resolve, sep } from 'node:path'
import { type CheckResult, problemsOf, unusedKnownOf } from '../../service-checks/results/check-result.ts'
import type { SourceLocation } from '../../checks/verdict.ts'
import type { RecordedFinding } from '../../service-checks/results/operation-results.ts'
import type { SweepSummary } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { Place } from '../../nodejs/helpers/place.ts'
import type { CheckRecord } from '../../service-checks/reports/documents/check-record.ts'
import type { Story } from '../../reports/failure/story.ts'
import { type CheckReport, failureOfStory, reportedFinding } from '../../service-checks/reports/findings/report.ts'
import { findingLines } from '../../service-checks/reports/findings/text.ts'
import { describeCheck, listGuesses, problemTexts } from '../../service-checks/reports/operations/check-text.ts'
import { partsOf } from '../../service-checks/reports/operations/parts.ts'
import { warn } from '../terminal/output.ts'
import { stillExists } from './find-config.ts'
import { writeReportFile } from './report-files.ts'
import { reportsFolder } from './saved-page.ts'
import { identifyCommand, type Saved } from './last-command.ts'

/** A record with the absolute path of the file that defines its check. */
export interface SavedCheck extends Saved {
  readonly record: CheckRecord
  readonly definedIn: string
}

/** Where a check comes from, in absolute paths. */
export interface CheckSource {
  /** Its project has the baseline, which lists the check under this file. */
  readonly definedIn: string
  /** Files of the services, which may be in other projects. */
  readonly sourceFiles?: readonly string[] | undefined
}

/** A report, or what is known of a check that has ended without a result. */
type Outcome = Pick<
  CheckReport,
  'name' | 'verdict' | 'problems' | 'failures' | 'undeclared' | 'optionSyntax' | 'routeCoverage'
> & {
  readonly result?: CheckResult | undefined
}

const FOLDER = 'findings'

export function sourceOfScenario({ search, sourceFiles }: Scenario): CheckSource {
  return { definedIn: search?.definedIn ?? resolve('package.json'), sourceFiles }
}

function posix(path: string): string {
  return path.replaceAll(sep, '/')
}

/** `stories` are the failures of the check, worst first. */
export function recordOfSweep(
  scenario: Scenario,
  { verdict, reason = 'the check has no verdict', coverage }: Pick<SweepSummary, 'verdict' | 'reason' | 'coverage'>,
  stories: readonly Story[] = [],
  result?: CheckResult,
): CheckRecord {
  return recordOf(sourceOfScenario(scenario), {
    name: scenario.name,
    verdict,
    problems: verdict === 'unknown' ? [reason] : [],
    failures: stories.map(failureOfStory),
    undeclared: coverage?.undeclared,
    result,
  })
}

export function recordOf({ definedIn, sourceFiles = [] }: CheckSource, outcome: Outcome): CheckRecord {
  const { name, verdict, failures, result, undeclared = [] } = outcome
  const place = new Place(definedIn)
  const repository = process.env['GITHUB_WORKSPACE'] || place.workspace
  // A source line is relative to the project of its service, which in a monorepo is not that of the test.
  const roots = [...new Set([place.root, ...sourceFiles.map((file) => new Place(file).root)])]
  const inRepository = (source: SourceLocation | undefined): SourceLocation | undefined => {
    if (source === undefined) return undefined
    const paths = roots.map((root) => resolve(root, source.file))
    return { ...source, file: posix(relative(repository, paths.find(existsSync) ?? paths[0]!)) }
  }
  const findings = failures.flatMap((failure): RecordedFinding[] => {
    const finding = reportedFinding(failure)
    if (finding === undefined) return []
    const { cause, location } = finding
    const steps = cause?.steps.map((step) => ({ ...step, source: inRepository(step.source) }))
    const fixes = partsOf(failure.violation).fixes.map(({ sentence, code = [], notes }, index) =>
      [index === 0 ? 'Fix:' : 'Or:', sentence, code, notes].flat().join(' '),
    )
    const text = findingLines(failure, { colour: 0, unicode: true }, outcome).join('\n')
    return [{ ...finding, location: inRepository(location), cause: cause && { ...cause, steps: steps! }, fixes, text }]
  })
  const others = failures.flatMap(({ violation }) => (violation.finding === undefined ? partsOf(violation) : []))
  // A finding in one route must not hide that another was not checked.
  const ofRoutes =
    result &&
    problemTexts(
      result,
      problemsOf(result).filter(({ kind }) => kind === 'route'),
    )
  const problems = [
    ...(verdict === 'unknown' ? outcome.problems : (ofRoutes ?? [])),
    ...others.map(({ id, headline }) => `${id}: ${headline}`),
  ]
  // A finding in a call cannot occur while nothing answers that call.
  const unusedKnown = result === undefined || undeclared.length > 0 ? [] : unusedKnownOf(result)
  const file = posix(relative(repository, definedIn))
  return {
    name,
    file,
    verdict,
    problems,
    findings,
    routes: result?.routes,
    routeCoverage: outcome.routeCoverage,
    guesses: result && listGuesses(result),
    notes: result && describeCheck(result).notes,
    unusedKnown,
  }
}

/** Replaces the earlier result of the same check. */
export function saveRecord(source: CheckSource, record: CheckRecord): void {
  const folder = join(reportsFolder(), FOLDER)
  const definedIn = posix(relative(resolve(folder), source.definedIn))
  const suffix = createHash('sha256')
    .update(JSON.stringify([record.file, record.name]))
    .digest('hex')
    .slice(0, 8)
  const path = join(folder, `${record.name.replaceAll(/[^\w-]/g, '_')}-${suffix}.json`)
  try {
    writeReportFile(
      path,
      `${JSON.stringify({ schema: 1, command: identifyCommand(), definedIn, record }, undefined, 2)}\n`,
    )
  } catch (error) {
    // Only warn, so that this error does not hide the verdict.
    warn(`could not write the result ${path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
  }
}

/** The results in a folder of reports, apart from those whose test file has been removed. A project needs no package.json. */
export function listRecords(reports: string = reportsFolder()): readonly SavedCheck[] {
  const folder = join(reports, FOLDER)
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')) : []
  return names
    .sort()
    .map((name) => readRecord(folder, name))
    .filter(({ definedIn }) => stillExists(definedIn))
}

/** Like `listRecords`, but throws if there are none. */
export function readRecords(reports: string = reportsFolder()): readonly SavedCheck[] {
  const checks = listRecords(reports)
  if (checks.length > 0) return checks
  throw new UsageError(
    'no-such-folder',
    `${reports} has no result of checkOperations or checkJourneys. Run your tests or petrel run first, in this folder.`,
  )
}

function readRecord(folder: string, name: string): SavedCheck {
  const path = join(folder, name)
  try {
    const { schema, command, definedIn, record } = JSON.parse(readFileSync(path, 'utf8')) as SavedCheck & {
      schema: unknown
    }
    const isWhole = [record.findings, record.problems, record.unusedKnown].every(Array.isArray)
    if (schema !== 1 || !isWhole) throw new Error('its form is unknown')
    return { record, definedIn: resolve(folder, definedIn), command, savedAtMs: statSync(path).mtimeMs }
  } catch (cause) {
    throw new UsageError(
      'bad-option',
      `${path} is not a result of this version of Petrel. Delete it and run the check again.`,
      { cause },
    )
  }
}

/** Adds to the report of a check what only a running suite has. */
import { type Remark, remark } from '../../../checks/remarks.ts'
import { castsDoubt } from '../../results/excuses.ts'
import { type BugPattern, needsFault, type OperationFinding } from '../../results/operation-results.ts'
import type { PackageFeature, SuiteOutcome, UnsupportedPackage } from '../../results/suite-results.ts'
import { type CheckFailure, type CheckReport, chooseTier } from '../findings/report.ts'
import { KEEP_INDEXES, nameIndexes } from '../operations/index-advice.ts'
import { patternOf } from '../operations/patterns.ts'
import { plural } from '../../../reports/text/words.ts'

const LIMITS = remark('stated limit', 'Only simulation checks kills, timeouts, jobs, memory: petrel record')
const OPTIONS = remark('advice', 'Options such as "ignore" and "known" go into petrel-test.json.')
const NO_REQUESTS =
  "no request was seen. Petrel sees HTTP/1 servers, Fastify's inject, Hono, Next.js route files and tRPC callers, in Node.js."
const RERUN_OBSTACLES = {
  'outside calls': 'it would repeat their outside calls',
  'other programs': 'it would repeat other programs than a test runner. Pass --rerun if that is safe',
  option: '--no-rerun forbids that',
  'run limit': 'only three runs have trials. Check the remaining routes with --route',
}

const LOST_FEATURES: Readonly<Record<PackageFeature, string>> = {
  requests: 'it misses the requests that tests pass to it directly',
  isolation: 'a process that loads it gets no trials',
  mocks: 'a route that calls one of its mocks gets no trials',
  tests: 'it may check in the middle of a test, and may not be able to skip test files',
  'file order': 'the order of test files, and with it the findings, may differ between runs',
  timeouts: 'a test may time out during a check, and then runs again',
  'failed commits': 'a failed COMMIT may cost its pool a connection',
  jobs: 'it cannot tell what its jobs repair',
  'route list': 'it cannot list the routes that no test reaches',
  hashing: 'trials hash passwords at the full cost',
}
/** The output of the tests has the others. */
const MAX_NAMED_TESTS = 10

function describeUnsupported({ name, version, feature }: UnsupportedPackage): string {
  return `Petrel does not know ${name} ${version}, so ${LOST_FEATURES[feature]}.`
}

function describeFailure({ status, exitCode, passesWithoutAgent }: SuiteOutcome): string {
  if (status === 'failed')
    return `the tests fail on their own, without Petrel (exit code ${exitCode}). It was not their first run, so if they need a new database, make that a part of the command.`
  if (passesWithoutAgent === true)
    return `the tests failed while Petrel only watched them (exit code ${exitCode}), and passed without it. Unless they are flaky or short of time, that is a bug in Petrel.`
  return `the tests ended with exit code ${exitCode}, perhaps only because Petrel disturbed them. Run them without it.`
}

function problemOf(outcome: SuiteOutcome): string | undefined {
  const { status, failedTests = [] } = outcome
  if (status === 'passed' || status === 'disturbed') return undefined
  if (status === 'interrupted') return 'the tests were interrupted.'
  const names = failedTests.slice(0, MAX_NAMED_TESTS).map((name) => JSON.stringify(name))
  if (failedTests.length > names.length) names.push(`and ${failedTests.length - names.length} more`)
  const list = names.length === 0 ? '' : ` Failed under Petrel: ${names.join(', ')}.`
  return `${describeFailure(outcome)} Their output is above.${list}`
}

function describeNoRequests(otherTestScripts: readonly string[]): string {
  if (otherTestScripts.length === 0) return NO_REQUESTS
  return `${NO_REQUESTS} The API tests may be in another script of package.json: ${otherTestScripts.join(', ')}.`
}

function describeUnmatched(pattern: string): string {
  return `The pattern "${pattern}" matches no route that the tests have sent.`
}

function listWarnings(outcome: SuiteOutcome): Remark[] {
  const { unmatchedPatterns = [], unmatchedRoutes = [] } = outcome
  const unusedPatterns = unmatchedPatterns.filter((pattern) => !unmatchedRoutes.includes(pattern))
  return [
    ...unusedPatterns.map((pattern) => remark('unused entry', describeUnmatched(pattern))),
    ...listLimitsOfSearch(outcome).map((text) => remark('stated limit', text)),
    ...listSideEffects(outcome).map((text) => remark('advice', text)),
  ]
}

function listLimitsOfSearch(outcome: SuiteOutcome): string[] {
  const { skippedPairs = 0, skippedSearches = 0, withoutSiblings = [] } = outcome
  const warnings: string[] = []
  if (skippedPairs > 0)
    warnings.push(`To bound the cost, Petrel has left ${plural(skippedPairs, 'pair')} for --thorough.`)
  else if (skippedSearches > 0)
    warnings.push('Each route and pair was searched once. --thorough also tries their other requests.')
  if (withoutSiblings.length > 0)
    warnings.push(
      `No race of two rows with one parent was tried for ${withoutSiblings.join(', ')}. That needs a test with two rows on which the request succeeds.`,
    )
  return warnings
}

/** A route that any of these has kept from its trials has a gap of its own. A dropped index can only add findings. */
function listSideEffects(outcome: SuiteOutcome): string[] {
  const { status, wasStuck, rerunPreventedBy, laterCalls = [], droppedIndexes = [] } = outcome
  const warnings: string[] = []
  if (droppedIndexes.length > 0)
    warnings.push(`The tests have dropped the unique indexes on ${nameIndexes(droppedIndexes)}. ${KEEP_INDEXES}`)
  if (wasStuck === true)
    warnings.push('Petrel stopped a run that was stuck after a trial had hung or had kept a connection.')
  else if (status === 'disturbed')
    warnings.push('Trials disturbed a test through state in memory. The tests passed when they ran again.')
  if (rerunPreventedBy !== undefined)
    warnings.push(`A further run of the tests was needed, but ${RERUN_OBSTACLES[rerunPreventedBy]}.`)
  const { unwatchedPrograms = [], withheldCalls = [] } = outcome
  if (rerunPreventedBy === 'other programs') warnings.push(`Those programs are: ${unwatchedPrograms.join(', ')}.`)
  if (withheldCalls.length > 0)
    warnings.push(
      `These calls were answered by Petrel and not sent, because they may hold what trials have buffered: ${withheldCalls.join(', ')}.`,
    )
  if (laterCalls.length > 0)
    warnings.push(
      `After trials, these calls were made outside any request: ${laterCalls.join(', ')}. If they send what the application has buffered, that includes data of the trials.`,
    )
  return warnings
}

/** The order of errors. On public backends, about half of the races were serious, and few errors that need a fault. */
const PLACES = [
  'race that loses a write',
  'race',
  'race of side effects',
  'lost or crash',
  'other',
  'doubtful',
] as const
const LOSING_PATTERNS: ReadonlySet<BugPattern | undefined> = new Set([
  'lost update',
  'ignored commit error',
  'swallowed error',
])

function choosePlace(finding: OperationFinding): (typeof PLACES)[number] {
  const { check, cause, trial, differences, isPossiblyHarmless, droppedIndexes } = finding
  if (chooseTier(finding) !== 'error' || droppedIndexes !== undefined) return 'doubtful'
  if (needsFault(trial))
    return !isPossiblyHarmless && (check === 'lost' || check === 'crash') ? 'lost or crash' : 'other'
  const writesOfRival = cause?.steps.find(({ role }) => role === 'other write')?.tables
  const isSideEffect = ({ table, column, isCall }: (typeof differences)[number]): boolean =>
    isCall || (column === undefined && writesOfRival?.some((name) => table.endsWith(name)) === false)
  if (isPossiblyHarmless || (differences.length > 0 && differences.every(isSideEffect))) return 'race of side effects'
  return LOSING_PATTERNS.has(patternOf(finding)) ? 'race that loses a write' : 'race'
}

/** Simulated checks keep their order, on which tests may assert. */
function putRacesFirst(failures: readonly CheckFailure[]): readonly CheckFailure[] {
  const rank = ({ violation: { finding } }: CheckFailure): number =>
    finding === undefined ? -1 : PLACES.indexOf(choosePlace(finding))
  return [...failures].sort((a, b) => rank(a) - rank(b))
}

/** `embeddedDatabases`: the project's packages that keep a database within the process. */
export function withSuiteOutcome(
  report: CheckReport,
  outcome: SuiteOutcome,
  embeddedDatabases: readonly string[],
  otherTestScripts: readonly string[] = [],
): CheckReport {
  const lacksDatabase = report.result.routes.some(({ gaps }) =>
    gaps.some(({ obstacle }) => obstacle?.kind === 'no database'),
  )
  const { unsupportedPackages = [], unmatchedRoutes = [] } = outcome
  // A route that Petrel has not seen cannot be marked as unchecked.
  const hidingRoutes = unsupportedPackages.filter(({ feature }) => feature === 'requests')
  const otherPackages = unsupportedPackages.filter(({ feature }) => feature !== 'requests')
  const problems = [
    problemOf(outcome),
    ...hidingRoutes.map(describeUnsupported),
    ...unmatchedRoutes.map((pattern) => `${describeUnmatched(pattern)} Correct it, or add a test of that route.`),
    ...(outcome.requests === 0 ? [describeNoRequests(otherTestScripts)] : report.problems),
    lacksDatabase &&
      embeddedDatabases.length > 0 &&
      `The project uses ${embeddedDatabases.join(' and ')}, which runs inside the process and has no connections to race.`,
  ].filter((problem) => typeof problem === 'string')
  const hasGuesses = report.result.operations.guesses?.some(castsDoubt) === true
  const warnings = [
    ...otherPackages.map((one) => remark('advice', describeUnsupported(one))),
    ...listWarnings(outcome),
    report.verdict === 'violated' || hasGuesses ? OPTIONS : LIMITS,
  ]
  const verdict = report.verdict === 'ok' && problems.length > 0 ? 'unknown' : report.verdict
  const failures = putRacesFirst(report.failures)
  return {
    ...report,
    failures,
    verdict,
    optionSyntax: 'json',
    listsErrors: true,
    problems,
    warnings: [...report.warnings, ...warnings],
  }
}

/** Adds to the report of a check what only a running suite has. */
import type { SuiteOutcome } from '../../checks/suite-results.ts'
import type { CheckReport } from '../findings/report.ts'

const LIMITS = 'Only simulation checks kills, timeouts, jobs, memory: petrel record'
const OPTIONS = 'Options such as "ignore" and "known" go into petrel-test.json.'
const NO_REQUESTS =
  "no request was seen. Petrel sees HTTP/1 servers, Fastify's inject, Hono, Next.js route files and tRPC callers, in Node.js."
const RERUN_OBSTACLES = {
  'outside calls': 'it would repeat their outside calls',
  option: '--no-rerun forbids that',
  'run limit': 'only three runs have trials. Check the remaining routes with --route',
}

function problemOf({ status, exitCode, runs }: SuiteOutcome): string | undefined {
  const afterEarlierRun =
    runs > 1 ? ' It was not their first run, so if they need a new database, make that a part of the command.' : ''
  return {
    passed: undefined,
    disturbed: undefined,
    failed: `the tests fail on their own, without any trial (exit code ${exitCode}). Their output is above.${afterEarlierRun}`,
    undecided: `the tests ended with exit code ${exitCode}, perhaps only because trials disturbed them. Run them without Petrel, or see their output with --verbose.`,
    interrupted: 'the tests were interrupted.',
  }[status]
}

function describeNoRequests(otherTestScripts: readonly string[]): string {
  if (otherTestScripts.length === 0) return NO_REQUESTS
  return `${NO_REQUESTS} The API tests may be in another script of package.json: ${otherTestScripts.join(', ')}.`
}

function listWarnings(outcome: SuiteOutcome): string[] {
  const { status, wasStuck, rerunPreventedBy, laterCalls = [], unmatchedPatterns = [] } = outcome
  const warnings = unmatchedPatterns.map(
    (pattern) => `The pattern "${pattern}" matches no route that the tests have sent.`,
  )
  if (wasStuck === true)
    warnings.push('Petrel stopped a run that was stuck after a trial had hung or had kept a connection.')
  else if (status === 'disturbed')
    warnings.push('Trials disturbed a test through state in memory. The tests passed when they ran again.')
  if (rerunPreventedBy !== undefined)
    warnings.push(`A further run of the tests was needed, but ${RERUN_OBSTACLES[rerunPreventedBy]}.`)
  if (laterCalls.length > 0)
    warnings.push(
      `After trials, these calls were made outside any request: ${laterCalls.join(', ')}. If they send what the application has buffered, that includes data of the trials.`,
    )
  return warnings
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
  const problems = [
    problemOf(outcome),
    ...(outcome.requests === 0 ? [describeNoRequests(otherTestScripts)] : report.problems),
    lacksDatabase &&
      embeddedDatabases.length > 0 &&
      `The project uses ${embeddedDatabases.join(' and ')}, which runs inside the process and has no connections to race.`,
  ].filter((problem) => typeof problem === 'string')
  const warnings = [...listWarnings(outcome), report.verdict === 'violated' ? OPTIONS : LIMITS]
  const verdict = report.verdict === 'ok' && problems.length > 0 ? 'unknown' : report.verdict
  return { ...report, verdict, optionSyntax: 'json', problems, warnings: [...report.warnings, ...warnings] }
}

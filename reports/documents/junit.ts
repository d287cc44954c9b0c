import { failsCheck, type SourceLocation } from '../../checks/verdict.ts'
import type { Failure, FindingRecord, SweepSummary } from '../../explore/result.ts'
import { divergenceSentence, isDiverged } from '../divergence.ts'
import { failureReport } from '../failure/failure.ts'
import { element, junitSuites, suiteElement, testcase, type Counts } from './junit-xml.ts'
import { failingPass, storyOf } from '../failure/story.ts'
import { PLAIN } from '../text/style.ts'
import { plural } from '../text/words.ts'
import { hasMaskedShape } from '../text/violation-words.ts'
import { readableViolation } from '../failure/readable-story.ts'

/**
 * Formats sweeps as JUnit XML, with one suite per scenario. There is a test case for the sweep, for each distinct
 * failure, and for each `sometimes` property (skipped if never reached). An inconclusive or non-deterministic sweep is
 * an `error`.
 */
export function junitDocument(summaries: readonly SweepSummary[]): string {
  return junitSuites(summaries.map(suite))
}

export function findingCase(
  check: string,
  name: string,
  finding: FindingRecord,
  place: SourceLocation | undefined,
): string {
  const { id, headline, text } = finding
  const outcome = failsCheck(finding)
    ? element('failure', { message: headline, type: id }, text)
    : element('system-out', {}, text)
  return testcase(check, name, 0, [outcome], place)
}

function suite(summary: SweepSummary): Counts & { readonly xml: string } {
  const { scenario, failures, sometimes, neverSeen } = summary
  const names = [...Object.keys(sometimes), ...neverSeen].filter((name, index, all) => all.indexOf(name) === index)
  const counts: Counts = {
    tests: 1 + failures.length + names.length,
    failures: failures.filter(({ finding }) => failsCheck(finding)).length,
    errors: problemOf(summary) === undefined ? 0 : 1,
    skipped: neverSeen.length,
    seconds: summary.wallMs / 1000,
  }
  const cases = [
    sweepCase(summary),
    ...failures.map((failure) => failureCase(failure, summary)),
    ...names.map((name) =>
      testcase(
        scenario,
        `sometimes: ${name}`,
        0,
        neverSeen.includes(name)
          ? [element('skipped', { message: `never seen in ${plural(summary.runs, 'run')}` })]
          : [],
      ),
    ),
  ]
  return { ...counts, xml: suiteElement(scenario, counts, cases) }
}

/** A test case that every sweep has, so that CI can track it across builds. */
function sweepCase(summary: SweepSummary): string {
  const problem = problemOf(summary)
  const errors = problem === undefined ? [] : [element('error', problem)]
  return testcase(summary.scenario, 'the sweep has an answer', summary.wallMs / 1000, errors)
}

/** Why the sweep is inconclusive, or undefined if it is not. */
function problemOf(summary: SweepSummary): { readonly message: string; readonly type: string } | undefined {
  if (isDiverged(summary)) return { message: divergenceSentence(summary), type: 'not deterministic' }
  if (summary.runs === 0) return { message: 'interrupted before the first run ended', type: 'unknown' }
  if (summary.verdict !== 'unknown') return undefined
  return { message: summary.reason ?? 'the checker ran out of budget', type: 'unknown' }
}

function failureCase(failure: Failure, summary: SweepSummary): string {
  const { property, shape, summary: sentence } = readableViolation(failure)
  // CI systems track a test case by its name, so the name must not depend on the seed.
  const name = hasMaskedShape(failure.violation) ? property : `${property}: ${shape}`
  const title = `${name} (${failure.fingerprint})`
  if (failure.finding !== undefined)
    return findingCase(failure.scenario, title, failure.finding, failure.finding.location)
  const report = failureReport(storyOf(failure, failingPass(summary)), PLAIN)
  return testcase(failure.scenario, title, 0, [element('failure', { message: sentence, type: property }, report)])
}

import { Coverage } from '../../explore/coverage.ts'
import type { CheckRecord } from '../../service-checks/reports/documents/check-record.ts'
import { type Story, storyOf } from '../../reports/failure/story.ts'
import { type CheckReport, simulatedReport, worstFirst } from '../../service-checks/reports/findings/report.ts'
import { type Catalogue, configOption } from '../../runner/project/catalogue.ts'
import { recordOfSweep } from '../../runner/project/check-records.ts'
import { recipesFrom, savedToken, tokenForPeople } from '../../runner/project/report-files.ts'
import type { ScenarioOutcome } from '../../runner/sweep/outcome.ts'

/** For a check of operations that has a result. */
export function operationsReportOf(
  { scenario, part, summary }: ScenarioOutcome,
  stories: readonly Story[],
): CheckReport {
  const report = simulatedReport(scenario.name, new Coverage(part, scenario.search), stories)!
  // A run itself may have had no verdict.
  const problems = report.problems.length === 0 && summary.reason !== undefined ? [summary.reason] : report.problems
  return { ...report, verdict: summary.verdict, problems, recipes: recipesFrom('.') }
}

/** The one that `--html` shows. */
export function outcomeOnPage(outcomes: readonly ScenarioOutcome[]): ScenarioOutcome | undefined {
  return outcomes.find(({ failures }) => failures.length > 0) ?? outcomes[0]
}

/** With `pagePath`, each story has a timeline beside that page. */
export function storiesOf(
  catalogue: Catalogue,
  { scenario, failures }: ScenarioOutcome,
  pagePath?: string,
): readonly Story[] {
  const stories = failures.map(({ failure, plan, result }) => {
    const token = failure.violation.finding ? savedToken(scenario.name, failure.token) : tokenForPeople(failure.token)
    return storyOf(failure, { plan, result, replay: `npx petrel replay ${token}${configOption(catalogue, scenario)}` })
  })
  return worstFirst(stories).map((story, index) => ({
    ...story,
    reportPath: pagePath && `${pagePath.replace(/\.html?$/i, '')}-${index + 1}.html`,
  }))
}

export function recordOfOutcome(catalogue: Catalogue, outcome: ScenarioOutcome): CheckRecord {
  return recordOfSweep(outcome.scenario, outcome.summary, storiesOf(catalogue, outcome), outcome.part.check)
}

/** Gives each failure of a check its finding, which the documents for other programs then show. */
export function withFindings(outcome: ScenarioOutcome, { findings }: CheckRecord): ScenarioOutcome {
  const failures = worstFirst(outcome.summary.failures).map((failure) => ({
    ...failure,
    finding: findings.find(({ token }) => token === failure.token),
  }))
  return { ...outcome, summary: { ...outcome.summary, failures } }
}

import { dirname } from 'node:path'
import { storyOf } from '../../reports/failure/story.ts'
import { codeOf, type Catalogue } from '../../runner/project/catalogue.ts'
import { recipesFrom } from '../../runner/project/report-files.ts'
import { shownToken } from '../../runner/project/token-run.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { warn } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { saying } from '../../runner/terminal/progress.ts'
import { runPage } from '../report/page.ts'
import type { ScenarioOutcome } from '../../runner/sweep/outcome.ts'
import { reportPage } from '../../service-checks/reports/findings/page.ts'
import { failurePage } from '../../reports/run-page/page.ts'
import { operationsReportOf, outcomeOnPage, storiesOf } from './operations-report.ts'
import { withFindingView } from '../../service-checks/reports/operations/finding-view.ts'

/** Writes the HTML report of the first failure. `petrel report` can render the others from their tokens. */
export function writeFailurePage(catalogue: Catalogue, outcomes: readonly ScenarioOutcome[], path: string): void {
  const outcome = outcomeOnPage(outcomes)
  if (outcome?.part.check !== undefined) {
    const findings = storiesOf(catalogue, outcome, path)
    for (const story of findings)
      writeReport('--html', story.reportPath!, [...failurePage(outcome.scenario, withFindingView(story))].join(''))
    writeReport(
      '--html',
      path,
      reportPage({ ...operationsReportOf(outcome, findings), recipes: recipesFrom(dirname(path)) }),
    )
    return warn(`wrote the report to ${path}: open it in a browser.`)
  }
  const first = outcome?.failures[0]
  if (outcome === undefined || first?.result.trace === undefined) {
    warn(`--html ${path}: no report was written because nothing failed.`)
    return
  }
  const { scenario, summary } = outcome
  const { failure, plan, result } = first
  const token = shownToken({ token: failure.token, catalogue, scenario }, 'document')
  const context = { plan, result, runs: summary.runs, codeHash: codeOf(catalogue, scenario), version: petrelVersion() }
  const story = storyOf({ ...failure, token }, context)
  const played = { scenario, plan, wire: outcome.request.wire === true }
  const run = { scenario: scenario.name, seed: failure.seed, token, result, trace: first.result.trace, played, story }
  writeReport(
    '--html',
    path,
    saying('analysing the failure', () => runPage(run)),
  )
  warn(`wrote the report for ${failure.violation.property} to ${path}: open it in a browser.`)
}

import type { Scenario } from '../../explore/scenario/scenario.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import type { Story } from '../../reports/failure/story.ts'
import { failurePage } from '../../reports/run-page/page.ts'
import { petrelVersion } from '../../runtime/installation/version.ts'
import { warn } from '../terminal/output.ts'
import { styleFor } from '../terminal/style-for.ts'
import { withBaseline } from '../../explore/causes/baseline.ts'
import { type Medium, savedToken, tokenForPeople, writeReportFile } from '../project/report-files.ts'
import { pagePath } from '../project/saved-page.ts'
import { withVariable } from '../terminal/shell-command.ts'
import { withFindingView } from '../../service-checks/reports/operations/finding-view.ts'

/** Writes the HTML report of a failed test, and returns the text report. `command` runs the test again. */
export async function reportFailure(scenario: Scenario, failure: Story, command: string): Promise<string> {
  const replayIn = (medium: Medium): string => {
    const { token, violation } = failure
    return withVariable(
      'PETREL_REPLAY',
      violation.finding ? savedToken(scenario.name, token) : tokenForPeople(token, medium),
      command,
    )
  }
  const result = await outsidePromises(() => withBaseline(scenario, failure.plan!, failure.result!))
  const showsOutput = Boolean(process.env['PETREL_REPLAY'])
  const story = { ...failure, result, showsOutput, replay: replayIn('document'), next: [], version: petrelVersion() }
  const reportPath = await writePage(scenario, story)
  return failureReport(withFindingView({ ...story, replay: replayIn('output'), reportPath }), {
    colour: 0,
    unicode: styleFor({}).unicode,
  })
}

/** Returns the path of the HTML report, or undefined if it could not be written. */
export function writePage(scenario: Scenario, story: Story): Promise<string | undefined> {
  return writeHtml(scenario, story.token, () => [...failurePage(scenario, withFindingView(story))].join(''))
}

export async function writeHtml(scenario: Scenario, key: string, render: () => string): Promise<string | undefined> {
  const path = pagePath(scenario.name, key)
  try {
    writeReportFile(path, await outsidePromises(render))
    return path
  } catch (error) {
    // Only warn, so that this error does not hide the test's failure.
    warn(`could not write the report ${path}: ${String(error)}. PETREL_REPORT_DIR selects another folder.`)
    return undefined
  }
}

import { refuseAsyncNodes } from '../../explore/scenario/async-nodes.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { exhaustiveDocument } from '../../reports/exhaustive/document.ts'
import { conclusionOf, type ExhaustiveReport, type OrderPass } from '../../reports/exhaustive/report.ts'
import { exhaustiveReport } from '../../reports/exhaustive/text.ts'
import { type Catalogue, configOf, loadCatalogue } from '../../runner/project/catalogue.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { BOUNDS, type ExhaustiveOptions } from './exhaustive-options.ts'
import { checkDeviations, checkEveryOrder, type ModelCheck } from './exhaustive-passes.ts'
import { readWorkload } from './exhaustive-workload.ts'
import type { RunOptions } from './run-options.ts'
import { chooseScenarios } from './run-request.ts'

/** Model checks a bounded version of each scenario and reports the results. Returns the exit code. */
export async function exhaustiveCommand(
  names: readonly string[],
  options: RunOptions & ExhaustiveOptions,
): Promise<number> {
  const inputs = options.workload === undefined ? undefined : readWorkload(options.workload)
  const catalogue = await loadCatalogue(options.config, names)
  const scenarios = chooseScenarios(catalogue, names, options.bug)
  for (const scenario of scenarios) refuseAsyncNodes(scenario, 'model checking')
  sendConsoleToStderr()
  const reports: ExhaustiveReport[] = []
  for (const scenario of scenarios) {
    if (hasBounds(options) && options.deviations === undefined) warnOfSkipped(catalogue, scenario)
    reports.push(await withFailure(catalogue, { scenario, options, inputs }))
  }
  if (options.json === true) printJson(exhaustiveDocument(reports))
  else for (const report of reports) print(exhaustiveReport(report, styleFor(process.stdout)))
  return worstExitCode(reports.map((report) => exitCodeOf(report, options.expectFail === true)))
}

function hasBounds(options: ExhaustiveOptions): boolean {
  return BOUNDS.some((bound) => options[bound] !== undefined)
}

/** A search can take minutes, and is of little use without the property that the user cares about. */
function warnOfSkipped(catalogue: Catalogue, scenario: Scenario): void {
  if (configOf(catalogue, scenario) === undefined) return
  for (const property of scenario.properties(scenario.defaults)) {
    if (property.kind !== 'history' || property.prefixClosed || property.clientVisible) continue
    warn(
      `"${property.name}" will not be checked. If it reads only the history, define it with inHistory instead of afterwards.`,
    )
  }
}

async function withFailure(catalogue: Catalogue, check: ModelCheck): Promise<ExhaustiveReport> {
  const report = search(check)
  const { plan } = conclusionOf(report)
  if (plan === undefined) return report
  // A check that passes does without the code for shrinking and tokens.
  const { describeCounterexample } = await import('./exhaustive-failure.ts')
  return { ...report, failure: describeCounterexample(catalogue, check.scenario, plan, check.options.shrink) }
}

function search(check: ModelCheck): ExhaustiveReport {
  const { scenario, options } = check
  const { deviations, timeLimit } = options
  if (deviations !== undefined) return { scenario: scenario.name, byDeviations: checkDeviations(check, timeLimit) }
  const everyOrder = checkEveryOrder(check)
  if (hasBounds(options) || isFinal(everyOrder)) return { scenario: scenario.name, everyOrder }
  const timeLeftMs = timeLimit === undefined ? undefined : timeLimit - everyOrder.wallMs
  return { scenario: scenario.name, everyOrder, byDeviations: checkDeviations(check, timeLeftMs) }
}

function isFinal({ result: { verdict, cutBy = [] } }: OrderPass): boolean {
  return verdict === 'violated' || cutBy.includes('time') || cutBy.includes('memory')
}

function exitCodeOf(report: ExhaustiveReport, expectFail: boolean): number {
  const { verdict } = conclusionOf(report)
  if (verdict === 'unknown') return ExitCode.unknown
  return (verdict === 'violated') === expectFail ? ExitCode.pass : ExitCode.violated
}

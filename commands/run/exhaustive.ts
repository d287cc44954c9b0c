import { smallOperations, systemWith } from '../../explore/exhaustive/small-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { type ExhaustiveReport, exhaustiveDocument, exhaustiveReport } from '../../reports/exhaustive.ts'
import { exploreAll } from '../../runner/model-check/explore-all.ts'
import { configOf, loadCatalogue } from '../../runner/project/catalogue.ts'
import { ExitCode, worstExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { chooseBounds, chooseWorkload } from './exhaustive-model.ts'
import type { ExhaustiveOptions } from './exhaustive-options.ts'
import { reportProgress } from './exhaustive-progress.ts'
import type { RunOptions } from './run-options.ts'
import { chooseScenarios } from './run-request.ts'
import { refuseAsyncNodes } from '../../explore/scenario/async-nodes.ts'

/** Model checks a bounded version of each scenario and reports the results. Returns the exit code. */
export async function exhaustiveCommand(
  names: readonly string[],
  options: RunOptions & ExhaustiveOptions,
): Promise<number> {
  const catalogue = await loadCatalogue(options.config, names)
  const scenarios = chooseScenarios(catalogue, names, options.bug)
  for (const scenario of scenarios) refuseAsyncNodes(scenario, 'model checking')
  sendConsoleToStderr()
  const reports = scenarios.map((scenario) => search(scenario, options, configOf(catalogue, scenario) !== undefined))
  if (options.json === true) printJson(exhaustiveDocument(reports))
  else for (const report of reports) print(exhaustiveReport(report, styleFor(process.stdout)))
  return worstExitCode(reports.map((report) => exitCodeOf(report, options.expectFail === true)))
}

function search(scenario: Scenario, options: RunOptions & ExhaustiveOptions, isOwn: boolean): ExhaustiveReport {
  const { settings, seed } = chooseWorkload(scenario, options)
  const bounds = chooseBounds(settings, options)
  const operations = smallOperations(scenario, settings, seed)
  const system = systemWith(scenario, settings, operations)
  // A search can take minutes, and is of little use without the property that the user cares about.
  const skipped = system.properties.filter((one) => one.kind === 'history' && !one.prefixClosed && !one.clientVisible)
  if (isOwn)
    for (const { name } of skipped)
      warn(
        `"${name}" will not be checked. If it reads only the history, define it with inHistory instead of afterwards.`,
      )
  const startedMs = performance.now()
  const onProgress = reportProgress(scenario.name, (line) => process.stderr.write(line))
  const result = exploreAll(system, bounds, { timeLimitMs: options.timeLimit, onProgress })
  const wallMs = Math.round(performance.now() - startedMs)
  return { scenario: scenario.name, settings, seed, operations, bounds, result, wallMs }
}

function exitCodeOf({ result }: ExhaustiveReport, expectFail: boolean): number {
  if (result.verdict === 'unknown') return ExitCode.unknown
  return (result.verdict === 'violated') === expectFail ? ExitCode.pass : ExitCode.violated
}

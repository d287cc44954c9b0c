/** `petrel merge` for the shards of a model check. */
import { mergeShards } from '../../explore/deviations/search/search.ts'
import { modelOf } from '../../explore/deviations/search/task.ts'
import { resultOf } from '../../explore/exhaustive/by-deviations.ts'
import type { ExhaustiveReport } from '../../reports/exhaustive/report.ts'
import { type ModelCheckShardFile, readModelCheckShards } from '../../runner/model-check/shard-file.ts'
import { type Catalogue, codeOf, findScenario, loadCatalogue } from '../../runner/project/catalogue.ts'
import { sendConsoleToStderr } from '../../runner/terminal/output.ts'
import { checkOutputFile } from '../../runner/terminal/output-file.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import { type ModelReportOptions, reportModelChecks } from './exhaustive-reports.ts'
import type { RunOptions } from './run-options.ts'

/** Prints the report that a single process would have printed. Returns the exit code. */
export async function mergeModelChecks(
  paths: readonly string[],
  options: ModelReportOptions & Pick<RunOptions, 'config' | 'jobs' | 'reporter'>,
): Promise<number> {
  if (options.reporter !== undefined)
    throw new UsageError('other-option', '--reporter does not apply to the shards of a model check. Use --json.')
  if (options.jobs !== undefined) warnOfNoEffect('--jobs', 'on the shards of a model check')
  const files = readModelCheckShards(paths)
  const names = files[0]!.shard.scenarios.map(({ scenario }) => scenario)
  const catalogue = await loadCatalogue(options.config, names)
  checkOutputFile(options.outputFile)
  sendConsoleToStderr()
  const reports = names.map((_, index) => mergeScenario(catalogue, files, index))
  return reportModelChecks(catalogue, reports, options)
}

function mergeScenario(catalogue: Catalogue, files: readonly ModelCheckShardFile[], index: number): ExhaustiveReport {
  const parts = files.map(({ path, shard }) => ({ ...shard.scenarios[index]!, path }))
  const { scenario: name, code, models } = parts[0]!
  const scenario = findScenario(catalogue, name)
  const here = codeOf(catalogue, scenario)
  // The report comes from the scenario's properties, and from repeating the counterexample.
  if (code !== here)
    throw new UsageError(
      'shards-differ',
      `The shards checked ${name} with code ${code}, but the current code is ${here}. Merge with the original code.`,
    )
  const bounded = models.map(({ model, deviations }) => ({ model: modelOf(scenario, model), deviations }))
  const explored = mergeShards(
    bounded,
    parts.map(({ levels }) => levels),
  )
  const hasFailed = explored.some(({ tally }) => tally.counterexample !== undefined)
  const unfinished = parts.find(({ ending }) => ending === 'cut' || (ending === 'violation' && !hasFailed))
  if (unfinished !== undefined)
    throw new UsageError(
      'shards-missing',
      `${unfinished.path} ended before its part of ${name} had finished. Run that shard again.`,
    )
  const deviations = Math.max(...models.map((one) => one.deviations))
  const bounds = { deviations, ...models[0]!.model.limits }
  // Shards run in parallel, so the slowest determines the elapsed time.
  const wallMs = Math.max(...parts.map((part) => part.wallMs))
  return { scenario: name, byDeviations: { bounds, result: resultOf(explored, undefined), wallMs } }
}

import { availableParallelism } from 'node:os'
import { refuseAsyncNodes } from '../../explore/scenario/async-nodes.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { OrderPass } from '../../reports/exhaustive/report.ts'
import { type Catalogue, configOf, loadCatalogue } from '../../runner/project/catalogue.ts'
import { sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { checkOutputFile } from '../../runner/terminal/output-file.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import { BOUNDS, type ExhaustiveOptions } from './exhaustive-options.ts'
import { checkEveryOrder, type ModelCheck } from './exhaustive-orders.ts'
import { type ModelCheckReport, reportModelChecks } from './exhaustive-reports.ts'
import { readWorkload } from './exhaustive-workload.ts'
import type { RunOptions } from './run-options.ts'
import { chooseScenarios } from './run-request.ts'

/** Model checks a bounded version of each scenario and reports the results. Returns the exit code. */
export async function exhaustiveCommand(names: readonly string[], options: ModelCheck['options']): Promise<number> {
  const { catalogue, checks } = await loadModelChecks(names, options)
  if (options.jobs !== undefined && options.deviations === undefined && hasBounds(options))
    warnOfNoEffect('--jobs', 'on the pass over every order of steps')
  sendConsoleToStderr()
  const reports = await Array.fromAsync(checks, (check) => search(catalogue, check))
  return reportModelChecks(catalogue, reports, options)
}

export async function loadModelChecks(
  names: readonly string[],
  options: RunOptions & ExhaustiveOptions,
): Promise<{ readonly catalogue: Catalogue; readonly checks: readonly ModelCheck[] }> {
  const inputs = options.workload === undefined ? undefined : readWorkload(options.workload)
  const catalogue = await loadCatalogue(options.config, names)
  const scenarios = chooseScenarios(catalogue, names, options.bug)
  for (const scenario of scenarios) refuseAsyncNodes(scenario, 'model checking')
  checkOutputFile(options.outputFile)
  return { catalogue, checks: scenarios.map((scenario) => ({ scenario, options, inputs })) }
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

async function search(catalogue: Catalogue, check: ModelCheck): Promise<ModelCheckReport> {
  const { scenario, options } = check
  const { deviations, timeLimit } = options
  if (deviations !== undefined) return checkDeviationsHere(catalogue, check, timeLimit)
  if (hasBounds(options)) warnOfSkipped(catalogue, scenario)
  const everyOrder = checkEveryOrder(check)
  if (hasBounds(options) || isFinal(everyOrder)) return { scenario: scenario.name, everyOrder }
  const timeLeftMs = timeLimit === undefined ? undefined : timeLimit - everyOrder.wallMs
  return { ...(await checkDeviationsHere(catalogue, check, timeLeftMs)), everyOrder }
}

async function checkDeviationsHere(
  catalogue: Catalogue,
  check: ModelCheck,
  timeLimitMs: number | undefined,
): Promise<ModelCheckReport> {
  // The pass over every order does without this code.
  const { checkDeviations } = await import('./exhaustive-deviations.ts')
  const { localRunners } = await import('../../runner/sweep/worker-pool.ts')
  const jobs = check.options.jobs ?? availableParallelism()
  // Workers prepare every scenario of their catalogue, so a mistake in another one would stop this one.
  const openRunner = localRunners({ ...catalogue, scenarios: [check.scenario] }, jobs)
  return checkDeviations({ ...check, openRunner, timeLimitMs })
}

function isFinal({ result: { verdict, cutBy = [] } }: OrderPass): boolean {
  return verdict === 'violated' || cutBy.includes('time') || cutBy.includes('memory')
}

/** Reports each cause once, however many states have found it. */
import type { Branching, DirectedRun } from '../../../explore/scenario/directed-search.ts'
import type { Evidence } from '../../search/data/executor.ts'
import type { SerialStates } from '../../search/data/serial-states.ts'
import { type Cause, factsOfCause, groupFindings } from './causes.ts'
import type { StateCheck, StateExperiment } from './state-check.ts'

/** Finishes and returns the checks of suspects that have found something that no check of a state has. */
export function* selectSuspectsWithNews(
  suspectChecks: readonly StateCheck[],
  stateChecks: readonly StateCheck[],
): Branching<readonly StateCheck[]> {
  const withFindings = stateChecks.filter(({ findings }) => findings.length > 0)
  const announced = new Set(withFindings.flatMap(({ announcements }) => announcements))
  const withNews = suspectChecks.filter(({ announcements }) => announcements.some((one) => !announced.has(one)))
  yield withNews.map((check) => ({ branch: check.windDown() }))

  const stateFindings = stateChecks.flatMap(({ findings }) => findings)
  const foundIds = new Set(stateFindings.flatMap(({ finding }) => finding.related.ids))
  return withNews.filter(({ findings }) => findings.some(({ finding }) => !foundIds.has(finding.id)))
}

export function* reportCauses(checks: readonly StateCheck[]): Branching<readonly Cause[]> {
  const causes = groupFindings(checks.flatMap(({ findings }) => findings))
  const serialStates = checks.map((check) => check.serialStates)
  const countsById = new Map<string, number>()
  const runs: DirectedRun[] = []
  for (const cause of causes) {
    const [{ finding, run }] = cause
    const ordinal = countsById.get(finding.id) ?? 0
    countsById.set(finding.id, ordinal + 1)
    runs.push(createReportingRun(run, cause, ordinal, serialStates))
  }
  yield runs
  return causes
}

/** Repeats the run that confirmed a finding, as one that fails with it. `ordinal` tells apart causes with one id. */
function createReportingRun(
  confirmingRun: DirectedRun,
  cause: Cause,
  ordinal: number,
  serialStates: readonly SerialStates[],
): DirectedRun {
  const { seed, script } = confirmingRun
  const { defersFinding: _defers, confirms, ...rest } = script.experiment as StateExperiment
  const experiment = { ...rest, confirms: { ...confirms, ordinal } }

  const evidence = script.cached as Evidence
  const tables = Object.keys(evidence.states ?? {})
  const statesByTable = tables.map((table) => [table, serialStates.flatMap((states) => states.of(table))])
  const cached = { ...evidence, facts: factsOfCause(cause), states: Object.fromEntries(statesByTable) }
  return { seed, script: { ...script, experiment, cached, progress: 'writing the findings' } }
}

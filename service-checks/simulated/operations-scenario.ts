/** Presents a check of operations as a scenario, so that test runners, workers and replays treat it like any other. */
import type { OperationFinding } from '../results/operation-results.ts'
import type { DirectedRuns, ScriptPlan, SearchControl } from '../../explore/scenario/directed-search.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { CHECK_RESULTS } from '../reports/operations/check-results.ts'
import { toMs } from '../script/duration.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { scriptScenario } from '../script/script-scenario.ts'
import type { Simulation } from '../script/types.ts'
import { withAccepted } from '../search/baseline.ts'
import { judgeConfirmation } from '../search/confirm.ts'
import type { Evidence } from '../search/data/executor.ts'
import type { Spec } from '../search/data/spec.ts'
import { type Experiment, type ExperimentResult, hasMissed, serialTrial } from '../search/data/trial.ts'
import { operationsCheckResult } from '../search/explain/route-results.ts'
import { checkFakes, specOf } from '../search/options.ts'
import { evidenceFor, experimentOf } from './replay.ts'
import { startDeadline } from './deadline.ts'
import { inSimulation } from './executor.ts'
import { prepareWorld, runExperiment, specFor } from './experiment.ts'
import { watchOutside } from './outside.ts'
import { failWithFinding } from './report-finding.ts'
import { mayBreakSetup } from './variation.ts'
import { searchOperations } from '../search/search.ts'
import type { OperationsSetup } from '../search/types.ts'

/** Relative paths start at `testFile`. */
export function operationsScenario(name: string, setup: OperationsSetup<unknown>, testFile: string): Scenario {
  const spec = specOf(withAccepted(setup, name, testFile))
  const userCode = Object.values(spec.operations)[0]!.run!
  const body = async (sim: Simulation, run: ScriptRun): Promise<void> => {
    const experiment = experimentFor(spec, run)
    const { lesson, finding } = await runTrials(spec, experiment, sim, run)
    if (finding !== undefined) failWithFinding(run, spec, experiment, finding)
    run.lesson = lesson
    run.isOver = true
  }
  const base = scriptScenario(name, { services: setup.services }, body, testFile, userCode)
  checkFakes(spec)
  const scenario: Scenario = {
    ...base,
    about: `A check of the operations ${Object.keys(setup.operations).join(', ')}`,
    search: {
      start: (seed, control) => search(spec, seed, control),
      results: CHECK_RESULTS,
      isFinite: true,
      definedIn: testFile,
      timeBudgetMs: setup.timeBudget === undefined ? undefined : toMs(setup.timeBudget),
    },
  }
  return withExperiments(scenario, {
    specOf: () => spec,
    prepare: (run) => {
      watchOutside(run, spec)
      prepareWorld(run, experimentFor(spec, run))
    },
  })
}

interface ExperimentHooks {
  /** The options of the check to which an experiment belongs. */
  readonly specOf: (experiment: Experiment) => Spec
  /** Called before the world starts. */
  readonly prepare: (run: ScriptRun) => void
}

/** Prepares each world of a script scenario, and gives a replayed finding the serial runs that its token lacks. */
export function withExperiments(base: Scenario, hooks: ExperimentHooks): Scenario {
  const replays = new Map<string, Evidence>()
  const withEvidence = (script: ScriptPlan | undefined): ScriptPlan | undefined => {
    if (script?.experiment === undefined) return script
    const experiment = experimentOf(script.experiment)
    if (experiment.confirms === undefined || script.cached !== undefined) return script
    const key = JSON.stringify(experiment)
    if (!replays.has(key)) replays.set(key, evidenceFor(scenario, hooks.specOf(experiment), experiment))
    return { experiment, cached: replays.get(key) }
  }
  const scenario: Scenario = {
    ...base,
    topology: (input) => {
      const topology = base.topology(input)
      return {
        ...topology,
        direct: (world, script) => {
          const run = topology.direct!(world, withEvidence(script)) as ScriptRun
          startDeadline(run)
          hooks.prepare(run)
          return run
        },
      }
    },
  }
  return scenario
}

function* search(spec: Spec, seed: number, control: SearchControl | undefined): DirectedRuns {
  const result = yield* inSimulation(seed, (executor) => searchOperations(spec, executor, control))
  if (result !== undefined) control?.finish?.(operationsCheckResult(spec, result))
  return {}
}

/** A run that no search has planned calls each operation once. */
function experimentFor({ operations }: Spec, { script }: ScriptRun): Experiment {
  return (
    (script?.experiment as Experiment | undefined) ?? { idleMs: 0, trials: [serialTrial(...Object.keys(operations))] }
  )
}

/** Carries out an experiment. One that confirms a finding also returns what it has found. */
export async function runTrials(
  spec: Spec,
  experiment: Experiment,
  sim: Simulation,
  run: ScriptRun,
): Promise<{ lesson: ExperimentResult; finding: OperationFinding | undefined }> {
  const { confirms, variation } = experiment
  let lesson: ExperimentResult
  try {
    lesson = await runExperiment(spec, experiment, sim, run)
  } catch (error) {
    // The same code has worked without the variation. The search goes on with a smaller one, or without this twin.
    if (!mayBreakSetup(variation)) throw error
    lesson = { start: undefined, results: [], checks: [], costs: [] }
  }
  if (confirms === undefined) return { lesson, finding: undefined }
  const [trial, evidence] = [lesson.results[0]!, run.script!.cached as Evidence]
  const judged = judgeConfirmation(specFor(spec, experiment), confirms, evidence, trial)
  if (judged.finding === undefined && hasMissed(trial)) run.world.scheduler.missed++
  return { lesson: { ...lesson, ...judged }, finding: judged.finding }
}

import { availableParallelism } from 'node:os'
import { type Mutant, mutantsOf, type Trial, trialsOf } from '../explore/mutants/mutants.ts'
import { type Measurement, mutantsFigures } from '../explore/mutants/mutants-figures.ts'
import { plantedIds, systemOf } from '../explore/scenario/planted.ts'
import { isOver, type Oracle, type TrialProgress, UNBEGUN } from '../explore/mutants/trial.ts'
import { mutantsProgress, type MutantsProgress, mutantsSummary } from '../reports/mutants.ts'
import { mutantsDocument } from '../reports/documents/mutants-json.ts'
import { type Catalogue, loadCatalogue } from '../runner/project/catalogue.ts'
import { codeHash } from '../runtime/installation/code-hash.ts'
import { ExitCode } from '../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../runner/terminal/interruption.ts'
import { measure } from '../runner/mutants/measure.ts'
import type { MutantsOptions } from '../runner/mutants/options.ts'
import { StateFile } from '../runner/mutants/state-file.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../runner/terminal/output.ts'
import { ProgressLine } from '../runner/terminal/progress.ts'
import { unknownName } from '../runner/terminal/suggest.ts'
import { styleFor } from '../runner/terminal/style-for.ts'

const DEFAULT_FIRST_SEED = 1

/** Measures how many runs it takes to find each planted bug. Returns the exit code. */
export async function mutantsCommand(options: MutantsOptions): Promise<number> {
  const catalogue = await loadCatalogue(options.config)
  const mutants = chooseMutants(catalogue, options)
  const { strategy, oracle, seed: firstSeed = DEFAULT_FIRST_SEED } = options
  const baseline = options.baseline === false || options.baseline === strategy ? undefined : options.baseline
  const trials = trialsOf(mutants, [strategy, ...(baseline === undefined ? [] : [baseline])], firstSeed)
  const head = { code: codeHash(catalogue.files), firstSeed, keepGoing: oracle !== 'internal' }
  const isWhole = (kept: AllProgress): boolean => trials.every((trial) => isDone(trial, oracle, kept))
  const state = options.state === undefined ? undefined : StateFile.open(options.state, head, isWhole)
  if (state !== undefined && state.code !== head.code)
    warn(`--state ${options.state}: all of it was measured with code ${state.code}; this is ${head.code}.`)
  const interruption = listenForInterruption()
  sendConsoleToStderr()
  const startedMs = performance.now()
  const kept = state?.kept ?? new Map<string, TrialProgress>()
  const line = new ProgressLine()
  const wordsOf = progressOf(trials, oracle, runsOf(trials, kept), startedMs)
  const progress = await measure({
    catalogue,
    trials,
    oracle,
    jobs: options.jobs ?? availableParallelism(),
    timeLimitMs: options.timeLimit,
    signal: interruption.signal,
    kept,
    onProgress: (trial, now, all) => {
      state?.file.keep(trial.key, now)
      line.draw((style, columns) => mutantsProgress(wordsOf(trial, now, all), style, columns))
    },
  })
  line.clear()
  const wallMs = Math.round(performance.now() - startedMs)
  const measurement = { mutants, trials, progress, strategy, baseline, oracle, firstSeed, wallMs }
  return report(measurement, options.json === true, interruption.signal.aborted)
}

type AllProgress = ReadonlyMap<string, TrialProgress>

function progressOf(trials: readonly Trial[], oracle: Oracle, runsBefore: number, startedMs: number) {
  return ({ key, mutant }: Trial, { runs }: TrialProgress, all: AllProgress): MutantsProgress => ({
    trial: { key, runs, budgetRuns: mutant.budgetRuns },
    done: trials.filter((trial) => isDone(trial, oracle, all)).length,
    of: trials.length,
    runs: runsOf(trials, all) - runsBefore,
    elapsedMs: performance.now() - startedMs,
  })
}

function isDone({ key, mutant }: Trial, oracle: Oracle, all: AllProgress): boolean {
  return isOver(all.get(key) ?? UNBEGUN, oracle, mutant.budgetRuns)
}

function runsOf(trials: readonly Trial[], progress: AllProgress): number {
  return trials.reduce((sum, { key }) => sum + (progress.get(key)?.runs ?? 0), 0)
}

function report(measurement: Measurement, json: boolean, interrupted: boolean): number {
  const figures = mutantsFigures(measurement)
  if (json) printJson(mutantsDocument(measurement, figures))
  else print(mutantsSummary(measurement, figures, styleFor(process.stdout)))
  if (interrupted) {
    warn('interrupted: the results cover only the completed searches.')
    return ExitCode.interrupted
  }
  return { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown }[figures.verdict]
}

/** Selects the planted bugs by `--system` and `--bugs`. Default: all. */
function chooseMutants(catalogue: Catalogue, { system, bugs, searches, budget }: MutantsOptions): readonly Mutant[] {
  const systems = [...new Set(catalogue.scenarios.map(systemOf))]
  if (system !== undefined && !systems.includes(system)) return unknownName('system', system, systems)
  const scenarios = catalogue.scenarios.filter((scenario) => system === undefined || systemOf(scenario) === system)
  const all = mutantsOf(scenarios, { searches, budgetRuns: budget })
  if (bugs === undefined) return all
  const known = ['correct', ...scenarios.flatMap(plantedIds)]
  const unknownId = bugs.find((id) => !known.includes(id))
  if (unknownId !== undefined) return unknownName('planted bug', unknownId, known)
  return all.filter(({ id }) => bugs.includes(id))
}

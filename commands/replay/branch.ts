import { executeRun } from '../../explore/run/run.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import { shrinkAmong } from '../../explore/shrinking/shrink.ts'
import { plansOf, type RawFailure, type SweepRequest, type SweepTotals } from '../../explore/sweep/sweep.ts'
import { understood } from '../../explore/causes/understand.ts'
import { progressLine } from '../../reports/progress.ts'
import { seedText } from '../../reports/text/words.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type Catalogue, findScenario, loadCatalogue } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { branchRecording, RecordingDiverged, type RecordingBranch } from '../../runner/branch/branch-recording.ts'
import { recordedMachines } from './recorded-code.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { commandOf } from './branch-command-line.ts'
import type { BranchOptions } from './branch-options.ts'
import { branchDocument, branchReport, type BranchFailure, type BranchOutcome } from './branch-report.ts'
import { otherCodeWords } from './replay-recording.ts'
import { rangeOf } from '../run/run-request.ts'
import { passTotalsOf } from '../../explore/sweep/later-passes.ts'
import { isDiverged } from '../../reports/divergence.ts'
import { InProcessRunner } from '../../runner/sweep/in-process.ts'
import { sweep } from '../../runner/sweep/sweep.ts'

const DEFAULT_RUNS = 20
/** Shrinking takes seconds per failure, so further failures are reported unshrunk. */
const MAX_SHRUNK = 3

/** Continues a recording in simulation once per seed. Returns the exit code. */
export async function branchCommand(directory: string, isFolder: boolean, options: BranchOptions): Promise<number> {
  if (!isFolder)
    throw new UsageError(
      'no-recording',
      `Directory not found: ${directory}. --branch requires a recording. To branch from a token, use petrel explore.`,
    )
  sendConsoleToStderr()
  const catalogue = await loadCatalogue(options.config)
  const machines = await recordedMachines(directory, options)
  let branch: RecordingBranch
  try {
    branch = branchRecording(directory, {
      ...machines,
      scenario: (system) => findScenario(catalogue, options.scenario ?? nameScenarioOf(system, catalogue)),
      at: options.branch,
      settings: branchSettings(options),
    })
  } catch (error) {
    if (!(error instanceof RecordingDiverged)) throw error
    warn(`${error.message} Run \`petrel replay ${directory}\` for details.`)
    return ExitCode.diverged
  }
  if (branch.otherCode !== undefined) warn(otherCodeWords(branch.otherCode))
  const interruption = listenForInterruption()
  const outcome = await outcomeOf(directory, options, branch, interruption.signal)
  if (options.json === true) printJson(branchDocument(outcome))
  else for (const text of branchReport(outcome, styleFor(process.stdout), options.full === true)) print(text)
  if (interruption.signal.aborted) {
    warn('interrupted; the results are partial.')
    return ExitCode.interrupted
  }
  if (isDiverged(outcome.summary)) return ExitCode.diverged
  const { verdict } = outcome.summary
  return { ok: ExitCode.pass, violated: ExitCode.violated, unknown: ExitCode.unknown }[verdict]
}

/** The scenario of the system's name, or else the first that simulates the system. */
function nameScenarioOf(system: string, { scenarios }: Catalogue): string {
  if (scenarios.some(({ name }) => name === system)) return system
  return scenarios.find(({ definition }) => definition?.name === system)?.name ?? system
}

function branchSettings({ for: durationMs, clients, operations }: BranchOptions): Partial<Settings> {
  return {
    ...(durationMs === undefined ? {} : { durationMs }),
    ...(clients === undefined ? {} : { clients }),
    ...(operations === undefined ? {} : { operations }),
  }
}

async function outcomeOf(
  directory: string,
  options: BranchOptions,
  branch: RecordingBranch,
  signal: AbortSignal,
): Promise<BranchOutcome> {
  const startedMs = performance.now()
  const { scenario, settings } = branch
  const request: SweepRequest = { settings, nemesis: options.nemesis }
  const { firstSeed, runs } = rangeOf({
    ...options,
    runs: options.runs ?? (options.seed === undefined ? DEFAULT_RUNS : 1),
  })
  const progress = new ProgressLine()
  const [pass] = await sweep({
    scenario,
    request,
    range: { firstSeed, runs },
    // No worker could load the scenario of a branch.
    openRunner: () => new InProcessRunner(scenario, undefined),
    signal,
    onProgress: (soFar) =>
      progress.draw((style, columns) =>
        progressLine(
          { ...lineOf(soFar()), plannedRuns: runs, elapsedMs: performance.now() - startedMs },
          style,
          columns,
        ),
      ),
  })
  const { strategy, merge, wallMs } = pass!
  const { diverged, doubts: _doubts, missingNotes: _missingNotes, ...totals } = merge.totals()
  const passes = [passTotalsOf(strategy, merge.totals(), wallMs)]
  const failures = totals.failures.map((raw, place) => {
    progress.draw(() => `shrinking: ${place} of ${totals.failures.length} done`)
    const isShrunk = options.shrink !== false && place < MAX_SHRUNK && !signal.aborted
    return failureOf(scenario, request, raw, firstSeed, isShrunk, (seed) => commandOf(directory, options, branch, seed))
  })
  progress.clear()
  return {
    branch,
    failures,
    summary: {
      ...totals,
      neverSeen: [],
      wallMs,
      passes,
      failures: failures.map(({ failure }) => failure),
      ...(diverged.length > 0 && { diverged }),
    },
  }
}

function lineOf({
  runs,
  faults,
  failures,
}: SweepTotals): Pick<Parameters<typeof progressLine>[0], 'runs' | 'faults' | 'failures'> {
  return { runs, failures, faults: Object.values(faults).reduce((sum, count) => sum + count, 0) }
}

/** The smallest run of a failure. Its command reproduces it, because shrinking is deterministic. */
function failureOf(
  scenario: Scenario,
  request: SweepRequest,
  raw: RawFailure,
  firstSeed: number,
  isShrunk: boolean,
  commandFor: (seed: string) => string,
): BranchFailure {
  const smallest = isShrunk
    ? shrinkAmong(scenario, plansOf(scenario, request, raw), raw.fingerprint, { nemesis: request.nemesis })
    : undefined
  const shrunk = smallest && understood(scenario, smallest, raw.fingerprint)
  const plan = shrunk?.plan ?? plansOf(scenario, request, raw).next().value!
  const result = executeRun(scenario, plan, { trace: true })
  return {
    plan,
    result,
    failure: {
      scenario: scenario.name,
      seed: plan.seed,
      run: plan.seed - firstSeed + 1,
      violation: result.violations[0] ?? raw.violation,
      fingerprint: raw.fingerprint,
      count: raw.count,
      settings: request.settings,
      shrunk: shrunk && { ...shrunk, result },
      token: commandFor(seedText(plan.seed)),
    },
  }
}

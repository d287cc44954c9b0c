import { availableParallelism, hostname } from 'node:os'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { type Catalogue, codeOf, loadCatalogue } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { FleetRun } from '../../runner/fleet/fleet-run.ts'
import { FleetWorker } from '../../runner/fleet/fleet-worker.ts'
import { openLink } from '../../runner/fleet/link.ts'
import { redisAddress } from '../../runner/fleet/redis-address.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { WorkerPool } from '../../runner/sweep/worker-pool.ts'
import type { OpenRunner } from '../../runner/sweep/task.ts'
import { loadModelChecks } from './exhaustive.ts'
import { checkDeviations } from './exhaustive-deviations.ts'
import type { ExhaustiveOptions } from './exhaustive-options.ts'
import { reportModelChecks } from './exhaustive-reports.ts'
import type { RunOptions } from './run-options.ts'
import { chooseScenarios, rangeOf } from './run-request.ts'
import { checkOutputFile } from '../../runner/terminal/output-file.ts'
import { reportRun } from './run-reports.ts'
import { runScenarios } from './run-scenario.ts'

interface FleetOptions {
  /** Default: the PETREL_REDIS_URL environment variable. */
  readonly redis?: string
  /** How long to wait for Redis to come back, in milliseconds. */
  readonly patience: number
}

export interface FleetRunCommandOptions extends FleetOptions, Omit<RunOptions, 'shard' | 'jobs'> {
  /** Seeds per chunk. */
  readonly chunk?: number
  /** A worker that is silent for this many milliseconds is considered dead. */
  readonly lostAfter: number
}

/** A chunk of this size takes about a second. */
const MAX_CHUNK_RUNS = 50
/** The runs of a model check are much shorter than those of a sweep. */
const MODEL_CHECK_CHUNK_RUNS = 500
/** Under verification each chunk starts a thread. */
const VERIFIED_CHUNK_RUNS = 8
/** A short sweep is split into about this many chunks, so that every worker gets some. */
const MIN_CHUNKS = 32

/** Gives the same result as `petrel run`, but distributes the runs to workers through Redis. */
export async function fleetRunCommand(names: readonly string[], options: FleetRunCommandOptions): Promise<number> {
  const catalogue = await loadCatalogue(options.config, names)
  const scenarios = chooseScenarios(catalogue, names, options.bug)
  const range = rangeOf(options)
  checkOutputFile(options.outputFile)
  const taskRuns = options.chunk ?? chunkRuns(range.runs, options.verify === true)
  const { result: outcomes, interrupted } = await withFleet({ catalogue, scenarios, options, taskRuns }, (workers) =>
    runScenarios(scenarios, { ...workers, catalogue, range, options }),
  )
  return reportRun(catalogue, outcomes, { ...options, interrupted })
}

/** Gives the same result as `petrel run --exhaustive --deviations`. */
export async function fleetModelCheckCommand(
  names: readonly string[],
  options: FleetRunCommandOptions & ExhaustiveOptions,
): Promise<number> {
  const { catalogue, checks } = await loadModelChecks(names, options)
  const scenarios = checks.map(({ scenario }) => scenario)
  const taskRuns = options.chunk ?? MODEL_CHECK_CHUNK_RUNS
  const { result: reports, interrupted } = await withFleet({ catalogue, scenarios, options, taskRuns }, (workers) => {
    const untilInterrupted = checks.values().filter((_, index) => index === 0 || !workers.signal.aborted)
    return Array.fromAsync(untilInterrupted, (check) =>
      checkDeviations({ ...check, ...workers, timeLimitMs: options.timeLimit }),
    )
  })
  if (interrupted) warn('interrupted; the results are partial.')
  const code = await reportModelChecks(catalogue, reports, options)
  return interrupted ? ExitCode.interrupted : code
}

interface FleetJob {
  readonly catalogue: Catalogue
  readonly scenarios: readonly Scenario[]
  readonly options: FleetRunCommandOptions
  readonly taskRuns: number
}

/** Keeps a run open to the workers of the fleet for as long as `work` takes. */
async function withFleet<Result>(
  { catalogue, scenarios, options, taskRuns }: FleetJob,
  work: (workers: { readonly openRunner: OpenRunner; readonly signal: AbortSignal }) => Promise<Result>,
): Promise<{ readonly result: Result; readonly interrupted: boolean }> {
  const link = await openLink(redisAddress(options.redis), options.patience)
  const { signal } = listenForInterruption()
  sendConsoleToStderr()
  const fleet = new FleetRun(link, catalogue, {
    scenarios: scenarios.map((scenario) => ({ scenario: scenario.name, code: codeOf(catalogue, scenario) })),
    taskRuns,
    lostAfterMs: options.lostAfter,
  })
  let result
  try {
    await fleet.begin()
    warn(`run ${fleet.id} is open to workers at ${link.address.shown}.`)
    result = await work({ openRunner: fleet.openRunner, signal })
  } finally {
    await fleet.end()
    link.close()
  }
  return { result, interrupted: signal.aborted }
}

function chunkRuns(runs: number, verify: boolean): number {
  return verify ? VERIFIED_CHUNK_RUNS : Math.min(MAX_CHUNK_RUNS, Math.ceil(runs / MIN_CHUNKS))
}

export interface FleetWorkOptions extends FleetOptions {
  readonly jobs?: number
  readonly config?: string
}

/** Processes runs queued in Redis until interrupted. */
export async function fleetWorkCommand(options: FleetWorkOptions): Promise<number> {
  const catalogue = await loadCatalogue(options.config)
  const link = await openLink(redisAddress(options.redis), options.patience)
  const { signal } = listenForInterruption()
  sendConsoleToStderr()
  const runner = new WorkerPool(catalogue, options.jobs ?? availableParallelism())
  try {
    await new FleetWorker(link, catalogue, { name: `${hostname()}-${process.pid}`, runner, signal }).serve()
    return ExitCode.pass
  } finally {
    await runner.close()
    link.close()
  }
}

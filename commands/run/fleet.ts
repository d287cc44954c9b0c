import { availableParallelism, hostname } from 'node:os'
import { codeOf, loadCatalogue } from '../../runner/project/catalogue.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { FleetRun } from '../../runner/fleet/fleet-run.ts'
import { FleetWorker } from '../../runner/fleet/fleet-worker.ts'
import { openLink } from '../../runner/fleet/link.ts'
import { redisAddress } from '../../runner/fleet/redis-address.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { WorkerPool } from '../../runner/sweep/worker-pool.ts'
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
  const link = await openLink(redisAddress(options.redis), options.patience)
  const { signal } = listenForInterruption()
  sendConsoleToStderr()
  const fleet = new FleetRun(link, catalogue, {
    scenarios: scenarios.map((scenario) => ({ scenario: scenario.name, code: codeOf(catalogue, scenario) })),
    taskRuns: options.chunk ?? chunkRuns(range.runs, options.verify === true),
    lostAfterMs: options.lostAfter,
  })
  let outcomes
  try {
    await fleet.begin()
    warn(`run ${fleet.id} is open to workers at ${link.address.shown}.`)
    const { openRunner } = fleet
    outcomes = await runScenarios(scenarios, { catalogue, range, openRunner, signal, options })
  } finally {
    await fleet.end()
    link.close()
  }
  return reportRun(catalogue, outcomes, { ...options, interrupted: signal.aborted })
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

import { availableParallelism } from 'node:os'
import { SweepMerge, type SweepPart, type SweepRequest } from '../../explore/sweep/sweep.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { codeOf, findScenario, loadCatalogue, type Catalogue } from '../../runner/project/catalogue.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { localRunners } from '../../runner/sweep/worker-pool.ts'
import { parseShardFile, readShards, type ShardFile, type ShardPass } from '../../runner/sweep/shard-file.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import type { RunOptions } from './run-options.ts'
import type { ScenarioOutcome } from '../../runner/sweep/outcome.ts'
import { shardOf } from './run-request.ts'
import { checkOutputFile } from '../../runner/terminal/output-file.ts'
import { reportRun } from './run-reports.ts'
import { outcomeOf } from './run-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { SweepPass } from '../../runner/sweep/sweep.ts'
import { endsSweep, LATER_PASSES, nemesisOf, stopsPass } from '../../explore/sweep/later-passes.ts'

export type MergeOptions = Pick<
  RunOptions,
  'jobs' | 'shrink' | 'expectFail' | 'config' | 'reporter' | 'outputFile' | 'json'
>

/** Merges the shards of a sweep into the report that a single process would have produced. */
export async function mergeCommand(paths: readonly string[], options: MergeOptions): Promise<number> {
  const { command, exhaustive } = Object(parseShardFile(paths[0]!))
  if (exhaustive === true) return (await import('./exhaustive-merge.ts')).mergeModelChecks(paths, options)
  if (command === 'test') {
    warnOfSweepOptions(options)
    const { mergeTestShards } = await import('../test/merge-shards.ts')
    return mergeTestShards(paths, options)
  }
  const catalogue = await loadCatalogue(options.config)
  const files = readShards(paths)
  checkOutputFile(options.outputFile)
  const merged = files[0]!.shard.scenarios.map((_, index) => mergeScenario(catalogue, files, index))
  const { signal } = listenForInterruption()
  sendConsoleToStderr()
  const openRunner = localRunners(catalogue, options.jobs ?? availableParallelism())
  const progress = new ProgressLine()
  const outcomes: ScenarioOutcome[] = []
  for (const { scenario, request, passes, isOwnCode } of merged) {
    // A failure found with different code may not occur here, so it is not shrunk.
    const job = {
      catalogue,
      scenario,
      request,
      openRunner,
      shrink: options.shrink && isOwnCode,
      analyse: options.json === true || options.reporter === 'json',
      otherCode: !isOwnCode,
      signal,
    }
    outcomes.push(await outcomeOf(job, passes, progress))
  }
  progress.clear()
  return reportRun(catalogue, outcomes, { ...options, interrupted: signal.aborted })
}

/** The shards of `petrel test` have no scenario to load, and nothing to shrink. */
function warnOfSweepOptions({ jobs, shrink, config }: MergeOptions): void {
  const circumstance = 'on the shards of petrel test'
  if (jobs !== undefined) warnOfNoEffect('--jobs', circumstance)
  if (!shrink) warnOfNoEffect('--no-shrink', circumstance)
  if (config !== undefined) warnOfNoEffect('--config', circumstance)
}

/** Merges a scenario's parts in seed order. */
function mergeScenario(catalogue: Catalogue, files: readonly ShardFile[], index: number) {
  const { scenario: name, code, order: request } = files[0]!.shard.scenarios[index]!
  const scenario = findScenario(catalogue, name)
  const here = codeOf(catalogue, scenario)
  if (code !== here)
    warn(
      `the shards ran ${name} with code ${code}, but the current code is ${here}. Failures are counted but not shrunk. Merge with the original code to get tokens that reproduce them.`,
    )
  const passes = [mergeFirstPass(scenario, files, index)]
  for (const { strategy } of LATER_PASSES) {
    // A single process would not have started another pass after a failure.
    if (endsSweep(passes.at(-1)!.merge.part(), request)) break
    const laterOfShards = files.flatMap(({ shard }) => shard.scenarios[index]!.passes.slice(1))
    // A shard may have run out of time during this pass, which the summary then says.
    const ofShards = laterOfShards.filter((pass) => pass.strategy === strategy)
    if (ofShards.length > 0) passes.push(mergePass(scenario, request, ofShards))
  }
  return { scenario, request, passes, isOwnCode: code === here }
}

function mergeFirstPass(scenario: Scenario, files: readonly ShardFile[], index: number): SweepPass {
  const request = files[0]!.shard.scenarios[index]!.order
  const ofShards = files.map(({ shard }) => shard.scenarios[index]!.passes[0]!)
  for (const [place, { part }] of ofShards.entries()) {
    const bailed = stopsPass(part, request)
    if (scenario.search?.isFinite === true) checkFinished(files[place]!, scenario.name, part)
    else checkRange(files[place]!, scenario.name, part, bailed)
    if (bailed) break
  }
  return mergePass(scenario, request, ofShards)
}

/** Shards run in parallel, so the slowest determines the elapsed time. */
function mergePass(scenario: Scenario, request: SweepRequest, ofShards: readonly ShardPass[]): SweepPass {
  const merge = new SweepMerge(scenario, request.settings, nemesisOf(request))
  for (const { part } of ofShards) {
    merge.add(part)
    // A single process would also have stopped here.
    if (stopsPass(part, request)) break
  }
  return { strategy: ofShards[0]!.strategy, merge, wallMs: Math.max(...ofShards.map(({ wallMs }) => wallMs)) }
}

/** A check of operations decides its own number of runs, and says at its end what it has left untried. */
function checkFinished({ path }: ShardFile, scenario: string, part: SweepPart): void {
  if (part.failures.length > 0 || part.check !== undefined) return
  throw new UsageError(
    'shards-missing',
    `${path} ended before its part of ${scenario} had finished. Run that shard again.`,
  )
}

/** Throws unless the shard ran its assigned seeds. */
function checkRange({ path, shard }: ShardFile, scenario: string, part: SweepPart, bailed: boolean): void {
  const wanted = shardOf({ firstSeed: shard.firstSeed, runs: shard.runs ?? Infinity }, shard)
  const begins = part.firstSeed === wanted.firstSeed || part.runs === 0
  if (begins && (part.runs === wanted.runs || (bailed && part.runs <= wanted.runs))) return
  throw new UsageError(
    'shards-missing',
    `${path} ended early: it has ${part.runs} of its ${wanted.runs} runs of ${scenario}. Run that shard again.`,
  )
}

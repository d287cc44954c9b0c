import { plantedIds, settingsWithBug } from '../../explore/scenario/planted.ts'
import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import type { SweepRequest } from '../../explore/sweep/sweep.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Shard } from '../../runner/terminal/arguments.ts'
import { type Catalogue, findScenario } from '../../runner/project/catalogue.ts'
import { warn } from '../../runner/terminal/output.ts'
import { unknownName } from '../../runner/terminal/suggest.ts'
import type { SweepRange } from '../../runner/sweep/sweep.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import type { RunOptions } from './run-options.ts'
import { MIN_RUNS_FOR_LATER_PASSES } from '../../explore/sweep/later-passes.ts'
import { describeUnfitStrategy } from '../../explore/plan/planners.ts'
import { DEFAULT_SCENARIO } from '../catalogue/help.ts'

const DEFAULT_RUNS = 1000
/** A fixed default, so that everyone who runs the same code gets the same results. */
const DEFAULT_FIRST_SEED = 1
/** The distance between the first seeds of shards that have no run limit. */
const SEEDS_PER_SHARD = 1_000_000_000

/** The named scenarios, or else the configured defaults. With `--bug`, only the defaults that have that bug. */
export function chooseScenarios(
  catalogue: Catalogue,
  names: readonly string[],
  bug: string | undefined,
): readonly Scenario[] {
  const named = [...new Set(names)].map((name) => findScenario(catalogue, name))
  const candidates = named.length > 0 ? named : catalogue.defaults
  if (named.length === 0 && catalogue.configPath === undefined)
    warn(
      `no petrel.config.ts found, so this tests the bundled ${DEFAULT_SCENARIO}, not your code. List your scenarios in that file, or pass --config FILE.`,
    )
  if (bug === undefined) return candidates
  const knowing = candidates.filter((scenario) => plantedIds(scenario).includes(bug))
  const ignorant =
    named.find((scenario) => !knowing.includes(scenario)) ?? (knowing.length === 0 ? candidates[0] : undefined)
  if (ignorant === undefined) return knowing
  return unknownName('planted bug', bug, plantedIds(ignorant), { owner: ignorant.name })
}

/** The seed range across all shards. It is unbounded with `--time-limit` and no `--runs`. */
export function rangeOf({ seed, runs, timeLimit }: Pick<RunOptions, 'seed' | 'runs' | 'timeLimit'>): SweepRange {
  const firstSeed = seed ?? DEFAULT_FIRST_SEED
  const count = runs ?? (timeLimit !== undefined ? Infinity : seed !== undefined ? 1 : DEFAULT_RUNS)
  return checked(
    { firstSeed, runs: count, timeLimitMs: timeLimit, ...(runs === Infinity && { isExhaustive: true }) },
    firstSeed,
  )
}

/** The size of the whole sweep decides, so that its shards together do what one process would. */
export function wantsLaterPasses(options: Pick<RunOptions, 'seed' | 'runs' | 'timeLimit' | 'strategy'>): boolean {
  return options.strategy === undefined && rangeOf(options).runs >= MIN_RUNS_FOR_LATER_PASSES
}

function checked(range: SweepRange, asked: number): SweepRange {
  const last = range.firstSeed + (Number.isFinite(range.runs) ? range.runs - 1 : 0)
  if (Number.isSafeInteger(last)) return range
  throw new UsageError(
    'out-of-range',
    `The seeds starting at ${asked} would exceed ${Number.MAX_SAFE_INTEGER}. Use a smaller --seed.`,
  )
}

/** Each shard gets consecutive seeds, and shard sizes differ by at most one run. */
export function shardOf(range: SweepRange, { index, of }: Shard): SweepRange {
  if (range.isExhaustive === true)
    throw new UsageError(
      'bad-shard',
      '--runs all cannot be sharded. Give a number of runs, or use --jobs or petrel fleet.',
    )
  if (!Number.isFinite(range.runs))
    return checked({ ...range, firstSeed: range.firstSeed + (index - 1) * SEEDS_PER_SHARD }, range.firstSeed)
  const from = Math.floor(((index - 1) * range.runs) / of)
  const to = Math.floor((index * range.runs) / of)
  if (from === to)
    throw new UsageError(
      'bad-shard',
      `--shard ${index}/${of}: there are only ${range.runs} runs to divide; use fewer shards or more --runs.`,
    )
  return { ...range, firstSeed: range.firstSeed + from, runs: to - from, wholeFirstSeed: range.firstSeed }
}

/** Converts the command-line options to the request shared by all runs of a scenario. */
export function requestOf(scenario: Scenario, options: Omit<RunOptions, 'shard' | 'jobs'>): SweepRequest {
  const {
    nodes,
    clients,
    operations,
    duration,
    bug,
    nemesis,
    strategy = 'default',
    wire,
    verify,
    bail,
    allFailures,
  } = options
  const [unusable] =
    Object.entries({ nodes, clients, operations, duration, nemesis }).find(([, value]) => value !== undefined) ?? []
  if (scenario.scripted === true && unusable !== undefined)
    throw new UsageError(
      'bad-option',
      `--${unusable} does not apply to the script test ${scenario.name}. Change its services or its body instead.`,
    )
  if (scenario.scripted === true && allFailures === true)
    warnOfNoEffect('--all-failures', `on the script test ${scenario.name}, whose runs end at their first failure`)
  if (scenario.asyncNodes !== undefined && nodes !== undefined)
    throw new UsageError(
      'bad-option',
      `--nodes does not apply to ${scenario.name}. Use --clients, or the count of a role.`,
    )
  const unfit = describeUnfitStrategy(scenario, strategy)
  if (unfit !== undefined) throw new UsageError('bad-option', unfit)
  if (options.runs === Infinity && scenario.search === undefined)
    throw new UsageError(
      'bad-option',
      `--runs all applies only to script tests. Give a number of runs for ${scenario.name}.`,
    )
  if (clients === 0 && scenario.defaults.clients > 0)
    throw new UsageError('bad-option', `--clients must be at least 1 for a sweep of ${scenario.name}.`)
  const base = settingsWithBug(scenario, bug)
  const settings: Settings = {
    ...base,
    nodes: nodes ?? base.nodes,
    clients: clients ?? base.clients,
    operations: operations ?? base.operations,
    durationMs: duration ?? base.durationMs,
  }
  // Async nodes are existing code with many independent bugs. One bug of a state machine breaks one property after another.
  const listsAll =
    scenario.scripted !== true && bail !== true && (allFailures === true || scenario.asyncNodes !== undefined)
  const request = { settings, nemesis, strategy, wire: wire === true, verify: verify === true, bail: bail === true }
  return listsAll ? { ...request, listsAll } : request
}

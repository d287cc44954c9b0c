import type { FaultKind } from '../../sim/faults/faults.ts'
import { someKnown, someSettings } from '../../explore/scenario/checked-scenario.ts'
import type { Settings } from '../../explore/scenario/scenario.ts'
import {
  aFlag,
  aText,
  aTime,
  type Check,
  type Fields,
  listOf,
  mustPass,
  oneOf,
  record,
  wholeFrom,
} from '../../sim/validation/checked.ts'
import { aKindOfFault } from '../../sim/faults/checked-faults.ts'
import { parseCount, parseSeed } from '../terminal/arguments.ts'
import { STRATEGY_NAMES, type StrategyName } from '../../explore/strategies/names.ts'

export interface SimulationOptions {
  /** The number of seeds to run. Default: 100, or 60 with a page. `PETREL_RUNS` overrides it. */
  readonly runs?: number
  /** The first seed. Default: 1. `PETREL_SEED` overrides it, and runs only that seed unless `PETREL_RUNS` is set. */
  readonly seed?: number
  /** Overrides the scenario's `nodes`, `clients`, `operations` or `durationMs`. */
  readonly settings?: Partial<Omit<Settings, 'bug'>>
  /** The id of the planted bug to enable. */
  readonly bug?: string
  /** Runs the system's real setup, nodes and clients on simulated Node.js, as `petrel run --deployed` does. */
  readonly deployed?: boolean
  /** Restricts fault injection to these kinds. */
  readonly nemesis?: readonly FaultKind[]
  /**
   * Runs the seeds once, with this strategy. Without it, a sweep of 100 runs or more makes up to five passes.
   * `PETREL_STRATEGY` overrides it.
   */
  readonly strategy?: StrategyName
  /** Failures that do not fail the test, besides those of the scenario: a fingerprint, or part of the message. */
  readonly known?: readonly (string | RegExp)[]
  /**
   * Keeps searching until it has found this many different failures, and lists them all. Default: 1.
   * `PETREL_ALL_FAILURES=1` lifts the limit.
   */
  readonly maxFailures?: number
}

export interface SimulationTestOptions extends SimulationOptions {
  /**
   * Passes only if a run fails, for example to prove that a planted bug is found. `simulationTest` then tries up to ten
   * times `runs` seeds.
   */
  readonly expectFail?: boolean
  /** The test timeout in real time. The default allows for all runs and for shrinking. */
  readonly timeoutMs?: number
}

export interface ReplayTestOptions extends Pick<SimulationTestOptions, 'expectFail' | 'timeoutMs'> {
  /** The config file that lists the scenario, relative to the test file. Default: the nearest `petrel.config.ts`. */
  readonly config?: string
}

/** Which seeds to run. */
export interface SeedRange {
  readonly firstSeed: number
  readonly runs: number
  /** Whether the user selected one seed. It need not reach the `sometimes` properties. */
  readonly single: boolean
}

type Environment = { readonly [name: string]: string | undefined }

export const DEFAULT_RUNS = 100
const MAX_RUNS = 10_000_000
/** A run takes from a few to a few hundred milliseconds. Shrinking takes thousands of mostly short runs. */
export const TIMEOUT_MS = 60_000
const TIMEOUTS = {
  /** Allows for both passes. */
  machines: { perRunMs: 400, perShrinkMs: TIMEOUT_MS },
  /** Each run of programs and async nodes loads their modules, and some runs last for virtual minutes. */
  programs: { perRunMs: 5000, perShrinkMs: TIMEOUT_MS },
  /** Each run starts about ten processes. */
  deployed: { perRunMs: 30_000, perShrinkMs: 15 * TIMEOUT_MS },
} as const

export const someRuns: Check = (value) => (value === 'all' ? undefined : wholeFrom(1)(value))

const aStrategy = oneOf(STRATEGY_NAMES)

const simulationFields: Fields = {
  strategy: aStrategy,
  runs: wholeFrom(1),
  seed: wholeFrom(0),
  settings: someSettings,
  bug: aText,
  deployed: aFlag,
  known: someKnown,
  maxFailures: (value) => (value === Infinity ? undefined : wholeFrom(1)(value)),
  nemesis: listOf(aKindOfFault),
}
const simulationOptions = record({ optional: simulationFields })
const testOptions = record({ optional: { ...simulationFields, expectFail: aFlag, timeoutMs: aTime } })
const replayOptions = record({ optional: { config: aText, expectFail: aFlag, timeoutMs: aTime } })

/** Throws for unknown or invalid options. */
export function checkOptions(options: SimulationOptions): void {
  mustPass(simulationOptions, options, 'bad-option', 'the options of simulate')
}

export function checkTestOptions(options: SimulationTestOptions): void {
  mustPass(testOptions, options, 'bad-option', 'the options of simulationTest')
}

export function checkReplayOptions(options: ReplayTestOptions): void {
  mustPass(replayOptions, options, 'bad-option', 'the options of replayTest')
}

/** The seed range from the options and environment. Throws a UsageError for an invalid environment variable. */
export function seedRange(
  options: { readonly runs?: number | 'all'; readonly seed?: number },
  environment: Environment = process.env,
): SeedRange {
  const { PETREL_SEED: seedText, PETREL_RUNS: runsText } = environment
  const firstSeed = seedText ? parseSeed(seedText) : (options.seed ?? 1)
  const single = Boolean(seedText) && !runsText
  const requested =
    runsText === 'all'
      ? runsText
      : runsText
        ? parseCount('PETREL_RUNS', 1, MAX_RUNS)(runsText)
        : (options.runs ?? DEFAULT_RUNS)
  return { firstSeed, runs: single ? 1 : requested === 'all' ? Infinity : requested, single }
}

/** The strategy from the environment or the options. Throws a UsageError for an unknown name. */
export function chosenStrategy(options: Pick<SimulationOptions, 'strategy'>): SimulationOptions['strategy'] {
  const name = process.env['PETREL_STRATEGY']
  if (!name) return options.strategy
  mustPass(aStrategy, name, 'bad-option', 'PETREL_STRATEGY')
  return name as SimulationOptions['strategy']
}

/** How many different failures end a sweep. */
export function maxFailuresOf({ maxFailures = 1 }: Pick<SimulationOptions, 'maxFailures'>): number {
  return ['', '0', 'false'].includes(process.env['PETREL_ALL_FAILURES'] ?? '') ? maxFailures : Infinity
}

/** The test timeout for this number of runs. */
export function timeoutMsFor(
  { runs }: SeedRange,
  runsWhat: keyof typeof TIMEOUTS = 'machines',
  shrunkFailures = 1,
): number {
  const { perRunMs, perShrinkMs } = TIMEOUTS[runsWhat]
  // A longer delay overflows Node's timers and fires at once.
  return Math.min(shrunkFailures * perShrinkMs + runs * perRunMs, 0x7fffffff)
}

/** A change to the scenario or to Petrel can move the first failing seed without making the bug harder to find. */
const EXPECT_FAIL_FACTOR = 10

/** The options that a test runs with: one that expects a failure keeps searching past `runs`. */
export function searchOptions(options: SimulationTestOptions): SimulationTestOptions {
  return options.expectFail === true
    ? { ...options, runs: (options.runs ?? DEFAULT_RUNS) * EXPECT_FAIL_FACTOR }
    : options
}

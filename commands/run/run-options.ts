import { type Command, Option } from 'commander'
import type { StrategyName } from '../../explore/strategies/names.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import { parseCount, parseNames, parseShard, type Shard } from '../../runner/terminal/arguments.ts'
import { addExhaustiveOptions } from './exhaustive-options.ts'
import { addReportOptions, addSweepOptions, examples, REPORT_OPTIONS, RUN_OPTIONS } from '../shared-options.ts'
import { DEFAULT_SCENARIO } from '../catalogue/help.ts'

export type Reporter = 'terminal' | 'json' | 'junit' | 'sarif' | 'github' | 'mermaid'

/** The options of `petrel run`. Times are in milliseconds. */
export interface RunOptions {
  readonly runs?: number
  readonly seed?: number
  readonly timeLimit?: number
  readonly shard?: Shard
  readonly jobs?: number
  readonly routes?: readonly string[]
  readonly bail?: boolean
  readonly allFailures?: boolean
  readonly verify?: boolean
  readonly nemesis?: readonly FaultKind[]
  readonly strategy?: StrategyName
  readonly nodes?: number
  readonly clients?: number
  readonly operations?: number
  readonly duration?: number
  readonly bug?: string
  readonly expectFail?: boolean
  readonly shrink: boolean
  readonly wire?: boolean
  readonly watch?: boolean
  readonly deployed?: boolean
  readonly config?: string
  readonly reporter?: Reporter
  readonly outputFile?: string
  readonly json?: boolean
  /** The path of the HTML report for the first failure. */
  readonly html?: string
  readonly verbose?: boolean
  readonly coverage?: boolean
  readonly coverageInclude?: readonly string[]
  readonly coverageExclude?: readonly string[]
}

export function addRun(program: Command): Command {
  const run = program
    .command('run')
    .description('Simulate scenarios with many seeds and report failures')
    .addHelpText(
      'after',
      examples(
        'run',
        'run raft-kv --runs 200 --nemesis partition,kill',
        'run raft-kv --bug R14 --bail --html failure.html',
        'run --time-limit 5m --reporter junit --output-file petrel.xml',
        'run raft-kv --runs 200 --coverage',
        'run raft-kv --deployed --runs 20',
        'run raft-kv --exhaustive --nodes 2 --depth 6',
      ),
    )
    .argument(
      '[scenario...]',
      `Scenario names (default: all in petrel.config.ts, or ${DEFAULT_SCENARIO} if there is no config file)`,
    )
  addSweepOptions(run)
  addReportOptions(run)
  addLocalOptions(run)
  run.option(
    '--deployed',
    "Run the system's real setup, nodes and clients on simulated Node.js, instead of only its state machines (default: 100 runs)",
  )
  run.option(
    '--shard <part>',
    'Run only part of the seeds or of a model check, e.g. 2/16 for the second of 16 parts (see petrel merge)',
    parseShard,
  )
  run.option(
    '--routes <patterns>',
    "Check only these routes of a check of journeys, e.g. 'POST /orders,PATCH /orders/*'",
    parseNames('--routes'),
  )
  addCoverageOptions(run)
  addExhaustiveOptions(run)
  return run
}

function addCoverageOptions(command: Command): void {
  const patterns = (flag: string, description: string): Option =>
    new Option(`${flag} <patterns>`, description).argParser(parseNames(flag)).implies({ coverage: true })
  const options = [
    new Option('--coverage', 'List the branches of the state machines that no run executed'),
    patterns('--coverage-include', 'Measure only these files, as comma-separated .gitignore patterns'),
    patterns('--coverage-exclude', 'Do not measure these files'),
  ]
  command.optionsGroup(REPORT_OPTIONS)
  for (const option of options) command.addOption(option.conflicts(['watch', 'exhaustive']))
}

/** Adds the options that apply only to local sweeps. */
export function addLocalOptions(command: Command): void {
  command
    .optionsGroup(REPORT_OPTIONS)
    .option('--verbose', 'Show all details and notes of a check of operations or journeys')
    .option('--html <file>', 'Also write an interactive HTML report of the first failure')
    .optionsGroup(RUN_OPTIONS)
    .option('--jobs <count>', 'Number of parallel workers (default: one per CPU core)', parseCount('--jobs', 1, 256))
    .option('--watch', 'Step through one run in the terminal; select it with --seed')
}

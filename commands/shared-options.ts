import { type Command, Option } from 'commander'
import { STRATEGY_NAMES } from '../explore/strategies/names.ts'
import { parseCount, parseNemesis, parseSeed } from '../runner/terminal/arguments.ts'
import { parseDuration } from '../sim/validation/duration.ts'

/** Sets the exit code instead of calling `process.exit`, so that pending output is flushed. */
export async function end(code: Promise<number>): Promise<void> {
  process.exitCode = await code
}

export const HOUR_MS = 3_600_000

export const RUN_OPTIONS = 'Run options:'
export const REPORT_OPTIONS = 'Report options:'

/** Formats the examples section of a help screen. */
export function examples(...commands: readonly string[]): string {
  return ['\nExamples:', ...commands.map((command) => `  $ petrel ${command}`)].join('\n')
}

export const configOption = (): Option =>
  new Option('--config <file>', 'Config file or scenario file (default: the nearest petrel.config.ts)')
export const jsonOption = (): Option => new Option('--json', 'Print the result as JSON')

/** Options for parsing CSV cells. */
export const decimalsOption = (): Option =>
  new Option(
    '--decimals <sign>',
    'Decimal separator in the input CSV files, if numbers such as 1,234 are ambiguous',
  ).choices(['comma', 'point'])
export const datesOption = (): Option =>
  new Option(
    '--dates <order>',
    'Order of day and month in the input CSV files, if dates such as 01/02/2024 are ambiguous',
  ).choices(['day-first', 'month-first'])

export function addSweepOptions(command: Command): void {
  command
    .optionsGroup(RUN_OPTIONS)
    .option(
      '--runs <count>',
      'Number of times to simulate each scenario, each with a different random seed (default: 1000). For a script test, "all" tries every single fault',
      (text: string) => (text === 'all' ? Infinity : parseCount('--runs', 1, 1e9)(text)),
    )
    .option(
      '--seed <seed>',
      'Random seed of the first run: 42, 0x5eed1f or a git hash (default: 1). Without --runs or --time-limit, run only this seed',
      parseSeed,
    )
    .option(
      '--time-limit <time>',
      'Keep starting runs for this long, e.g. 60s or 5m',
      parseDuration('--time-limit', 168 * HOUR_MS),
    )
    .option('--bail', 'Stop after the first failure')
    .addOption(
      new Option('--all-failures', 'Also list the failures that others hide (default for async nodes)').conflicts(
        'bail',
      ),
    )
    .option('--verify', 'Check determinism: repeat each run in a fresh worker and report the first difference')
    .optionsGroup('Scenario options:')
    .option('--nemesis <kinds>', 'Fault kinds to inject, e.g. partition,kill, or none', parseNemesis)
    .addOption(
      new Option(
        '--strategy <name>',
        'How to choose the kinds, times and targets of injected faults. Without it: default, and then messages, rare-steps (for async nodes, aftermath), failovers and long in a sweep of 100 runs or more',
      ).choices(STRATEGY_NAMES),
    )
    .option(
      '--nodes <count>',
      'Number of servers in each run (default: set by the scenario)',
      parseCount('--nodes', 1, 1000),
    )
    .option(
      '--clients <count>',
      'Number of simulated clients in each run (default: set by the scenario)',
      parseCount('--clients', 0, 1000),
    )
    .option(
      '--operations <count>',
      'Total number of client operations per run',
      parseCount('--operations', 0, 1_000_000),
    )
    .option('--duration <time>', 'Simulated time per run, e.g. 10s', parseDuration('--duration', 24 * HOUR_MS))
    .option('--bug <id>', 'Enable a planted (deliberate) bug, or a harmless variant of the code (ids: see petrel list)')
    .option('--wire', 'Serialize and parse every message as on a real network, to find encoding bugs')
}

export function addReportOptions(command: Command): void {
  command
    .optionsGroup(REPORT_OPTIONS)
    .option('--expect-fail', 'Exit with 0 if a failure is found, and with 1 if none is')
    .option('--no-shrink', 'Report failures as found, without reducing them to fewer faults and operations')
    .addOption(
      new Option('--reporter <form>', 'Report format')
        .choices(['terminal', 'json', 'junit', 'sarif', 'github', 'mermaid'])
        .conflicts('json'),
    )
    .option('--output-file <file>', 'Write the report to a file and print a summary')
    .addOption(jsonOption())
    .addOption(configOption().helpGroup('Options:'))
}

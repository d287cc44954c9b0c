import { type Command, Option } from 'commander'
import type { Severity } from '../../service-checks/results/operation-results.ts'
import { parseShard, type Shard } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import type { TrialSelection } from '../../service-checks/in-suite/check/options.ts'
import { examples, HOUR_MS, jsonOption } from '../shared-options.ts'

export interface TestOptions {
  readonly route?: readonly string[]
  readonly exclude?: readonly string[]
  readonly finding?: string
  readonly file?: readonly string[]
  readonly trials?: TrialSelection
  readonly shard?: Shard
  readonly thorough?: boolean
  readonly parallel?: boolean
  readonly cache?: boolean
  readonly outputFile?: string
  readonly failOn?: Severity
  readonly timeBudget?: number
  /** False if the command may run only once. True if it may run again although Petrel cannot watch all its programs. */
  readonly rerun?: boolean
  readonly name: string
  readonly allowRemoteDatabase?: boolean
  readonly verbose?: boolean
  readonly json?: boolean
}

export const DEFAULT_NAME = 'petrel-test'

function collect(value: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, value]
}

export function addTest(program: Command): Command {
  return program
    .command('test')
    .description('Run your tests, and check each writing route for races and faults')
    .addHelpText('after', examples('test -- npm test', "test --route 'POST /orders*' -- npx vitest run"))
    .argument('<command...>', 'Command that runs the tests, after --')
    .option('--route <pattern>', 'Check only these routes; * stands for any text (repeatable)', collect)
    .option('--exclude <pattern>', 'Do not check these routes (repeatable)', collect)
    .option('--finding <id>', 'Report only this finding')
    .option('--file <path>', 'Run only these test files (repeatable)', collect)
    .addOption(
      new Option('--trials <kind>', 'Try only this kind').choices(['races', 'faults'] satisfies TrialSelection[]),
    )
    .option('--thorough', 'Search all pairs, and further requests of each route')
    .option('--parallel', 'Let the runner use its workers; findings may then vary')
    .option('--cache', 'Reuse the results that no change can have affected')
    .option('--shard <index/total>', 'Check one part of the routes, e.g. 1/4; petrel merge joins the parts', parseShard)
    .addOption(
      new Option('--fail-on <severity>', 'Lowest severity that fails (default: error)').choices([
        'error',
        'warning',
      ] satisfies Severity[]),
    )
    .option(
      '--time-budget <duration>',
      'Start no more trials after this time, e.g. 5m',
      parseDuration('--time-budget', 24 * HOUR_MS),
    )
    .option('--rerun', 'Allow further runs of a command that has other programs than a test runner')
    .option('--no-rerun', 'Run the command only once, even if routes then stay unchecked')
    .option('--name <name>', 'Name of the check in reports and in the baseline', DEFAULT_NAME)
    .option('--allow-remote-database', 'Also make copies on a server that is not on a loopback address')
    .option('--verbose', 'Show the output of the tests, all details of findings, and all notes')
    .option('--output-file <file>', 'Also write the result to a file, as JSON')
    .addOption(jsonOption())
}

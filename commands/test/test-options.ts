import { type Command, Option } from 'commander'
import type { Severity } from '../../checks/operation-results.ts'
import { parseDuration } from '../../runner/terminal/arguments.ts'
import { examples, HOUR_MS, jsonOption } from '../shared-options.ts'

export interface TestOptions {
  readonly route?: readonly string[]
  readonly exclude?: readonly string[]
  readonly finding?: string
  readonly failOn?: Severity
  readonly timeBudget?: number
  /** False if the command may run only once. */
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
    .option('--no-rerun', 'Run the command only once, even if routes then stay unchecked')
    .option('--name <name>', 'Name of the check in reports and in the baseline', DEFAULT_NAME)
    .option('--allow-remote-database', 'Also make copies on a server that is not on a loopback address')
    .option('--verbose', 'Show the output of the tests, all details of findings, and all notes')
    .addOption(jsonOption())
}

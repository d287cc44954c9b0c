import { type Command, Option } from 'commander'
import { LARGEST_FIRST_SEED, MOST_TRIALS } from '../explore/mutants/mutants.ts'
import { ORACLES } from '../explore/mutants/trial.ts'
import { STRATEGY_NAMES } from '../explore/strategies/names.ts'
import { parseCount, parseNames, parseSeedUpTo } from '../runner/terminal/arguments.ts'
import { parseDuration } from '../sim/validation/duration.ts'
import { configOption, jsonOption, HOUR_MS, examples } from './shared-options.ts'

export function addMutants(program: Command): Command {
  return program
    .command('mutants')
    .description('Mutation testing: measure how many runs it takes to find each planted bug')
    .addHelpText('after', examples('mutants --system raft', 'mutants --bugs R14 --searches 3 --budget 300'))
    .option('--system <name>', 'Only measure the planted bugs of this system, e.g. raft or dht')
    .option('--bugs <ids>', 'Only measure these planted bugs and harmless variants, e.g. R14,R15', parseNames('--bugs'))
    .option(
      '--searches <count>',
      'Number of times to search for each bug, each with different seeds (default: depends on its rarity)',
      parseCount('--searches', 1, MOST_TRIALS),
    )
    .option(
      '--budget <count>',
      "Maximum runs before a search for a bug gives up (default: depends on the bug's rarity)",
      parseCount('--budget', 1, 1e9),
    )
    .addOption(
      new Option('--strategy <name>', 'How to choose the kinds, times and targets of injected faults')
        .choices(STRATEGY_NAMES)
        .default('default'),
    )
    .addOption(
      new Option('--baseline <name>', 'Second fault injection strategy to measure, for comparison with --strategy')
        .choices(STRATEGY_NAMES)
        .default('uniform'),
    )
    .option('--no-baseline', 'Measure only --strategy, without comparing it with a second strategy')
    .addOption(
      new Option(
        '--oracle <level>',
        'Which checks count as finding a bug: any property (internal), or only what clients can observe (client)',
      )
        .choices([...ORACLES])
        .default('both'),
    )
    .option(
      '--seed <seed>',
      'Random seed that the searches start from (default: 1)',
      parseSeedUpTo('--seed', LARGEST_FIRST_SEED),
    )
    .option('--jobs <count>', 'Number of parallel workers (default: one per CPU core)', parseCount('--jobs', 1, 256))
    .option(
      '--time-limit <time>',
      'Stop after this long and report partial results',
      parseDuration('--time-limit', 168 * HOUR_MS),
    )
    .option('--state <file>', 'Save progress to this file, and resume from it if it exists')
    .addOption(configOption())
    .addOption(jsonOption())
}

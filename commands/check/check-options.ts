import { type Command, Option } from 'commander'
import { parseCount } from '../../runner/terminal/arguments.ts'
import { jsonOption, examples } from '../shared-options.ts'

export function addCheck(program: Command): Command {
  return program
    .command('check')
    .description('Check recorded histories for linearizability or another consistency model')
    .addHelpText(
      'after',
      examples('check history.jsonl --model kv', 'check history.edn --model cas-register --html timeline.html'),
    )
    .addHelpText('after', '\nExit codes: 0 consistent, 1 violation found, 2 inconclusive.')
    .argument('<file...>', 'History files, optionally gzipped; use - for standard input')
    .option('--model <name>', 'Data type that the operations act on, e.g. register, cas-register, kv or queue')
    .addOption(
      new Option('--scenario <name>', "Use a scenario's properties of the history instead of a model").conflicts([
        'model',
        'consistency',
        'initial',
        'budget',
      ]),
    )
    .option('--config <file>', 'Config file for --scenario (default: the nearest petrel.config.ts)')
    .addOption(
      new Option('--format <name>', 'Input format; detected from the content by default').choices([
        'jsonl',
        'edn',
        'text',
        'etcd',
      ]),
    )
    .option('--consistency <name>', 'Consistency model to check, e.g. linearizable, or serializable for transactions')
    .option('--initial <value>', 'Value that each object held before the first operation, as JSON or text')
    .option('--html <file>', 'Write an HTML timeline that highlights conflicting operations')
    .option(
      '--budget <steps>',
      'Maximum search steps before the result is reported as unknown',
      parseCount('--budget', 1, 1e12),
    )
    .addOption(
      new Option('--reporter <form>', 'Report format').choices(['terminal', 'json', 'junit']).conflicts('json'),
    )
    .option('--output-file <file>', 'Write the report to a file and print a summary')
    .addOption(jsonOption())
}

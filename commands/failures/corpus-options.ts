import { type Command, Option } from 'commander'
import { parseCount } from '../../runner/terminal/arguments.ts'
import { configOption, jsonOption, end, examples } from '../shared-options.ts'

export function addCorpus(program: Command): void {
  const corpus = program
    .command('corpus')
    .description('Save runs as regression tests and re-run them')
    .addHelpText('after', examples('corpus add failure.token --expect passes', 'corpus run'))
  const fileOption = () =>
    new Option(
      '--file <file>',
      'File that stores the saved runs (default: petrel.corpus.jsonl next to the config file)',
    )
  corpus
    .command('add')
    .description('Add a run and its expected result to the corpus')
    .argument('<token>', 'Replay token from a failure report, or a file that contains one')
    .option('--why <text>', 'Reason for keeping this run')
    .addOption(
      new Option(
        '--expect <verdict>',
        'Result that petrel corpus run should expect; by default, the result that the run has now',
      ).choices(['passes', 'fails']),
    )
    .option(
      '--max-events <count>',
      'Make petrel corpus run fail if this run takes more than this many events',
      parseCount('--max-events', 1, 1e9),
    )
    .addOption(fileOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (token, options) => end((await import('./corpus.ts')).corpusAddCommand(token, options)))
  corpus
    .command('run')
    .description('Re-run the corpus; exit with 1 on a regression')
    .addOption(fileOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (options) => end((await import('./corpus.ts')).corpusRunCommand(options)))
  corpus
    .command('list')
    .description('List the runs in the corpus')
    .addOption(fileOption())
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (options) => end((await import('./corpus.ts')).corpusListCommand(options)))
}

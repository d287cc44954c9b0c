import type { Command } from 'commander'
import { parseCount } from '../../runner/terminal/arguments.ts'
import { addReportOptions, examples } from '../shared-options.ts'

export function addMerge(program: Command): Command {
  const merge = program
    .command('merge')
    .description('Merge shard results into one report')
    .addHelpText(
      'after',
      examples(
        'run --runs 1000 --shard 1/2 --json --output-file shard-1.json',
        'run --runs 1000 --shard 2/2 --json --output-file shard-2.json',
        'merge shard-1.json shard-2.json',
      ),
    )
    .argument('<file...>', 'JSON output of each petrel run --shard or petrel test --shard')
    .option(
      '--jobs <count>',
      'Number of parallel workers that shrink the failures (default: one per CPU core)',
      parseCount('--jobs', 1, 256),
    )
  addReportOptions(merge)
  return merge
}

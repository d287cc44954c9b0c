import type { Command } from 'commander'
import { parseCount } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import { configOption, jsonOption, HOUR_MS, examples } from '../shared-options.ts'

export function addExplore(program: Command): Command {
  return program
    .command('explore')
    .description('Re-run from an event with new randomness or one injected fault')
    .addHelpText(
      'after',
      examples('explore failure.token --at 120 --reroll 50', 'explore failure.token --at 120 --crash n1'),
    )
    .argument('<token>', 'Replay token from a failure report, or a file that contains one')
    .requiredOption(
      '--at <event>',
      'Number of the event to re-run from; earlier events are unchanged',
      parseCount('--at', 1, 1e9),
    )
    .option(
      '--reroll <count>',
      'Number of times to re-run from the --at event with new randomness (default: 20)',
      parseCount('--reroll', 1, 1_000_000),
    )
    .option('--drop', 'Drop the first message delivered at or after the --at event')
    .option('--duplicate', 'Duplicate the first message delivered at or after the --at event')
    .option(
      '--delay <time>',
      'Delay the first message delivered at or after the --at event, e.g. by 50ms',
      parseDuration('--delay', HOUR_MS),
    )
    .option('--crash <node>', 'Kill this node at the --at event and restart it after 200 ms')
    .option('--power-loss <node>', 'Cut power to this node for 200 ms at the --at event; unsynced writes may be lost')
    .addOption(configOption())
    .addOption(jsonOption())
}

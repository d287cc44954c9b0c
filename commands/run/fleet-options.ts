import { type Command, Option } from 'commander'
import { parseCount } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import { addReportOptions, addSweepOptions, configOption, end, examples, HOUR_MS } from '../shared-options.ts'
import { DEFAULT_SCENARIO } from '../catalogue/help.ts'
import { addDeviationOptions } from './exhaustive-options.ts'

export function addFleet(program: Command): void {
  const fleet = program
    .command('fleet')
    .description('Distribute runs across hosts through a Redis queue')
    .addHelpText(
      'after',
      examples(
        'fleet work --redis redis://127.0.0.1:6379',
        'fleet run raft-kv --runs 100000 --redis redis://127.0.0.1:6379',
      ),
    )
  const redis = ['--redis <url>', 'Redis URL, e.g. redis://127.0.0.1:6379 (default: PETREL_REDIS_URL)'] as const
  const redisTimeout = new Option(
    '--redis-timeout, --patience <time>',
    'How long to wait for Redis after losing the connection',
  )
    .argParser(parseDuration('--redis-timeout', HOUR_MS))
    .default(30_000, '30s')
  const run = fleet
    .command('run')
    .description('Queue runs for the workers and report the result')
    .argument(
      '[scenario...]',
      `Scenario names (default: all in petrel.config.ts, or ${DEFAULT_SCENARIO} if there is no config file)`,
    )
    .option(...redis)
    .option(
      '--chunk <count>',
      'Number of runs in each job that a worker takes from the queue (default: up to 50, and about 500 in a model check)',
      parseCount('--chunk', 1, 100_000),
    )
    .addOption(
      new Option('--lost-after <time>', 'Reassign the jobs of a worker that is unresponsive for this long')
        .argParser(parseDuration('--lost-after', HOUR_MS))
        .default(30_000, '30s'),
    )
    .addOption(redisTimeout)
    .action(async (scenarios, options) => {
      const { fleetModelCheckCommand, fleetRunCommand } = await import('./fleet.ts')
      return end((options.exhaustive === true ? fleetModelCheckCommand : fleetRunCommand)(scenarios, options))
    })
  addSweepOptions(run)
  addReportOptions(run)
  addDeviationOptions(run)
  fleet
    .command('work')
    .description('Start a worker that processes queued runs')
    .option(...redis)
    .option('--jobs <count>', 'Number of parallel workers (default: one per CPU core)', parseCount('--jobs', 1, 256))
    .addOption(redisTimeout)
    .addOption(configOption())
    .action(async (options) => end((await import('./fleet.ts')).fleetWorkCommand(options)))
}

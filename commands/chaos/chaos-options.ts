import { type Command, Option } from 'commander'
import { isLaterStrategy, STRATEGY_NAMES, type StrategyName } from '../../explore/strategies/names.ts'
import { parseCount, parseNemesis, parseProgram, parseSeed } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import type { RunOptions } from '../run/run-options.ts'
import { configOption, examples, HOUR_MS, jsonOption } from '../shared-options.ts'
import { DEFAULT_SCENARIO, SYSTEMS_WITH } from '../catalogue/help.ts'

/** The options of `petrel chaos`. */
export type ChaosOptions = Omit<RunOptions, 'shard' | 'jobs' | 'config' | 'strategy'> & {
  readonly strategy: StrategyName
  readonly config?: string | undefined
  readonly directory?: string
  readonly keep?: boolean
  /** The folder to record the servers in. */
  readonly record?: string
  /** The URL of a RabbitMQ server that replaces the scenario's broker. */
  readonly broker?: string
  /** A file that holds that URL. */
  readonly brokerFile?: string
  /** The command and arguments that restart RabbitMQ. */
  readonly restartBroker?: readonly string[]
  /** Tests complete nodes through their authenticated HTTPS API. */
  readonly https?: boolean
}

export function addChaos(program: Command): Command {
  return program
    .command('chaos')
    .description('Run a scenario against real processes with injected faults')
    .addHelpText('after', examples('chaos raft-kv --duration 10s', 'chaos dht-kv --runs 5 --nemesis kill'))
    .argument('[scenario]', `Scenario name (default: the first in petrel.config.ts, or ${DEFAULT_SCENARIO})`)
    .option('--https', `${SYSTEMS_WITH.https}: test end to end, with TLS and user accounts`)
    .option(
      '--seed <seed>',
      'Random seed of the first run; it selects the workload and faults, as in petrel run',
      parseSeed,
    )
    .option(
      '--runs <count>',
      'Number of times to run the scenario, each with new processes and the next seed (default: 1)',
      parseCount('--runs', 1, 1_000_000),
    )
    .option(
      '--time-limit <time>',
      'Keep starting runs for this long, e.g. 60s or 5m',
      parseDuration('--time-limit', 168 * HOUR_MS),
    )
    .option('--bail', 'Stop after the first failure')
    .option('--nemesis <kinds>', 'Fault kinds to inject, e.g. partition,kill, or none', parseNemesis)
    .addOption(
      new Option('--strategy <name>', 'How to choose the kinds, times and targets of injected faults')
        // Faults on real sockets cannot select message types.
        .choices(STRATEGY_NAMES.filter((name) => !isLaterStrategy(name)))
        .default('cycles'),
    )
    .option(
      '--nodes <count>',
      'Number of servers in each run (default: set by the scenario)',
      parseCount('--nodes', 1, 100),
    )
    .option(
      '--clients <count>',
      'Number of clients (default: 10 times as many as in simulation)',
      parseCount('--clients', 1, 1000),
    )
    .option(
      '--operations <count>',
      'Client operations per run (default: 4 times as many as in simulation)',
      parseCount('--operations', 0, 1_000_000),
    )
    .option('--duration <time>', 'Duration of each run, e.g. 10s', parseDuration('--duration', 24 * HOUR_MS))
    .option('--bug <id>', 'Enable a planted (deliberate) bug, or a harmless variant of the code (ids: see petrel list)')
    .option('--expect-fail', 'Exit with 0 if a failure is found, and with 1 if none is')
    .option('--broker <url>', "Use RabbitMQ instead of the scenario's broker, e.g. amqp://127.0.0.1:5672")
    .addOption(
      new Option('--broker-file <file>', 'Read the RabbitMQ URL from a file, if it has a password').conflicts('broker'),
    )
    .option(
      '--restart-broker <program>',
      'Command that restarts RabbitMQ, run as an injected fault, e.g. "docker restart rabbitmq"',
      parseProgram('--restart-broker'),
    )
    .option('--directory <folder>', 'Save the history of client operations from every run in this folder')
    .option('--record <folder>', 'Record the inputs and outputs of every server in this folder, for petrel replay')
    .option('--keep', "Keep the nodes' data directories after each run")
    .addOption(configOption())
    .addOption(jsonOption())
}

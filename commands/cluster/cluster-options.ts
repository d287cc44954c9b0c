import { type Command, Option } from 'commander'
import { MOST_TOKENS } from '../../nodes/dht/messages/member.ts'
import { parseCount, parseNames } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import { NODE_ROLES } from '../../systems/cluster/system/options.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { decidingOptions, flagOption } from '../pipeline-flags.ts'
import { configOption, datesOption, decimalsOption, end, examples, jsonOption } from '../shared-options.ts'
import { DEFAULT_CLIENT, parseListenAddress } from '../../systems/cluster/shared-options.ts'
import { CLIENT_REQUESTS, PIPELINES, RANKING, SYSTEM_OR_SCENARIO, SYSTEMS_WITH } from '../catalogue/help.ts'
import { implementationOf } from '../catalogue/implementations.ts'

const directoryOption = () =>
  new Option('--directory <folder>', 'Configuration and data directory (default: petrel-data/SYSTEM)')
const basePortOption = () =>
  new Option(
    '--base-port <number>',
    'Port of the first server on each host; further servers use consecutive ports',
  ).argParser(parseCount('--base-port', 1, 65_535))
const tokensOption = () =>
  new Option(
    '--tokens <count>',
    `${SYSTEMS_WITH.ring}: virtual nodes (ring positions) per node (default: 2)`,
  ).argParser(parseCount('--tokens', 1, MOST_TOKENS))
const replicasOption = () =>
  new Option('--replicas <count>', `${SYSTEMS_WITH.ring}: replicas of each key or file (default: 3)`).argParser(
    parseCount('--replicas', 1, 16),
  )
const parametersOption = () =>
  new Option('--parameters <file>', 'Your own system: take its parameters from this JSON file')
const folderOption = () =>
  new Option('--folder <folder>', `${SYSTEMS_WITH.folders}: watch this folder and index its files`)
const tlsOption = () =>
  new Option(
    '--tls',
    `Encrypt traffic and authenticate nodes with mutual TLS (default beyond loopback, and always on in ${SYSTEMS_WITH.https})`,
  ).conflicts('insecure')
const insecureOption = () =>
  new Option(
    '--insecure',
    'Listen beyond loopback without TLS or a credential, so that anyone who can connect has full access',
  )
const tlsCertOption = () =>
  new Option(
    '--tls-cert <file>',
    `${SYSTEMS_WITH.https}: PEM certificate presented to clients (default: issued by the cluster CA)`,
  )
const tlsKeyOption = () => new Option('--tls-key <file>', `${SYSTEMS_WITH.https}: private key for --tls-cert`)
const brokerOption = () =>
  new Option('--broker <url>', `${PIPELINES}: use RabbitMQ instead of the built-in broker, e.g. amqp://127.0.0.1:5672`)
const brokerFileOption = () =>
  new Option(
    '--broker-file <file>',
    `${PIPELINES}: read the RabbitMQ URL from a file (or set PETREL_BROKER_URL)`,
  ).conflicts('broker')
const allowedHostsOption = (scope: string) =>
  new Option('--allowed-hosts <names>', `${scope}: also accept HTTP requests for these host names`).argParser(
    parseNames('--allowed-hosts'),
  )
const bugOption = () => new Option('--bug <id>', 'Enable a planted bug in the servers (see petrel list)')
const recordOption = () =>
  new Option('--record <folder>', 'Record the inputs and outputs of each server for petrel replay <folder>')

const FLAGS = pipelines.flatMap(({ name, flags = [] }) => flags.map((flag) => ({ pipeline: name, flag })))
const SETTINGS = pipelines.flatMap(({ name, settings = [] }) =>
  settings.map((setting) => ({ pipeline: name, ...setting })),
)

/** Adds the pipeline options that `setup` and `up` share. */
function addDeploymentOptions(command: Command): void {
  const count = (flag: string, about: string, min: number, max: number): Option =>
    new Option(`${flag} <count>`, `${PIPELINES}: ${about}`).argParser(parseCount(flag, min, max))
  const time = (flag: string, about: string): Option =>
    new Option(`${flag} <time>`, `${PIPELINES}: ${about}`).argParser(parseDuration(flag, 3_600_000))
  const options = [
    count('--workers', 'number of worker processes that compute the queries (default: 2)', 1, 64),
    new Option(
      '--scale <counts>',
      `${PIPELINES}: give stages or kinds of stage their own workers, e.g. distances=2,join=1, or none`,
    ),
    count('--max-clients', 'maximum number of concurrent clients (default: 5)', 1, 100),
    count('--monitors', 'number of monitors, which restart unresponsive nodes (default: 3)', 0, 9),
    time('--check-interval', 'time between health checks of each node (default: 5s)'),
    time('--ping-timeout', 'how long a node may take to answer a health check (default: 2s)'),
    count('--max-failed-checks', 'consecutive failed health checks before a node is restarted (default: 3)', 1, 1_000),
    time(
      '--leader-timeout',
      'how long the leading monitor may be unresponsive before a new one is elected (default: 5s)',
    ),
    brokerOption(),
    brokerFileOption(),
    ...SETTINGS.map(({ pipeline, flags, about }) => new Option(flags, `${pipeline}: ${about}`)),
  ]
  for (const option of options) command.addOption(option)
}

export function addSetup(program: Command): void {
  const setup = program
    .command('setup')
    .description('Create the configuration and data directories of a cluster')
    .addHelpText(
      'after',
      examples('setup raft-kv --nodes 3 --host 10.0.0.1,10.0.0.2,10.0.0.3', 'setup coffee-shop --compose'),
    )
    .argument('<system>', SYSTEM_OR_SCENARIO)
    .addOption(configOption())
    .addOption(parametersOption())
    .option(
      '--nodes, --servers <count>',
      `Number of servers (default: 5; ${SYSTEMS_WITH.ring}: 3)`,
      parseCount('--servers', 1, 64),
    )
    .option(
      '--clients <count>',
      'Number of client configuration files to write (c1, c2, …), for petrel client --name (default: 3)',
      parseCount('--clients', 0, 1_000),
    )
    .addOption(directoryOption())
    .option('--host <names>', 'Hosts to distribute the servers across, e.g. 10.0.0.1,10.0.0.2', parseNames('--host'))
    .addOption(basePortOption())
    .addOption(
      new Option(
        '--addresses <file>',
        'Read server names and addresses from a file, with lines such as n1 10.0.0.1:7001',
      ).conflicts(['servers', 'host', 'basePort']),
    )
    .addOption(tokensOption())
    .addOption(replicasOption())
    .addOption(tlsOption())
    .addOption(insecureOption())
    .option('--restore <file>', `${SYSTEMS_WITH.backupFiles}: create the cluster with the data of this backup`)
    .addOption(
      new Option('--compose', 'Also write a Dockerfile and a Compose file, with one container per node').conflicts([
        'host',
        'addresses',
      ]),
    )
    .option('--monitoring', 'With --compose, add Prometheus, and Grafana with a dashboard')
    .option(
      '--folder <folder>',
      `${SYSTEMS_WITH.folders}: with --compose, mount this folder read-only and index its files; repeat it for further nodes`,
      (folder: string, earlier: readonly string[] = []) => [...earlier, folder],
    )
    .option('--rabbitmq', `${PIPELINES}: with --compose, use a RabbitMQ container as the broker`)
    .option(
      '--revive-containers',
      `${PIPELINES}: with --compose, let monitors restart containers through the engine's socket, which gives root on the host`,
    )
    .option('--force', 'Overwrite the existing configuration and keep the data')
    .addOption(jsonOption())

  addDeploymentOptions(setup)
  setup.action((system, options) => end(implementationOf(system).setup(options)))
}

export function addUp(program: Command): void {
  const up = program
    .command('up')
    .description('Start a local cluster and run it until interrupted')
    .addHelpText(
      'after',
      examples('up raft-kv --nodes 3', 'up distrisearch --folder ./documents', 'up coffee-shop --workers 4'),
    )
    .argument('<system>', SYSTEM_OR_SCENARIO)
    .addOption(configOption())
    .addOption(parametersOption())
    .option(
      '--nodes <count>',
      `Number of servers in a new cluster (default: 5; ${SYSTEMS_WITH.ring}: 3)`,
      parseCount('--nodes', 1, 64),
    )
    .addOption(directoryOption())
    .addOption(basePortOption())
    .addOption(tokensOption())
    .addOption(replicasOption())
    .addOption(tlsOption())
    .addOption(insecureOption())

    .option(
      '--host <name>',
      `${PIPELINES}: start only the nodes assigned to this host; a new cluster listens on this address`,
    )
    .addOption(folderOption())
    .addOption(tlsCertOption())
    .addOption(tlsKeyOption())
    .option(
      '--restore <folder>',
      `${SYSTEMS_WITH.checkpoints}: after starting, restore the backup (checkpoint) in this folder`,
    )
    .option('--no-restart', 'Do not restart servers that exit')
    .addOption(bugOption())
    .addOption(recordOption())
    .option('--verbose', 'Print server logs to standard error')
  addDeploymentOptions(up)
  up.action((system, options) => serve(() => implementationOf(system).up(options)))
}

export function addNode(program: Command): void {
  program
    .command('node')
    .description('Run a single server in the foreground')
    .addHelpText(
      'after',
      examples('node raft-kv n1 --metrics 9101', 'node dht-kv --port 8082 --seeds http://127.0.0.1:7101'),
    )
    .argument('<system>', SYSTEM_OR_SCENARIO)
    .addOption(configOption())
    .argument(
      '[id]',
      `Server name, e.g. n1 (optional for ${SYSTEMS_WITH.standaloneNodes}, and for a monitor with MONITOR_ID set)`,
    )
    .addOption(directoryOption())
    .option(
      '--port <number>',
      `${SYSTEMS_WITH.ring}: port to listen on (default: 8080)`,
      parseCount('--port', 1, 65_535),
    )
    .option(
      '--host <url>',
      `${SYSTEMS_WITH.ring}: URL advertised to other nodes (default: http://127.0.0.1:PORT, or https)`,
    )
    .option(
      '--listen <addresses>',
      `${SYSTEMS_WITH.ring}: addresses to bind to, if different from --host`,
      parseNames('--listen'),
    )
    .option('--seeds <urls>', `${SYSTEMS_WITH.ring}: URLs of existing nodes to join`, parseNames('--seeds'))
    .option(
      '--new-cluster',
      `${SYSTEMS_WITH.ring}: create a cluster; give this only at the first start of its first node`,
    )
    .addOption(tokensOption())
    .addOption(replicasOption())
    .option(
      '--parameters <file>',
      `${SYSTEMS_WITH.ring}: read quorum sizes and timeouts from this params.json file, as written by petrel setup`,
    )
    .option('--data <folder>', `${SYSTEMS_WITH.ring}: data directory (default: petrel-data/SYSTEM/PORT)`)
    .option(
      '--key <file>',
      `${SYSTEMS_WITH.ring}: file with the cluster key (access.key), copied from another node; enables TLS in ${SYSTEMS_WITH.optionalRingTls}`,
    )
    .option(
      '--client-listen <address>',
      `${SYSTEMS_WITH.https}: additional address that only serves clients, e.g. 0.0.0.0:443`,
    )
    .addOption(tlsCertOption())
    .addOption(tlsKeyOption())
    .addOption(folderOption())
    .addOption(
      new Option(
        '--role <role>',
        `${SYSTEMS_WITH.roles}: a worker stores files, a gateway serves clients, a hybrid (the default) does both`,
      ).choices(NODE_ROLES),
    )
    .option(
      '--metrics <port>',
      'Serve /metrics, /healthz and /readyz on a loopback port or on HOST:PORT',
      parseListenAddress('--metrics'),
    )
    .addOption(allowedHostsOption(`For --metrics, ${SYSTEMS_WITH.standaloneNodes}`))
    .addOption(insecureOption())
    .option('--containers <project>', `${PIPELINES}: the Compose project whose containers the supervisor restarts`)
    .addOption(brokerOption())
    .addOption(brokerFileOption())
    .addOption(bugOption())
    .addOption(recordOption())
    .action(async (system, id, options) => {
      await serve(() => implementationOf(system).node(id, options))
    })
}

/** Runs a command that a supervisor may restart. */
async function serve(command: () => Promise<number>): Promise<void> {
  const { restartingAfterIoError } = await import('../../systems/cluster/run-node.ts')
  await end(restartingAfterIoError(command()))
}

export function addClient(program: Command): void {
  const client = program
    .command('client')
    .description('Send a request to a running cluster')
    .addHelpText('after', CLIENT_REQUESTS)
    .addHelpText(
      'after',
      examples(
        'client raft-kv set bird petrel',
        'client distrisearch search storm type=pdf',
        'client coffee-shop --data sales --results answers',
      ),
    )
    .argument('<system>', SYSTEM_OR_SCENARIO)
    .addOption(configOption())
    .argument(
      '[request...]',
      `One of the requests below. For ${SYSTEMS_WITH.clientSessions}, omit it to start an interactive session`,
    )
    .addOption(directoryOption())
    .option(
      '--name <client>',
      'Name of the client configuration file to use, as written by petrel setup',
      DEFAULT_CLIENT,
    )
    .option(
      '--timeout <time>',
      `Time limit for the whole command (default for a ${SYSTEMS_WITH.clientSessions} request: TIME_TO_RETRY in params.json)`,
      parseDuration('--timeout', 86_400_000),
    )
    .option('--address <address>', 'HOST:PORT of the node or gateway to contact, or of the new server (add, replace)')
    .option('--data <folder>', `${PIPELINES}: folder with the input CSV files`)
    .option(
      '--key <file>',
      `${SYSTEMS_WITH.https}: act as the operator of the node at --address, with its cluster's access.key`,
    )
    .option(
      '--results <folder>',
      `${PIPELINES}: output folder; results go in a session_ID subfolder (default: results)`,
    )
    .option(
      '--top <count>',
      `${RANKING}: number of best-selling products to list per month (default: 1)`,
      parseCount('--top', 1, 1e6),
    )
    .addOption(decimalsOption())
    .addOption(datesOption())
    .addOption(jsonOption())
    .addOption(
      new Option('--http <port>', 'Serve a web UI and an HTTP API on a loopback port or on HOST:PORT').conflicts(
        'json',
      ),
    )
    .addOption(allowedHostsOption('With --http'))
    .addOption(insecureOption())
    .option(
      '--force',
      `${SYSTEMS_WITH.ring}: remove or replace a dead node even if only dead nodes may hold some writes`,
    )
    .action((system, words, options, command) => {
      const hasName = command.getOptionValueSource('name') === 'cli'
      const run = (): Promise<number> => implementationOf(system).client(words, options, hasName)
      return options.http === undefined ? end(run()) : serve(run)
    })
  for (const option of decidingOptions(`${PIPELINES}: `)) client.addOption(option)
  for (const { pipeline, flag } of FLAGS) client.addOption(flagOption(flag, `${pipeline}: `))
}

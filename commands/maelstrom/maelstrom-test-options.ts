import { type Command, Option } from 'commander'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { parseCount, parseNemesis, parseSeed } from '../../runner/terminal/arguments.ts'
import { warn } from '../../runner/terminal/output.ts'
import { addLocalOptions, type RunOptions } from '../run/run-options.ts'
import { addReportOptions, examples, RUN_OPTIONS } from '../shared-options.ts'

/** The options of `petrel maelstrom test`, in Maelstrom's units: intervals in seconds, latencies in milliseconds. */
export interface MaelstromTestOptions extends RunOptions {
  readonly workload: string
  readonly bin: string
  readonly nodeCount?: number
  readonly concurrency: string
  readonly timeLimit: number
  readonly rate: number
  readonly latency: number
  readonly latencyDist: 'constant' | 'uniform' | 'exponential'
  readonly nemesisInterval: number
  readonly topology?: string
  readonly availability?: number
  readonly consistencyModels?: string
  readonly keyCount?: number
  readonly maxTxnLength?: number
  readonly maxWritesPerKey?: number
  readonly testCount: number
  readonly logStderr?: boolean
  readonly logNetSend?: boolean
  readonly logNetRecv?: boolean
  readonly maxMsgsPerOp?: number
  readonly maxMedianLatency?: number
  readonly maxLatency?: number
}

export function addMaelstromTest(maelstrom: Command): Command {
  const test = maelstrom
    .command('test')
    .description("Run a test with Maelstrom's own options and defaults")
    .showHelpAfterError('See petrel maelstrom test --help.')
    .addHelpText('after', examples('maelstrom test -w broadcast --bin node.wasm --time-limit 20 --nemesis partition'))
    .argument('[args...]', 'Arguments for the program')
    .optionsGroup("Maelstrom's options:")
    .option('-w, --workload <name>', 'Workload, e.g. echo, broadcast or kafka', 'lin-kv')
    .requiredOption('--bin <file>', 'Node.js program, or Go program built with GOOS=js GOARCH=wasm')
    .addOption(integer('--node-count <count>', 'Number of nodes, from n0 (default: n1 to n5)', 1000))
    .option('--concurrency <count>', 'Number of clients; 2n means two per node', '1n')
    .addOption(integer('--time-limit <seconds>', 'Simulated time for requests and faults', 3600).default(60))
    .addOption(decimal('--rate <count>', 'Requests per second', 0, 1e6).default(5))
    .addOption(decimal('--latency <ms>', 'Mean latency between nodes', 0, 60_000).default(0))
    .addOption(
      new Option('--latency-dist <name>', 'Latency distribution')
        .choices(['constant', 'uniform', 'exponential'])
        .default('constant'),
    )
    .option('--nemesis <kinds>', "Faults: partition, or Petrel's other kinds, e.g. kill (default: none)", parseNemesis)
    .addOption(decimal('--nemesis-interval <seconds>', 'Mean length of partitions and gaps', 0.1, 3600).default(10))
    .option('--topology <name>', 'Broadcast topology: grid, line, total, tree, tree3 or tree4 (default: grid)')
    .option('--availability <fraction>', 'Requests that must succeed: total, or 0 to 1', parseAvailability)
    .option('--consistency-models <list>', 'Isolation levels to check (default: strict-serializable)')
    .addOption(integer('--key-count <count>', 'Active keys in kafka and transactions (default: 10)', 10_000))
    .addOption(integer('--max-txn-length <count>', 'Maximum operations per transaction (default: 4)', 100))
    .addOption(integer('--max-writes-per-key <count>', 'Writes before a key is replaced (default: 16)', 1e9))
    .addOption(integer('--test-count <count>', 'Number of seeds to run, until one fails', 1e9).default(1))
    .option('--log-stderr', 'Print the standard error of the nodes for the first seed')
    .option('--log-net-send', 'Print the messages sent for the first seed')
    .option('--log-net-recv', 'Print the messages received for the first seed')
    .optionsGroup('Limits:')
    .addOption(decimal('--max-msgs-per-op <count>', 'Fail above this many server messages per operation', 0, 1e9))
    .addOption(
      decimal(
        '--max-median-latency <ms>',
        'Fail if the median broadcast takes longer than this to reach all nodes',
        0,
        1e9,
      ),
    )
    .addOption(decimal('--max-latency <ms>', 'Fail if any broadcast takes longer than this to reach all nodes', 0, 1e9))
    .optionsGroup(RUN_OPTIONS)
    .option('--seed <seed>', 'First seed (default: 1)', parseSeed)
    .option('--verify', 'Check determinism: repeat each run in a fresh worker and compare')
  addReportOptions(test)
  addLocalOptions(test)
  // Commander would let the parent consume the options that both commands have, such as --time-limit.
  const parseOptions = maelstrom.parseOptions.bind(maelstrom)
  maelstrom.parseOptions = (args) =>
    maelstrom.parent?.args[1] === 'test' ? { operands: [], unknown: args.map(withHyphens) } : parseOptions(args)
  return test
}

/** Challenge 6c is published with an en dash in `--nemesis`. */
function withHyphens(arg: string, index: number, args: readonly string[]): string {
  const fixed = args.slice(0, index).includes('--') ? arg : arg.replace(/^[–—]-?(?=[a-z]{2})/, '--')
  if (fixed !== arg) warn(`reading ${arg} as ${fixed}. Maelstrom would pass it to the program, because of its dash.`)
  return fixed
}

function integer(flags: string, description: string, max: number): Option {
  const option = new Option(flags, description)
  return option.argParser(parseCount(option.long!, 1, max))
}

function decimal(flags: string, description: string, min: number, max: number): Option {
  const option = new Option(flags, description)
  return option.argParser((text) => numberIn(text, min, max, `${option.long} ${text}: expected`))
}

function parseAvailability(text: string): number {
  return text === 'total' ? 1 : numberIn(text, 0, 1, `--availability ${text}: expected total or`)
}

function numberIn(text: string, min: number, max: number, prefix: string): number {
  const value = Number(text)
  if (text.trim() !== '' && value >= min && value <= max) return value
  throw new UsageError('out-of-range', `${prefix} a number from ${min} to ${max}.`)
}

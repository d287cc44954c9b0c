/** The options that the commands for testing take in each of their modes. */
import { existsSync, statSync } from 'node:fs'
import { type CommandLine, type Exception, type Flag, flags, type OptionRules, type Request } from './check-options.ts'

/** The options that select one run. */
const ONE_RUN = flags('--config --seed --nemesis --strategy --nodes --clients --operations --duration --bug')
const REPORT = flags('--expect-fail --no-shrink --reporter --output-file --json --verbose --html')
const SWEEP = [...REPORT, ...flags('--runs --time-limit --bail --all-failures --verify --wire --jobs')]
const COVERAGE = flags('--coverage --coverage-include --coverage-exclude')
const MODEL = flags(`
  --exhaustive --config --seed --nodes --clients --operations --duration --bug
  --time-limit --expect-fail --json --output-file --no-shrink`)
const COMMON_BOUNDS = flags('--workload --max-states --drops --duplicates --kills --power-losses')
const STEP_BOUNDS = flags('--depth --timeouts --timers --network --syncs --symmetry --partial-order')
const BOUNDS: readonly Flag[] = ['--deviations', ...COMMON_BOUNDS, ...STEP_BOUNDS]

function has(option: string): (line: CommandLine) => boolean {
  return ({ options }) => options[option] !== undefined
}

function adviceFor(options: readonly Flag[], advice: string): Record<Flag, string> {
  return Object.fromEntries(options.map((flag) => [flag, advice]))
}

const ADD_EXHAUSTIVE = adviceFor(BOUNDS, 'It only applies to model checking. Add --exhaustive.')
const WITH_WORKLOAD: Exception = { flags: ['--operations'], circumstance: 'with --workload', applies: has('workload') }

export const RUN_RULES: OptionRules = {
  requests: [
    {
      name: 'model checking with --deviations',
      matches: (line) => has('exhaustive')(line) && has('deviations')(line),
      takes: [...MODEL, ...COMMON_BOUNDS, '--deviations', '--jobs', '--shard'],
    },
    {
      name: 'model checking',
      matches: has('exhaustive'),
      takes: [...MODEL, ...COMMON_BOUNDS, ...STEP_BOUNDS, '--jobs'],
      advice: { '--shard': 'Add --deviations.' },
    },
    {
      name: 'a run in the viewer',
      matches: has('watch'),
      takes: [...ONE_RUN, '--watch', '--deployed'],
      advice: ADD_EXHAUSTIVE,
    },
    {
      name: 'a sweep of the deployed program',
      matches: has('deployed'),
      takes: [...ONE_RUN, ...SWEEP, '--shard', '--deployed'].filter((flag) => flag !== '--wire') as Flag[],
    },
    {
      name: 'a sweep',
      matches: () => true,
      takes: [...ONE_RUN, ...SWEEP, ...COVERAGE, '--shard', '--routes'],
      advice: ADD_EXHAUSTIVE,
    },
  ],
  exceptions: [WITH_WORKLOAD],
}

const FLEET = flags('--redis --chunk --lost-after --patience')

export const FLEET_RUN_RULES: OptionRules = {
  requests: [
    {
      name: 'model checking',
      matches: has('exhaustive'),
      takes: [...FLEET, ...MODEL, ...COMMON_BOUNDS, '--deviations'],
    },
    {
      name: 'a sweep',
      matches: () => true,
      takes: [...FLEET, ...ONE_RUN, ...SWEEP].filter((flag) => !['--jobs', '--verbose', '--html'].includes(flag)),
      advice: ADD_EXHAUSTIVE,
    },
  ],
  needs: { '--exhaustive': '--deviations' },
  exceptions: [WITH_WORKLOAD],
}

const REPLAY = flags('--config --full --json')
/** The ways to show a single run. */
const VIEWS = flags('--at --reporter --save --watch')
const PLAN = flags('--seed --clients --operations --nemesis')
const BRANCH = flags('--scenario --runs --for')
const NEEDS_BRANCH = adviceFor([...PLAN, ...BRANCH], 'It requires a scenario name, or a recording with --branch POINT.')

function isRecording({ words: [given = ''], options }: CommandLine): boolean {
  return options['seed'] === undefined && existsSync(given) && statSync(given).isDirectory()
}

/** A scenario often has the name of a folder or a file, so `--seed` decides between them. */
function isScenarioName({ words: [given = ''], options }: CommandLine): boolean {
  return options['seed'] !== undefined || !(given.includes('.') || existsSync(given))
}

const REPLAYS: readonly Request[] = [
  {
    name: 'a branch of a recording',
    matches: has('branch'),
    takes: [...REPLAY, ...PLAN, ...BRANCH, ...flags('--branch --machines --no-shrink')],
    advice: adviceFor(flags('--at --save --reporter'), 'Use --full or --json instead.'),
  },
  {
    name: 'a recording',
    matches: isRecording,
    takes: [...REPLAY, ...flags('--machines --at --reporter')],
    advice: { ...NEEDS_BRANCH, '--save': 'It applies only to tokens. Use --full, --at or --json.' },
  },
  {
    name: 'the replay of a seed',
    matches: isScenarioName,
    takes: [...REPLAY, ...VIEWS, ...PLAN, '--bug'],
  },
  {
    name: 'a token, which already contains its settings',
    matches: () => true,
    takes: [...REPLAY, ...VIEWS],
    advice: NEEDS_BRANCH,
  },
]

function isSingleRun(line: CommandLine): boolean {
  return !has('branch')(line) && !isRecording(line)
}

export const REPLAY_RULES: OptionRules = {
  requests: REPLAYS,
  exceptions: [
    {
      flags: flags('--full --json --at --reporter --save'),
      circumstance: 'with --watch',
      applies: (line) => has('watch')(line) && isSingleRun(line),
    },
    {
      flags: flags('--full --save'),
      circumstance: 'with --at',
      applies: (line) => has('at')(line) && isSingleRun(line),
    },
    {
      flags: ['--reporter'],
      circumstance: 'with --at',
      applies: (line) => has('at')(line) && line.options['reporter'] === 'mermaid' && isSingleRun(line),
    },
    {
      flags: ['--full'],
      circumstance: 'on this report format',
      applies: ({ options: { json, reporter = 'terminal' } }) => json === true || reporter !== 'terminal',
    },
  ],
}

const CHAOS = [...ONE_RUN, ...flags('--runs --time-limit --bail --expect-fail --directory --keep --json')]

export const CHAOS_RULES: OptionRules = {
  requests: [
    {
      name: 'chaos testing with --https',
      matches: has('https'),
      takes: [...CHAOS.filter((flag) => flag !== '--operations'), '--https'],
    },
    {
      name: 'chaos testing',
      matches: () => true,
      takes: [...CHAOS, ...flags('--broker --broker-file --restart-broker --record')],
    },
  ],
}

/** A HAR file gives neither a check nor fixtures, so the options that turn those off are fulfilled. */
const RECORD = flags('--output --name --keep --mask --no-check --no-fixtures')
const OF_PROCESSES = flags('--allow-remote-database --trpc-path --service')

export const RECORD_RULES: OptionRules = {
  requests: [
    { name: 'a HAR file', matches: has('from'), takes: [...RECORD, '--from', '--host'] },
    {
      name: 'the recording of a command',
      matches: () => true,
      takes: [...RECORD, ...OF_PROCESSES, '--database'],
      advice: { '--host': 'It applies only to --from.' },
    },
  ],
  exceptions: [
    { flags: ['--service'], circumstance: 'with --no-check', applies: ({ options }) => options['check'] === false },
    {
      flags: ['--allow-remote-database'],
      circumstance: 'with --no-fixtures',
      applies: ({ options }) => options['fixtures'] === false,
    },
  ],
}

export const CHECK_RULES: OptionRules = {
  exceptions: [{ flags: ['--config'], circumstance: 'without --scenario', applies: (line) => !has('scenario')(line) }],
}

/** The benchmarks that read `--histories` have names with this prefix. */
const OF_HISTORIES = 'linearizable'

export const BENCH_RULES: OptionRules = {
  exceptions: [
    {
      flags: ['--histories'],
      circumstance: 'on the benchmarks that --only selects',
      applies: ({ options: { only = '' } }) => !OF_HISTORIES.startsWith(only) && !only.startsWith(OF_HISTORIES),
    },
  ],
}

const TRANSACTIONS = ['txn-list-append', 'txn-rw-register']
/** The options that only some of Maelstrom's workloads read. */
const OF_WORKLOADS = [
  { flags: ['--topology'], workloads: ['broadcast'] },
  { flags: flags('--consistency --consistency-models --max-txn-length'), workloads: TRANSACTIONS },
  { flags: flags('--key-count --max-writes-per-key'), workloads: ['kafka', ...TRANSACTIONS] },
]

function maelstromExceptions(workloadOf: (line: CommandLine) => string): readonly Exception[] {
  return OF_WORKLOADS.map(({ flags: options, workloads }) => ({
    flags: options,
    circumstance: `on workloads other than ${workloads.join(', ')}`,
    applies: (line: CommandLine) => !workloads.includes(workloadOf(line)),
  }))
}

export const MAELSTROM_RULES: OptionRules = {
  exceptions: [
    ...maelstromExceptions(({ words: [workload = ''] }) => workload),
    { flags: SWEEP, circumstance: 'with --watch', applies: has('watch') },
  ],
}

export const MAELSTROM_TEST_RULES: OptionRules = {
  exceptions: [
    ...maelstromExceptions(({ options }) => options['workload']),
    {
      flags: [...REPORT, ...flags('--test-count --verify --jobs')],
      circumstance: 'with --watch',
      applies: has('watch'),
    },
    {
      flags: ['--nemesis-interval'],
      circumstance: 'without --nemesis partition',
      applies: ({ options: { nemesis = [] } }) => !nemesis.includes('partition'),
    },
  ],
}

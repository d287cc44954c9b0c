/** The options that each request of `petrel client` takes. */
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { ofScenario } from './system-options.ts'
import { type CommandLine, flags, type OptionRules, type Request } from './check-options.ts'

type Uses = Omit<Request, 'name' | 'matches'>

/** What every request to a running cluster takes. */
const ONLINE = flags('--directory --address --timeout --json')
const PAGE = flags('--http --allowed-hosts')
/** A ring serves its own page, and its clients have no configuration files. */
const OF_RAFT_ONLY = [...PAGE, '--name']

function ofAction(system: string, action: string, uses: Uses): Request {
  return { name: `${system} ${action}`, matches: ({ words }) => words[0] === system && words[1] === action, ...uses }
}

function ofOtherActions(system: string, uses: Uses): Request {
  return { name: system, matches: ({ words }) => words[0] === system, ...uses }
}

const RAFT: readonly Request[] = [
  ofAction('raft-kv', 'verify', { takes: ['--json'], ignores: flags('--directory --address --timeout --name') }),
  ofAction('raft-kv', 'recover', {
    takes: flags('--directory --json'),
    ignores: flags('--timeout --name'),
    advice: { '--address': "It reads a local disk, so run it on the server's host." },
  }),
  ofOtherActions('raft-kv', { takes: [...ONLINE, ...OF_RAFT_ONLY] }),
]

const DHT: readonly Request[] = [
  ofAction('dht-kv', 'verify', {
    takes: ['--json'],
    ignores: [...OF_RAFT_ONLY, ...flags('--directory --address --timeout')],
  }),
  ofAction('dht-kv', 'certificate', {
    takes: flags('--directory --json'),
    ignores: [...OF_RAFT_ONLY, '--timeout'],
    advice: { '--address': "Pass --directory with a copy of that cluster's configuration." },
  }),
  ofOtherActions('dht-kv', { takes: ONLINE, ignores: OF_RAFT_ONLY }),
]

/** Here `--address` is that of the new node, so a key for the node at that address would select no cluster. */
const SEARCH_JOIN: Uses = {
  takes: ONLINE,
  ignores: OF_RAFT_ONLY,
  advice: { '--key': "It changes the cluster of --directory, with that directory's key." },
}

function isSchedule({ words: [system, action, ...rest] }: CommandLine): boolean {
  return system === 'distrisearch' && action === 'checkpoint' && rest.some((word) => word.startsWith('every='))
}

const SEARCH: readonly Request[] = [
  ofAction('distrisearch', 'verify', {
    takes: ['--json'],
    ignores: [...OF_RAFT_ONLY, ...flags('--directory --address --key --timeout')],
  }),
  ofAction('distrisearch', 'add', SEARCH_JOIN),
  ofAction('distrisearch', 'replace', SEARCH_JOIN),
  {
    name: 'a schedule of checkpoints',
    matches: isSchedule,
    takes: flags('--directory --address --key --json'),
    ignores: [...OF_RAFT_ONLY, '--timeout'],
  },
  ofOtherActions('distrisearch', { takes: [...ONLINE, '--key'], ignores: OF_RAFT_ONLY }),
]

function ofPipeline({ name, top, flags: own = [] }: PipelineEntry): readonly Request[] {
  const session = [
    ...flags('--data --results --decimals --dates'),
    ...(top === undefined ? [] : ['--top']),
    ...own.map(({ option }) => `--${option}`),
  ]
  return [
    ofAction(name, 'status', { takes: ONLINE, ignores: session }),
    ofOtherActions(name, { takes: [...ONLINE, ...session] }),
  ]
}

export const CLIENT_RULES: OptionRules = {
  requests: [
    ...RAFT,
    ...DHT,
    ...SEARCH,
    ...pipelines.flatMap(ofPipeline),
    ofScenario(flags('--name --timeout --json')),
  ],
  needs: { '--allowed-hosts': '--http', '--key': '--address' },
}

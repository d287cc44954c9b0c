/** The options that each request of `petrel client` takes. */
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { ofOwnSystem } from './system-options.ts'
import { type CommandLine, flags, type OptionRules, type Request } from '../options/check-options.ts'

type Uses = Omit<Request, 'name' | 'matches'>

/** What every request to a running cluster takes. */
const ONLINE = flags('--directory --address --timeout --json')
const PAGE = flags('--http --allowed-hosts --insecure')
/** A ring serves its own page, and its clients have no configuration files. */
const OF_RAFT_ONLY = [...PAGE, '--name']

function ofAction(system: string, action: string, uses: Uses): Request {
  return { name: `${system} ${action}`, matches: ({ words }) => words[0] === system && words[1] === action, ...uses }
}

function ofOtherActions(system: string, uses: Uses): Request {
  return { name: system, matches: ({ words }) => words[0] === system, ...uses }
}

const RAFT: readonly Request[] = [
  ofAction('raft-kv', 'verify', { takes: ['--json'] }),
  ofAction('raft-kv', 'recover', {
    takes: flags('--directory --json'),
    advice: { '--address': "It reads a local disk, so run it on the server's host." },
  }),
  ofOtherActions('raft-kv', { takes: [...ONLINE, ...OF_RAFT_ONLY] }),
]

const DHT: readonly Request[] = [
  ofAction('dht-kv', 'verify', {
    takes: ['--json'],
  }),
  ofAction('dht-kv', 'certificate', {
    takes: flags('--directory --json'),
    advice: { '--address': "Pass --directory with a copy of that cluster's configuration." },
  }),
  ofAction('dht-kv', 'remove', { takes: [...ONLINE, '--force'] }),
  ofAction('dht-kv', 'replace', { takes: [...ONLINE, '--force'] }),
  ofOtherActions('dht-kv', { takes: ONLINE }),
]

/** Here `--address` is that of the new node, so a key for the node at that address would select no cluster. */
const SEARCH_JOIN: Uses = {
  takes: ONLINE,
  advice: { '--key': "It changes the cluster of --directory, with that directory's key." },
}

function isSchedule({ words: [system, action, ...rest] }: CommandLine): boolean {
  return system === 'distrisearch' && action === 'checkpoint' && rest.some((word) => word.startsWith('every='))
}

const SEARCH: readonly Request[] = [
  ofAction('distrisearch', 'verify', {
    takes: ['--json'],
  }),
  ofAction('distrisearch', 'add', SEARCH_JOIN),
  ofAction('distrisearch', 'replace', { ...SEARCH_JOIN, takes: [...ONLINE, '--force'] }),
  ofAction('distrisearch', 'remove', { takes: [...ONLINE, '--key', '--force'] }),
  {
    name: 'a schedule of checkpoints',
    matches: isSchedule,
    takes: flags('--directory --address --key --json'),
  },
  ofOtherActions('distrisearch', { takes: [...ONLINE, '--key'] }),
]

function ofPipeline({ name, top, flags: own = [] }: PipelineEntry): readonly Request[] {
  const session = [
    ...flags('--data --results --decimals --dates --max-rejected --allow-identical-files --time-zone'),
    ...(top === undefined ? [] : ['--top']),
    ...own.map(({ option }) => `--${option}`),
  ]
  return [ofAction(name, 'status', { takes: ONLINE }), ofOtherActions(name, { takes: [...ONLINE, ...session] })]
}

export const CLIENT_RULES: OptionRules = {
  requests: [...RAFT, ...DHT, ...SEARCH, ...pipelines.flatMap(ofPipeline), ofOwnSystem([...ONLINE, ...OF_RAFT_ONLY])],
  needs: { '--allowed-hosts': '--http', '--key': '--address' },
}

/** The options that `petrel setup`, `petrel up` and `petrel node` take for each system. */
import { Option } from 'commander'
import { SYSTEM_NAMES } from '../../systems/index.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { type CommandLine, type Flag, flags, type OptionRules, type Request } from '../options/check-options.ts'

/** The options of a pipeline that `setup` and `up` share. */
const DEPLOYMENT = flags(`
  --directory --base-port --host --tls --insecure --workers --scale --max-clients --broker --broker-file
  --monitors --check-interval --ping-timeout --max-failed-checks --leader-timeout`)
const RING = flags('--tokens --replicas')

/** A request that the name of the system identifies. */
function ofSystem(name: string, takes: readonly Flag[]): Request {
  return { name, matches: ({ words }) => words[0] === name, takes }
}

export function ofOwnSystem(takes: readonly Flag[]): Request {
  return {
    name: `a system of your own. The bundled systems are ${SYSTEM_NAMES.join(', ')}`,
    matches: ({ words: [system = ''] }) => !SYSTEM_NAMES.includes(system),
    takes: ['--config', '--directory', ...takes],
  }
}

function ofPipelines(takes: readonly Flag[]): readonly Request[] {
  return pipelines.map((pipeline) => ofSystem(pipeline.name, [...DEPLOYMENT, ...settingsOf(pipeline), ...takes]))
}

function settingsOf({ settings = [] }: PipelineEntry): readonly Flag[] {
  return settings.map((setting) => new Option(setting.flags).long!)
}

const SETUP = flags('--compose --monitoring --force --json')
const STORE_SETUP = [
  ...SETUP,
  ...flags('--servers --clients --directory --host --base-port --addresses --tls --insecure --restore'),
]

export const SETUP_RULES: OptionRules = {
  requests: [
    ofSystem('raft-kv', STORE_SETUP),
    ofSystem('dht-kv', [...STORE_SETUP, ...RING]),
    // With --restore, the command explains how a checkpoint is restored.
    ofSystem('distrisearch', [...STORE_SETUP, ...RING, '--folder']),
    ...ofPipelines([...SETUP, '--rabbitmq', '--revive-containers']),
    ofOwnSystem([...STORE_SETUP, '--parameters']),
  ],
  needs: {
    '--monitoring': '--compose',
    '--folder': '--compose',
    '--rabbitmq': '--compose',
    '--revive-containers': '--compose',
  },
}

const UP = flags('--no-restart --verbose')
const STORE_UP = [...UP, ...flags('--nodes --directory --base-port --tls --insecure --bug --record')]

function ofStoreWithBackups(name: string, takes: readonly Flag[]): Request {
  return { ...ofSystem(name, takes), advice: { '--restore': `Run petrel setup ${name} --restore FILE first.` } }
}

export const UP_RULES: OptionRules = {
  requests: [
    ofStoreWithBackups('raft-kv', STORE_UP),
    ofStoreWithBackups('dht-kv', [...STORE_UP, ...RING]),
    ofSystem('distrisearch', [...STORE_UP, ...RING, ...flags('--folder --tls-cert --tls-key --restore')]),
    ...ofPipelines(UP),
    ofOwnSystem([...STORE_UP, '--parameters']),
  ],
}

const STORE_NODE = flags('--metrics --allowed-hosts --insecure --bug --record')
/** A named node has these settings in its configuration file. */
const STANDALONE = flags('--port --host --listen --seeds --new-cluster --tokens --replicas --parameters --data --key')

function ofRingNodes(system: string, own: readonly Flag[]): readonly Request[] {
  const takes = [...STORE_NODE, ...own]
  const isOfSystem = ({ words }: CommandLine): boolean => words[0] === system
  const omitName = 'Omit the name, or set the value in the configuration file.'
  return [
    {
      name: `a named node of ${system}`,
      matches: (line) => isOfSystem(line) && line.words.length > 1,
      takes: [...takes, '--directory'],
      advice: Object.fromEntries(STANDALONE.map((flag) => [flag, omitName])),
    },
    {
      name: `a standalone node of ${system}`,
      matches: isOfSystem,
      takes: [...takes, ...STANDALONE],
      advice: { '--directory': 'Name a node of that directory, or choose the data folder with --data.' },
    },
  ]
}

export const NODE_RULES: OptionRules = {
  requests: [
    ofSystem('raft-kv', [...STORE_NODE, '--directory']),
    ...ofRingNodes('dht-kv', []),
    ...ofRingNodes('distrisearch', flags('--client-listen --tls-cert --tls-key --folder --role')),
    ...pipelines.map(({ name }) =>
      ofSystem(name, flags('--directory --metrics --allowed-hosts --insecure --broker --broker-file --containers')),
    ),
    ofOwnSystem(STORE_NODE),
  ],
  exceptions: [
    {
      flags: flags('--broker --broker-file'),
      circumstance: 'with --containers',
      applies: ({ options }) => options['containers'] !== undefined,
    },
  ],
}

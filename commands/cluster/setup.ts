import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { readParameters } from '../../systems/cluster/configuration.ts'
import { defaultDirectory, type Layout, layoutOf } from '../../systems/cluster/layout.ts'
import type { AnySystem } from '../../systems/cluster/system/system.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import { planAddresses, readAddresses } from '../../systems/cluster/setup/plan-addresses.ts'
import { nodesHere } from '../../systems/cluster/ring/node-files.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import { openSetUp } from '../../systems/cluster/setup/open-set-up.ts'
import { systemOf } from '../../systems/index.ts'
import { withBackup } from './backups.ts'
import { plural } from '../../reports/text/words.ts'
import { clusterPlan, containerAddresses } from '../../systems/compose/cluster-plan.ts'
import { refuseOtherKind, writeProject } from '../../systems/compose/project.ts'
import { readPublished, runsInContainers } from '../../systems/compose/published.ts'
import { readRemovedNodes } from '../../systems/compose/existing-project.ts'
import { prepareEmptyDisks } from '../../systems/compose/initial-disks.ts'
import { findMembersToKeep } from '../../systems/compose/ring-members.ts'
import { isInsecure, usesTls, withTlsScheme } from '../../systems/cluster/tls.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { describeClusterUse } from './next-steps.ts'
import { describeGrafana, type MonitoringFlags, planGrafana } from './monitoring.ts'
import { foldersToMount } from './watched-folder.ts'
import { apiTokenOf } from '../../systems/cluster/api-token.ts'

export interface SetupOptions extends MonitoringFlags {
  readonly servers?: number
  readonly clients?: number
  readonly directory?: string
  readonly host?: readonly string[]
  readonly basePort?: number
  readonly addresses?: string
  readonly tokens?: number
  readonly replicas?: number
  readonly folder?: readonly string[]
  readonly force?: boolean
  readonly tls?: boolean
  readonly insecure?: boolean
  readonly restore?: string
  readonly json?: boolean
}

const RESTORED_ONCE = '  only the first start gets these keys; after down --volumes, the cluster is empty'

/** Writes the configuration of each server and client, and the servers' initial data directories. */
export async function setupCommand(name: string, options: SetupOptions): Promise<number> {
  const system = await systemOf(name)
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  const { compose = false } = options
  refuseOtherKind(layout, compose)
  if (compose && system.membership === 'fixed' && options.clients === 0)
    throw new UsageError('bad-option', '--compose needs a client for the HTTP API. Remove --clients 0.')
  const planned =
    options.addresses === undefined
      ? await planAddresses({
          servers: options.servers ?? system.defaults.servers,
          hosts: options.host ?? ['127.0.0.1'],
          basePort: options.basePort ?? readPublished(layout)?.[0]?.port,
          sparePorts: options.monitoring === true ? 1 : 0,
        })
      : readAddresses(options.addresses)
  const keptMembers = options.force === true ? findMembersToKeep(layout, system, planned) : undefined
  const onHost = keptMembers ?? planned
  const folders = foldersToMount(layout, system, options, Object.keys(onHost).length)
  const grafana = planGrafana(
    options,
    Object.values(onHost).reduce((one, other) => (other.port > one.port ? other : one)),
  )
  const addresses = compose ? containerAddresses(onHost) : onHost
  const { restoredKeys, ...wanted } = await withBackup(
    layout,
    system,
    options.restore,
    {
      addresses,
      clients: options.clients ?? system.defaults.clients,
      ...openSetUp(system, options),
      force: options.force === true,
      tls: options.tls ?? needsTls(layout, system, Object.values(addresses), options),
      insecure: options.insecure,
      hasVolumes: runsInContainers(layout),
    },
    compose,
  )
  warnOfKeptTokens(layout, withTlsScheme(system, usesTls(layout)), options)
  const { servers, clients, withoutDisk } = await exitingOnSignals(async () =>
    // A signal cannot interrupt this synchronous call, so the directory is never left half written.
    setUp(layout, system, wanted),
  )
  if (compose) {
    if (system.membership === 'fixed') apiTokenOf(layout)
    prepareEmptyDisks(layout, system, addresses, restoredKeys !== undefined)
    writeProject(layout, { ...clusterPlan(system, onHost, folders), removedNodes: readRemovedNodes(layout) }, grafana)
  }
  if (keptMembers !== undefined)
    warn(
      `The ring keeps its members ${servers.join(', ')} and their ports, whatever --nodes and --base-port say. Change them with petrel client ${name} add or remove.`,
    )
  warnOfKeptReplicas(layout, system, options)
  if (options.json === true) {
    const places = Object.fromEntries(Object.entries(addresses).map(([id, at]) => [id, formatAddress(at)]))
    printJson({
      schema: 1,
      command: 'setup',
      directory: layout.directory,
      servers: places,
      clients,
      withoutDisk,
      restoredKeys,
      published: readPublished(layout)?.map(formatAddress),
      grafana: grafana && formatAddress(grafana),
    })
  } else {
    print(
      [
        `${name} is set up in ${layout.directory}`,
        ...servers.map((id) => `  ${id}  ${formatAddress(addresses[id]!)}`),
        `  clients: ${clients.join(', ') || 'none'}; parameters: ${layout.parametersFile}`,
        ...(usesTls(layout) ? [`  nodes and clients use TLS with the key ${layout.keyFile}`] : []),
        ...withoutDisk.map((id) => `  ${id} has no disk here, and will not start without one`),
        ...(restoredKeys === undefined ? [] : [`  restored ${plural(restoredKeys, 'key')} from ${options.restore}`]),
        ...(restoredKeys !== undefined && compose ? [RESTORED_ONCE] : []),
        ...folders.map((folder, index) => `  ${servers[index]} watches ${folder}`),
        ...describeGrafana(layout, grafana),
        compose
          ? describeClusterUse(layout, withTlsScheme(system, usesTls(layout)))
          : describeNextStep(name, layout.directory, Object.values(addresses)),
      ].join('\n'),
    )
  }
  return ExitCode.pass
}

/** A cluster beyond loopback gets TLS, unless its operator has declined that. DistriSearch has it anyway. */
function needsTls(
  layout: Layout,
  system: AnySystem,
  addresses: readonly Address[],
  { insecure }: SetupOptions,
): boolean {
  const hasOwnTls = system.membership === 'open' && system.scheme === 'https'
  return !hasOwnTls && insecure !== true && !isInsecure(layout) && !addresses.every(isLoopback)
}

/** A node stores its positions on the ring at its first start. */
function warnOfKeptTokens(layout: Layout, system: AnySystem, { tokens, force }: SetupOptions): void {
  if (tokens === undefined || force !== true || system.membership === 'fixed') return
  try {
    if (nodesHere(layout, system).some((node) => node.tokens !== tokens))
      warnOfNoEffect('--tokens', 'on nodes that have already run', 'To change theirs, replace them.')
  } catch (error) {
    // A repeated setup is also the way to repair a damaged configuration.
    if (!(error instanceof UsageError)) throw error
  }
}

/** A repeated setup keeps the parameters, because nodes that differ in them do not form one ring. */
function warnOfKeptReplicas(layout: Layout, system: AnySystem, { replicas }: SetupOptions): void {
  if (replicas === undefined || system.membership === 'fixed') return
  const kept = system.replicasOf(readParameters(layout, system))
  if (kept !== replicas)
    warnOfNoEffect('--replicas', `on this cluster, which keeps ${kept}`, 'Restore a backup into another --directory.')
}

/** `petrel up` starts every server, so it works only if they are all on one host. */
function describeNextStep(system: string, directory: string, addresses: readonly Address[]): string {
  const isOneHost = addresses.every(isLoopback) || addresses.every(({ host }) => host === addresses[0]!.host)
  if (isOneHost) return `Next: petrel up ${system} --directory ${quoted(directory)}`
  return `Next: copy this directory to each host, and run petrel node ${system} NAME --directory DIRECTORY there for each of its servers.`
}

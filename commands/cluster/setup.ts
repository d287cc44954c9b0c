import { relative } from 'node:path'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { quoted } from '../../reports/text/quoted.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import { readRestored, restoredParameters, withBackup } from '../../systems/cluster/setup/restore.ts'
import { containerAddresses } from '../../systems/compose/nodes.ts'
import { refuseOtherKind, writeProject } from '../../systems/compose/project.ts'
import { readPublished, runsInContainers } from '../../systems/compose/published.ts'
import { readRemovedNodes } from '../../systems/compose/existing-project.ts'
import { prepareEmptyDisks } from '../../systems/compose/initial-disks.ts'
import { isInsecure, usesTls, withTls } from '../../systems/cluster/tls.ts'
import { configFlagOf, describeClusterUse } from '../../systems/compose/next-steps.ts'
import { describeGrafana, type MonitoringFlags, planGrafana } from './monitoring.ts'
import type { SetUpFlags, SetUpOptions } from '../../systems/cluster/system/options.ts'
import { rawParameters } from '../../systems/cluster/configuration.ts'
import { planCluster } from '../../systems/cluster/setup/plan-cluster.ts'
import { countEntries } from '../../systems/compose/backup-requests.ts'
import { type ClusterFlags, openCluster } from './open-cluster.ts'

export interface SetupOptions extends ClusterFlags, SetUpFlags, MonitoringFlags {
  readonly servers?: number
  readonly parameters?: string
  readonly host?: readonly string[]
  readonly basePort?: number
  readonly addresses?: string
  readonly tls?: boolean
  readonly insecure?: boolean
  readonly restore?: string
  readonly json?: boolean
}

const RESTORED_ONCE = '  only the first start gets these keys; after down --volumes, the cluster is empty'

/** Writes the configuration of each server and client, and the servers' initial data directories. */
export async function setupCommand(given: string, options: SetupOptions): Promise<number> {
  const { system, layout } = await openCluster(given, options)
  const { name } = system
  const { compose = false } = options
  refuseOtherKind(layout, compose)
  // Damaged parameters are reported before anything is written.
  rawParameters(layout)
  const backup =
    options.restore === undefined ? undefined : await readRestored(layout, system, options.restore, compose)
  const planned = await planCluster(layout, system, {
    servers: options.servers,
    hosts: options.host,
    basePort: options.basePort ?? readPublished(layout)?.[0]?.port,
    addressesFile: options.addresses,
    parametersFile: options.parameters,
    restoredParameters:
      backup && options.parameters === undefined ? restoredParameters(system, backup, {}).written : undefined,
    sparePorts: options.monitoring === true ? 1 : 0,
  })
  const plan = await system.membership.planSetUp(layout, system, options, planned.addresses)
  const { onHost, folders } = plan
  const grafana = planGrafana(
    options,
    Object.values(onHost).reduce((one, other) => (other.port > one.port ? other : one)),
  )
  const addresses = compose ? containerAddresses(onHost) : onHost
  const empty: SetUpOptions = {
    addresses,
    clients: options.clients ?? system.defaultClients,
    ...(planned.parameters && { parameters: planned.parameters, replacesParameters: true }),
    ...plan.options,
    force: options.force === true,
    tls: options.tls ?? needsTls(layout, system, Object.values(addresses), options),
    insecure: options.insecure,
    isCompose: compose,
    hasVolumes: runsInContainers(layout),
  }
  const wanted = backup === undefined ? empty : await withBackup(system, backup, empty)
  const restoredKeys = backup?.entries.length
  const { servers, clients, withoutDisk } = await exitingOnSignals(async () =>
    // A signal cannot interrupt this synchronous call, so the directory is never left half written.
    setUp(layout, system, wanted),
  )
  if (compose) {
    const containers = await system.membership.composePlan(layout, system, plan)
    prepareEmptyDisks(layout, system, addresses, restoredKeys !== undefined)
    writeProject(layout, { ...containers, removedNodes: readRemovedNodes(layout) }, grafana)
  }
  for (const warning of plan.warnings()) warn(warning)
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
        ...(restoredKeys === undefined
          ? []
          : [`  restored ${countEntries(system, restoredKeys)} from ${options.restore}`]),
        ...(restoredKeys !== undefined && compose ? [RESTORED_ONCE] : []),
        ...folders.map((folder, index) => `  ${servers[index]} watches ${folder}`),
        ...describeGrafana(layout, grafana),
        compose
          ? describeClusterUse(layout, withTls(system, usesTls(layout)))
          : describeNextStep(system, layout.directory, Object.values(addresses)),
      ].join('\n'),
    )
  }
  return ExitCode.pass
}

/** A cluster beyond loopback gets TLS, unless its operator has declined that. */
function needsTls(
  layout: Layout,
  system: DeployedSystem,
  addresses: readonly Address[],
  { insecure }: SetupOptions,
): boolean {
  const hasOwnTls = system.membership.hasOwnTls(system)
  return !hasOwnTls && insecure !== true && !isInsecure(layout) && !addresses.every(isLoopback)
}

/** `petrel up` starts every server, so it works only if they are all on one host. */
function describeNextStep(system: DeployedSystem, directory: string, addresses: readonly Address[]): string {
  const { name, source } = system
  const isOneHost = addresses.every(isLoopback) || addresses.every(({ host }) => host === addresses[0]!.host)
  if (isOneHost) return `Next: petrel up ${name}${configFlagOf(system)} --directory ${quoted(directory)}`
  const config = source === undefined ? '' : ` --config ${quoted(relative(process.cwd(), source.file))}`
  return `Next: copy this directory to each host, and run petrel node ${name} NAME${config} --directory DIRECTORY there for each of its servers.`
}

import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { exitingOnSignals } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { defaultDirectory, type Layout, layoutOf } from '../../systems/cluster/layout.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { planAddresses, readAddresses } from '../../systems/cluster/setup/plan-addresses.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import { systemOf } from '../../systems/index.ts'
import { withBackup } from '../../systems/cluster/setup/restore.ts'
import { plural } from '../../reports/text/words.ts'
import { containerAddresses } from '../../systems/compose/nodes.ts'
import { refuseOtherKind, writeProject } from '../../systems/compose/project.ts'
import { readPublished, runsInContainers } from '../../systems/compose/published.ts'
import { readRemovedNodes } from '../../systems/compose/existing-project.ts'
import { prepareEmptyDisks } from '../../systems/compose/initial-disks.ts'
import { isInsecure, usesTls, withTls } from '../../systems/cluster/tls.ts'
import { describeClusterUse } from '../../systems/compose/next-steps.ts'
import { describeGrafana, type MonitoringFlags, planGrafana } from './monitoring.ts'
import type { SetUpFlags } from '../../systems/cluster/system/options.ts'
import { rawParameters } from '../../systems/cluster/configuration.ts'

export interface SetupOptions extends SetUpFlags, MonitoringFlags {
  readonly servers?: number
  readonly directory?: string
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
export async function setupCommand(name: string, options: SetupOptions): Promise<number> {
  const system = await systemOf(name)
  const layout = layoutOf(options.directory ?? defaultDirectory(name))
  const { compose = false } = options
  refuseOtherKind(layout, compose)
  const planned =
    options.addresses === undefined
      ? await planAddresses({
          servers: options.servers ?? system.defaults.servers,
          hosts: options.host ?? ['127.0.0.1'],
          basePort: options.basePort ?? readPublished(layout)?.[0]?.port,
          sparePorts: options.monitoring === true ? 1 : 0,
        })
      : readAddresses(options.addresses)
  // Damaged parameters are reported before anything is written.
  rawParameters(layout)
  const plan = await system.membership.planSetUp(layout, system, options, planned)
  const { onHost, folders } = plan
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
      ...plan.options,
      force: options.force === true,
      tls: options.tls ?? needsTls(layout, system, Object.values(addresses), options),
      insecure: options.insecure,
      hasVolumes: runsInContainers(layout),
    },
    compose,
  )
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
        ...(restoredKeys === undefined ? [] : [`  restored ${plural(restoredKeys, 'key')} from ${options.restore}`]),
        ...(restoredKeys !== undefined && compose ? [RESTORED_ONCE] : []),
        ...folders.map((folder, index) => `  ${servers[index]} watches ${folder}`),
        ...describeGrafana(layout, grafana),
        compose
          ? describeClusterUse(layout, withTls(system, usesTls(layout)))
          : describeNextStep(name, layout.directory, Object.values(addresses)),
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
function describeNextStep(system: string, directory: string, addresses: readonly Address[]): string {
  const isOneHost = addresses.every(isLoopback) || addresses.every(({ host }) => host === addresses[0]!.host)
  if (isOneHost) return `Next: petrel up ${system} --directory ${quoted(directory)}`
  return `Next: copy this directory to each host, and run petrel node ${system} NAME --directory DIRECTORY there for each of its servers.`
}

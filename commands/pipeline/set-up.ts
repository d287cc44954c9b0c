import { randomBytes } from 'node:crypto'
import { defaultDirectory, type Layout, layoutOf } from '../../systems/cluster/layout.ts'
import {
  DEFAULT_GATEWAY,
  isRabbitMq,
  peersOf,
  type PipelineDeployment,
  readDeployment,
  writeDeployment,
} from '../../systems/pipeline/deployment.ts'
import { brokerAt } from '../../systems/pipeline/node.ts'
import type { PipelineEntry, PipelineSystem } from '../../systems/pipeline/pipeline-system.ts'
import { hasFixedAddresses, onHosts, onLoopback } from '../../systems/pipeline/placement.ts'
import { refuseExposure, secured } from '../../systems/pipeline/security.ts'
import { PLAIN_WORKER, stagesOf, type WorkerCounts } from '../../nodes/deployments/workers.ts'
import { checkScale, formatScale, parseScale } from '../../systems/pipeline/scale.ts'
import { plural } from '../../reports/text/words.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { createClusterKey } from '../../runtime/tls/key-file.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { settingsIn } from '../pipeline-flags.ts'
import { BROKER_VARIABLE, type BrokerFlags, brokerUrl } from './broker-url.ts'
import { chooseClusterId } from '../../systems/cluster/setup/cluster-id.ts'
import { inContainers } from '../../systems/compose/pipeline-plan.ts'
import { refuseOtherKind } from '../../systems/compose/project.ts'
import { readPublished } from '../../systems/compose/published.ts'
import { checkContainerFlags, type ContainerFlags, publishedGateway, writeContainers } from './set-up-containers.ts'
import { describeGrafana, planGrafana } from '../cluster/monitoring.ts'
import { describePipelineUse } from '../../systems/compose/next-steps.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'

/** The flags that `petrel setup` and `petrel up` share. */
export interface DeploymentFlags extends BrokerFlags {
  readonly directory?: string
  readonly workers?: number
  readonly scale?: string
  readonly monitors?: number
  readonly basePort?: number
  readonly tls?: boolean
  readonly insecure?: boolean
  readonly maxClients?: number
  readonly checkInterval?: number
  readonly pingTimeout?: number
  readonly leaderTimeout?: number
  readonly maxFailedChecks?: number
}

interface SetupFlags extends DeploymentFlags, ContainerFlags {
  readonly host?: readonly string[]
  readonly force?: boolean
  readonly json?: boolean
}

export interface UpFlags extends DeploymentFlags {
  readonly host?: string
  readonly restart: boolean
}

const DEFAULT_WORKERS = 2
const DEFAULT_MONITORS = 3

/** Writes the configuration of a pipeline on one or more hosts. */
export async function pipelineSetupCommand(entry: PipelineEntry, flags: SetupFlags): Promise<number> {
  const layout = layoutOf(flags.directory ?? defaultDirectory(entry.name))
  const { compose = false } = flags
  refuseOtherKind(layout, compose)
  const before = readDeployment(layout, entry.name)
  if (before !== undefined && flags.force !== true)
    throw new UsageError(
      'is-set-up',
      `${layout.directory} is already set up. Pass --force to change its configuration.`,
    )
  const url = brokerUrl(flags)
  if (url !== undefined) await brokerAt(url)
  await checkContainerFlags(layout, flags, url)
  const grafana = planGrafana(flags, publishedGateway(layout, flags))
  const containerMonitors = flags.reviveContainers === true ? before?.monitors || DEFAULT_MONITORS : 0
  const wanted = compose ? { monitors: containerMonitors, ...flags } : flags
  const merged = await withFlags(entry, before, wanted, url !== undefined || flags.rabbitmq === true)
  const hosts = flags.host ?? [merged.gateway, ...Object.values(merged.places)].map(({ host }) => host)
  const placed = compose ? inContainers(merged) : onHosts(merged, [...new Set(hosts)])
  const deployment = secured(placed, flags.insecure === true)
  saveDeployment(layout, entry.name, deployment)
  if (compose) writeContainers(layout, entry.name, deployment, flags, url)
  const servers = Object.entries(peersOf(deployment))
    .map(([id, address]) => [id, formatAddress(address)] as const)
    .sort()
  if (flags.json === true)
    printJson({
      schema: 1,
      command: 'setup',
      directory: layout.directory,
      servers: Object.fromEntries(servers),
      published: readPublished(layout)?.map(formatAddress),
      grafana: grafana && formatAddress(grafana),
    })
  else
    print(
      [
        `${entry.name} is set up in ${layout.directory}`,
        ...servers.map(([id, address]) => `  ${id.padEnd(13)} ${address}`),
        ...describeGrafana(layout, grafana),
        compose ? describePipelineUse(layout, entry.name) : describeStart(layout, entry.name, deployment),
      ].join('\n'),
    )
  return ExitCode.pass
}

function describeStart({ directory }: Layout, system: string, deployment: PipelineDeployment): string {
  const brokerHint = isRabbitMq(deployment.broker)
    ? `\nThe broker's URL is not stored, so set ${BROKER_VARIABLE} first.`
    : ''
  if (Object.values(peersOf(deployment)).every(isLoopback))
    return `Next: petrel up ${system} --directory ${quoted(directory)}${brokerHint}`
  return `Next: copy this directory to each host, and run petrel up ${system} --directory DIRECTORY there.${brokerHint}`
}

export function saveDeployment(layout: Layout, system: string, deployment: PipelineDeployment): void {
  if (readDeployment(layout, system) === undefined) chooseClusterId(layout)
  // A key that has gone missing must be copied again: a new one would not match the other hosts.
  if (deployment.tls === true && readDeployment(layout, system)?.tls !== true) createClusterKey(layout.keyFile)
  writeDeployment(layout, system, deployment)
}

/** The stored configuration with the flags of `petrel up` applied. */
export async function deploymentFor(
  entry: PipelineEntry,
  layout: Layout,
  flags: UpFlags,
  usesRabbitMq: boolean,
): Promise<PipelineDeployment> {
  if (!flags.restart && (flags.monitors ?? 0) > 0)
    throw new UsageError(
      'no-restart',
      '--monitors cannot be combined with --no-restart, because monitors restart nodes.',
    )
  const before = readDeployment(layout, entry.name)
  const isFixed = before !== undefined && hasFixedAddresses(before)
  const monitors = flags.restart ? (flags.monitors ?? (isFixed ? before.monitors : DEFAULT_MONITORS)) : 0
  const deployment = await withFlags(entry, before, { ...flags, monitors }, usesRabbitMq)
  const advice = `To change that, run petrel setup ${entry.name} --force with the new options.`
  if (before !== undefined && formatScale(deployment.scale) !== formatScale(before.scale))
    throw new UsageError(
      'other-workers',
      `${layout.directory} is set up with --scale ${formatScale(before.scale)}. ${advice}`,
    )
  if (before !== undefined && deployment.workers !== before.workers)
    throw new UsageError(
      'other-workers',
      `${layout.directory} is set up with ${plural(before.workers, 'worker')}, not ${deployment.workers}. ${advice}`,
    )
  if (before !== undefined && isRabbitMq(before.broker) !== usesRabbitMq)
    throw new UsageError(
      'other-broker',
      usesRabbitMq
        ? `${layout.directory} uses the built-in broker. Remove --broker, --broker-file and ${BROKER_VARIABLE}, or use another --directory.`
        : `${layout.directory} uses RabbitMQ. Set ${BROKER_VARIABLE}, or pass --broker-file.`,
    )
  const isInsecure = flags.insecure === true
  if (!isFixed) {
    const placed = flags.host === undefined ? await onLoopback(deployment) : onHosts(deployment, [flags.host])
    return secured(placed, isInsecure)
  }
  if (monitors !== before.monitors || deployment.gateway.port !== before.gateway.port || deployment.tls !== before.tls)
    throw new UsageError(
      'fixed-addresses',
      `${layout.directory} is set up with ${plural(before.monitors, 'monitor')}, base port ${before.gateway.port} and TLS ${before.tls === true ? 'on' : 'off'}. ${advice}`,
    )
  if (isInsecure) return secured(deployment, true)
  // TLS cannot be turned on here, because each host would make its own key.
  refuseExposure(layout, entry.name, deployment)
  return deployment
}

/** Applies the command-line flags to a deployment. The caller assigns the addresses of internal nodes. */
async function withFlags(
  entry: PipelineEntry,
  before: PipelineDeployment | undefined,
  flags: DeploymentFlags,
  usesRabbitMq: boolean,
): Promise<PipelineDeployment> {
  const base = before ?? {
    workers: DEFAULT_WORKERS,
    monitors: DEFAULT_MONITORS,
    gateway: DEFAULT_GATEWAY,
    broker: DEFAULT_GATEWAY,
    places: {},
  }
  const settings = { ...before?.settings, ...settingsIn(entry, flags) }
  // Rejects invalid settings before they are stored.
  const system = await entry.load(settings)
  const { monitors, tls, maxClients, maxFailedChecks, checkInterval, pingTimeout, leaderTimeout } = flags
  const changes = {
    monitors,
    tls,
    maxClients,
    maxFailedChecks,
    checkIntervalMs: checkInterval,
    pingTimeoutMs: pingTimeout,
    leaderTimeoutMs: leaderTimeout,
  }
  const queues = `${entry.name.replaceAll('-', '_')}_${randomBytes(4).toString('hex')}`
  return {
    ...base,
    ...countWorkers(system, base, flags),
    ...Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined)),
    ...(Object.keys(settings).length > 0 ? { settings } : {}),
    gateway: { host: base.gateway.host, port: flags.basePort ?? base.gateway.port },
    broker: usesRabbitMq && !isRabbitMq(base.broker) ? { queues } : base.broker,
  }
}

function countWorkers(system: PipelineSystem, before: WorkerCounts, flags: DeploymentFlags): WorkerCounts {
  const pipeline = system.pipeline(1)
  const scale = flags.scale === undefined ? (before.scale ?? {}) : parseScale(flags.scale)
  checkScale(system, scale)
  const hasOtherStages = stagesOf(pipeline, scale, PLAIN_WORKER).length > 0
  if (!hasOtherStages && flags.workers !== undefined)
    throw new UsageError(
      'bad-option',
      `--scale ${formatScale(scale)} leaves no stage for other workers. Remove --workers.`,
    )
  const workers = hasOtherStages ? (flags.workers ?? (before.workers || DEFAULT_WORKERS)) : 0
  return { workers, scale: Object.keys(scale).length === 0 ? undefined : scale }
}

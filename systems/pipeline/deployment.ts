import { join } from 'node:path'
import { z } from 'zod'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { address } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import { writeJson } from '../cluster/setup/write-json.ts'
import { protectFolder } from '../../runtime/disk/protect-folder.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { schemaWords } from '../../sim/validation/schema-words.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { ClusterOptions } from '../../runtime/host/cluster-identity.ts'
import { BROKER, GATEWAY } from '../../nodes/deployments/pipeline.ts'
import { type PipelineParameters, pipelineParameters } from '../../nodes/deployments/pipeline-system.ts'
import { workersOf } from '../../nodes/deployments/workers.ts'
import { formatScale } from './scale.ts'
import { isIoError, pathExists } from '../../runtime/disk/io-error.ts'

export { BROKER, GATEWAY }
/** The node id under which monitors reach the process that starts the others. */
export const SUPERVISOR = 'supervisor'

/** The gateway's default address. */
export const DEFAULT_GATEWAY: Address = { host: '127.0.0.1', port: 9_000 }

/** The processes of a data pipeline and their addresses. */
export interface PipelineDeployment extends Readonly<z.infer<typeof optional>> {
  /** Large stages are partitioned across the workers, so this cannot change once there is data. */
  readonly workers: number
  readonly gateway: Address
  readonly broker: Address | RabbitMqQueues
  readonly monitors: number
  /** The addresses of workers, monitors and supervisors. Monitors need them to reach every node. */
  readonly places: Readonly<Record<NodeId, Address>>
}

/** Selects RabbitMQ instead of the built-in broker. Its URL may contain a password, so it is never stored. */
interface RabbitMqQueues {
  /** The prefix of the queue names, which lets several pipelines share one RabbitMQ. */
  readonly queues: string
}

export function isRabbitMq(broker: PipelineDeployment['broker'] | undefined): broker is RabbitMqQueues {
  return broker !== undefined && 'queues' in broker
}

const MAX_MONITORS = 9

const optional = z
  .strictObject({
    /** The addresses were chosen at set-up, and `petrel up` keeps them. */
    fixedAddresses: z.boolean(),
    tls: z.boolean(),
    /** The operator has chosen to run without TLS beyond loopback. */
    insecure: z.boolean(),
    settings: z.record(z.string(), z.string()),
    scale: pipelineParameters.shape.scale,
    maxClients: pipelineParameters.shape.maxClients,
    checkIntervalMs: z.number().positive(),
    pingTimeoutMs: z.number().positive(),
    leaderTimeoutMs: z.number().positive(),
    maxFailedChecks: z.int().min(1),
  })
  .partial()

const schema = optional.extend({
  workers: pipelineParameters.shape.workers,
  gateway: address,
  broker: z.union([z.strictObject({ queues: z.string().regex(/^[a-z]\w{0,39}$/) }), address]),
  monitors: z.int().min(0).max(MAX_MONITORS).default(0),
  places: z.record(z.string(), address).default({}),
})

function fileOf({ configuration }: Layout, system: string): string {
  return join(configuration, `${system}.json`)
}

/** Reads the deployment file. Undefined before setup. */
export function readDeployment(layout: Layout, system: string): PipelineDeployment | undefined {
  const path = fileOf(layout, system)
  if (!pathExists(path)) return undefined
  let document: unknown
  try {
    document = JSON.parse(readText(path, MOST_CONFIGURATION_BYTES))
  } catch (error) {
    if (isIoError(error)) throw error
    throw new UsageError('bad-configuration', `${path} can't be read: ${(error as Error).message}.`)
  }
  const parsed = schema.safeParse(document)
  if (parsed.success) return parsed.data
  throw new UsageError('bad-configuration', `${path}: ${schemaWords(parsed.error)}. Correct the file and try again.`)
}

export function writeDeployment(
  layout: Layout,
  system: string,
  { workers, gateway, broker, monitors, places, ...rest }: PipelineDeployment,
): void {
  protectFolder(layout.configuration)
  writeJson(fileOf(layout, system), {
    workers,
    gateway: formatAddress(gateway),
    broker: isRabbitMq(broker) ? broker : formatAddress(broker),
    monitors,
    places: Object.fromEntries(Object.entries(places).map(([id, at]) => [id, formatAddress(at)])),
    ...rest,
  })
}

type Counts = Pick<PipelineDeployment, 'workers' | 'scale' | 'monitors' | 'broker'>

/** All nodes, in the order in which they start. */
export function pipelineNodes(deployment: Counts): readonly NodeId[] {
  const workers = workersOf(deployment).map(({ id }) => id)
  return [...(isRabbitMq(deployment.broker) ? [] : [BROKER]), GATEWAY, ...workers, ...monitorsOf(deployment)]
}

/** The monitors' ids, from the lowest rank to the highest. */
export function monitorsOf({ monitors }: Pick<PipelineDeployment, 'monitors'>): readonly NodeId[] {
  return numbered('monitor', monitors)
}

function numbered(role: string, count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => `${role}-${index + 1}`)
}

/** The address of every node that has one. */
export function peersOf({ gateway, broker, places }: PipelineDeployment): Readonly<Record<NodeId, Address>> {
  return { ...places, [GATEWAY]: gateway, ...(isRabbitMq(broker) ? {} : { [BROKER]: broker }) }
}

/** A node without an address of its own runs beside the gateway. */
export function hostOf(deployment: PipelineDeployment, node: NodeId): string {
  return (peersOf(deployment)[node] ?? deployment.gateway).host
}

/** The `petrel up` process that can restart a node: the one on the same host. */
export function supervisorOf(deployment: PipelineDeployment, node: NodeId): NodeId {
  const { places } = deployment
  return (
    Object.keys(places).find((id) => id.startsWith(SUPERVISOR) && places[id]!.host === hostOf(deployment, node)) ??
    SUPERVISOR
  )
}

/** The `hostMachine` option for a node or client. A missing key never falls back to plain text. */
export function tlsOf({ keyFile }: Layout, deployment: PipelineDeployment | undefined): Pick<HostOptions, 'tls'> {
  if (deployment?.tls !== true) return {}
  if (pathExists(keyFile)) return { tls: { keyFile } }
  throw new UsageError(
    'no-key',
    `This pipeline uses TLS, but its key ${keyFile} is missing. Copy it from the host where it was set up.`,
  )
}

/** The query settings are the pipeline's version, so nodes can compare them and clients can read them. */
export function versionOf({ settings = {}, scale }: PipelineDeployment): string {
  // Moving a stage to other workers leaves its rows behind, so it must restart the sessions as a new version does.
  const placement = scale === undefined ? {} : { scale: formatScale(scale) }
  return new URLSearchParams(Object.entries({ ...settings, ...placement }).sort()).toString()
}

export function parametersOf(deployment: PipelineDeployment): PipelineParameters {
  const { workers, scale, maxClients, broker } = deployment
  const queues = isRabbitMq(broker) ? broker.queues : undefined
  return { workers, scale, maxClients, queues, version: versionOf(deployment) }
}

export function settingsOf(version: string): Readonly<Record<string, string>> {
  const { scale: _scale, ...settings } = Object.fromEntries(new URLSearchParams(version))
  return settings
}

/** The `cluster` option of a node. Monitors and supervisors come and go, so they do not count as members. */
export function clusterOf({ idFile }: Layout, deployment: PipelineDeployment, self: NodeId): ClusterOptions {
  const members = pipelineNodes({ ...deployment, monitors: 0 })
  return { idFile, members: () => members, isAuxiliary: !members.includes(self) }
}

/** The containers of a data pipeline. */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nodeLabel } from '../../runtime/supervisor/container-peer.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Layout } from '../cluster/layout.ts'
import {
  GATEWAY,
  isRabbitMq,
  monitorsOf,
  type PipelineDeployment,
  pipelineNodes,
  SUPERVISOR,
} from '../pipeline/deployment.ts'
import { placed } from '../pipeline/placement.ts'
import type { ComposePlan, Panel, PetrelService } from '../cluster/system/containers.ts'
import { containerPath, NODE_PORT, nodeService } from './nodes.ts'
import { projectNameOf } from './project.ts'
import { composeFileOf } from './published.ts'
import { healthCheck, LOGGING } from './service.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

const BROKER_URL_FILE = 'broker.url'
const RABBITMQ_ACCOUNT_FILE = 'rabbitmq.env'

/** The newest series that the broker's client is tested with. */
const RABBITMQ_IMAGE = 'rabbitmq:4.2'

const RABBITMQ_SERVICE = {
  // RabbitMQ stores its data under its host name, which would otherwise change with the container.
  hostname: 'rabbitmq',
  user: 'rabbitmq',
  restart: 'unless-stopped',
  logging: LOGGING,
  env_file: `configuration/${RABBITMQ_ACCOUNT_FILE}`,
  volumes: ['rabbitmq:/var/lib/rabbitmq'],
  healthcheck: healthCheck(['rabbitmq-diagnostics', '-q', 'check_running']),
}

/** A project keeps the image that it has. RabbitMQ cannot open a volume that a newer series has used. */
function rabbitMqService(layout: Layout): object {
  const file = composeFileOf(layout)
  const before = pathExists(file) ? readFileSync(file, 'utf8') : ''
  const [, image = RABBITMQ_IMAGE] = /\$\{RABBITMQ_IMAGE:-([^}]+)\}/.exec(before) ?? []
  return { image: `\${RABBITMQ_IMAGE:-${image}}`, ...RABBITMQ_SERVICE }
}

const PANELS: readonly Panel[] = [
  { title: 'Sessions', query: 'petrel_pipeline_sessions' },
  { title: 'Messages in queues', query: 'petrel_pipeline_queue_messages', legend: '{{queue}}' },
]

/** Nodes find each other by the names of their services. */
export function inContainers(deployment: PipelineDeployment): PipelineDeployment {
  const nodes = [...pipelineNodes(deployment), ...(deployment.monitors > 0 ? [SUPERVISOR] : [])]
  const addresses = nodes.map((node) => [node, { host: node, port: NODE_PORT }] as const)
  return placed({ ...deployment, fixedAddresses: true }, addresses)
}

export function writeBrokerUrl({ configuration }: Layout, url: string): void {
  writeFileSync(join(configuration, BROKER_URL_FILE), `${url}\n`, { mode: 0o600 })
}

export function hasRabbitMqContainer({ configuration }: Layout): boolean {
  return pathExists(join(configuration, RABBITMQ_ACCOUNT_FILE))
}

/** An existing password is kept, because RabbitMQ reads it only at its first start. */
export function createRabbitMqAccount(layout: Layout): void {
  if (hasRabbitMqContainer(layout)) return
  const password = randomBytes(16).toString('hex')
  writeBrokerUrl(layout, `amqp://petrel:${password}@rabbitmq:5672`)
  const variables = `RABBITMQ_DEFAULT_USER=petrel\nRABBITMQ_DEFAULT_PASS=${password}\n`
  writeFileSync(join(layout.configuration, RABBITMQ_ACCOUNT_FILE), variables, { mode: 0o600 })
}

/** @param address where the gateway is published */
export function pipelinePlan(
  layout: Layout,
  system: string,
  deployment: PipelineDeployment,
  address: Address,
): ComposePlan {
  const project = projectNameOf(layout, system)
  const nodes = pipelineNodes(deployment)
  const monitors = monitorsOf(deployment)
  const hasMonitors = monitors.length > 0
  const usesRabbitMq = isRabbitMq(deployment.broker)
  const brokerFlags = usesRabbitMq ? ['--broker-file', containerPath(system, 'configuration', BROKER_URL_FILE)] : []
  const services = nodes.map((node) => ({
    ...nodeService(system, node, [node, ...brokerFlags]),
    published: node === GATEWAY ? { address, containerPort: NODE_PORT } : undefined,
    attributes: {
      labels: ['role=node', nodeLabel(project, node)],
      // Restarts by the engine would bypass the monitors' limit. It still starts the monitors after a reboot.
      ...(hasMonitors && !monitors.includes(node) && { restart: 'no' }),
    },
  }))
  return {
    system,
    panels: PANELS,
    services: hasMonitors ? [...services, supervisorService(system, project, nodes)] : services,
    otherServices: hasRabbitMqContainer(layout) ? { rabbitmq: rabbitMqService(layout) } : {},
    optionalPackages: usesRabbitMq ? ['rabbitmq-client'] : [],
    hasDockerCli: hasMonitors,
  }
}

function supervisorService(system: string, project: string, nodes: readonly NodeId[]): PetrelService {
  return {
    ...nodeService(system, SUPERVISOR, [SUPERVISOR, '--containers', project]),
    // Compose stops services in reverse order, so nothing is revived during a shutdown.
    startsAfter: nodes,
    mounts: ['${ENGINE_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock'],
    // The socket's group differs between hosts, and the socket gives root in any case.
    attributes: { user: '0:0', cap_drop: undefined },
  }
}

import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import {
  createRabbitMqAccount,
  hasRabbitMqContainer,
  pipelinePlan,
  writeBrokerUrl,
} from '../../systems/compose/pipeline-plan.ts'
import { writeProject } from '../../systems/compose/project.ts'
import { readPublished } from '../../systems/compose/published.ts'
import { DEFAULT_GATEWAY, type PipelineDeployment } from '../../systems/pipeline/deployment.ts'
import { brokerAt } from '../../systems/pipeline/node.ts'
import { type MonitoringFlags, planGrafana } from '../cluster/monitoring.ts'
import { BROKER_VARIABLE } from './broker-url.ts'

export interface ContainerFlags extends MonitoringFlags {
  readonly rabbitmq?: boolean
  readonly reviveContainers?: boolean
  readonly insecure?: boolean
  readonly monitors?: number
  readonly basePort?: number
}

/** Throws for a combination that would not work in containers, before anything is written. */
export async function checkContainerFlags(layout: Layout, flags: ContainerFlags, url?: string): Promise<void> {
  const { compose = false, rabbitmq = false, reviveContainers = false, monitors } = flags
  if (!compose) return
  if (reviveContainers && monitors === 0)
    throw new UsageError('bad-option', '--revive-containers needs at least one monitor.')
  if (reviveContainers && flags.insecure === true)
    throw new UsageError(
      'bad-option',
      "--revive-containers needs TLS, because its supervisor has the engine's socket. Remove --insecure.",
    )
  if (!reviveContainers && (monitors ?? 0) > 0)
    throw new UsageError(
      'bad-option',
      "Monitors need the engine's socket, which gives root on the host. Add --revive-containers, or remove --monitors.",
    )
  if (url !== undefined && (rabbitmq || hasRabbitMqContainer(layout)))
    throw new UsageError(
      'bad-broker',
      `This pipeline has its own RabbitMQ container. Remove --broker, --broker-file and ${BROKER_VARIABLE}.`,
    )
  if (url !== undefined && isOnLoopback(new URL(url)))
    throw new UsageError(
      'bad-broker',
      `Containers cannot reach ${new URL(url).host}. Use another address of the broker, or --rabbitmq.`,
    )
  // This reports a missing client package. It does not connect.
  if (rabbitmq) await brokerAt('amqp://rabbitmq')
}

function isOnLoopback({ hostname, port }: URL): boolean {
  return isLoopback({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) })
}

export function writeContainers(
  layout: Layout,
  system: string,
  deployment: PipelineDeployment,
  flags: ContainerFlags,
  url?: string,
): void {
  if (flags.rabbitmq === true) createRabbitMqAccount(layout)
  if (url !== undefined) writeBrokerUrl(layout, url)
  const gateway = publishedGateway(layout, flags)
  writeProject(layout, pipelinePlan(layout, system, deployment, gateway), planGrafana(flags, gateway))
}

export function publishedGateway(layout: Layout, { basePort }: ContainerFlags): Address {
  return { ...DEFAULT_GATEWAY, port: basePort ?? readPublished(layout)?.[0]?.port ?? DEFAULT_GATEWAY.port }
}

import type { Address } from '../../sim/machine/machine.ts'
import { endWithoutReaders } from '../../runner/terminal/output.ts'
import { pipelineNode } from '../../systems/pipeline/node.ts'
import { defaultDirectory, type Layout, layoutOf, protectLayout } from '../../systems/cluster/layout.ts'
import { jsonLog } from '../../runtime/log/json-log.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { exitCodeAfter, runNode } from '../../systems/cluster/run-node.ts'
import { type BrokerFlags, brokerUrl } from './broker-url.ts'
import { warnOfNoEffect } from '../options/check-options.ts'
import {
  isRabbitMq,
  type PipelineDeployment,
  pipelineNodes,
  readDeployment,
  SUPERVISOR,
} from '../../systems/pipeline/deployment.ts'
import { refuseContainers } from '../../systems/compose/published.ts'
import { refuseExposure } from '../../systems/pipeline/security.ts'
import { supervisorOptions } from '../../systems/pipeline/supervisor.ts'
import { ContainerPeer, type ContainerPeerOptions } from '../../runtime/supervisor/container-peer.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export interface PipelineNodeOptions extends BrokerFlags {
  readonly directory?: string
  readonly metrics?: Address
  readonly allowedHosts?: readonly string[]
  readonly insecure?: boolean
  /** The Compose project whose containers the supervisor stops and starts. */
  readonly containers?: string
}

/** Runs one node of a data pipeline in this process until it is stopped. */
export async function pipelineNodeCommand(
  entry: PipelineEntry,
  name: string | undefined,
  { directory, metrics, allowedHosts, containers, insecure = false, ...flags }: PipelineNodeOptions,
): Promise<number> {
  const layout = layoutOf(directory ?? defaultDirectory(entry.name))
  refuseContainers(layout, ['up'])
  const id = name ?? monitorOfEnvironment(entry.name)
  const deployment = readDeployment(layout, entry.name)
  if (deployment !== undefined && !isRabbitMq(deployment.broker)) warnOfBrokerFlags(flags)
  const isInsecure = insecure || deployment?.insecure === true
  if (deployment !== undefined && !isInsecure) refuseExposure(layout, entry.name, deployment)
  const system = await entry.load(deployment?.settings)
  const log = await jsonLog(id)
  const options =
    containers === undefined
      ? await pipelineNode(system, layout, id, brokerUrl(flags))
      : containerSupervisor(layout, deployment, id, { project: containers, log })
  const onNote: typeof options.onNote = (event, detail) => log.info({ note: event, detail }, event)
  protectLayout(layout)
  const end = await runNode({ ...options, insecure: isInsecure, log, onNote }, metrics, allowedHosts)
  endWithoutReaders()
  return exitCodeAfter(id, end)
}

function warnOfBrokerFlags({ broker, brokerFile }: BrokerFlags): void {
  const circumstance = 'on a pipeline that is set up with the built-in broker'
  if (broker !== undefined) warnOfNoEffect('--broker', circumstance)
  if (brokerFile !== undefined) warnOfNoEffect('--broker-file', circumstance)
}

/** Lets one command start every monitor, as in a service template. */
function monitorOfEnvironment(system: string): string {
  const text = process.env['MONITOR_ID']?.trim() ?? ''
  if (text === '')
    throw new UsageError('no-such-node', `Name a node, as in petrel node ${system} gateway, or set MONITOR_ID.`)
  if (!/^\d+$/.test(text)) throw new UsageError('no-such-node', `MONITOR_ID must be a monitor's number, not ${text}.`)
  return `monitor-${Number(text)}`
}

function containerSupervisor(
  layout: Layout,
  deployment: PipelineDeployment | undefined,
  id: string,
  options: Omit<ContainerPeerOptions, 'nodes'>,
): HostOptions {
  if (id !== SUPERVISOR || deployment?.places[SUPERVISOR] === undefined)
    throw new UsageError(
      'other-option',
      '--containers applies only to the node "supervisor" of a pipeline with monitors.',
    )
  if (deployment.tls !== true)
    throw new UsageError(
      'needs-tls',
      'The supervisor of containers needs TLS, or it would obey anything on its network. Run petrel setup --force with --compose --revive-containers.',
    )
  return supervisorOptions(layout, deployment, id, new ContainerPeer({ ...options, nodes: pipelineNodes(deployment) }))
}

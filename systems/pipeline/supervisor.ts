import { supervisorProtocol } from '../../nodes/supervisor/messages.ts'
import { supervisorNode } from '../../nodes/supervisor/supervisor-node.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { hostMachine, type HostedMachine, type HostOptions } from '../../runtime/host/host-machine.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import { monitorsOf, peersOf, type PipelineDeployment, tlsOf, clusterOf } from './deployment.ts'

const PROCESSES = 'processes'

/** Hosts the node through which monitors stop and start the pipeline's processes. Undefined without monitors. */
export async function hostSupervisor(
  layout: Layout,
  deployment: PipelineDeployment,
  self: string,
  processes: PeerService,
): Promise<HostedMachine | undefined> {
  if (deployment.monitors === 0) return undefined
  return hostMachine(supervisorOptions(layout, deployment, self, processes))
}

export function supervisorOptions(
  layout: Layout,
  deployment: PipelineDeployment,
  self: string,
  processes: PeerService,
): HostOptions {
  return {
    self,
    ...tlsOf(layout, deployment),
    insecure: deployment.insecure,
    machine: () => supervisorNode(PROCESSES, [], monitorsOf(deployment)),
    protocol: supervisorProtocol,
    services: { [PROCESSES]: processes },
    peers: peersOf(deployment),
    cluster: clusterOf(layout, deployment, self),
    dataDirectory: dataDirectoryOf(layout, self),
  }
}

/** Beyond loopback, the nodes of a pipeline talk only over TLS, and only to those who have the cluster key. */
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import { peersOf, type PipelineDeployment } from './deployment.ts'

function findExposedAddress(deployment: PipelineDeployment): Address | undefined {
  return Object.values(peersOf(deployment)).find((address) => !isLoopback(address))
}

/** Turns TLS on if other hosts can reach a node, unless the operator has chosen to do without. */
export function secured(deployment: PipelineDeployment, isInsecure: boolean): PipelineDeployment {
  const { insecure: _before, ...rest } = deployment
  if (deployment.tls === true || findExposedAddress(deployment) === undefined) return rest
  return isInsecure ? { ...rest, insecure: true } : { ...rest, tls: true }
}

/** @throws UsageError if the nodes would obey anyone on the network, and the operator has not chosen that */
export function refuseExposure({ directory }: Layout, system: string, deployment: PipelineDeployment): void {
  const exposed = findExposedAddress(deployment)
  if (exposed === undefined || deployment.tls === true || deployment.insecure === true) return
  throw new UsageError(
    'needs-tls',
    `${directory} has a node at ${formatAddress(exposed)} without TLS, so anyone on that network could read and change its data. ` +
      `Run petrel setup ${system} --force with its other options to turn TLS on, and copy the configuration to each host. Or pass --insecure.`,
  )
}

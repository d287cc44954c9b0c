import type { NodeId } from '../../sim/machine/machine.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { DeployedSystem } from './system/system.ts'
import type { Layout } from './layout.ts'
import type { ServerWishes } from './system/options.ts'
import { isInsecure, tlsFor } from './tls.ts'

/** Builds the `hostMachine` options for a server from its configuration. */
export function serverOptions(
  layout: Layout,
  system: DeployedSystem,
  self: NodeId,
  options: ServerWishes = {},
): HostOptions {
  // A missing key is reported before anything else.
  tlsFor(layout)
  const insecure = options.insecure === true || isInsecure(layout)
  return system.membership.hostOptions(layout, system, self, { ...options, insecure })
}

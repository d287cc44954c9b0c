import { UsageError } from '../../sim/validation/usage-error.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { rawParameters } from './configuration.ts'
import type { Layout } from './layout.ts'
import type { DeployedSystem } from './system/system.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

export function usesTls(layout: Layout): boolean {
  return rawParameters(layout).TLS === true
}

/** Whether the cluster was set up with `--insecure`. */
export function isInsecure(layout: Layout): boolean {
  return rawParameters(layout).INSECURE === true
}

/** The `hostMachine` option for a node or client of this cluster. A missing key never falls back to plain text. */
export function tlsFor(layout: Layout): Pick<HostOptions, 'tls'> {
  const { keyFile } = layout
  if (!usesTls(layout)) return {}
  if (pathExists(keyFile)) return { tls: { keyFile } }
  throw new UsageError(
    'no-key',
    `This cluster uses TLS, but its key ${keyFile} is missing. Copy it from the host where the cluster was set up.`,
  )
}

/** The system as it is in a cluster that has TLS, or has not. */
export function withTls(system: DeployedSystem, isEnabled: boolean): DeployedSystem {
  return isEnabled ? system.membership.withTls(system) : system
}

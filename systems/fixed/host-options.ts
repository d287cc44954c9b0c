import { pathExists } from '../../runtime/disk/io-error.ts'
import { diskFolderOf } from '../../runtime/host/data/disk-image.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { checkBug } from '../cluster/bug-guard.ts'
import { readParameters } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import { tapFor } from '../cluster/server-wishes.ts'
import type { ServerWishes } from '../cluster/system/options.ts'
import { tlsFor } from '../cluster/tls.ts'
import { refuseOtherFounders } from './founders.ts'
import { readServer } from './server-file.ts'
import type { FixedSystem, ServerConfiguration } from './system.ts'

/** Builds the `hostMachine` options for a server from its configuration. */
export function fixedHostOptions(
  layout: Layout,
  system: FixedSystem,
  self: NodeId,
  options: ServerWishes,
): HostOptions {
  const dataDirectory = dataDirectoryOf(layout, self)
  const file = readServer(layout, system, self)
  const { founders, listen, servers } = file
  const known = Object.keys(servers)
  const configuration: ServerConfiguration<unknown> = {
    servers: founders ?? known,
    ...(founders === undefined ? {} : { known }),
    parameters: readParameters(layout, system),
    ...(options.bug === undefined ? {} : { bug: options.bug }),
  }
  checkBug(system, options.bug, dataDirectory)
  if (!pathExists(diskFolderOf(dataDirectory))) {
    const replacement = system.membership.memberCommandOf?.(layout, system, `replace ${self}`)
    const advice = replacement === undefined ? '' : ` Replace the server with ${replacement}.`
    throw new UsageError(
      'no-disk',
      `${dataDirectory} does not contain the disk of ${self}: it was lost, or is on another host. ` +
        `Starting with an empty disk could lose acknowledged writes.${advice}`,
    )
  }
  refuseOtherFounders(layout, file)
  return {
    self,
    machine: () => system.server({ self, ...configuration }),
    protocol: system.protocol,
    peers: servers,
    listen,
    dataDirectory,
    cluster: { idFile: layout.idFile, members: system.membersIn },
    services: system.services?.(self, dataDirectory) ?? {},
    ...tlsFor(layout),
    insecure: options.insecure,
    ...tapFor(system, configuration, options),
  }
}

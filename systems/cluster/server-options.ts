import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { diskFolderOf } from '../../runtime/host/data/disk-image.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import { quoted } from '../../reports/text/quoted.ts'
import type { AnySystem, ServerConfiguration } from './system/system.ts'
import { readOpenNode, readParameters, readServer } from './configuration.ts'
import { dataDirectoryOf, type Layout } from './layout.ts'
import { refuseOtherFounders } from './setup/founders.ts'
import { openNodeOptions } from './open-node.ts'
import { type ServerWishes, tapFor } from './server-wishes.ts'
import { checkBug } from './bug-guard.ts'
import { isInsecure, tlsFor } from './tls.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** The command that replaces a lost server. */
export function replacementOf({ directory }: Layout, { name }: AnySystem, id: NodeId): string {
  return `petrel client ${name} replace ${id} --directory ${quoted(directory)}`
}

/** Builds the `hostMachine` options for a server from its configuration. */
export function serverOptions(
  layout: Layout,
  system: AnySystem,
  self: NodeId,
  options: ServerWishes = {},
): HostOptions {
  const dataDirectory = dataDirectoryOf(layout, self)
  const tls = tlsFor(layout)
  const insecure = options.insecure === true || isInsecure(layout)
  if (system.membership === 'open') {
    const node = readOpenNode(layout, system, self)
    return openNodeOptions(
      system,
      {
        ...node,
        parameters: readParameters(layout, system),
        dataDirectory,
        keyFile: layout.keyFile,
        idFile: layout.idFile,
      },
      { ...options, insecure },
    )
  }
  const file = readServer(layout, system, self)
  const { founders, listen, servers, state } = file
  if (state === 'removed') {
    throw new UsageError(
      'removed',
      `${self} was removed from the cluster. To add it again: petrel client ${system.name} add ${self}.`,
    )
  }
  const known = Object.keys(servers)
  const configuration: ServerConfiguration<unknown> = {
    servers: founders ?? known,
    ...(founders === undefined ? {} : { known }),
    parameters: readParameters(layout, system),
    ...(options.bug === undefined ? {} : { bug: options.bug }),
  }
  checkBug(system, options.bug, dataDirectory)
  if (!pathExists(diskFolderOf(dataDirectory))) {
    throw new UsageError(
      'no-disk',
      `${dataDirectory} does not contain the disk of ${self}: it was lost, or is on another host. ` +
        'Starting with an empty disk could lose acknowledged writes. Replace the server ' +
        `with ${replacementOf(layout, system, self)}.`,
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
    services: system.services(self, dataDirectory),
    ...tls,
    insecure,
    ...tapFor(system, configuration, options),
  }
}

import { join, resolve } from 'node:path'
import type { NodeId } from '../../sim/machine/machine.ts'
import { protectFolder } from '../../runtime/disk/protect-folder.ts'

/** The paths of a deployment. Configuration, which operators edit, is kept apart from the data that nodes write. */
export interface Layout {
  readonly directory: string
  readonly configuration: string
  readonly parametersFile: string
  /** The cluster key, used for TLS and accounts. */
  readonly keyFile: string
  /** The cluster id. A cluster of an earlier release has none until its members have agreed on one. */
  readonly idFile: string
  /** Contains one folder per server, with its disk and its lock. */
  readonly data: string
  /** Locked by the `petrel up` process of this deployment. */
  readonly up: string
}

export function layoutOf(directory: string): Layout {
  const root = resolve(directory)
  const configuration = join(root, 'configuration')
  return {
    directory: root,
    configuration,
    parametersFile: join(configuration, 'params.json'),
    keyFile: join(configuration, 'access.key'),
    idFile: join(configuration, 'cluster.id'),
    data: join(root, 'data'),
    up: join(root, 'up'),
  }
}

/** The configuration of one server or client. */
export function configurationFile({ configuration }: Layout, id: NodeId): string {
  return join(configuration, `${id}.json`)
}

export function dataDirectoryOf({ data }: Layout, id: NodeId): string {
  return join(data, id)
}

/** The default deployment directory of a system. */
export function defaultDirectory(system: string): string {
  return join('petrel-data', system)
}

/** Protects the folders of a deployment that was copied here, or that an earlier release has set up. */
export function protectLayout({ configuration, data }: Layout): void {
  protectFolder(configuration)
  protectFolder(data)
}

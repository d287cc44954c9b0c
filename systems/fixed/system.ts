import type { PeerServices } from '../../runtime/host/services.ts'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import type { DiskFiles } from '../cluster/system/options.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'

/** The input for creating a server. It is plain data, because recordings store it. */
export interface ServerConfiguration<Parameters> {
  /** The cluster's initial servers. Servers added later are not included. */
  readonly servers: readonly NodeId[]
  /** The servers with a configured address, if they differ from `servers`. */
  readonly known?: readonly NodeId[]
  readonly parameters: Parameters
  /** The id of a planted bug. */
  readonly bug?: string | undefined
}

export interface ServerInput<Parameters> extends ServerConfiguration<Parameters> {
  readonly self: NodeId
}

/** A system whose initial servers and disks are all created by setup. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface FixedSystem<Parameters = any> extends DeployedSystem<Parameters> {
  readonly server: (input: ServerInput<Parameters>) => AnyMachine
  /** The initial disk of a new server. */
  readonly disk: (self: NodeId) => DiskFiles
  /** The services that run beside a server. */
  readonly services?: (self: NodeId, dataDirectory: string) => PeerServices
}

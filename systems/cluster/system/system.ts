import type { AnyMachine, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Protocol, Schema } from '../../../sim/machine/protocol.ts'
import type { Membership } from './membership.ts'
import type { Panel } from './containers.ts'

/** What all deployable systems have in common, such as their protocol and parameters. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface DeployedSystem<Parameters = any> {
  readonly name: string
  readonly about: string
  readonly membership: Membership<DeployedSystem>
  readonly protocol: Protocol
  /** The default number of servers and clients. */
  readonly defaults: { readonly servers: number; readonly clients: number }
  /** The default contents of the parameters file. */
  readonly defaultParameters: Readonly<Record<string, unknown>>
  readonly parameters: Schema<Parameters>
  /** Creates a server's machine. Its membership decides what else the input has. */
  server(input: { readonly self: NodeId; readonly parameters: Parameters }): AnyMachine
  /** The cluster's members according to a server's state. */
  readonly membersIn: (state: unknown) => readonly NodeId[]
  /** Ids of the bugs that `server` can plant. Only the result of `withBugs` has any. */
  readonly bugs?: readonly string[]
  /** Loads a variant of the system whose servers accept `bug`. Production servers never load that code. */
  readonly withBugs: () => Promise<DeployedSystem>
  /** The text that `petrel up` prints for a note, such as `leads in term 3`. Undefined prints nothing. */
  readonly headline: (event: string, detail: PlainData) => string | undefined
  /** The system's own part of the dashboard. */
  readonly panels: readonly Panel[]
}

/** Whether `petrel setup` can restore a backup of the system. */
export function hasBackupFiles(system: DeployedSystem): boolean {
  return system.membership.backupsOf?.(system)?.restore !== undefined
}

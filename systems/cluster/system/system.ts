import type { System } from '../../../nodes/system/system.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Layout } from '../layout.ts'
import type { Membership } from './membership.ts'
import type { Panel } from './containers.ts'

/** A system's definition, with what only its real processes need. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface DeployedSystem<Parameters = any> {
  readonly name: string
  readonly definition: System<Parameters>
  readonly membership: Membership<DeployedSystem>
  /** The number of client configuration files that setup writes by default. */
  readonly defaultClients: number
  /** Ids of the bugs that its machines can plant. Only the result of `withBugs` has any. */
  readonly bugs?: readonly string[]
  /** Loads a variant of the system whose servers accept `bug`. Production servers never load that code. */
  readonly withBugs: () => Promise<DeployedSystem>
  /** The text that `petrel up` prints for a note, such as `leads in term 3`. Undefined prints nothing. */
  readonly headline: (event: string, detail: PlainData) => string | undefined
  /** The system's own part of the dashboard. */
  readonly panels: readonly Panel[]
  /** Present if the system is a user's. */
  readonly source?: SystemSource
  /** Present if `--nodes` sets this parameter, from which the roles follow. */
  readonly countParameter?: string
  /** Present if clients have fixed addresses: their names. */
  readonly listPeerClients?: (parameters: Parameters) => readonly NodeId[]
  /** Converts a directory that an earlier release has written. Does nothing to any other. */
  readonly upgradeDirectory?: (layout: Layout) => void
  /** Warnings for `petrel up`, which a simulated run has given. */
  readonly listWarnings?: () => Promise<readonly string[]>
}

/** Where a user's system comes from. */
export interface SystemSource {
  /** The module that nodes load. It is the smallest one that exports the system, so it has no fakes or properties. */
  readonly file: string
  /** The module that was loaded to find the system. It may also have scenarios, with their planted bugs. */
  readonly configPath: string
  /** The value of `--config`, which the commands that Petrel suggests must repeat. */
  readonly configOption: string | undefined
}

/** Whether `petrel setup` can restore a backup of the system. */
export function hasBackupFiles(system: DeployedSystem): boolean {
  return system.membership.backupsOf?.(system)?.restore !== undefined
}

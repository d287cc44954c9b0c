import type { HostOptions } from '../../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../../runtime/host/incarnation/host.ts'
import type { Log } from '../../../runtime/log/log.ts'
import type { Address, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { BackupEntry } from '../backup-file.ts'
import type { Layout } from '../layout.ts'
import type { ComposePlan } from './containers.ts'
import type {
  Addresses,
  ClientOptions,
  DiskFiles,
  NodeFlags,
  OwnWords,
  ServerWishes,
  SetUpFlags,
  SetUpOptions,
  UpFlags,
} from './options.ts'

/**
 * How the nodes of a system come to form a cluster, and all that commands do differently because of it. A membership has
 * no state. Each method gets the system, so that a variant of a system, such as one with planted bugs, can be a copy.
 */
export interface Membership<System> {
  /** Whether a server that exits with code 0 has left permanently, and must not be restarted. */
  readonly isCleanExitFinal: boolean

  /** The system as it is in a cluster with TLS. */
  withTls(system: System): System
  /** Whether the nodes use TLS even if their directory does not ask for it. */
  hasOwnTls(system: System): boolean

  /** The servers that are configured in this directory, in numeric order. */
  serversHere(layout: Layout, system: System): readonly NodeId[]
  /** The listen addresses of one of them. */
  placesOf(layout: Layout, system: System, id: NodeId): readonly Address[]
  /** The `hostMachine` options of one of them. */
  hostOptions(layout: Layout, system: System, id: NodeId, wishes: ServerWishes): HostOptions

  /** Present if the nodes need ports besides their own: how many. */
  countFurtherPorts?(system: System, parameters: unknown, nodes: readonly NodeId[]): number
  /** Applies the flags of `petrel setup` to the addresses that it has planned. It writes nothing. */
  planSetUp(layout: Layout, system: System, flags: SetUpFlags, planned: Addresses): Promise<SetUpPlan>
  /** Throws if the options cannot give a cluster. */
  setUpSteps(layout: Layout, system: System, options: SetUpOptions): SetUpSteps
  /** Plans the containers of a directory that is set up, and creates the secrets that only they need. */
  composePlan(layout: Layout, system: System, plan: SetUpPlan): Promise<ComposePlan>
  /** The commands that give a new user a first result. */
  nextSteps(layout: Layout, system: System): readonly string[]

  /** Throws if the flags of `petrel up` cannot be followed. */
  upSteps(layout: Layout, system: System, flags: UpFlags): UpSteps
  /** Runs the server of `petrel node`. Resolves to undefined if it has left the cluster on request. */
  runNode(system: System, node: NodeRun): Promise<HostEnd | undefined>

  /** Present if a node can run without a directory. */
  standaloneOptions?(system: System, options: OwnWords & ServerWishes): HostOptions
  /** Present if there is a `petrel client`. Resolves to its exit code. */
  runClient?(layout: Layout, system: System, call: ClientCall): Promise<number>
  /** The command that replaces a node whose disk is lost, if there is one. */
  replacementOf?(layout: Layout, system: System, id: NodeId): string | undefined
  /** Present if the members can change: the command for a request such as `add n4`. */
  memberCommandOf?(layout: Layout, system: System, request: string): string
  backupsOf?(system: System): Backups | undefined
}

export interface SetUpPlan {
  /** Where this host reaches each node. With containers, these are the published addresses. */
  readonly onHost: Addresses
  /** The folders that the first nodes watch, one each. */
  readonly folders: readonly string[]
  readonly options: Pick<SetUpOptions, 'tokens' | 'parameters'>
  /** After the setup: a warning for each flag that an existing cluster did not follow. */
  readonly warnings: () => readonly string[]
}

/** The parts of `setUp` that depend on the membership. */
export interface SetUpSteps {
  /** Whether the cluster needs a key even without TLS. */
  readonly needsKey: boolean
  /** Whether nodes serve HTTP beyond loopback, so that all hosts need the same token. */
  readonly needsToken?: boolean
  /** The nodes of the first role, if there are further roles. Clients know only these. */
  readonly servers?: readonly NodeId[]
  /** Whether a server refuses to start without the disk that setup wrote. */
  readonly needsDisk: boolean
  readonly firstDisk: (id: NodeId) => DiskFiles
  /** Adds what a new data directory has beside its disk. */
  readonly completeData: (id: NodeId, dataDirectory: string) => void
  /** The fields of a server's configuration file after `listen`. */
  readonly settingsOf: (id: NodeId, founders: readonly NodeId[]) => object
  /** For a directory that is in use. Throws unless its configuration may be rewritten. */
  readonly checkExisting: () => ExistingSetUp
}

export interface ExistingSetUp {
  /** Whether the directory holds no cluster yet, so that it gets first disks. */
  readonly isNew: boolean
  /** The servers that the cluster was created with. */
  readonly founders: readonly NodeId[]
  /** Gives the new nodes of further roles their disks, and removes the configuration of former ones. */
  readonly updateNodes?: () => void
}

/** The parts of `petrel up` that depend on the membership. */
export interface UpSteps {
  /** Says how to reach a cluster that is running already. */
  readonly use: string
  /** Whether a repeated setup can give the servers other ports. */
  readonly canMoveServers: boolean
  /** Whether `petrel up` gives them other ports itself, if it is asked to or if theirs are taken. */
  readonly choosesPorts?: boolean
  /** Counts the nodes as `--nodes` does, if that is not all of them. */
  readonly countServers?: () => number
  /** For a directory that is not set up yet. */
  readonly setUpOptions: SetUpPlan['options']
  /** Throws if the flags contradict the setup. */
  readonly checkFlags?: (servers: readonly NodeId[]) => void
  /** Runs in the locked directory, before any server starts. */
  readonly prepare: () => void
  readonly observe?: (cluster: RunningCluster) => ClusterObserver
  /** After the servers have ended: a warning if the command has not done its work. */
  readonly describeUnfinished?: () => string | undefined
}

export interface RunningCluster {
  readonly servers: readonly NodeId[]
  /** Prints a line after the name of a server. */
  readonly say: (server: NodeId, colour: 'green' | 'red', text: string) => void
  readonly stop: () => void
}

export interface ClusterObserver {
  /** Receives each note of a server. */
  readonly noted: (server: NodeId, event: string) => void
  readonly close?: () => Promise<void>
}

/** The server that `petrel node` is about to run. */
export interface NodeRun {
  /** Undefined for a standalone node. */
  readonly layout: Layout | undefined
  /** Its name in messages. */
  readonly self: string
  readonly flags: NodeFlags
  readonly log: Log
  readonly server: HostOptions
  /** Builds `server` again, after a change to its data directory. */
  readonly reload: () => HostOptions
  /** Runs the server until it ends. */
  readonly run: (server: HostOptions, onNote: (event: string, detail: PlainData) => void) => Promise<HostEnd>
}

export interface ClientCall {
  readonly words: readonly string[]
  readonly options: ClientOptions
  /** The value of `--address`. */
  readonly address: Address | undefined
}

export interface Backups {
  /** A request of `petrel client` that writes a backup. */
  readonly exampleRequest: string
  /** What one entry of a backup file holds. Default: `key`. */
  readonly unit?: string
  /** Present if `petrel setup` restores a backup file: gives the disks of the new cluster. */
  readonly restore?: (backup: VerifiedBackup, options: SetUpOptions) => Promise<Pick<SetUpOptions, 'disks' | 'tokens'>>
  /** Present if a backup is restored into a running cluster instead: says how. */
  readonly describeRestore?: (layout: Layout, path: string, inContainers: boolean) => string
}

export interface VerifiedBackup {
  readonly file: string
  readonly entries: readonly BackupEntry[]
  readonly tokens: number | undefined
  /** The parameters of the new cluster, as the system's schema has parsed them. */
  readonly parameters: unknown
}

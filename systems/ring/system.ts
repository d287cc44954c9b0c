import type { IncomingMessage } from 'node:http'
import type { PeerServices } from '../../runtime/host/services.ts'
import type { HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import type { Right } from '../../runtime/http/policy.ts'
import type { Log } from '../../runtime/log/log.ts'
import type { NodeScheme } from '../../runtime/net/addresses/node-url.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import type { HostLimits } from '../../runtime/net/limits.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { NodeId, PlainData } from '../../sim/machine/machine.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'
import type { Backups } from '../cluster/system/membership.ts'
import type { DiskFiles, NodeRole } from '../cluster/system/options.ts'
import type { Shown } from '../cluster/system/shown.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import type { SystemNode } from '../../nodes/system/system-node.ts'
import type { NodeSetup } from '../../nodes/system/system.ts'

/** The input for creating a node of an {@link OpenSystem}. It is plain data, because recordings store it. */
export interface OpenNodeConfiguration<Parameters> {
  /** The URLs of the seed nodes. */
  readonly seeds: readonly NodeId[]
  /** The number of virtual nodes. Only used on the first start. */
  readonly tokens: number
  readonly parameters: Parameters
  /** Which parameters were set explicitly. The node adopts the others from the ring that it joins. Default: `all`. */
  readonly insistsOn?: 'all' | 'replicas' | 'nothing'
  readonly bug?: string | undefined
  /** The initial voters, if the system elects a leader. Default: this node, if it has a voter's disk. */
  readonly voters?: readonly NodeId[] | undefined
  /** The host name, for systems that name nodes after it. */
  readonly computer?: string | undefined
  /** The node's name in the cluster directory. */
  readonly name?: NodeId | undefined
  readonly role?: NodeRole | undefined
  /** The heap limit of the process, from which the node takes its quota. */
  readonly heapBytes?: number | undefined
}

/** Per-node settings for the services that run beside the machine. */
export interface NodeEnvironment {
  /** A folder to watch. */
  readonly folder?: string | undefined
  /** Where those services can store files. */
  readonly dataDirectory: string
  readonly role: NodeRole
  readonly log: Log
  /** The URL that the node advertises. */
  readonly url: string
  /** The cluster's signing key, if the system has accounts. */
  readonly keyFile: string
}

/** A node's HTTP API, and the peer services that support it. */
export interface NodeEdge extends Omit<HttpEdgeOptions, 'listen'> {
  readonly services?: PeerServices
  /** The internal routes that the port for clients also serves, but only to requests signed with the cluster key. */
  readonly forKeyHolder?: { readonly right: Right; readonly isSigned: (request: IncomingMessage) => Promise<boolean> }
}

export interface OpenSystemClient {
  /** A summary of the commands, for error messages. */
  readonly help: string
  /**
   * Parses a command into a function that runs it against the nodes at `urls`, with operator rights if it gets a key
   * file. Undefined for an unknown command. `report` receives the results of a command that keeps running.
   */
  readonly workOf: (
    words: readonly string[],
    report?: (shown: Shown) => void,
  ) =>
    | ((urls: readonly string[], keyFile?: string, cluster?: KnownCluster, deadline?: AbortSignal) => Promise<Shown>)
    | undefined
  /** An endless command runs until it is stopped, and so has no deadline. */
  readonly isEndless?: (words: readonly string[]) => boolean
}

/** Operator access to a system with accounts, based on the cluster key. */
export interface SystemAccess {
  /** The authorization headers for a request. Empty if there is no key. */
  readonly headers: (keyFile: string) => Promise<Readonly<Record<string, string>>>
  /** A `fetch` that adds those headers. */
  readonly fetch: (keyFile: string) => Fetch
  /** Creates a single-use login link for the node at `url`. */
  readonly loginLink: (keyFile: string, url: string) => Promise<string>
}

/** The nodes that elect the first leader. */
export interface Electorate {
  readonly most: number
  /** The initial disk of a voter. */
  readonly disk: (self: NodeId) => ReadonlyMap<string, Uint8Array>
}

/** What a ring has told a node. */
export function ringInputOf<Parameters>({ id, plan }: NodeSetup<Parameters>): OpenNodeInput<Parameters> {
  return { ...(plan as OpenNodeConfiguration<Parameters>), self: id }
}

export interface OpenNodeInput<Parameters> extends OpenNodeConfiguration<Parameters> {
  /** The URL that the node advertises. */
  readonly self: NodeId
}

/** What a system whose nodes can watch a folder knows about folders. */
export interface FolderWatching {
  /** Whether the node with this data watched this folder last. */
  readonly hasWatched: (dataDirectory: string, folder: string) => boolean
  /** Whether a folder holds keys or data of a cluster. The path has no links. */
  readonly isPrivate: (realPath: string) => boolean
}

/** How a backup reaches a running ring. */
export interface RingAccess {
  readonly fetch: Fetch
  /** How long each step is retried. */
  readonly retryForMs: number
  /** Ends the whole backup. */
  readonly deadline?: AbortSignal
  /** The command that removes the member with this URL. */
  readonly removalOf?: (member: string) => string
}

/** Converts between the data of a ring and the entries of a backup file. */
export interface RingBackupFiles {
  readonly entries: (ring: RingAccess, urls: readonly string[]) => AsyncIterable<BackupEntry>
  /** The disks of a new ring that holds these entries, by URL. */
  readonly disks: (
    nodes: readonly { readonly name: NodeId; readonly url: string }[],
    entries: readonly BackupEntry[],
    tokens: number,
    replicas: number,
  ) => ReadonlyMap<NodeId, DiskFiles>
}

/** A system with dynamic membership. Nodes join and leave while it runs, and are identified by their URLs. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface OpenSystem<Parameters = any> extends DeployedSystem<Parameters> {
  readonly withBugs: () => Promise<OpenSystem>
  /** With `https`, nodes use mutual TLS. */
  readonly scheme: NodeScheme
  /** The cluster's members according to a server's state. */
  readonly membersIn: (state: unknown) => readonly NodeId[]
  /** Creates a node's HTTP API. */
  readonly http: (parameters: Parameters, surroundings: NodeEnvironment, member: SystemNode) => NodeEdge
  readonly electorate?: Electorate
  /** Present if the system needs a coordinator: asks the node at `url` for its URL. */
  readonly coordinatorAt?: (fetchFrom: Fetch, url: string) => Promise<string | undefined>
  /** Present if nodes have names apart from their names in the ring. */
  readonly names?: {
    /** Whether the node with this data may take its name from the cluster directory. */
    readonly isConfigurable: (dataDirectory: string) => boolean
    /** Asks the node at `url` for the names that it knows, by URL. */
    readonly knownAt: (fetchFrom: Fetch, url: string) => Promise<ReadonlyMap<string, string>>
  }
  /** The path of the ring journal on the disk. A node that has it has run before. */
  readonly journalPath: string
  /** Client commands other than the membership commands. */
  readonly client?: OpenSystemClient
  readonly access?: SystemAccess
  readonly watching?: FolderWatching
  /** Loads the code for backup files, which a node does not need. */
  readonly backupFiles?: () => Promise<RingBackupFiles>
  /** Backups that the system's own client writes and restores. */
  readonly checkpoints?: Backups
  readonly hasRoles?: boolean
  readonly limits: Partial<HostLimits>
  /** Returns the parameter values for a replication factor. */
  readonly replicated: (replicas: number) => Readonly<Record<string, unknown>>
  readonly replicasOf: (parameters: Parameters) => number
  /** The log message for a note. Undefined uses the note's name. */
  readonly sentence: (event: string, detail: PlainData) => string | undefined
  /** Whether a note is too frequent to be worth logging. */
  readonly isLeftOut?: (event: string) => boolean
  /** Whether a note shows that the node is part of a ring. */
  readonly hasJoined: (event: string) => boolean
  /** Whether an exit reason means that the node left the ring on request. */
  readonly hasLeft: (reason: string) => boolean
}

import type { IncomingMessage } from 'node:http'
import type { Address, AnyMachine, Millis, NodeId, PlainData, Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol, Schema } from '../../../sim/machine/protocol.ts'
import type { NodeScheme } from '../../../runtime/net/addresses/node-url.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import type { HostLimits } from '../../../runtime/net/limits.ts'
import type { PeerServices } from '../../../runtime/host/services.ts'
import type { HttpEdgeOptions } from '../../../runtime/http/http-edge.ts'
import type { Right } from '../../../runtime/http/policy.ts'
import type { Log } from '../../../runtime/log/log.ts'
import type { Fetch } from '../../../runtime/tls/node-fetch.ts'
import type { HttpMethod, HttpPage, HttpQuestion, HttpRoute } from '../../../runtime/http/routes.ts'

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

/** What all deployable systems have in common, such as their protocol and parameters. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface DeployedSystem<Parameters = any> {
  readonly name: string
  readonly about: string
  readonly protocol: Protocol
  /** The default number of servers and clients. */
  readonly defaults: { readonly servers: number; readonly clients: number }
  /** The default contents of the parameters file. */
  readonly defaultParameters: Readonly<Record<string, unknown>>
  readonly parameters: Schema<Parameters>
  /** The cluster's members according to a server's state. */
  readonly membersIn: (state: unknown) => readonly NodeId[]
  /** Ids of the bugs that `server` can plant. Only the result of `withBugs` has any. */
  readonly bugs?: readonly string[]
  /** Loads a variant of the system whose servers accept `bug`. Production servers never load that code. */
  readonly withBugs: () => Promise<AnySystem>
  /** The text that `petrel up` prints for a note, such as `leads in term 3`. Undefined prints nothing. */
  readonly headline: (event: string, detail: PlainData) => string | undefined
}

/** A system whose initial servers and disks are all created by setup. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface System<Parameters = any> extends DeployedSystem<Parameters> {
  readonly membership: 'fixed'
  readonly server: (input: ServerInput<Parameters>) => AnyMachine
  /** The initial disk of a new server. */
  readonly disk: (self: NodeId) => ReadonlyMap<string, Uint8Array>
  readonly client: SystemClient<Parameters>
  /** The services that run beside a server. */
  readonly services: (self: NodeId, dataDirectory: string) => PeerServices
}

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
  /** The node's name in the cluster directory, for systems that show it. */
  readonly name?: NodeId | undefined
  readonly role?: NodeRole | undefined
}

/** A `worker` only stores data, a `gateway` only serves clients, and a `hybrid` does both. */
export const NODE_ROLES = ['hybrid', 'worker', 'gateway'] as const
export type NodeRole = (typeof NODE_ROLES)[number]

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

export interface OpenNodeInput<Parameters> extends OpenNodeConfiguration<Parameters> {
  /** The URL that the node advertises. */
  readonly self: NodeId
}

/** A system with dynamic membership. Nodes join and leave while it runs, and are identified by their URLs. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface OpenSystem<Parameters = any> extends DeployedSystem<Parameters> {
  readonly membership: 'open'
  /** With `https`, nodes use mutual TLS. */
  readonly scheme: NodeScheme
  readonly server: (input: OpenNodeInput<Parameters>) => AnyMachine
  /** Creates a node's HTTP API. */
  readonly http: (parameters: Parameters, surroundings: NodeEnvironment) => NodeEdge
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
  /** Present if nodes can watch a folder: whether the node with this data watched this one last. */
  readonly hasWatched?: (dataDirectory: string, folder: string) => boolean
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

export type AnySystem = System | OpenSystem

/** A client command: how to build its message and how to interpret the reply. */
export interface ClientRequest<Answer = Shown> {
  readonly message: (id: number) => Tagged
  readonly read: (answer: Tagged) => Answer
}

/** The leader's view of the membership. */
export interface Members {
  /** Null if no server claims to be the leader. */
  readonly leader: NodeId | null
  readonly servers: readonly NodeId[]
  /** The servers that responded. */
  readonly answering: readonly NodeId[]
  /** The addresses of servers added after setup. Null for those removed since. */
  readonly addresses: Readonly<Record<NodeId, Address | null>>
}

export interface MemberChange {
  readonly action: 'add server' | 'remove server'
  readonly server: NodeId
  readonly address?: Address
}

/** `failed`: the change did not happen. `unknown`: it may have happened, or may still happen. */
export type Changed = { readonly outcome: 'ok' } | { readonly outcome: 'failed' | 'unknown'; readonly reason: string }

/** The requests that read and change a cluster's membership. */
export interface SystemMembers {
  readonly look: ClientRequest<Members>
  readonly change: (change: MemberChange) => ClientRequest<Changed>
}

export interface Shown {
  /** `yes`: succeeded. `no`: completed with a negative answer. `failed`: had no effect. `unknown`: may have had one. */
  readonly outcome: 'yes' | 'no' | 'failed' | 'unknown'
  readonly text: string
  /** Goes to standard error, so that scripts can still read `text`. */
  readonly warning?: string
  /** The result as JSON. */
  readonly document: Readonly<Record<string, unknown>>
}

/** A system's client: a machine that takes requests from peers in its own process. */
export interface SystemClient<Parameters> {
  readonly machine: (input: {
    readonly servers: readonly NodeId[]
    readonly parameters: Parameters
    /** Overrides the request timeout in the parameters. */
    readonly timeoutMs?: Millis | undefined
  }) => AnyMachine
  /** One line per command. */
  readonly help: readonly string[]
  /** Parses a command. Returns an error message if it is invalid. */
  readonly parse: (words: readonly string[]) => ClientRequest | string
  readonly members: SystemMembers
  /** Returns the request id of a reply, or undefined for any other message. */
  readonly idOf: (message: Tagged) => number | undefined
  /** The client's HTTP interface. Omitted if the system's nodes serve HTTP themselves. */
  readonly web?: SystemWeb
}

/** A web page, and HTTP routes for the client's commands. */
export interface SystemWeb {
  readonly page: HttpPage
  readonly routes: readonly WebRoute[]
  /** The message that makes the client drop a request that has not started. */
  readonly withdraw: (id: number) => Tagged
}

/** Maps an HTTP request to a client command or an error message. The outcome `failed` is 503, and `unknown` is 504. */
export interface WebRoute {
  readonly method: HttpMethod
  readonly path: string
  readonly body?: Exclude<HttpRoute['body'], undefined>
  readonly words: (question: HttpQuestion) => readonly string[] | string
  /** The HTTP status for the outcome `no`. */
  readonly statusOfNo: number
}

/** Whether the system supports backup files. DistriSearch has checkpoints instead. */
export function hasBackupFiles({ name }: AnySystem): boolean {
  return name === 'raft-kv' || name === 'dht-kv'
}

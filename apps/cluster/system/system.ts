import type { Address, AnyMachine, Millis, NodeId, PlainData, Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol, Schema } from '../../../sim/machine/protocol.ts'
import type { NodeScheme } from '../../../runtime/net/addresses/node-url.ts'
import type { HostLimits } from '../../../runtime/net/limits.ts'
import type { PeerServices } from '../../../runtime/host/services.ts'
import type { HttpEdgeOptions } from '../../../runtime/http/http-edge.ts'
import type { Log } from '../../../runtime/log/log.ts'
import type { Fetch } from '../../../runtime/tls/node-fetch.ts'
import type { HttpMethod, HttpPage, HttpQuestion, HttpRoute } from '../../../runtime/http/routes.ts'

/** What all servers of a deployed system are made from: plain data, and what a recording keeps of it. */
export interface ServerConfiguration<Parameters> {
  /** The servers that set-up named, whether or not they are up; one that was added is not among them. */
  readonly servers: readonly NodeId[]
  /** Those whose place is configured, where these are others. */
  readonly known?: readonly NodeId[]
  readonly parameters: Parameters
  /** A planted bug, by its id. */
  readonly bug?: string | undefined
}

export interface ServerInput<Parameters> extends ServerConfiguration<Parameters> {
  readonly self: NodeId
}

/** A system as it is deployed: what its configuration says, and what its nodes say to each other. */
// oxlint-disable-next-line typescript/no-explicit-any -- who holds a system need not know its parameters
export interface DeployedSystem<Parameters = any> {
  readonly name: string
  readonly about: string
  readonly protocol: Protocol
  /** How many of each, unless set-up is told otherwise. */
  readonly defaults: { readonly servers: number; readonly clients: number }
  /** The file of parameters as it is written, with the values that they have unless someone changes them. */
  readonly defaultParameters: Readonly<Record<string, unknown>>
  readonly parameters: Schema<Parameters>
  /** The cluster's members according to a server's state. */
  readonly membersIn: (state: unknown) => readonly NodeId[]
  /** Ids of the bugs that `server` can plant. Only the result of `withBugs` has any. */
  readonly bugs?: readonly string[]
  /** Loads a variant of the system whose servers accept `bug`. Production servers never load that code. */
  readonly withBugs: () => Promise<AnySystem>
  /** What `petrel up` tells people of a note: `leads in term 3`; undefined where it is of no interest to them. */
  readonly headline: (event: string, detail: PlainData) => string | undefined
}

/** Set-up names all servers of it, and puts on their disks what they begin with. */
// oxlint-disable-next-line typescript/no-explicit-any -- who holds a system need not know its parameters
export interface System<Parameters = any> extends DeployedSystem<Parameters> {
  readonly membership: 'fixed'
  readonly server: (input: ServerInput<Parameters>) => AnyMachine
  /** What set-up writes on the disk of a new server. */
  readonly disk: (self: NodeId) => ReadonlyMap<string, Uint8Array>
  readonly client: SystemClient<Parameters>
  /** The services that run beside a server. */
  readonly services: (self: NodeId, dataDirectory: string) => PeerServices
}

/** What a node of an open system is made from: plain data, and what a recording keeps of it. */
export interface OpenNodeConfiguration<Parameters> {
  /** Nodes that are known to all, by their URLs. */
  readonly seeds: readonly NodeId[]
  /** How many virtual nodes it is, when it first runs on its disk. */
  readonly tokens: number
  readonly parameters: Parameters
  /** What of these it was told; the rest it takes over from the ring that it joins. All unless given. */
  readonly insistsOn?: 'all' | 'replicas' | 'nothing'
  readonly bug?: string | undefined
  /** Of a system that elects: the nodes that began with a vote; itself unless given, where its disk says so. */
  readonly voters?: readonly NodeId[] | undefined
  /** What people call the computer that it runs on, where its system names nodes after that. */
  readonly computer?: string | undefined
  readonly role?: NodeRole | undefined
  /** Lets a recording replay with the protocol features that its release had. Absent in the earliest recordings. */
  readonly revision?: 2
}

/** `worker`: keeps data, and takes no requests of clients. `gateway`: takes them, and keeps nothing. `hybrid`: both. */
export const NODE_ROLES = ['hybrid', 'worker', 'gateway'] as const
export type NodeRole = (typeof NODE_ROLES)[number]

/** What a node is told by whoever starts it, and what is its alone. */
export interface NodeSurroundings {
  /** A folder whose files it watches. */
  readonly folder?: string | undefined
  /** For what lives beside its machine, and outlives it. */
  readonly dataDirectory: string
  readonly role: NodeRole
  readonly log: Log
  /** Where others reach it. */
  readonly url: string
  /** Of the key that its cluster signs with, where the system has accounts. */
  readonly keyFile: string
}

/** What people and programs ask a node over HTTP, and peers in its process that help to answer. */
export interface NodeEdge extends Omit<HttpEdgeOptions, 'listen'> {
  readonly services?: PeerServices
}

export interface OpenSystemClient {
  /** What one may ask, for a sentence. */
  readonly help: string
  /**
   * What the words ask of the nodes at these URLs, in the name of those who run them where there is a key; undefined
   * where they ask for nothing that it knows.
   * `report` receives the results of a command that keeps running.
   */
  readonly workOf: (
    words: readonly string[],
    report?: (shown: Shown) => void,
  ) => ((urls: readonly string[], keyFile?: string) => Promise<Shown>) | undefined
}

/** Of a system where one logs in: what those may do who hold its key. */
export interface SystemAccess {
  /** What a request of theirs has to show; nothing where there is no key. */
  readonly headers: (keyFile: string) => Promise<Readonly<Record<string, string>>>
  /** Asks nodes with that. */
  readonly fetch: (keyFile: string) => Fetch
  /** A page at this node where one is logged in, once. */
  readonly loginLink: (keyFile: string, url: string) => Promise<string>
}

/** Some nodes elect one of them. Each has a vote as long as it has its disk. */
export interface Electorate {
  readonly most: number
  /** What the disk of a node begins with that has a vote. */
  readonly disk: (self: NodeId) => ReadonlyMap<string, Uint8Array>
}

export interface OpenNodeInput<Parameters> extends OpenNodeConfiguration<Parameters> {
  /** The URL at which others reach it. */
  readonly self: NodeId
}

/** Its nodes come and go while it runs, each under the URL at which people and other nodes reach it. */
// oxlint-disable-next-line typescript/no-explicit-any -- who holds a system need not know its parameters
export interface OpenSystem<Parameters = any> extends DeployedSystem<Parameters> {
  readonly membership: 'open'
  /** `https`: its nodes speak TLS, and prove to each other who they are. */
  readonly scheme: NodeScheme
  readonly server: (input: OpenNodeInput<Parameters>) => AnyMachine
  /** What people and programs ask a node, over HTTP. */
  readonly http: (parameters: Parameters, surroundings: NodeSurroundings) => NodeEdge
  readonly electorate?: Electorate
  /** The path of the ring journal on the disk. A node that has it has run before. */
  readonly journalPath: string
  /** What people ask any node, beside what concerns the ring itself. */
  readonly client?: OpenSystemClient
  readonly access?: SystemAccess
  /** Present if nodes can watch a folder: whether the node with this data watched this one last. */
  readonly hasWatched?: (dataDirectory: string, folder: string) => boolean
  readonly hasRoles?: boolean
  readonly limits: Partial<HostLimits>
  /** Parameters for so many copies of everything, as they are written; and how many these have. */
  readonly replicated: (replicas: number) => Readonly<Record<string, unknown>>
  readonly replicasOf: (parameters: Parameters) => number
  /** What a node's log says of a note, where its own name does not say it. */
  readonly sentence: (event: string, detail: PlainData) => string | undefined
  /** True for notes of which there are so many that a log of them would cost more than it tells. */
  readonly isLeftOut?: (event: string) => boolean
  /** True where a note says that the node is part of a ring. */
  readonly hasJoined: (event: string) => boolean
  /** True where a machine that ended for this reason did what it was asked to. */
  readonly hasLeft: (reason: string) => boolean
}

export type AnySystem = System | OpenSystem

/** What one asks of a system, in words that a person types, and what of it is shown. */
export interface ClientRequest<Answer = Shown> {
  readonly message: (id: number) => Tagged
  /** What an answer means. */
  readonly read: (answer: Tagged) => Answer
}

/** The servers of a cluster as whoever leads it sees them. */
export interface Members {
  /** Null: nobody leads, as far as anyone says. */
  readonly leader: NodeId | null
  readonly servers: readonly NodeId[]
  /** Those of them that answer. */
  readonly answering: readonly NodeId[]
  /** Where those are reached that were added; null: removed since. */
  readonly addresses: Readonly<Record<NodeId, Address | null>>
}

export interface MemberChange {
  readonly action: 'add server' | 'remove server'
  readonly server: NodeId
  readonly address?: Address
}

/** `failed`: certainly not done, and why. `unknown`: perhaps done, or yet to be. */
export type Changed = { readonly outcome: 'ok' } | { readonly outcome: 'failed' | 'unknown'; readonly reason: string }

/** How one asks a cluster whose servers may change. */
export interface SystemMembers {
  readonly look: ClientRequest<Members>
  readonly change: (change: MemberChange) => ClientRequest<Changed>
}

export interface Shown {
  /** `yes`: done. `no`: done, and the answer is no. `failed`: certainly not done. `unknown`: nobody knows. */
  readonly outcome: 'yes' | 'no' | 'failed' | 'unknown'
  readonly text: string
  /** Goes to standard error, so that scripts can still read `text`. */
  readonly warning?: string
  /** The same for programs. */
  readonly document: Readonly<Record<string, unknown>>
}

/** The client of a system: a machine that is asked by peers in its own process. */
export interface SystemClient<Parameters> {
  readonly machine: (input: {
    readonly servers: readonly NodeId[]
    readonly parameters: Parameters
    /** How long a request may take, where that is not as the parameters say. */
    readonly timeoutMs?: Millis | undefined
  }) => AnyMachine
  /** A line a command. */
  readonly help: readonly string[]
  /** The request in these words, or a sentence that says what is wrong with them. */
  readonly parse: (words: readonly string[]) => ClientRequest | string
  readonly members: SystemMembers
  /** The number that the answer brings back; undefined where a message is no answer. */
  readonly idOf: (message: Tagged) => number | undefined
  /** The same for browsers and programs; left out where a system's own nodes serve that. */
  readonly web?: SystemWeb
}

/** A page, and the client's words as HTTP requests. */
export interface SystemWeb {
  readonly page: HttpPage
  readonly routes: readonly WebRoute[]
}

/** An HTTP request that says what words say; or a sentence on what it lacks. `failed` is 503, `unknown` 504. */
export interface WebRoute {
  readonly method: HttpMethod
  readonly path: string
  readonly body?: Exclude<HttpRoute['body'], undefined>
  readonly words: (question: HttpQuestion) => readonly string[] | string
  /** Where the answer is no. */
  readonly statusOfNo: number
}

import type { KeepAliveProbes } from '../../../sim/machine/kernel.ts'
import type { StepReader } from '../../../sim/protocols/steps.ts'
import type { StoreQuery, StoreState } from '../../contract/service-provider.ts'
import type { Request, Response, Supervisor, Time } from './supervisor.ts'

export type Shutdown = 'graceful' | 'kill' | 'power-loss'

export interface Recovery {
  /** Describes the data that the restart has lost. */
  readonly loss?: string | undefined
  /** How long the next start takes. */
  readonly recoveryMs?: number
}

/** One real server, which serves one run after another. */
export interface Server {
  /** Undefined for an external server. */
  readonly supervisor?: Supervisor
  close(): void
  /** Returns to the state that every run starts from. */
  reset(seed: number, time: Time): void
  send(request: Request): Response
  /** Ends all sessions. */
  restart(how: Shutdown, time: Time): Response & Recovery
}

/** The properties of a statement or command that decide which faults can hit it. */
export interface Statement {
  readonly text: string
  /** Whether the statement may make a change permanent. */
  readonly commits: boolean
  /** From now on the server's timers matter, even if no connection needs them. */
  readonly startsTimers?: boolean
  /** Where a fault can delay the statement: inside the `server`, only `before` it gets there, or `never`. */
  readonly stalls: 'server' | 'before' | 'never'
}

/** Follows the protocol on one client's connection. */
export interface Conversation {
  /** Returns the statements that these bytes complete. */
  request(bytes: Uint8Array): readonly Statement[]
  /** Returns the bytes that the client gets. */
  reply(bytes: Buffer): Uint8Array
  /** The client holds a transaction, or has probably just taken a lock. */
  readonly isHolding: boolean
  /** A timer of the server may lead to a message on this connection. */
  readonly needsTimers: boolean
  close?(): void
}

/** Negotiates TLS in place of the server, because simulated TLS is not encrypted. */
export interface Gateway {
  request(bytes: Uint8Array): { readonly toServer?: Uint8Array; readonly toClient?: Uint8Array }
  reply?(bytes: Buffer): Buffer
}

export type Outcome = { readonly value: unknown } | { readonly error: Error }

/** The client side of a protocol, for the queries of tests and properties. */
export interface QueryCodec {
  encode(text: string, parameters: readonly unknown[]): Uint8Array
  /** Returns the outcomes of the queries that these bytes complete. */
  decode(bytes: Buffer): readonly Outcome[]
}

/** A connection of Petrel's own. It opens with its first query, and again after it has been closed. */
export interface Channel {
  readonly query: StoreQuery
  close(): void
}

export type Connect = (createCodec: () => QueryCodec) => Channel

/** What one run knows about the data of a server, and about the requests that touch it. */
export interface Store {
  /** Creates the step reader for the client at one of the server's sockets. */
  steps(socket: number): StepReader
  state(connect: Connect): StoreState
  /** Replaces the driver's conversation, in order to see each request when it arrives. */
  conversation?(): Conversation
  /** Takes the server's report of what a connection has read and written. */
  accessed?(connection: number, report: Buffer): void
  /** Sees each query of the test. */
  queried?(text: string, parameters: readonly unknown[]): void
  restarted?(): void
}

/** A server in its initial state, which is restored afterwards. */
export interface Inspection {
  /** Returns undefined if the server refuses the query. */
  query<Result>(text: string): Result | undefined
  /** What the server has reported about these queries. */
  readonly reports: Buffer[]
}

/** The standby of one server during one run. */
export interface Failover {
  /** From now on, the standby gets no writes. */
  stall(): void
  /** Called after the server has stopped. Gives its session the data of the standby. */
  promote(): void
}

/** How a driver uses a server that is already running, instead of starting one. */
export interface ExternalDriver {
  /** What a pass leaves out. */
  readonly limits: string
  /** Connections and databases are scarce there, so a new server replaces those in the same slot. */
  slotOf(name: string): string
  /** True if a slot cannot even hold the servers of two interleaved runs. */
  readonly isExclusive?: boolean
  createServer(): Server
  setUp?(server: Server, name: string): void
}

/** Everything that differs between servers. */
export interface Driver {
  /** Equal for drivers whose servers are interchangeable. */
  readonly key: string
  readonly port: number
  readonly external?: ExternalDriver
  readonly socketName?: string
  /** Whether the server is multi-threaded, and so runs under the scheduler in native/threaded. */
  readonly isThreaded?: boolean
  /** The hosts to which the server may open connections. */
  readonly peers?: readonly string[] | undefined
  /** The server's TCP keep-alive settings. Omitted if the server reports them for each connection. */
  readonly keepAlive?: KeepAliveProbes & { readonly idleMs: number }
  /** A statement that does what crash recovery would, for a server that is not really restarted. */
  readonly afterCrash?: string | undefined
  readonly maxStatementCpuMs: number
  /** Whether the server's timers matter even if no connection needs them. */
  readonly needsTimers: boolean
  /** The statements with which clients watch a threaded server. They do not end its idle time, which is cheap. */
  readonly heartbeat?: RegExp | undefined
  readonly lockTypes?: readonly string[]
  /** The server's version and a hash of its configuration. */
  describe(): string
  /** `name` is the host name that a migration connects to. */
  createServer(supervisor: Supervisor, name: string): Server
  /** Called once for each server. Returns the function that creates the store of a run. */
  inspect(server: Inspection): () => Store
  conversation(): Conversation
  gateway?(): Gateway | undefined
  codec(isReadOnly: boolean): QueryCodec
  /** Queries the server's clock and random values, to check that both are simulated. */
  probe(query: (text: string, parameters?: readonly unknown[]) => unknown): {
    readonly wallSeconds: number
    readonly random: string
  }
}

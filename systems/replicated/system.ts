import type { HttpMethod, HttpPage, HttpQuestion, HttpRoute } from '../../runtime/http/routes.ts'
import type { Address, AnyMachine, Millis, NodeId, Tagged } from '../../sim/machine/machine.ts'
import type { Shown } from '../cluster/system/shown.ts'
import type { FixedSystem } from '../fixed/system.ts'

/** A system whose servers form one Raft cluster. */
// oxlint-disable-next-line typescript/no-explicit-any -- callers need not know a system's parameter type
export interface ReplicatedSystem<Parameters = any> extends FixedSystem<Parameters> {
  readonly client: SystemClient<Parameters>
  /** How long servers remember a client. A recovery needs it to skip the repeated commands that they skipped. */
  readonly sessionTtlMs: Millis
}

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

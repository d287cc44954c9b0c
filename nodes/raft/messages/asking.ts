import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Addresses } from './addresses.ts'
import type { ClusterChange } from './cluster-change.ts'
import type { Answer, Command } from './state-machine.ts'

/** A request to a `raftAgent`: a command, a cluster change, or null to query the status of all servers. */
export interface Ask {
  readonly type: 'Ask'
  /** Chosen by the caller and echoed in the reply. */
  readonly id: number
  readonly command: Command | ClusterChange | null
}

/** Drops the sender's `Ask` with this id, if it is still waiting for a session. */
export interface Withdraw {
  readonly type: 'Withdraw'
  readonly id: number
}

/**
 * The result of an `Ask`. `ok`: executed. `failed`: definitely not executed. `unknown`: may have been executed, or may
 * be later. `status`: each server's status, or null if it did not reply in time.
 */
export type AskedOutcome =
  | { readonly outcome: 'ok'; readonly answer: Answer }
  | { readonly outcome: 'failed'; readonly reason: string }
  | { readonly outcome: 'unknown'; readonly reason: string }
  | { readonly outcome: 'status'; readonly servers: readonly ServerStatus[] }

export interface ServerStatus {
  readonly server: NodeId
  readonly status: Omit<StatusReply, 'type' | 'serial'> | null
}

export interface Answered {
  readonly type: 'Answered'
  readonly id: number
  readonly result: AskedOutcome
}

/** Queries a server's status. `serial` only matches the reply to the request. */
export interface Status {
  readonly type: 'Status'
  readonly serial: number
}

/** One server's view of itself and the cluster, which may be stale. */
export interface StatusReply {
  readonly type: 'StatusReply'
  readonly serial: number
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader'
  readonly term: number
  readonly leader: NodeId | null
  readonly lastIndex: number
  readonly commitIndex: number
  readonly lastApplied: number
  readonly snapshotIndex: number
  readonly servers: readonly NodeId[]
  /** The addresses of servers added at runtime. Null marks one that was later removed. */
  readonly addresses?: Addresses
}

import type { Answered, Ask, Status, StatusReply, Withdraw } from './asking.ts'
import type { Address, NodeId } from '../../../sim/machine/machine.ts'
import type { Addresses } from './addresses.ts'
import type { ClusterChange } from './cluster-change.ts'
import type { Answer, Command } from './state-machine.ts'

/**
 * Raft's messages. Any message can be lost, duplicated or delayed, so each reply identifies its request and every
 * handler tolerates duplicates. Messages are immutable once sent.
 */

/** A log entry. Indices start at 1. An entry without a command is a no-op, a new session or a membership change. */
export interface Entry {
  readonly term: number
  /** The client's session and the command's serial number (section 8). Empty and 0 for a no-op. */
  readonly session: string
  readonly serial: number
  readonly command: Command | null
  /** The new members, if this entry changes the configuration (dissertation, chapter 4). */
  readonly servers: readonly NodeId[] | null
  /** In a configuration entry, the addresses of servers added at runtime. */
  readonly addresses?: Addresses
  /** The log time at which the entry was appended. It advances with the leader's clock and never decreases. */
  readonly stampMs: number
}

/** A candidate's request for a vote (sections 5.2 and 5.4.1). */
export interface RequestVote {
  readonly type: 'RequestVote'
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  /** Whether the leader requested this election. If so, even servers with a live leader vote. */
  readonly leadershipTransfer: boolean
}

export interface RequestVoteReply {
  readonly type: 'RequestVoteReply'
  /** The voter's current term. A granted vote is valid only for this term. */
  readonly term: number
  readonly granted: boolean
}

/** Asks whether the receiver would vote for the sender in `term`, its next term (dissertation, section 9.6). */
export interface PreVote {
  readonly type: 'PreVote'
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
}

export interface PreVoteReply {
  readonly type: 'PreVoteReply'
  /** The requested term if granted, otherwise the voter's current term. */
  readonly term: number
  readonly granted: boolean
  /** The addresses of servers added at runtime. The requester needs them if it missed the leader's addition. */
  readonly addresses?: Addresses
  /** Sent only to a removed server, which gets no heartbeats but may still need to redirect clients. */
  readonly leader?: NodeId
}

/** Replicates log entries (section 5.3). With no entries, it is a heartbeat. */
export interface AppendEntries {
  readonly type: 'AppendEntries'
  readonly term: number
  /** Numbers the leader's broadcasts. A read is confirmed by a round that began after it arrived (section 8). */
  readonly round: number
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: readonly Entry[]
  readonly leaderCommit: number
}

export interface AppendEntriesReply {
  readonly type: 'AppendEntriesReply'
  readonly term: number
  /** The term, round and previous index of the request that this answers. */
  readonly requestTerm: number
  readonly round: number
  readonly prevLogIndex: number
  readonly success: boolean
  /** The last index at which the follower's log is durable and known to match the leader's. 0 in a rejection. */
  readonly matchIndex: number
  /**
   * In a rejection, the term of the follower's entry at `prevLogIndex` and the first index of that term. If it has no
   * such entry, 0 and the index after its last entry.
   */
  readonly conflictTerm: number
  readonly conflictIndex: number
}

/**
 * A snapshot chunk, for a follower that needs entries the leader has compacted (section 7, figure 13). The leader sends
 * one chunk at a time and repeats it until it is acknowledged.
 */
export interface InstallSnapshot {
  readonly type: 'InstallSnapshot'
  readonly term: number
  /** As in AppendEntries: a reply confirms that the sender was still the leader in this round. */
  readonly round: number
  /** The snapshot replaces all entries up to and including this index. */
  readonly lastIndex: number
  readonly lastTerm: number
  /** The byte offset of this chunk. */
  readonly offset: number
  readonly bytes: Uint8Array
  /** Whether this is the last chunk. */
  readonly done: boolean
}

export interface InstallSnapshotReply {
  readonly type: 'InstallSnapshotReply'
  readonly term: number
  /** The term, round, last index and offset of the request that this answers. */
  readonly requestTerm: number
  readonly round: number
  readonly lastIndex: number
  readonly offset: number
  /** The number of bytes received so far, which is the offset of the next chunk. */
  readonly receivedBytes: number
  /** Whether the follower durably holds everything that the snapshot covers. */
  readonly installed: boolean
}

/** Sent by the leader to make the receiver start an election immediately (dissertation, section 3.10). */
export interface TimeoutNow {
  readonly type: 'TimeoutNow'
  readonly term: number
}

/** Asks the leader which index a follower must apply before it serves a read (dissertation, section 6.4). */
export interface ReadIndex {
  readonly type: 'ReadIndex'
  readonly session: string
  readonly serial: number
}

export interface ReadIndexReply {
  readonly type: 'ReadIndexReply'
  readonly session: string
  readonly serial: number
  readonly readIndex: number
}

/** Tells the leader how many bytes of data the sender can hold. */
export interface Quota {
  readonly type: 'Quota'
  readonly bytes: number
}

export interface ClientRequest {
  readonly type: 'ClientRequest'
  readonly session: string
  /** Increases with each request of the session; a retry keeps it. For reads it only matches reply to request. */
  readonly serial: number
  readonly command: Command
}

/** Opens a session. Required before the first command if sessions expire (dissertation, section 6.3). */
export interface OpenSession {
  readonly type: 'OpenSession'
  /** The client's name, used as the prefix of the session name. */
  readonly session: string
  readonly serial: number
}

/** Requests a cluster change. `serial` only matches the reply to the request, and a retry keeps it. */
export interface ClusterRequest {
  readonly type: 'ClusterRequest'
  /** The client's own name. */
  readonly session: string
  readonly serial: number
  readonly change: ClusterChange
}

/** The result of applying an entry. */
export type Outcome =
  | { readonly status: 'ok'; readonly answer: Answer }
  | { readonly status: 'session opened'; readonly opened: string }
  /** The session is unknown, so this entry was not executed. An earlier attempt may have been. */
  | { readonly status: 'session expired' }

interface Reply {
  readonly type: 'ClientReply'
  readonly session: string
  readonly serial: number
}

export type ClientReply =
  | (Reply & Outcome)
  /** Redirects to the leader, if known. A removed server that knows no leader names a member instead. */
  | (Reply & { readonly status: 'not leader'; readonly leader: NodeId | null; readonly address?: Address })
  /** The server has too much pending work. Retry later. */
  | (Reply & { readonly status: 'busy' })
  /** The store has no room for the command, so this attempt was not executed. An earlier attempt may still be. */
  | (Reply & { readonly status: 'full'; readonly reason: string })
  /** Rejected, and the client should not retry. No server ever executes a refused command. */
  | (Reply & { readonly status: 'refused'; readonly reason: string })

/** Sent to self after a sync: the log up to `index` and the server's own vote are now durable. */
export interface Durable {
  readonly type: 'Durable'
  readonly term: number
  readonly index: number
}

/** Sent to self after a sync: the previous slice of the snapshot is durable, so the next can be written. */
export interface NextSlice {
  readonly type: 'NextSlice'
  readonly lastIndex: number
}

export type ServerMessage =
  | RequestVote
  | RequestVoteReply
  | PreVote
  | PreVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | TimeoutNow
  | ReadIndex
  | ReadIndexReply
  | Quota

export type RaftMessage =
  | ServerMessage
  | OpenSession
  | ClientRequest
  | ClusterRequest
  | ClientReply
  | Durable
  | NextSlice
  | Status
  | StatusReply
  | Ask
  | Answered
  | Withdraw

import type { Disk, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { BugHooks } from './hooks.ts'
import type { AppendEntriesReply, Entry, RequestVoteReply } from '../messages/messages.ts'
import type { Log } from './log.ts'
import type { Leadership, Progress, RaftContext, RaftState, Session, Waiter } from './state.ts'
import type { StateMachine } from '../messages/state-machine.ts'

export interface RaftOptions {
  /** The range of the randomized election timeout (section 5.2). */
  readonly electionTimeoutMs: readonly [min: Millis, max: Millis]
  readonly heartbeatMs: Millis
  /** Ask before an election whether it can be won (dissertation, section 9.6). */
  readonly preVote: boolean
  /**
   * A leader without a majority steps down, and a server with a live leader ignores candidates (dissertation, sections
   * 6.2 and 4.2.3).
   */
  readonly checkQuorum: boolean
  /**
   * Limits an AppendEntries message, together with the byte limit. One entry always fits, because larger commands are
   * rejected.
   */
  readonly maxEntriesPerMessage: number
  readonly maxBytesPerMessage: number
  /** The maximum number of unacknowledged messages with entries per follower. */
  readonly maxInFlightMessages: number
  /** The maximum number of in-flight entries that are resent along with new ones. */
  readonly maxRepeatedEntries: number
  /** Beyond this many uncommitted entries a leader tells clients that it is busy. */
  readonly maxUncommittedEntries: number
  /** Beyond this many waiting reads a server tells clients that it is busy. */
  readonly maxWaitingReads: number
  /** The number of applied entries between snapshots. Infinity disables snapshots. */
  readonly snapshotAfterEntries: number
  /** The number of entries that stay in the log although a snapshot covers them. */
  readonly snapshotTrailingEntries: number
  /** The chunk size for writing and sending snapshots. Messages are handled between chunks. */
  readonly snapshotSliceBytes: number
  /**
   * The idle time, measured in log time, after which a session expires. With Infinity, sessions never expire and need
   * not be opened.
   */
  readonly sessionTtlMs: Millis
  /**
   * Lets a first command open its session implicitly even if sessions expire. Older logs, snapshots and clients need
   * this.
   */
  readonly unopenedSessions: boolean
  /** Followers serve reads too, with the leader's read index. */
  readonly followerReads: boolean
  /** The cluster size below which servers cannot be removed. */
  readonly minServers: number
  /** The limit of the server's heap. The quota of the data follows from it and from the disk. */
  readonly heapBytes: number
  /** How many servers share this one's disk, including itself. Each uses only its share of the free space. */
  readonly serversOnDisk: number
}

export const defaultRaftOptions: RaftOptions = {
  electionTimeoutMs: [150, 300],
  heartbeatMs: 50,
  preVote: true,
  checkQuorum: true,
  maxEntriesPerMessage: 64,
  maxBytesPerMessage: 32_768,
  maxInFlightMessages: 16,
  maxRepeatedEntries: 8,
  maxUncommittedEntries: 1_000,
  maxWaitingReads: 1_000,
  snapshotAfterEntries: 1_000,
  snapshotTrailingEntries: 100,
  snapshotSliceBytes: 131_072,
  sessionTtlMs: Infinity,
  unopenedSessions: false,
  followerReads: true,
  minServers: 1,
  heapBytes: Infinity,
  serversOnDisk: 1,
}

/** Applies defaults field by field. Spreading would create many V8 hidden classes and slow every handler. */
export function optionsOf(given: Partial<RaftOptions>): RaftOptions {
  const defaults = defaultRaftOptions
  return {
    electionTimeoutMs: given.electionTimeoutMs ?? defaults.electionTimeoutMs,
    heartbeatMs: given.heartbeatMs ?? defaults.heartbeatMs,
    preVote: given.preVote ?? defaults.preVote,
    checkQuorum: given.checkQuorum ?? defaults.checkQuorum,
    maxEntriesPerMessage: given.maxEntriesPerMessage ?? defaults.maxEntriesPerMessage,
    maxBytesPerMessage: given.maxBytesPerMessage ?? defaults.maxBytesPerMessage,
    maxInFlightMessages: given.maxInFlightMessages ?? defaults.maxInFlightMessages,
    maxRepeatedEntries: given.maxRepeatedEntries ?? defaults.maxRepeatedEntries,
    maxUncommittedEntries: given.maxUncommittedEntries ?? defaults.maxUncommittedEntries,
    maxWaitingReads: given.maxWaitingReads ?? defaults.maxWaitingReads,
    snapshotAfterEntries: given.snapshotAfterEntries ?? defaults.snapshotAfterEntries,
    snapshotTrailingEntries: given.snapshotTrailingEntries ?? defaults.snapshotTrailingEntries,
    snapshotSliceBytes: given.snapshotSliceBytes ?? defaults.snapshotSliceBytes,
    sessionTtlMs: given.sessionTtlMs ?? defaults.sessionTtlMs,
    unopenedSessions: given.unopenedSessions ?? defaults.unopenedSessions,
    followerReads: given.followerReads ?? defaults.followerReads,
    minServers: given.minServers ?? defaults.minServers,
    heapBytes: given.heapBytes ?? defaults.heapBytes,
    serversOnDisk: given.serversOnDisk ?? defaults.serversOnDisk,
  }
}

/**
 * Safety-critical decisions that real implementations have got wrong. Each is a separate function, so a planted bug can
 * replace exactly one. The correct versions are defined next to the code that uses them.
 */
export interface Rules extends BugHooks {
  /** Called before a change that would break Raft's guarantees. */
  readonly onUnsafeChange?: (description: string) => void
  readonly majority: (servers: number) => number
  /** Counts a candidate's votes. `votes` has one item per granting reply, including duplicates. */
  readonly tally: (votes: readonly NodeId[], servers: readonly NodeId[]) => number
  readonly isUpToDate: (lastLogTerm: number, lastLogIndex: number, log: Log) => boolean
  /** Makes the candidate's own vote durable and asks for the others. */
  readonly campaign: (raft: Raft) => void
  /** Makes the vote durable and tells the candidate. */
  readonly answerVote: (raft: Raft, to: NodeId, reply: RequestVoteReply) => void
  /** Whether a follower already has the entry with this index and term. */
  readonly isInLog: (log: Log, index: number, term: number) => boolean
  /** Makes the entries durable and tells the leader. */
  readonly acknowledge: (raft: Raft, to: NodeId, reply: AppendEntriesReply) => void
  /** Returns the leader's new commit index, given the last index that a majority holds. */
  readonly committedUpTo: (log: Log, term: number, commitIndex: number, heldByMajority: number) => number
  /** Returns a follower's new `matchIndex` after a successful reply. */
  readonly matchIndexAfter: (knownIndex: number, reportedIndex: number, follower: Progress) => number
  /** Updates a follower's progress after a rejection. */
  readonly setNextIndex: (follower: Progress, nextIndex: number) => void
  /** Whether a reply to a request sent in `requestTerm` is valid in the current term. */
  readonly isReplyToTerm: (requestTerm: number, term: number) => boolean
  /** Whether the leader is still in contact with a majority. */
  readonly hasQuorum: (raft: Raft, leadership: Leadership) => boolean
  /** Whether the leader may start a membership change. */
  readonly mayChangeConfiguration: (state: RaftState, leadership: Leadership) => boolean
  /** Whether a command was already executed or superseded by a later one. */
  readonly isRepeat: (session: Session | undefined, serial: number) => boolean
  readonly isAnswerFor: (waiter: Waiter, term: number) => boolean
  /** The index that must be applied before a newly arrived read is served. */
  readonly readIndex: (state: RaftState, leadership: Leadership) => number
  /** The round that must be answered by a majority before the read is served. */
  readonly readRound: (leadership: Leadership) => number
  /** Makes the leader write its own entry and replicate it. */
  readonly writeOwnEntry: (state: RaftState, disk: Disk, index: number, entry: Entry, replicate: () => void) => void
  /** The time by which sessions expire. */
  readonly sessionClockMs: (entry: Entry, ctx: RaftContext) => Millis
  /** Whether to keep the log entries that follow an installed snapshot. */
  readonly goesOnBehind: (log: Log, lastIndex: number, lastTerm: number) => boolean
  /** Replaces the snapshot and the journal in an order that keeps them consistent after a power loss. */
  readonly replaceFiles: (disk: Disk, replaceSnapshot: () => void, replaceJournal: () => void) => void
  readonly isWholeRecord: (bytes: Uint8Array, view: DataView, offset: number) => boolean
  /** Handles a missing journal. Returns the reason to exit, or undefined after creating a new journal. */
  readonly withoutJournal: (disk: Disk, id: NodeId) => string | undefined
  /** How many bytes of data this server can hold. */
  readonly quotaOf: (raft: Raft) => number
}

/** A server's immutable configuration. */
export interface RaftSetup {
  /** The initial members. */
  readonly servers: readonly NodeId[]
  /** The servers whose addresses are statically configured. */
  readonly known: readonly NodeId[]
  readonly stateMachine: StateMachine
  readonly options: RaftOptions
  readonly rules: Rules
}

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface Raft extends RaftSetup {
  readonly state: RaftState
  readonly ctx: RaftContext
}

/** The approximate wire size of an entry, excluding its command. */
const ENTRY_BYTES = 56

/** Estimates the wire size of an entry. */
export function entryBytes(raft: Raft, entry: Entry): number {
  return ENTRY_BYTES + (entry.command === null ? 0 : raft.stateMachine.sizeBytes(entry.command))
}

import type { Address, Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Journal } from '../../storage/journal.ts'
import type { SlicedImage } from '../../storage/sliced-image.ts'
import type { Addresses } from '../messages/addresses.ts'
import type { RaftMessage } from '../messages/messages.ts'
import { type Log, emptyLog } from './log.ts'
import type { Answer, Command } from '../messages/state-machine.ts'

/** A server's role. A pre-candidate checks whether it could win before it becomes a candidate. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/**
 * `election`: start an election or, on a leader, check the quorum. `heartbeat`: send heartbeats or, on a candidate,
 * repeat the vote requests. `stop`: give up the handover of a graceful stop.
 */
export type RaftTimer = 'election' | 'heartbeat' | 'stop'

export type RaftContext = Context<RaftMessage, RaftTimer>

/**
 * How the leader replicates to a follower:
 * - `probe`: sends one message at a time to find where the logs agree.
 * - `replicate`: pipelines entries without waiting for replies.
 * - `snapshot`: sends a snapshot, because the entries needed were compacted.
 */
export type ProgressMode = 'probe' | 'replicate' | 'snapshot'

/** What a leader knows of one follower (figure 2: volatile state on leaders). */
export interface Progress {
  readonly id: NodeId
  /** The next index to send. It is a guess, and advances past in-flight entries when pipelining. */
  nextIndex: number
  /** The last index known to be durably replicated on the follower. */
  matchIndex: number
  mode: ProgressMode
  /** The last index of each unacknowledged message with entries, oldest first. */
  readonly inFlight: number[]
  /** The time and round since which no in-flight entry has been acknowledged. */
  waitingSinceMs: Millis
  waitingSinceRound: number
  /** The latest round that the follower has acknowledged. */
  ackedRound: number
  /** The snapshot transfer in progress, if any. */
  transfer: Transfer | null
  /** The quota that the follower has reported, if any. */
  quotaBytes?: number
}

/**
 * The state machine after applying the entry at `lastIndex`. It replaces the log up to that entry (section 7;
 * dissertation, chapter 5).
 */
export interface Snapshot {
  readonly lastIndex: number
  readonly lastTerm: number
  /** The configuration in effect at `lastIndex`. */
  readonly configuration: Configuration
  /** The checksum and encoded contents, as stored on disk and sent to followers. */
  readonly bytes: Uint8Array
}

/** A snapshot being written to temporary files, one slice per event. */
export interface SnapshotInProgress extends Omit<Snapshot, 'bytes'> {
  readonly image: SlicedImage<any>
  /** The replacement journal. Null until the snapshot itself is written. */
  journal: JournalCopy | null
  /** The log keeps the entries after this index. Default: `snapshotTrailingEntries` before `lastIndex`. */
  readonly baseIndex?: number
}

/** A journal with the newest entries of the log, written in slices until it has caught up with the log. */
export interface JournalCopy {
  length: number
  /** The last index copied, and the commit index at that time. */
  lastIndex: number
  commitIndex: number
  sliceBytes: number
  /** The term and vote written to the copy. */
  recorded: RaftState['recorded']
}

/** An outgoing snapshot. Each chunk is repeated until it is acknowledged. */
export interface Transfer {
  readonly snapshot: Snapshot
  /** The byte offset of the current chunk. */
  offset: number
  /** When the current chunk was last sent. */
  sentMs: Millis
}

/** The snapshot chunks received so far from one leader. */
export interface IncomingSnapshot {
  readonly leaderTerm: number
  readonly lastIndex: number
  readonly pieces: Uint8Array[]
  receivedBytes: number
}

/** A pending read. It waits for its round to be confirmed, then for its index to be applied. */
export interface Read {
  readonly client: NodeId
  /** The server that will serve the read: the leader, or the follower that requested the read index. */
  readonly server: NodeId
  readonly session: string
  readonly serial: number
  /** Null if another server serves the read. */
  readonly command: Command | null
  /** The index that must be applied before the read is served. */
  readonly index: number
  /** The round that a majority must acknowledge. */
  readonly round: number
}

/** The cluster's members and the index of the entry that set them. Index 0 is the initial configuration. */
export interface Configuration {
  readonly index: number
  readonly servers: readonly NodeId[]
  readonly addresses?: Addresses
}

/** A new server that is catching up as a non-voter (dissertation, section 4.2.1). */
export interface Joining {
  readonly progress: Progress
  /** The server's address, unless it is statically configured. */
  readonly address: Address | undefined
  waiter: Waiter
  /** The catch-up round, starting at 1. It ends when the server reaches `targetIndex`. */
  round: number
  targetIndex: number
  roundBeganMs: Millis
  /** The server's `ackedRound` at the last check. */
  checkedRound: number
}

/** Leader-only state, reinitialized after each election. */
export interface Leadership {
  /** The other members of the configuration. */
  followers: readonly Progress[]
  /** False for a leader that is being removed. */
  isMember: boolean
  joining: Joining | null
  /** The leadership transfer in progress, if any. That of a graceful stop has no waiter. */
  transfer: { readonly target: NodeId; waiter: Waiter | null; readonly beganMs: Millis } | null
  /** The index of the no-op that began this term. */
  readonly noOpIndex: number
  /** The local time and the log time at the election. `stampNow` derives timestamps from them. */
  readonly beganMs: Millis
  readonly beganStampMs: number
  /** The last index synced to the leader's own disk. */
  durableIndex: number
  round: number
  /** The value of `round` at the last successful quorum check. */
  checkedRound: number
  /** Reads waiting for confirmation, ordered by round. */
  readonly reads: Read[]
  /** The size of this term's commands that are not applied yet. Only a server with a quota counts it. */
  unappliedBytes?: number
}

/** A client waiting for the result of a log entry. */
export interface Waiter {
  readonly client: NodeId
  readonly session: string
  readonly serial: number
  readonly term: number
}

/** The handover of a leader that was told to stop. */
export interface Stopping {
  /** The round that a follower must acknowledge to become the successor. */
  readonly round: number
  /** The requests that wait to be redirected to the next leader. */
  readonly held: Omit<Waiter, 'term'>[]
}

/** A client's last executed serial number and its result, kept to deduplicate retries (section 8). */
export interface Session {
  readonly serial: number
  readonly answer: Answer
  /** The log time of the session's last use. */
  readonly usedMs: Millis
}

/** The size of the data as it counts towards the quota. It is not replicated, and applying an entry never depends on it. */
export interface Usage {
  dataBytes: number
  /** The part of `dataBytes` that may be too much. */
  guessedBytes: number
  /** For the snapshot being written: what to add to its size to correct `dataBytes`, and the guesses that it replaces. */
  measuring?: { readonly offsetBytes: number; readonly guessedBytes: number }
  /** After a snapshot that did not fit, the next one waits until this local time. */
  nextSnapshotMs: Millis
  /** The quota that this server last reported to a leader. */
  reported?: { readonly term: number; readonly atMs: Millis; readonly bytes: number }
}

/** A server's state. The term, vote, log and snapshot are persisted; everything else is rebuilt after a restart. */
export interface RaftState<Data extends object = any> {
  role: Role
  term: number
  votedFor: NodeId | null
  /** The term and vote last written to the journal. */
  recorded: { readonly term: number; readonly votedFor: NodeId | null }
  readonly log: Log
  readonly journal: Journal
  /** The latest configuration in the log, committed or not. */
  configuration: Configuration
  commitIndex: number
  lastApplied: number
  /** The last index of the most recently restored snapshot, or 0. */
  restoredIndex: number
  /** The leader of the current term, if known. */
  leaderId: NodeId | null
  /** The local time of the last message from the leader. */
  leaderHeardMs: Millis
  /** The sender of each granted vote or pre-vote, with duplicates. The server's own vote is added once durable. */
  readonly votes: NodeId[]
  /** Whether the previous leader asked this server to take over. */
  isSuccessor: boolean
  leadership: Leadership | null
  /** Clients that wait for an entry, by its index. Kept by a deposed leader, as the entry may yet be committed. */
  readonly waiting: Map<number, Waiter>
  /** Reads that wait for the leader's read index, by session. */
  readonly forwarded: Map<string, Omit<Read, 'index' | 'round'>>
  /** Confirmed reads waiting for their index to be applied. */
  readonly reads: Read[]
  /** Statistic: reads served while not the leader. */
  followerReads: number
  /** Statistic: sessions that expired. */
  expiredSessions: number
  /** Statistics: step-downs after losing the quorum, and pre-votes rejected. */
  stepDowns: number
  preVotesRefused: number
  /** Part of the replicated state, like the data: changed by applied entries only. */
  sessions: Map<string, Session>
  data: Data
  /** The latest complete snapshot. Its rename may not be durable yet. */
  snapshot: Snapshot | null
  underWay: SnapshotInProgress | null
  /** The snapshot being received from the leader, if any. */
  incoming: IncomingSnapshot | null
  /** Present only during a handover. */
  stopping?: Stopping
  /** Present only if the heap or the disk has a limit. */
  usage?: Usage
}

export function emptyState<Data extends object>(
  journal: Journal,
  data: Data,
  servers: readonly NodeId[],
  log = emptyLog(),
): RaftState<Data> {
  return {
    role: 'follower',
    term: 0,
    votedFor: null,
    recorded: { term: 0, votedFor: null },
    log,
    journal,
    configuration: { index: 0, servers },
    commitIndex: 0,
    lastApplied: 0,
    restoredIndex: 0,
    leaderId: null,
    leaderHeardMs: 0,
    votes: [],
    isSuccessor: false,
    leadership: null,
    waiting: new Map(),
    forwarded: new Map(),
    reads: [],
    followerReads: 0,
    expiredSessions: 0,
    stepDowns: 0,
    preVotesRefused: 0,
    sessions: new Map(),
    data,
    snapshot: null,
    underWay: null,
    incoming: null,
  }
}

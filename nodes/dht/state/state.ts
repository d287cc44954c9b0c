import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Heartbeats } from '../../failure-detection/heartbeats.ts'
import type { GossipRecords } from '../../gossip/records.ts'
import type { MerkleTree, Span } from '../../merkle/tree.ts'
import type { Position, Ring } from '../../ring/ring.ts'
import type { Journal } from '../../storage/journal.ts'
import type { Clock } from '../../versions/clock.ts'
import type { Siblings } from '../../versions/siblings.ts'
import type { KeptSiblings } from './kept-value.ts'
import type { History } from './history.ts'
import type { Member } from '../messages/member.ts'
import type { DhtMessage, HandedOver, Handover, PeerContent, Store, Stored } from '../messages/messages.ts'
import type { Quorums } from '../messages/quorums.ts'
import type { KeyRequest, PreparedWrite, WriteRequest } from '../messages/requests.ts'
import type { WideKeys } from '../messages/wide-keys.ts'
import type { Collected } from './collected.ts'

/**
 * `gossip`: start a gossip round. `chores`: run migration, handover and cleanup. `repair`: start anti-entropy.
 * `handover`: hand over the next stray copies. `operation` and `forward`: retry a pending request.
 */
export type DhtTimer =
  | 'gossip'
  | 'chores'
  | 'repair'
  | 'handover'
  | { readonly type: 'operation' | 'forward'; readonly id: number }

export type DhtContext = Context<DhtMessage, DhtTimer>

/** A node's identity, which lasts as long as its disk. */
export type Identity = Omit<Member, 'uri'>

/**
 * A node's membership status. `idle`: not a member. `joining`: fetching the history from a seed. `leaving`: handing
 * over its data. `removed`: evicted or departed, and handing over any remaining data.
 */
export type Standing = 'idle' | 'joining' | 'member' | 'leaving' | 'removed'

/**
 * A ring that some node may still be using. During a membership change there are several, and every read and write
 * needs a quorum in each.
 */
export interface RingInForce {
  readonly view: string
  readonly members: readonly Member[]
  readonly ring: Ring
  readonly wideKeys?: readonly WideKeys[]
}

export interface AnyItem {
  readonly key: string
  readonly siblings: KeptSiblings
}

export interface StoredItem extends AnyItem {
  readonly digest: string
  /** Whether a value's file is missing or corrupt and awaits repair. */
  readonly isLost: boolean
}

/** See `item-index.ts`. */
export interface ItemIndex {
  /** The digest of every item, in the order of the ring. */
  readonly all: MerkleTree
  /** The wide keys that have at least so many replicas, with the lowest number first. */
  wide: readonly { readonly replicas: number; readonly tree: MerkleTree }[]
  /** The parts of the ring in which this node is no replica of an ordinary key. */
  foreign: readonly Span[]
  /** The number of items that are not tombstones, for each degree of the ring that has any. */
  readonly liveByDegree: Map<number, number>
  /** The items with a file that is missing or corrupt. */
  readonly lost: Set<Position>
  readonly usage: Usage
}

/** Estimates of the room that items take, which err on the high side. */
export interface Usage {
  heapBytes: number
  /** In a journal that has just been compacted. */
  journalBytes: number
  fileBytes: number
}

/** A rewrite of the journal that is in progress. */
export interface Compaction {
  /** The bytes of the new journal so far. */
  length: number
  /** The items up to this position have been copied. Null once all have. */
  after: Position | null
  /** The positions that have changed since they were copied, or that have only a clock to copy. */
  readonly pending: Set<Position>
  /** The length of the old journal at the last slice. */
  seenLength: number
}

/** How large the journal was after it was last compacted, and how large its items were then. */
export interface Compacted {
  readonly length: number
  readonly itemBytes: number
}

/** The client or forwarding node that is waiting for a response, and the request's local deadline. */
export interface Asker {
  readonly node: NodeId
  readonly id: number
  readonly isForwarded: boolean
  readonly untilMs: Millis
}

/** A key's primary replicas (`members`) and fallbacks (`standIns`) in one ring. */
export interface Home {
  readonly members: readonly Member[]
  readonly standIns: readonly Member[]
  /** The quorums of a wide key, which replace the ring's. */
  readonly quorums?: Quorums
}

/** A key's placement in each ring in force. */
export type Homes = readonly Home[]

interface Operation {
  readonly id: number
  readonly asker: Asker
  readonly key: string
  readonly position: Position
  /** The view in which the quorum is collected. A view change restarts the operation. */
  view: string
  homes: Homes
  readonly beganMs: Millis
  /** The approximate size of its key and values. */
  readonly bytes: number
  /** The delay before the next retry. */
  waitMs: Millis
  isAnswered: boolean
}

export interface WriteOperation extends Operation {
  readonly kind: 'write'
  siblings: KeptSiblings
  /** The replicas and fallbacks that have stored the write durably. */
  readonly kept: Set<string>
}

export interface ReadOperation extends Operation {
  readonly kind: 'read'
  /** Set for a COPIES request, which briefly waits for all replies and does no read repair. */
  readonly showsCopies: boolean
  /** Set for a GET LIVE request. */
  readonly acceptsLiveCopies?: true
  readonly found: Map<string, Siblings>
  /** The members that had already answered when the primaries were last asked. */
  readonly answeredEarlier?: Set<string>
}

/** A write that is looking for its coordinator and, if it has none, for its context. */
export interface Preparation extends Operation {
  readonly kind: 'prepare'
  readonly request: WriteRequest
  /** The key's clock on each member that has replied. */
  readonly found: Map<string, Clock>
  /** The members that had already answered when the primaries were last asked. */
  readonly answeredEarlier?: Set<string>
}

export type AnyOperation = WriteOperation | ReadOperation | Preparation

export interface Forwarding {
  readonly id: number
  readonly asker: Asker
  readonly request: KeyRequest
  /** The approximate size of its key and value. */
  readonly bytes: number
  /** How many nodes have passed it on, this one included. */
  readonly hops: number
  /** The ids of the coordinators tried so far. `to` is the address of the last one. */
  readonly asked: string[]
  to: NodeId
}

/**
 * Exponential backoff for transfers. Large batches and busy nodes reply slowly, and retrying faster than they reply
 * would crowd out all other work.
 */
export interface Patience {
  isAwaited: boolean
  /** The times of the first and the latest attempt. */
  sinceMs: Millis
  askedMs: Millis
  waitMs: Millis
}

/** The progress of fetching this node's keys for the current view, per source member. */
export interface Sync {
  readonly view: string
  readonly sources: Map<string, SyncSource>
}

export interface SyncSource {
  readonly member: Member
  /** The position after which the current page of digests starts. */
  after: Position
  /** The digests of the items still to be pulled from this source. */
  readonly wanted: Map<Position, string>
  /** The offset in `wanted` at which pulling starts, as a fraction of its size. */
  readonly beginsAt: number
  /** Whether the current page is the last. */
  isLast: boolean
  /** The `after` value for the next page. */
  next: Position
  isDone: boolean
  readonly patience: Patience
}

/** A DHT node's state. The identity, history, items and rings in force are also persisted in the journal. */
export interface DhtState {
  identity: Identity
  readonly generation: number
  /** The ring's quorums, or the configured ones until the node has joined. */
  quorums: Quorums
  /** Whether `quorums` are confirmed as the ring's. They never change afterwards. */
  hasAgreed: boolean
  /** The writer name in vector clocks. It changes on restart and when an item that it wrote is handed over. */
  actor: string
  /** The highest count of this writer in a collected tombstone. Later writes count on from it, so no dot is reused. */
  collectedCount: number
  readonly journal: Journal
  compacted: Compacted
  compaction: Compaction | null
  history: History
  standing: Standing
  /** Whether a joining node is waiting for the membership history. */
  asksToJoin: boolean
  /** The last settled ring, followed by the rings that this node has synced to since. */
  inForce: readonly RingInForce[]
  /** The latest view for which this node has fetched all its keys, or empty. */
  synced: string
  sync: Sync | null
  readonly items: Map<Position, StoredItem>
  readonly index: ItemIndex
  /** Whether the node is at its quota, as it tells the others. */
  isFull: boolean
  readonly files: ValueFiles
  readonly commits: GroupCommit
  /** The items added, changed or removed since the enclosing machine last cleared the set. Null if not tracked. */
  readonly changed: Set<Position> | null
  /**
   * Stray copies are items held here that belong elsewhere. These are the ones that have been found in this view, with
   * the replicas that have acknowledged their handover.
   */
  readonly strays: Map<Position, Set<string>>
  /** The handover is working on the stray copies just after this position. */
  straysAfter: Position
  readonly records: GossipRecords<PeerContent>
  readonly heartbeats: Heartbeats
  /** The addresses of members whose connection is down. */
  readonly severed: Set<NodeId>
  /** Peers with incompatible quorums. */
  readonly strangers: Set<NodeId>
  /** When this node last gossiped, on its own clock. */
  gossipedMs: Millis
  nextId: number
  readonly operations: Map<number, AnyOperation>
  readonly forwards: Map<number, Forwarding>
  /** Pending handovers by id, with the receiver and the digests of the items sent. */
  readonly handovers: Map<number, { readonly to: string; readonly digests: ReadonlyMap<Position, string> }>
  /** The member with which anti-entropy has found more differences than it could repair at once. */
  repairsWith: string | null
  /** The handover backoff for each member in this view. */
  readonly takers: Map<string, Patience>
  /** Tombstones, oldest first. An entry is out of date if its item has another digest by now. */
  readonly deletions: Map<Position, Deletion>
  /** The keys whose clocks have too many old writers, oldest first. */
  readonly longClocks: Map<Position, LongClock>
  /** When this node last learned that a member was removed as dead. */
  evictedMs: Millis
  readonly collected: Collected
  /** Counters for statistics and coverage properties. */
  readonly tally: Tally
}

/** Bookkeeping for value files. */
export interface ValueFiles {
  /** The next file number in this incarnation. */
  next: number
  /** Unreferenced files waiting to be removed. */
  readonly unused: string[]
  /** The items up to this position have been scrubbed in this pass. */
  checked: Position
  /** Set by the enclosing machine to postpone removal while it still reads unreferenced files. */
  arePinned: boolean
}

/** A change queued for group commit, from another node (`told`) or from a client (`asked`). */
export type Change =
  | { readonly kind: 'told'; readonly from: NodeId; readonly message: Store | Handover }
  | { readonly kind: 'asked'; readonly asker: Asker; readonly request: PreparedWrite }

/** What to do once a change is durable: send an acknowledgement or replicate a write. */
export type Follower =
  | { readonly kind: 'answer'; readonly to: NodeId; readonly message: Stored | HandedOver }
  | { readonly kind: 'write'; readonly asker: Asker; readonly key: string; readonly siblings: KeptSiblings }

/** The state of group commit, in which several changes share one sync. */
export interface GroupCommit {
  isUnderWay: boolean
  /** The changes queued for the next sync. */
  readonly waiting: Change[]
  /** While queued changes are being applied, the actions to run after their sync. Otherwise null. */
  group: Follower[] | null
}

export function noValueFiles(): ValueFiles {
  return { next: 0, unused: [], checked: '', arePinned: false }
}

/** Something that the ring may forget, with the time when it was first seen and the members that have agreed. */
export interface Proposal {
  readonly sinceMs: Millis
  readonly agreed: Set<string>
}

export interface Deletion extends Proposal {
  readonly digest: string
}

export interface LongClock extends Proposal {
  readonly id: number
  /** The entries that had no version at `sinceMs`. */
  readonly writers: Clock
}

export interface Tally {
  readsAnswered: number
  forwarded: number
  refusedViews: number
  standIns: number
  handedOver: number
  fetched: number
  readRepairs: number
  repaired: number
  collected: number
  shortened: number
  lostValues: number
  siblingsShown: number
  jointQuorums: number
}

export function emptyTally(): Tally {
  return {
    readsAnswered: 0,
    forwarded: 0,
    refusedViews: 0,
    standIns: 0,
    handedOver: 0,
    fetched: 0,
    readRepairs: 0,
    repaired: 0,
    collected: 0,
    shortened: 0,
    lostValues: 0,
    siblingsShown: 0,
    jointQuorums: 0,
  }
}

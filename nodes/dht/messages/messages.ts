import type { GossipDigest, GossipRecord } from '../../gossip/records.ts'
import type { MerklePart } from '../../merkle/merkle.ts'
import type { Position } from '../../ring/ring.ts'
import type { Clock } from '../../versions/clock.ts'
import type { Siblings } from '../../versions/siblings.ts'
import type { Member } from './member.ts'
import type { Quorums } from './quorums.ts'
import type { Answer, DhtRequest } from './requests.ts'
import type { WideKeys } from './wide-keys.ts'

/**
 * `ADD`: the member joined. `LEAVE`: it is handing over its data. `REMOVE`: it is gone and is no longer waited for.
 * `WIDEN`: the ring has wide keys from now on. Its member is its author, whose membership does not change.
 */
export type MembershipEventType = 'ADD' | 'LEAVE' | 'REMOVE' | 'WIDEN'

/** A membership change. Events are ordered by logical clock and then author, because wall clocks can disagree. */
export interface MembershipEvent {
  /** Higher than that of every event its author knew. */
  readonly clock: number
  /** The id of the member that created the event. */
  readonly author: string
  /** Counts the events of one author, from 1, without gaps. */
  readonly serial: number
  /** The author's wall-clock time. It does not affect the order of events. */
  readonly timestampMs: number
  readonly type: MembershipEventType
  readonly member: Member
  /** Only in a WIDEN event. */
  readonly wideKeys?: WideKeys
}

/** The number of known events per author. */
export type EventDigest = readonly (readonly [author: string, count: number])[]

/** The state that a member gossips about itself. Each new version of the record is also a heartbeat. */
export interface PeerContent {
  /** The latest view (see `history.ts`) for which the member has fetched all its keys. */
  readonly synced: string
  /** Set while the member is at its quota. */
  readonly isFull?: true
}

export type PeerRecord = GossipRecord<PeerContent>

/** A key and its concurrent versions. */
export interface Item {
  readonly key: string
  readonly siblings: Siblings
}

/** A compact summary of an item: its key's position and a hash of its versions. */
export type ItemDigest = readonly [position: Position, digest: string]

/** Fields on all gossip messages that keep incompatible rings from merging. */
interface OfRing {
  /** Absent if the sender has no ring yet. */
  readonly quorums?: Quorums
}

/** Starts a gossip exchange with digests of what the sender knows. */
export interface GossipSyn extends OfRing {
  readonly type: 'GossipSyn'
  readonly events: EventDigest
  readonly records: GossipDigest
}

/** The events and records that the receiver lacks. `known` holds the sender's digests if it wants a reply. */
export interface GossipAck extends OfRing {
  readonly type: 'GossipAck'
  readonly events: readonly MembershipEvent[]
  readonly records: readonly PeerRecord[]
  readonly known: { readonly events: EventDigest; readonly records: GossipDigest } | null
}

/** A client request forwarded to the key's coordinator, which never forwards it again. */
export interface Forward {
  readonly type: 'Forward'
  readonly id: number
  readonly request: DhtRequest
  /** How many nodes have passed it on. */
  readonly hops: number
}

export interface Forwarded {
  readonly type: 'Forwarded'
  readonly id: number
  readonly answer: Answer
}

/** The header of a replica request. The receiver ignores the request unless both the view and its member id match. */
export interface Said {
  readonly id: number
  readonly view: string
  readonly to: string
}

/** Stores an item. With `standInFor`, the receiver is a fallback that holds it for that unreachable replica. */
export interface Store extends Said {
  readonly type: 'Store'
  readonly item: Item
  readonly standInFor: string | null
}

export interface Stored {
  readonly type: 'Stored'
  readonly id: number
  readonly view: string
  readonly by: string
}

export interface Read extends Said {
  readonly type: 'Read'
  readonly key: string
}

export interface Found {
  readonly type: 'Found'
  readonly id: number
  readonly view: string
  readonly by: string
  readonly siblings: Siblings
}

/** Requests a key's clock without its values, before a write. */
export interface ReadClock extends Said {
  readonly type: 'ReadClock'
  readonly key: string
}

export interface ClockFound {
  readonly type: 'ClockFound'
  readonly id: number
  readonly view: string
  readonly by: string
  readonly clock: Clock
}

/** After a ring change, requests a page of digests for the keys that the sender now replicates. */
export interface Fetch extends Omit<Said, 'id'> {
  readonly type: 'Fetch'
  readonly by: string
  /** The page starts after this position. Empty for the first page. */
  readonly after: Position
}

export interface Offer {
  readonly type: 'Offer'
  readonly view: string
  readonly by: string
  readonly after: Position
  readonly digests: readonly ItemDigest[]
  /** Whether this is the last page. */
  readonly isLast: boolean
}

/** Requests the items whose digests differ from the sender's. */
export interface Pull extends Omit<Said, 'id'> {
  readonly type: 'Pull'
  readonly by: string
  readonly positions: readonly Position[]
}

export interface Pulled {
  readonly type: 'Pulled'
  readonly view: string
  readonly by: string
  readonly items: readonly Item[]
  /** Requested items that the sender no longer has. */
  readonly missing: readonly Position[]
}

/** Pushes items to one of their replicas, for hinted handoff, migration or anti-entropy. */
export interface Handover extends Said {
  readonly type: 'Handover'
  readonly items: readonly Item[]
}

export interface HandedOver {
  readonly type: 'HandedOver'
  readonly id: number
  readonly view: string
  readonly by: string
}

/** A node of the Merkle tree of one arc of the ring, named by the token at its end. */
export interface Comparison {
  readonly arc: Position
  readonly part: MerklePart
}

export interface Compare extends Omit<Said, 'id'> {
  readonly type: 'Compare'
  readonly by: string
  readonly parts: readonly Comparison[]
}

/** Proposes collecting a tombstone or, with `isAgreed`, announces that all members have agreed to. */
export interface Collect extends Omit<Said, 'id'> {
  readonly type: 'Collect'
  readonly by: string
  readonly position: Position
  readonly digest: string
  readonly isAgreed: boolean
}

/** Agrees to a Collect proposal: the sender has the same tombstone, or nothing, for the key. */
export interface Collectable extends Omit<Said, 'id'> {
  readonly type: 'Collectable'
  readonly by: string
  readonly position: Position
  readonly digest: string
}

/** Proposes cutting entries from a key's clock or, with `isAgreed`, announces that all members have agreed to. */
export interface Shorten extends Said {
  readonly type: 'Shorten'
  readonly by: string
  readonly position: Position
  readonly writers: Clock
  readonly isAgreed: boolean
}

/** Agrees to a Shorten proposal: the sender has none of the versions that those entries have replaced. */
export interface Shortenable extends Said {
  readonly type: 'Shortenable'
  readonly by: string
  readonly position: Position
}

/** A request from a client or an administrator. */
export interface ClientRequest {
  readonly type: 'Request'
  readonly id: number
  readonly request: DhtRequest
}

export interface ClientAnswer {
  readonly type: 'Answer'
  readonly id: number
  readonly answer: Answer
}

export type PeerMessage =
  | GossipSyn
  | GossipAck
  | Forward
  | Forwarded
  | Store
  | Stored
  | Read
  | Found
  | ReadClock
  | ClockFound
  | Fetch
  | Offer
  | Pull
  | Pulled
  | Handover
  | HandedOver
  | Compare
  | Collect
  | Collectable
  | Shorten
  | Shortenable

/** Sent to self after a sync: all earlier writes are now durable. */
export interface Committed {
  readonly type: 'Committed'
}

/** Sent to self once a slice of the new journal is durable. */
export interface Compacted {
  readonly type: 'Compacted'
}

export type DhtMessage = PeerMessage | ClientRequest | ClientAnswer | Committed | Compacted

import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Journal } from '../../storage/journal.ts'
import type { Identifier, Peer } from '../messages/identifiers.ts'
import type { ChordMessage, Pair } from '../messages/messages.ts'
import type { Purpose, RetryTimer } from './purpose.ts'

/**
 * `outside`: not in the ring. `joining`: looking up its position. `lost`: a member that is rejoining after losing all
 * successors. `leaving`: handing over its pairs.
 */
export type Phase = 'outside' | 'joining' | 'member' | 'lost' | 'leaving'

export type ChordTimer = 'stabilize' | 'fix fingers' | 'reunite' | 'maintain' | 'join' | 'leave' | RetryTimer

export type ChordContext = Context<ChordMessage, ChordTimer>

/** A client waiting for a reply. */
export interface Asker {
  readonly client: string
  readonly from: NodeId
  readonly serial: number
}

/** A request waiting for its reply. */
export interface Pending {
  readonly to: Peer
  readonly message: ChordMessage
  readonly purpose: Purpose
  attempts: number
}

/** What a lookup is for. */
export type LookupPurpose =
  | { readonly type: 'join' }
  | { readonly type: 'reunite' }
  | { readonly type: 'finger'; readonly index: number }
  | { readonly type: 'put'; readonly asker: Asker; readonly pair: Pair }
  | { readonly type: 'get'; readonly asker: Asker; readonly key: string }
  | { readonly type: 'maintain' }

/** An iterative lookup, in which the originator queries each hop itself (Stoica et al., section 4.4). */
export interface Lookup {
  readonly target: Identifier
  readonly purpose: LookupPurpose
  /** The nodes already queried. */
  readonly asked: Set<NodeId>
  candidates: readonly Peer[]
}

/** A batch of pairs being replicated to other nodes. */
export interface Placement {
  readonly pairs: readonly Pair[]
  /** The other nodes that must store the pairs. */
  readonly targets: readonly Peer[]
  /** The targets that have not yet acknowledged all the pairs. */
  readonly waiting: Set<NodeId>
  /** Whether any target was missing a pair. */
  moved: boolean
  readonly purpose: PlacementPurpose
}

export type PlacementPurpose =
  /** A write, with the sender and number of its Put request. */
  | { readonly type: 'put'; readonly from: NodeId; readonly request: number }
  /** Maintenance. Unless `keep` is set, this node drops the pairs afterwards. */
  | { readonly type: 'maintain'; readonly keep: boolean }
  | { readonly type: 'leave' }

/** A quorum read in progress. */
export interface Reading {
  readonly from: NodeId
  readonly request: number
  readonly waiting: Set<NodeId>
  answers: number
  newest: Pair | null
}

/** A finished lookup or placement, queued until the end of the current event. */
export type Outcome =
  /** A successful lookup. `behind` is the target's predecessor, and `successors` is its successor list. */
  | {
      readonly type: 'found'
      readonly purpose: LookupPurpose
      readonly behind: Peer
      readonly successors: readonly Peer[]
    }
  | { readonly type: 'lookup failed'; readonly purpose: LookupPurpose }
  | { readonly type: 'placed' | 'not placed'; readonly placement: Placement }

/** Counters for properties and statistics. They reset on restart. */
export interface Counts {
  joined: number
  founded: number
  left: number
  reunited: number
  handedOver: number
  /** The number of neighbours dropped as dead or departed. */
  dropped: number
  /** The number of successful lookups for clients, and the hop count of the latest one. */
  lookups: number
  lastHops: number
}

export interface ChordState {
  readonly self: Peer
  /** How many successors a node keeps; r in the papers. */
  readonly redundancy: number
  /** How many nodes hold a pair. */
  readonly copies: number
  phase: Phase
  predecessor: Peer | null
  /** Closest first, excluding this node. Empty if it is alone. Replace the array instead of mutating it. */
  successors: readonly Peer[]
  /** The successor of this node's identifier + 2^index, or null if it is unknown or this node. */
  readonly fingers: (Peer | null)[]
  nextFinger: number
  /** Known peers, most recently seen first. */
  known: readonly Peer[]
  nextRequest: number
  readonly pending: Map<number, Pending>
  readonly lookups: Map<number, Lookup>
  readonly placements: Map<number, Placement>
  readonly readings: Map<number, Reading>
  /** Empty between handlers. */
  readonly outcomes: Outcome[]
  readonly pairs: Map<string, Pair>
  /** Keys of pairs about to be dropped, which no longer count as held. */
  readonly going: Set<string>
  /** The identifier of the last pair that maintenance visited. */
  cursor: Identifier
  /** Whether a maintenance batch is in progress. */
  maintaining: boolean
  /** The client waiting for this node to join or leave. */
  asker: Asker | null
  /** The number of contacts tried during this join. */
  tried: number
  /** When the join or leave began. Any sign of an existing ring resets it during a join. */
  sinceMs: Millis
  /** The keys already handed over during a leave. */
  readonly placed: Set<string>
  readonly journal: Journal
  /** The membership flag last written to the journal. */
  recordedMember: boolean
  compactedBytes: number
  readonly counts: Counts
  lastDropped: NodeId | null
}

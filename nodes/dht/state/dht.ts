import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Position, Ring } from '../../ring/ring.ts'
import type { EventOrder, RingFrom } from './history.ts'
import type { Member } from '../messages/member.ts'
import type { MerkleEntry } from '../../merkle/merkle.ts'
import type { Quorums } from '../messages/quorums.ts'
import type { Intact } from './value-file.ts'
import type { DhtContext, DhtState, Identity, RingInForce } from './state.ts'

export interface DhtOptions extends Quorums {
  /** Where others reach this node; its own name unless given. */
  readonly uri: NodeId | undefined
  /** Known to all, so that nodes that joined apart find each other. One without any others founds a ring. */
  readonly seeds: readonly NodeId[]
  /** True where the node joins by itself when it starts. */
  readonly joinsAtStart: boolean
  /** Who answers a read: the key's owner, or any node that keeps the key, which shares out the reads of one key. */
  readonly readsAt: 'the owner' | 'any replica'
  /** True where its process ends once it has left. */
  readonly exitsWhenGone: boolean
  /** How many virtual nodes it is; drawn once. */
  readonly tokens: number
  /** What of its quorums it was told, and so may not take over from a ring. */
  readonly insistsOn: 'all' | 'replicas' | 'nothing'
  readonly gossipEveryMs: Millis
  readonly suspectAfterMs: Millis
  readonly choresEveryMs: Millis
  readonly repairEveryMs: Millis
  /** How long to wait for a replica before it is asked again, and a stand-in beside it. */
  readonly retryMs: Millis
  /** How long a request may take before its client is told to try again. */
  readonly requestTimeoutMs: Millis
  /** Longer keys and values are refused, in bytes. */
  readonly maxBytes: number
  /** So many digests, or items, go into one message when contents are compared or move. */
  readonly maxDigestsPerMessage: number
  readonly maxItemsPerMessage: number
  /** And no more bytes of items than this, though always one: keys and values may be long. */
  readonly maxBytesPerMessage: number
  /** Longer values lie in files of their own, and not in memory. */
  readonly largeValueBytes: number
  /** A write that would leave a key with more bytes of concurrent values is refused. */
  readonly maxItemBytes: number
  /** The journal is rewritten when it has grown by so much, and to twice what it was. */
  readonly compactAfterBytes: number
  /** A deletion is remembered for at least so long: longer than any message or any node may be late. */
  readonly collectAfterMs: Millis
  /** For this many collected tombstones the clock stays in memory, to reject late writes. */
  readonly maxCollectedKeys: number
  /** True where a read rather fails than gives a value that an acknowledged write may have replaced. */
  readonly completesReads: boolean
  /** Ask the primaries again if a handover may have overtaken a read. Default: true. Older recordings need false. */
  readonly confirmsReads?: boolean
  /** True where the machine around this one wants to hear what is held here: it empties `changed` in the state. */
  readonly tellsOfItems: boolean
}

export const defaultDhtOptions: DhtOptions = {
  uri: undefined,
  seeds: [],
  joinsAtStart: true,
  readsAt: 'the owner',
  exitsWhenGone: true,
  tokens: 2,
  replicas: 3,
  writeQuorum: 2,
  readQuorum: 2,
  ownWrites: 1,
  insistsOn: 'all',
  gossipEveryMs: 1_000,
  suspectAfterMs: 5_000,
  choresEveryMs: 200,
  repairEveryMs: 1_000,
  retryMs: 100,
  requestTimeoutMs: 1_000,
  maxBytes: 8_388_608,
  maxDigestsPerMessage: 1_000,
  maxItemsPerMessage: 100,
  maxBytesPerMessage: 4_194_304,
  largeValueBytes: Infinity,
  maxItemBytes: 33_554_432,
  compactAfterBytes: 1_048_576,
  collectAfterMs: 600_000,
  maxCollectedKeys: 50_000,
  completesReads: false,
  tellsOfItems: false,
}

/**
 * The rules on which safety hangs and which real systems got wrong, each by itself, so that a planted bug is one other
 * rule. The right ones stand beside the code that they govern.
 */
export interface Rules {
  readonly eventOrder: EventOrder
  /** Which member is to keep what. */
  readonly ringOf: RingFrom
  /** The rings in each of which a read or a write needs a quorum. */
  readonly ringsToAsk: (state: DhtState) => readonly RingInForce[]
  /** True where what was said in one view may be taken in another. */
  readonly isSameView: (said: string, own: string) => boolean
  /** True where a request that others passed on may be passed on once more. */
  readonly mayForward: (hops: number) => boolean
  /** The members that are to hold a key, as those who move keys see it. */
  readonly ownersToMoveTo: (ring: Ring, position: Position, count: number) => readonly string[]
  /** The name under which this incarnation writes. */
  readonly actor: (identity: Identity, ctx: DhtContext) => string
  /** Carries out that this node was told to leave. */
  readonly leave: (dht: Dht) => void
  /** True where a node that was told to leave may go. */
  readonly mayDepart: (dht: Dht) => boolean
  /** True where a copy that is not to be kept may be dropped. */
  readonly mayDrop: (dht: Dht, position: Position) => boolean
  /** The first word to another replica, so that both come to know the same. */
  readonly reconcile: (dht: Dht, other: Member, arcs: SharedArcs) => void
  /** Who was at this URL before and can be there no longer. */
  readonly ghostsOf: (state: DhtState, uri: NodeId) => readonly string[]
  /** Another for each file that this node writes, in any incarnation. */
  readonly fileName: (generation: number, number: number) => string
  /** True where a file still holds the value that was written to it. */
  readonly isIntact: Intact
  /** A hook for planted bugs, at a member's long silence: a correct node does nothing. */
  readonly onSilence: (dht: Dht) => void
}

/** What a node keeps of the arcs that another keeps as well, by the token that each ends at; also of empty ones. */
export type SharedArcs = ReadonlyMap<Position, readonly MerkleEntry[]>

/** What a node is made with: known before it starts, the same for all its life. */
export interface DhtSetup {
  readonly options: DhtOptions
  readonly rules: Rules
}

/** A node that handles an event: what it is made with, what it has become, and its context. */
export interface Dht extends DhtSetup {
  readonly state: DhtState
  readonly ctx: DhtContext
}

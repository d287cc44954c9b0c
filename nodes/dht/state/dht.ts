import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Position, Ring } from '../../ring/ring.ts'
import type { EventOrder, RingFrom } from './history.ts'
import type { Member } from '../messages/member.ts'
import type { Section } from '../../merkle/merkle.ts'
import type { Quorums } from '../messages/quorums.ts'
import type { Intact } from './value-file.ts'
import type { KeyRequest } from '../messages/requests.ts'
import type { AnyItem, DhtContext, DhtState, Identity, Preparation, RingInForce } from './state.ts'

export interface DhtOptions extends Quorums {
  /** The address that other nodes use. Default: the node's name. */
  readonly uri: NodeId | undefined
  /** The display name that a node with an empty disk takes. Default: a random one. */
  readonly displayName?: string | undefined
  /** Well-known nodes through which members find each other. A node with no other seeds founds a ring. */
  readonly seeds: readonly NodeId[]
  /** Join the ring automatically at startup. */
  readonly joinsAtStart: boolean
  /** Which node coordinates reads. `any replica` spreads the load of a hot key. */
  readonly readsAt: 'the owner' | 'any replica'
  /** Exit the process after leaving the ring. */
  readonly exitsWhenGone: boolean
  /** The number of virtual nodes. Their positions are chosen at the first start. */
  readonly tokens: number
  /** Which quorum settings were set explicitly. The others are adopted from the ring. */
  readonly insistsOn: 'all' | 'replicas' | 'nothing'
  readonly gossipEveryMs: Millis
  readonly suspectAfterMs: Millis
  readonly choresEveryMs: Millis
  readonly repairEveryMs: Millis
  /** The initial delay before a request to a replica is retried. Slow replicas then also get fallbacks. */
  readonly retryMs: Millis
  /** The time after which a request fails with a 503. */
  readonly requestTimeoutMs: Millis
  /** The maximum size of a key or value. */
  readonly maxBytes: number
  /** Limits on the digests and items in one migration or anti-entropy message. */
  readonly maxDigestsPerMessage: number
  readonly maxItemsPerMessage: number
  /** How many stray copies one round of the handover looks at. */
  readonly maxStraysAtOnce: number
  /** The maximum size of the items in one message. One item is always allowed. */
  readonly maxBytesPerMessage: number
  /** Larger values are stored in separate files instead of in memory. */
  readonly largeValueBytes: number
  /** The maximum total size of a key's concurrent values. Writes that would exceed it are rejected. */
  readonly maxItemBytes: number
  /** The journal is compacted once it has both doubled and grown by this much. */
  readonly compactAfterBytes: number
  /** How much of the journal one event compacts. */
  readonly compactSliceBytes: number
  /** The limit of the process's heap. The quota is a share of it. */
  readonly heapBytes: number
  /** The total size of the large requests that a node works on at once. It refuses further ones. */
  readonly maxPendingBytes: number
  /** A clock with more writers than this, besides those of its versions, is shortened after `collectAfterMs`. */
  readonly maxOldWriters: number
  /** The minimum lifetime of a tombstone. It should exceed the longest message delay or node outage. */
  readonly collectAfterMs: Millis
  /** The maximum number of collected tombstones whose clocks are kept in memory, to reject late writes. */
  readonly maxCollectedKeys: number
  /** Track changed items in `state.changed` for an enclosing machine, which must clear the set. */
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
  maxStraysAtOnce: 200,
  maxBytesPerMessage: 4_194_304,
  largeValueBytes: Infinity,
  maxItemBytes: 33_554_432,
  compactAfterBytes: 1_048_576,
  compactSliceBytes: 32_768,
  heapBytes: Infinity,
  maxPendingBytes: Infinity,
  maxOldWriters: 12,
  collectAfterMs: 600_000,
  maxCollectedKeys: 50_000,
  tellsOfItems: false,
}

/**
 * Safety-critical decisions that real systems have got wrong. Each is a separate function, so a planted bug can replace
 * exactly one. The correct versions are defined next to the code that uses them.
 */
export interface Rules {
  readonly eventOrder: EventOrder
  /** Builds the ring that assigns keys to members. */
  readonly ringOf: RingFrom
  /** The rings in each of which a read or a write needs a quorum. */
  readonly ringsToAsk: (state: DhtState) => readonly RingInForce[]
  /** Whether a request's view is compatible with this node's view. */
  readonly isSameView: (requested: string, own: string) => boolean
  /** Whether a request that has made this many hops may be forwarded. */
  readonly mayForward: (hops: number) => boolean
  /** Whether a request may go to a second coordinator although the first may still execute it. */
  readonly mayRepeat: (request: KeyRequest) => boolean
  /** Whether enough members have sent their clocks for a write without a context. */
  readonly knowsEveryWrite: (dht: Dht, preparation: Preparation) => boolean
  /** Whether a read asks the primaries again if a handover may have overtaken it. */
  readonly confirmsReads: boolean
  /** Whether a restarted node also accepts the messages of removed members. */
  readonly introducesRemoved: boolean
  /** The replicas that migration and handover send a key to. */
  readonly ownersToMoveTo: (ring: Ring, position: Position, count: number) => readonly string[]
  /** Generates this incarnation's writer name for vector clocks. */
  readonly actor: (identity: Identity, ctx: DhtContext) => string
  /** Starts leaving the ring. */
  readonly leave: (dht: Dht) => void
  /** Whether a leaving node has finished its handover. */
  readonly mayDepart: (dht: Dht) => boolean
  /** Whether a stray copy can be dropped. */
  readonly mayDrop: (dht: Dht, position: Position) => boolean
  /** Removes a tombstone that all members have agreed on. */
  readonly dropTombstone: (dht: Dht, position: Position) => void
  /** The memory that an enclosing machine needs for an item, which counts towards the quota. */
  readonly heapBytesBesides: (item: AnyItem) => number
  /** Sends the first message of an anti-entropy exchange. */
  readonly reconcile: (dht: Dht, other: Member, arcs: SharedArcs) => void
  /** Returns the ids of former members at this URL. */
  readonly ghostsOf: (state: DhtState, uri: NodeId) => readonly string[]
  /** Names a value file. Names must be unique across restarts. */
  readonly fileName: (generation: number, number: number) => string
  /** Whether a file still holds the value that was written to it. */
  readonly isIntact: Intact
  /** A hook for planted bugs, called before each gossip round. A correct node does nothing. */
  readonly onSilence: (dht: Dht) => void
}

/** The local entries of each arc that both nodes replicate, keyed by the arc's end token. Includes empty arcs. */
export type SharedArcs = ReadonlyMap<Position, Section>

/** A node's immutable configuration. */
export interface DhtSetup {
  readonly options: DhtOptions
  readonly rules: Rules
}

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface Dht extends DhtSetup {
  readonly state: DhtState
  readonly ctx: DhtContext
}

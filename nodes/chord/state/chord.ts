import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Identify, Peer } from '../messages/identifiers.ts'
import type { Neighbours, Pair } from '../messages/messages.ts'
import type { ChordContext, ChordState, Placement } from './state.ts'

export interface ChordOptions {
  /** How many times a request is sent, `timeoutMs` apart, before its receiver is considered dead. */
  readonly attempts: number
  readonly timeoutMs: Millis
  /** How many successors a node keeps: r in the papers. */
  readonly redundancy: number
  /** The number of replicas, including the owner. At most `redundancy`, since a lookup returns no more nodes. */
  readonly copies: number
  readonly stabilizeMs: Millis
  readonly fixFingersMs: Millis
  /** The interval between attempts to find and merge a ring that has split off. */
  readonly reuniteMs: Millis
  readonly maintainMs: Millis
  /** The interval between join attempts. */
  readonly joinMs: Millis
  /** The number of nodes contacted per join attempt. */
  readonly contactsPerTry: number
  /** A joining node founds a new ring after trying all contacts and finding no member for this long. */
  readonly foundAfterMs: Millis
  /** A leave is cancelled if the handover takes longer than this. */
  readonly leaveWithinMs: Millis
  /** The maximum number of peers remembered as contacts for rejoining. */
  readonly maxKnown: number
  /** The maximum number of pairs in one message. */
  readonly pairsPerMessage: number
  /** The journal is compacted after growing by this much. */
  readonly compactAfterBytes: number
}

export const defaultChordOptions: ChordOptions = {
  redundancy: 3,
  copies: 3,
  attempts: 4,
  timeoutMs: 100,
  stabilizeMs: 250,
  fixFingersMs: 200,
  reuniteMs: 500,
  maintainMs: 250,
  joinMs: 300,
  contactsPerTry: 3,
  foundAfterMs: 1_500,
  leaveWithinMs: 2_000,
  maxKnown: 32,
  pairsPerMessage: 32,
  compactAfterBytes: 65_536,
}

/**
 * Safety-critical decisions. Each is a separate function, so a planted bug can replace exactly one. The correct
 * versions are defined next to the code that uses them.
 */
export interface Rules {
  /** Sets a joining node's initial predecessor and successors. */
  readonly takePlace: (state: ChordState, behind: Peer, successors: readonly Peer[]) => void
  /** Builds a node's successor list from its successor's list. */
  readonly reconciled: (state: ChordState, successor: Peer, itsSuccessors: readonly Peer[]) => readonly Peer[]
  /** Handles a candidate that may be closer than the current successor. */
  readonly consider: (chord: Chord, candidate: Peer, reunites: boolean) => void
  /** Handles a notification from a possible predecessor. */
  readonly rectify: (chord: Chord, notifier: Peer) => void
  /** Whether the reply comes from a ring member. */
  readonly isMember: (answer: Neighbours) => boolean
  /** Rejoins the ring after a crash. */
  readonly comeBack: (chord: Chord) => void
  /** A hook for planted bugs: a correct node always looks for rings that came apart. */
  readonly reunites: () => boolean
  /** Makes pairs durable before they are acknowledged. */
  readonly makeDurable: (chord: Chord) => void
  /** Selects a key's replicas from the nodes that follow it, owner first. */
  readonly holders: (following: readonly Peer[], copies: number) => readonly Peer[]
  /** Whether enough targets have stored the pairs. */
  readonly isPlaced: (state: ChordState, placement: Placement) => boolean
  /** A hook for planted bugs: in a correct node a pair that is about to be dropped never counts as held. */
  readonly countsWhileGoing: () => boolean
  /** Whether a leaving node has finished its handover. */
  readonly mayGo: (state: ChordState, pairsLeft: number) => boolean
  /** Whether an incoming version replaces the stored pair. */
  readonly isNewer: (version: number, held: Pair | undefined) => boolean
}

/** A node's immutable configuration. */
export interface ChordSetup {
  /** The initial members. */
  readonly members: readonly NodeId[]
  readonly identify: Identify
  readonly bits: number
  /** 2^bits. */
  readonly size: number
  readonly options: ChordOptions
  readonly rules: Rules
}

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface Chord extends ChordSetup {
  readonly state: ChordState
  readonly ctx: ChordContext
}

export function handling(setup: ChordSetup, state: ChordState, ctx: ChordContext): Chord {
  const { members, identify, bits, size, options, rules } = setup
  return { members, identify, bits, size, options, rules, state, ctx }
}

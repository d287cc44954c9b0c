import type { TypeInfo } from '../network/network.ts'

/** A scheduled event. The queue reuses freed objects. */
export interface QueuedEvent {
  atUs: number
  /** Breaks ties between events with the same time. */
  sequence: number
  /** See `EventKind`. */
  kind: number
  /** The index of the node that handles it, or −1. */
  node: number
  /** The incarnation it is meant for; 0 for any. */
  incarnation: number
  /** Sender or peer. */
  peer: number
  /** Depending on the kind: a message number, a timer generation or the number of a connection attempt. */
  number: number
  /** The number of the event that caused it. */
  cause: number
  body: unknown
  /** Set for a datagram that is passed by reference and that no fault has affected. */
  type: TypeInfo | undefined
  /** Whether a `slow-process` fault has already delayed it. */
  isDelayed: boolean
  /** The next event in its timing wheel bucket or in the free list. */
  next: QueuedEvent | undefined
}

export function precedes(one: QueuedEvent, other: QueuedEvent): boolean {
  // Always read the sequence numbers. Otherwise V8 deoptimizes this function at the first tie.
  const isOlder = one.sequence < other.sequence
  return one.atUs === other.atUs ? isOlder : one.atUs < other.atUs
}

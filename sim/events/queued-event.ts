import type { TypeInfo } from '../network/network.ts'

/** Something that is to happen. The queue uses it again for another once it is freed. */
export interface QueuedEvent {
  atUs: number
  /** Orders events of one moment. */
  sequence: number
  /** See `EventKind`. */
  kind: number
  /** Where it happens: the index of a node. */
  node: number
  /** The incarnation it is meant for; 0 for any. */
  incarnation: number
  /** Sender or peer. */
  peer: number
  /** The number of the message, the generation of the timer, the number of the attempt to connect. */
  number: number
  /** The event it comes from. */
  cause: number
  body: unknown
  /** Of a datagram that travels as it is, and that nothing has befallen so far. */
  type: TypeInfo | undefined
  /** A slow process has put it off once. */
  isDelayed: boolean
  /** The one behind it in its bucket of the timing wheel, or among those that are free. */
  next: QueuedEvent | undefined
}

export function precedes(one: QueuedEvent, other: QueuedEvent): boolean {
  // Both are always read: V8 throws its code away where it meets, in the first tie, what it has never seen.
  const isOlder = one.sequence < other.sequence
  return one.atUs === other.atUs ? isOlder : one.atUs < other.atUs
}

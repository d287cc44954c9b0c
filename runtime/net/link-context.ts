import type { NodeId, Tagged } from '../../sim/machine/machine.ts'
import type { Drops } from '../log/drops.ts'
import type { HostLimits } from './limits.ts'
import type { LinkFaults } from './link-faults.ts'
import type { AddressBook } from './addresses/address-book.ts'
import type { MessageTypes } from './message-types.ts'
import type { ClusterGate } from './cluster-label.ts'

/** Receives a node's incoming traffic. */
export interface LinkListener {
  /** Whether too much output is waiting for the disk. Datagrams are then dropped and streams paused. */
  readonly isBusy: () => boolean
  /** Called with each valid message. `bytes` is valid only during the call. */
  readonly received: (from: NodeId, message: Tagged, bytes: Uint8Array) => void
  /** Called with each message that the protocol or a size limit refuses. The sender can be this node. */
  readonly refused: (from: NodeId, reason: string) => void
  readonly peerChanged: (peer: NodeId, status: 'up' | 'down') => void
}

/** The state shared by a node's datagram and stream transports. */
export interface LinkContext {
  readonly self: NodeId
  /** When the incarnation began, in milliseconds since the epoch. */
  readonly incarnation: number
  /** Names that remote senders must not use: this node's and those of its in-process services. */
  readonly reserved: ReadonlySet<NodeId>
  readonly book: AddressBook
  readonly types: MessageTypes
  readonly cluster?: ClusterGate | undefined
  readonly limits: HostLimits
  readonly drops: Drops
  readonly faults: LinkFaults | undefined
  readonly listener: LinkListener
  /** Whether the datagram `PING` gets the reply `OK`. */
  readonly answersPing?: boolean | undefined
  /** Called before any bytes are written to a socket. */
  readonly beforeLeaving?: (() => void) | undefined
}

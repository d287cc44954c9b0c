import type { EmbeddedMessage } from '../../../sim/machine/embed.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { HealthMessage } from '../health/messages.ts'
import type { SupervisorMessage } from '../../supervisor/messages.ts'

/** Sent to all monitors with higher priority to find out whether any is alive. */
export interface Election {
  readonly type: 'Election'
  readonly epoch: number
}

/** Tells the receiver not to lead, because the sender has a higher priority or a later epoch. */
export interface Answer {
  readonly type: 'Answer'
  readonly epoch: number
}

/** Announces that the sender is the leader. */
export interface Coordinator {
  readonly type: 'Coordinator'
  readonly epoch: number
}

/** The leader's heartbeat, with the restart counts that it knows. */
export interface Heartbeat {
  readonly type: 'Heartbeat'
  readonly epoch: number
  readonly tallies: readonly Tally[]
}

/** Restart counts that the receiver may be missing. */
export interface Revivals {
  readonly type: 'Revivals'
  readonly tallies: readonly Tally[]
}

/**
 * How often one monitor has restarted a node. Both counters only grow, so they merge by maximum. Each monitor counts
 * its own restarts, so none are lost if several lead at once.
 */
export interface Tally {
  readonly node: NodeId
  readonly by: NodeId
  readonly revivals: number
  /** The value of `revivals` when the node was last stable. Only later restarts count toward the limit. */
  readonly settled: number
}

/** The messages between monitors. */
export type WatchMessage = Election | Answer | Coordinator | Heartbeat | Revivals

export type MonitorMessage = WatchMessage | EmbeddedMessage<'health', HealthMessage> | SupervisorMessage

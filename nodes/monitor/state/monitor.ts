import type { EmbeddedTimer } from '../../../sim/machine/embed.ts'
import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Requests, RequestTimer } from '../../../sim/machine/request.ts'
import type { Journal } from '../../storage/journal.ts'
import type { HealthState } from '../health/health.ts'
import type { MonitorMessage, Tally } from '../messages/messages.ts'

/** A watched node and the supervisor of its process. */
export interface WatchedNode {
  readonly node: NodeId
  /**
   * The supervisor on the node's host, which stops and starts the process by the node's name. Each node has exactly
   * one, so two leaders cannot start it twice.
   */
  readonly supervisor: NodeId
}

export interface MonitorOptions {
  /** All monitors in ascending priority. The last one that is up becomes the leader. */
  readonly monitors: readonly NodeId[]
  /** The nodes to watch. Include the monitors so that they are restarted too. */
  readonly nodes: readonly WatchedNode[]
  readonly heartbeatMs: Millis
  /** An election starts when the leader has been silent for this long. */
  readonly leaderTimeoutMs: Millis
  /** How long an election waits for a reply from a monitor with higher priority. */
  readonly answerTimeoutMs: Millis
  /** The interval between health checks of each node. */
  readonly checkIntervalMs: Millis
  readonly pingTimeoutMs: Millis
  /** The number of consecutive missed health checks after which a node counts as down. */
  readonly maxFailedAttempts: number
  /** The maximum number of restarts. The count resets when the node stays up for `settledAfterMs`. */
  readonly maxRevivals: number
  readonly settledAfterMs: Millis
  /** The initial and maximum delay between restarts. The delay doubles after each restart. */
  readonly backoffMs: readonly [first: Millis, longest: Millis]
  /** Missed health checks of a starting node do not count for this long, or until it answers one. Default: none. */
  readonly startPeriodMs?: Millis
}

export const defaultMonitorOptions: Omit<MonitorOptions, 'monitors' | 'nodes'> = {
  heartbeatMs: 1_000,
  leaderTimeoutMs: 5_000,
  answerTimeoutMs: 1_000,
  checkIntervalMs: 5_000,
  pingTimeoutMs: 2_000,
  maxFailedAttempts: 3,
  maxRevivals: 5,
  settledAfterMs: 60_000,
  backoffMs: [5_000, 60_000],
}

/**
 * Critical decisions that real systems have got wrong. Each is a separate function, so a planted bug can replace
 * exactly one. The correct versions are defined next to the code that uses them.
 */
export interface Rules {
  /** Whether this monitor considers another's claim to lead. */
  readonly heedsLeaders: (state: MonitorState) => boolean
  /** Whether a leader's epoch is recent enough to accept. */
  readonly isCurrent: (state: MonitorState, epoch: number) => boolean
  /** Notifies a leader that its epoch is outdated. */
  readonly tellOutdated: (monitor: Monitor, leader: NodeId) => void
  /** Waits for the new leader's announcement after a higher monitor has replied. */
  readonly awaitLeader: (monitor: Monitor) => void
  /** Begins a restart by stopping the suspected node. */
  readonly endSuspect: (monitor: Monitor, suspect: WatchedNode) => void
  /** Whether a node with this many recent restarts may be restarted again. */
  readonly mayRevive: (monitor: Monitor, tries: number) => boolean
  /** Persists the restart counts. */
  readonly saveTallies: (monitor: Monitor) => void
}

/** A monitor's election state. `asking`: waiting for higher monitors to reply. `answered`: waiting for one to lead. */
export type Standing = 'following' | 'asking' | 'answered' | 'leading'

/** Restart counts, one per pair of node and monitor. */
export type Tallies = ReadonlyMap<string, Tally>

/** What a leader knows of a node. */
export interface Watch {
  /** The number of consecutive missed pings. */
  failedAttempts: number
  /** Whether a stop request is waiting for the supervisor's confirmation. */
  ending: boolean
  /** The earliest time of the next restart. */
  notBeforeMs: Millis
  givenUp: boolean
  /** The end of the start period. Absent once the node has answered. */
  startingUntilMs?: Millis
}

export interface MonitorState {
  standing: Standing
  /** The highest known epoch. Each election winner starts a new one. */
  epoch: number
  leader: NodeId | null
  /** The health of each watched node. Empty unless this monitor leads. */
  readonly watches: Map<NodeId, Watch>
  readonly tallies: Map<string, Tally>
  /** Stores the restart counts. */
  journal: Journal
  /** Pending pings, each with its node's restart count at the time it was sent. */
  readonly pings: Requests<number>
  readonly health: HealthState
}

export type MonitorTimer = 'heartbeat' | 'election' | 'check' | RequestTimer | EmbeddedTimer<'health', never>

export type MonitorContext = Context<MonitorMessage, MonitorTimer>

/** Everything that an event handler needs: the configuration, the mutable state and the context. */
export interface Monitor {
  readonly options: MonitorOptions
  readonly rules: Rules
  readonly state: MonitorState
  readonly ctx: MonitorContext
}

import type { EmbeddedTimer } from '../../../sim/machine/embed.ts'
import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Requests, RequestTimer } from '../../../sim/machine/request.ts'
import type { Journal } from '../../storage/journal.ts'
import type { HealthState } from '../health/health.ts'
import type { MonitorMessage, Tally } from '../messages/messages.ts'

/** A node that is watched, and who starts its process. */
export interface WatchedNode {
  readonly node: NodeId
  /**
   * The peer that ends and starts the node's process, under the node's name: the supervisor of the node's own computer.
   * There is one for a node, so two monitors that both lead can't start it twice.
   */
  readonly supervisor: NodeId
}

export interface MonitorOptions {
  /** All monitors, from the lowest to the highest: the highest that is up leads. */
  readonly monitors: readonly NodeId[]
  /** Who is watched; list the monitors too, so that they are revived as well. */
  readonly nodes: readonly WatchedNode[]
  readonly heartbeatMs: Millis
  /** After so long a silence of the leader there is an election. */
  readonly leaderTimeoutMs: Millis
  /** How long a higher monitor is given to answer in an election. */
  readonly answerTimeoutMs: Millis
  /** How often each node is asked whether it is well, and how long it may take to say so. */
  readonly checkIntervalMs: Millis
  readonly pingTimeoutMs: Millis
  /** A node is down once it has not answered so often in a row. */
  readonly maxFailedAttempts: number
  /** A node that was revived so often, and was never up for `settledAfterMs` since, is given up. */
  readonly maxRevivals: number
  readonly settledAfterMs: Millis
  /** From the wait behind the first revival to the longest, doubling. */
  readonly backoffMs: readonly [first: Millis, longest: Millis]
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
 * The rules on which the promises hang and which real systems got wrong, each by itself, so that a planted bug is one
 * other rule. The right ones stand beside the code that they govern.
 */
export interface Rules {
  /** True where a monitor heeds another that says it leads. */
  readonly heedsLeaders: (state: MonitorState) => boolean
  /** True where who says so in this epoch may still lead. */
  readonly isCurrent: (state: MonitorState, epoch: number) => boolean
  /** Whoever led in an epoch that is over hears of it. */
  readonly tellOutdated: (monitor: Monitor, leader: NodeId) => void
  /** After an answer: how long to wait for the leader to say that it leads. */
  readonly awaitLeader: (monitor: Monitor) => void
  /** Begins to revive a node that is down. */
  readonly endSuspect: (monitor: Monitor, suspect: WatchedNode) => void
  /** True where a node may be revived once more that was so often. */
  readonly mayRevive: (monitor: Monitor, tries: number) => boolean
  /** Makes durable how often nodes were revived. */
  readonly saveTallies: (monitor: Monitor) => void
}

/** `following`: it has heard a leader of late. `asking`: it waits for higher monitors to answer; `answered`: for one to lead. */
export type Standing = 'following' | 'asking' | 'answered' | 'leading'

/** Of each node that was ever revived, and each monitor that did it. */
export type Tallies = ReadonlyMap<string, Tally>

/** What a leader knows of a node. */
export interface Watch {
  /** Pings in a row that were not answered. */
  failedAttempts: number
  /** Its supervisor was asked to end it, and has not said that it did. */
  ending: boolean
  /** It is not revived before this time. */
  notBeforeMs: Millis
  givenUp: boolean
}

export interface MonitorState {
  standing: Standing
  /** The latest epoch it knows: each election that is won begins one. */
  epoch: number
  leader: NodeId | null
  /** Nodes as the leader sees them; empty in all others. */
  readonly watches: Map<NodeId, Watch>
  readonly tallies: Map<string, Tally>
  /** Of the tallies. */
  journal: Journal
  /** Each with how many revivals of its node were known when it was sent. */
  readonly pings: Requests<number>
  readonly health: HealthState
}

export type MonitorTimer = 'heartbeat' | 'election' | 'check' | RequestTimer | EmbeddedTimer<'health', never>

export type MonitorContext = Context<MonitorMessage, MonitorTimer>

/** A monitor that handles an event: what it is made with, what it has become, and its context. */
export interface Monitor {
  readonly options: MonitorOptions
  readonly rules: Rules
  readonly state: MonitorState
  readonly ctx: MonitorContext
}

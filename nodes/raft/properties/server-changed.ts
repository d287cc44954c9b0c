import { type AlwaysProperty, behind, type Gate, type SometimesProperty } from '../../../checks/property.ts'
import { entryAt, lastIndex } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'
import { isRecovering } from './durability-invariant.ts'
import { answeredAhead } from './leader-rules.ts'
import { serverState } from './server-state.ts'
import type { RaftState } from '../state/state.ts'
import { hasSameLogBase, hasSameElectionState, type Standing, standingOf } from './standing.ts'

/** Bit flags for the parts of a server's state that an event changed. A restart or a snapshot sets all of them. */
export const Changed = {
  /** Role, term or vote. */
  standing: 1,
  log: 2,
  /** `commitIndex` or `lastApplied`. */
  commit: 4,
  /** The number of clients waiting at a server that is not the leader. */
  waiting: 8,
  leadersLog: 16,
  leadersCommit: 32,
  /** A leader has recorded an acknowledgement for a round that it has not started. */
  leadersRounds: 64,
  /** The server restarted and its commit index has not advanced since, so durability must be checked again. */
  recovery: 128,
  /** This flag and the next two track the statistics counters of the same names. */
  followerReads: 256,
  expiredSessions: 512,
  preVotesRefused: 1024,
  /** The commit index advanced while the latest configuration was uncommitted. */
  configurationsCommit: 2048,
} as const

const LEADER_FLAGS = Changed.leadersLog | Changed.leadersCommit | Changed.leadersRounds

/** The parts of a server's state that invariants and coverage properties depend on. */
interface Observation {
  standing: Standing
  length: number
  last: Entry | undefined
  commitIndex: number
  lastApplied: number
  followerReads: number
  expiredSessions: number
  preVotesRefused: number
  waiting: number
}

/**
 * Computes the `Changed` flags for an event. Most events are heartbeats and their replies, which set none. A gated
 * property must list every part of the state that it reads.
 */
const serverChanged: Gate<Map<string, Observation>, boolean | number> = {
  memory: () => new Map(),
  opens: (observations, changed) => {
    if (changed.role !== 'server') return false
    const state = serverState(changed)
    // The server is down. Some properties check why it exited.
    if (state === undefined) return true
    const seen = observations.get(changed.id)
    if (seen === undefined || !hasSameLogBase(seen.standing, changed, state)) {
      observations.set(changed.id, observe(standingOf(changed, state), state))
      return true
    }
    const aspects = updateObservation(seen, state) | (isRecovering(changed, state) ? Changed.recovery : 0)
    if (hasSameElectionState(seen.standing, state)) return aspects
    seen.standing = standingOf(changed, state)
    return aspects | Changed.standing | (state.role === 'leader' ? LEADER_FLAGS : 0)
  },
}

/** Gates properties so that they run only after events that set one of the given `Changed` flags. */
export function after(aspects: number, properties: readonly AlwaysProperty[]): readonly AlwaysProperty[]
export function after(aspects: number, properties: readonly SometimesProperty[]): readonly SometimesProperty[]
export function after(aspects: number, properties: readonly GatedProperty[]): readonly GatedProperty[] {
  return behind(serverChanged, properties, aspects)
}

type GatedProperty = AlwaysProperty | SometimesProperty

function observe(standing: Standing, state: RaftState): Observation {
  const seen = {
    standing,
    length: 0,
    last: undefined,
    commitIndex: 0,
    lastApplied: 0,
    followerReads: 0,
    expiredSessions: 0,
    preVotesRefused: 0,
    waiting: 0,
  }
  updateObservation(seen, state)
  return seen
}

/** Updates the observation and returns the flags for what changed. */
function updateObservation(seen: Observation, state: RaftState): number {
  const { log, commitIndex, lastApplied, leadership } = state
  const leads = leadership !== null
  const length = lastIndex(log)
  const last = entryAt(log, length)
  let changed = leads && answeredAhead(leadership) !== undefined ? Changed.leadersRounds : 0
  if (seen.length !== length || seen.last !== last) {
    changed |= leads ? Changed.log | Changed.leadersLog : Changed.log
    seen.length = length
    seen.last = last
  }
  if (seen.commitIndex !== commitIndex || seen.lastApplied !== lastApplied) {
    changed |= leads ? Changed.commit | Changed.leadersCommit : Changed.commit
    if (state.configuration.index > seen.commitIndex) changed |= Changed.configurationsCommit
    seen.commitIndex = commitIndex
    seen.lastApplied = lastApplied
  }
  return changed | updateCounters(seen, state)
}

function updateCounters(seen: Observation, state: RaftState): number {
  const { followerReads, expiredSessions, preVotesRefused } = state
  const waiting = state.leadership === null ? state.waiting.size : 0
  const changed =
    (seen.waiting === waiting ? 0 : Changed.waiting) |
    (seen.followerReads === followerReads ? 0 : Changed.followerReads) |
    (seen.expiredSessions === expiredSessions ? 0 : Changed.expiredSessions) |
    (seen.preVotesRefused === preVotesRefused ? 0 : Changed.preVotesRefused)
  seen.waiting = waiting
  seen.followerReads = followerReads
  seen.expiredSessions = expiredSessions
  seen.preVotesRefused = preVotesRefused
  return changed
}

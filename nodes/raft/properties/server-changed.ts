import { type AlwaysProperty, behind, type Gate, type SometimesProperty } from '../../../checks/property.ts'
import { entryAt, lastIndex } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'
import { isRecovering } from './durability-invariant.ts'
import { answeredAhead } from './leader-rules.ts'
import { serverState } from './server-state.ts'
import type { RaftState } from '../state/state.ts'
import { hasFooting, hasOffice, type Standing, standingOf } from './standing.ts'

/** What of a server may have changed. A start, and a snapshot, count as a change of all. */
export const Changed = {
  /** Its role, its term or its vote. */
  standing: 1,
  log: 2,
  /** What it knows to be committed, or has applied. */
  commit: 4,
  /** How many clients wait at one that does not lead. */
  waiting: 8,
  leadersLog: 16,
  leadersCommit: 32,
  /** A leader believes that a round was answered which it has not begun. */
  leadersRounds: 64,
  /** It was started again and knows of nothing committed since: what others count on may have changed. */
  recovery: 128,
  /** What it counts for people. */
  followerReads: 256,
  expiredSessions: 512,
  preVotesRefused: 1024,
  /** It knows of more to be committed, and its latest configuration was not among that before. */
  configurationsCommit: 2048,
} as const

const ALL_OF_A_LEADER = Changed.leadersLog | Changed.leadersCommit | Changed.leadersRounds

/** All of a server that its invariants and sightings look at. */
interface Look {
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
 * Tells what of a server has changed. A heartbeat and its answer change nothing of it, and they are most of what happens.
 * A property that looks at more than its aspects must not stand behind this gate.
 */
const serverChanged: Gate<Map<string, Look>, boolean | number> = {
  memory: () => new Map(),
  opens: (looks, changed) => {
    if (changed.role !== 'server') return false
    const state = serverState(changed)
    // Down: some properties look at how it ended.
    if (state === undefined) return true
    const look = looks.get(changed.id)
    if (look === undefined || !hasFooting(look.standing, changed, state)) {
      looks.set(changed.id, lookAt(standingOf(changed, state), state))
      return true
    }
    const aspects = lookAgain(look, state) | (isRecovering(changed, state) ? Changed.recovery : 0)
    if (hasOffice(look.standing, state)) return aspects
    look.standing = standingOf(changed, state)
    return aspects | Changed.standing | (state.role === 'leader' ? ALL_OF_A_LEADER : 0)
  },
}

/** The same properties, asked only after events that changed one of these aspects of a server. */
export function after(aspects: number, properties: readonly AlwaysProperty[]): readonly AlwaysProperty[]
export function after(aspects: number, properties: readonly SometimesProperty[]): readonly SometimesProperty[]
export function after(aspects: number, properties: readonly Asked[]): readonly Asked[] {
  return behind(serverChanged, properties, aspects)
}

type Asked = AlwaysProperty | SometimesProperty

function lookAt(standing: Standing, state: RaftState): Look {
  const look = {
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
  lookAgain(look, state)
  return look
}

/** Gives what has changed since the last look. */
function lookAgain(look: Look, state: RaftState): number {
  const { log, commitIndex, lastApplied, leadership } = state
  const leads = leadership !== null
  const length = lastIndex(log)
  const last = entryAt(log, length)
  let changed = leads && answeredAhead(leadership) !== undefined ? Changed.leadersRounds : 0
  if (look.length !== length || look.last !== last) {
    changed |= leads ? Changed.log | Changed.leadersLog : Changed.log
    look.length = length
    look.last = last
  }
  if (look.commitIndex !== commitIndex || look.lastApplied !== lastApplied) {
    changed |= leads ? Changed.commit | Changed.leadersCommit : Changed.commit
    if (state.configuration.index > look.commitIndex) changed |= Changed.configurationsCommit
    look.commitIndex = commitIndex
    look.lastApplied = lastApplied
  }
  return changed | countAgain(look, state)
}

function countAgain(look: Look, state: RaftState): number {
  const { followerReads, expiredSessions, preVotesRefused } = state
  const waiting = state.leadership === null ? state.waiting.size : 0
  const changed =
    (look.waiting === waiting ? 0 : Changed.waiting) |
    (look.followerReads === followerReads ? 0 : Changed.followerReads) |
    (look.expiredSessions === expiredSessions ? 0 : Changed.expiredSessions) |
    (look.preVotesRefused === preVotesRefused ? 0 : Changed.preVotesRefused)
  look.waiting = waiting
  look.followerReads = followerReads
  look.expiredSessions = expiredSessions
  look.preVotesRefused = preVotesRefused
  return changed
}

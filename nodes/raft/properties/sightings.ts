import { sometimes, type SometimesProperty } from '../../../checks/property.ts'
import { risingCount } from '../../rising-count.ts'
import { after, Changed } from './server-changed.ts'
import { serverState } from './server-state.ts'
import { entryAt, lastIndex } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'

/**
 * Coverage properties. A passing sweep means little unless it reached these situations. Each occurrence counts once.
 */

const leaderChanged: SometimesProperty<{ term: number }> = sometimes(
  'leader changed',
  (_view, last: { term: number }, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.role !== 'leader' || state.term <= last.term) return false
    const isFirst = last.term === 0
    last.term = state.term
    return !isFirst
  },
  () => ({ term: 0 }),
)

const twoCandidates: SometimesProperty<{ term: number; id: string }> = sometimes(
  'two candidates in one term',
  (_view, last: { term: number; id: string }, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.role !== 'candidate' || state.term < last.term) return false
    const rival = state.term === last.term && last.id !== '' && last.id !== changed.id
    if (state.term > last.term) last.id = changed.id
    if (rival) last.id = ''
    last.term = state.term
    return rival
  },
  () => ({ term: 0, id: '' }),
)

interface LogEnd {
  incarnation: number
  length: number
  last: Entry | undefined
}

const conflictOverwritten: SometimesProperty<Map<string, LogEnd>> = sometimes(
  'log conflict overwritten',
  (_view, ends: Map<string, LogEnd>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return false
    const end = ends.get(changed.id)
    const length = lastIndex(state.log)
    const last = entryAt(state.log, length)
    if (end?.length === length && end.last === last) return false
    const overwritten =
      end !== undefined &&
      end.incarnation === changed.incarnation &&
      end.length > state.log.baseIndex &&
      entryAt(state.log, end.length) !== end.last
    if (end?.incarnation === changed.incarnation) {
      end.length = length
      end.last = last
    } else ends.set(changed.id, { incarnation: changed.incarnation, length, last })
    return overwritten
  },
  () => new Map(),
)

const followerRead = risingCount('read served by a follower', (node) => serverState(node)?.followerReads ?? 0)

const deposedWithUncommitted = risingCount('a deposed leader kept clients waiting', (node) => {
  const state = serverState(node)
  return state === undefined || state.role === 'leader' ? 0 : state.waiting.size
})

const logCompacted = risingCount('log compacted', (node) => serverState(node)?.log.baseIndex ?? 0)

const snapshotInstalled: SometimesProperty<Map<string, { incarnation: number; index: number }>> = sometimes(
  'snapshot installed',
  (_view, restored: Map<string, { incarnation: number; index: number }>, changed) => {
    const index = serverState(changed)?.restoredIndex
    if (index === undefined) return false
    const { id, incarnation } = changed
    const before = restored.get(id)
    if (before?.incarnation === incarnation && before.index === index) return false
    restored.set(id, { incarnation, index })
    // A snapshot present at startup came from the server's own disk, not from the leader.
    return before?.incarnation === incarnation
  },
  () => new Map(),
)

const sessionExpired = risingCount('session expired', (node) => serverState(node)?.expiredSessions ?? 0)

/** A membership change was committed. */
const membersChanged: SometimesProperty<{ index: number }> = sometimes(
  'members changed',
  (_view, last: { index: number }, changed) => {
    const state = serverState(changed)
    if (state === undefined) return false
    const { index } = state.configuration
    if (index <= last.index || index > state.commitIndex) return false
    last.index = index
    return true
  },
  () => ({ index: 0 }),
)

const leadershipTransferred: SometimesProperty<{ term: number }> = sometimes(
  'leadership transferred',
  (_view, last: { term: number }, changed) => {
    const state = serverState(changed)
    if (state?.role !== 'leader' || !state.isSuccessor || state.term <= last.term) return false
    last.term = state.term
    return true
  },
  () => ({ term: 0 }),
)

const preVoteRefused = risingCount('pre-vote refused', (node) => serverState(node)?.preVotesRefused ?? 0)

const steppedDown = risingCount('a leader without a quorum stepped down', (node) => serverState(node)?.stepDowns ?? 0)

export const raftSightings: readonly SometimesProperty[] = [
  ...after(Changed.log, [conflictOverwritten]),
  ...after(Changed.waiting, [deposedWithUncommitted]),
  ...after(Changed.configurationsCommit, [membersChanged]),
  ...after(Changed.standing, [leaderChanged, twoCandidates]),
  ...after(Changed.followerReads, [followerRead]),
  ...after(Changed.standing, [logCompacted, snapshotInstalled]),
  ...after(Changed.expiredSessions, [sessionExpired]),
  ...after(Changed.standing, [leadershipTransferred]),
  ...after(Changed.preVotesRefused, [preVoteRefused]),
  ...after(Changed.standing, [steppedDown]),
]

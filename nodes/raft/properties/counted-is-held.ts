import { always, type AlwaysProperty, type ClusterView, type NodeView } from '../../../checks/property.ts'
import { lastIndex, termAt } from '../state/log.ts'
import type { Leadership, RaftState } from '../state/state.ts'
import { serverState } from './server-state.ts'

/**
 * Each follower really holds the entry at the leader's `matchIndex` for it. Checked whenever the leader commits. A
 * follower never loses acknowledged entries within a term, so an old acknowledgement must still be true.
 */
export const countedIsHeld: AlwaysProperty<Map<string, number>> = always(
  'followers hold what a leader counts on',
  (view, committed: Map<string, number>, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.leadership === null) return undefined
    if (committed.get(changed.id) === state.commitIndex) return undefined
    committed.set(changed.id, state.commitIndex)
    for (const { id, matchIndex } of state.leadership.followers) {
      const node = matchIndex === 0 ? undefined : view.node(id)
      const follower = node === undefined ? undefined : serverState(node)
      // An empty journal means that recovery failed and the server is about to exit.
      if (follower === undefined || follower.term !== state.term || follower.journal.length === 0) continue
      if (!holds(follower, matchIndex, termAt(state.log, matchIndex)))
        return `${changed.id}, leader of term ${state.term}, counts on ${id} for entry ${matchIndex}, which ${id} does not hold`
    }
    return undefined
  },
  () => new Map(),
  { implementationRule: true },
)

interface Committed {
  index: number
  /** Set once a minority has elected a leader. This check is then skipped, so that election safety reports the bug. */
  hasMinorityElected: boolean
}

/**
 * A majority of the members holds each committed entry. The leader counts only while it is a member, and only for
 * entries on its disk (dissertation, sections 4.2.2 and 10.2.1).
 */
export const heldByMajority: AlwaysProperty<Committed> = always(
  'a majority holds what is committed',
  (view, committed: Committed, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.commitIndex <= committed.index) return undefined
    const { commitIndex: index, configuration, leadership, votes } = state
    const { servers } = configuration
    committed.index = index
    if (leadership !== null && configuration.index < leadership.noOpIndex)
      committed.hasMinorityElected ||= 2 * votes.length <= servers.length
    // A newer configuration may have been appended since the leader counted the replicas.
    if (committed.hasMinorityElected || !hasCommittedItself(changed, state) || configuration.index > index)
      return undefined
    const holders =
      leadership === null ? mayHold(view, state) : knownToHold(leadership, index, servers.includes(changed.id))
    return 2 * holders > servers.length
      ? undefined
      : `${changed.id} committed entry ${index} when ${holders} of ${servers.length} members held it`
  },
  (): Committed => ({ index: 0, hasMinorityElected: false }),
)

/** Whether this server made the commit: it is the leader, or just stepped down on committing its own removal. */
function hasCommittedItself({ id }: NodeView, { log, term, commitIndex, votedFor, leaderId }: RaftState): boolean {
  return votedFor === id && (leaderId ?? id) === id && termAt(log, commitIndex) === term
}

function knownToHold({ followers, durableIndex }: Leadership, index: number, isMember: boolean): number {
  let holders = isMember && durableIndex >= index ? 1 : 0
  for (let i = 0; i < followers.length; i++) if (followers[i]!.matchIndex >= index) holders++
  return holders
}

/** Counts replicas from the members' logs, since a former leader has no `matchIndex`. Servers that are down count. */
function mayHold(view: ClusterView, { configuration, commitIndex, term }: RaftState): number {
  return configuration.servers.filter((id) => {
    const node = view.node(id)
    const member = node === undefined ? undefined : serverState(node)
    return member === undefined || member.journal.length === 0 || holds(member, commitIndex, term)
  }).length
}

/** Whether the server has the entry. A term of 0 means that the entry was compacted, and matches any term. */
function holds({ log }: RaftState, index: number, term: number): boolean {
  const own = termAt(log, index)
  return lastIndex(log) >= index && (own === term || own === 0 || term === 0)
}

import { always, type AlwaysProperty, type NodeView } from '../../../checks/property.ts'
import { lastIndex } from '../state/log.ts'
import { serverState } from './server-state.ts'
import type { RaftState } from '../state/state.ts'

/**
 * A restarted server still has the entries that it acknowledged and the vote that it granted (figure 2: "updated on
 * stable storage before responding to RPCs"). Other servers' state changes meanwhile, so this is checked after each of
 * its events until its commit index advances. Servers whose recovery failed are skipped.
 */
export const durability: AlwaysProperty = always('durability', (view, _memory, changed) => {
  const state = serverState(changed)
  if (state === undefined || state.journal.length === 0 || !isRecovering(changed, state)) return undefined
  for (const node of view.nodes) {
    const other = serverState(node)
    if (other === undefined || other.role === 'follower' || other.term < state.term || node.id === changed.id) continue
    const forgotten = forgottenOf(changed, state, node.id, other)
    if (forgotten !== undefined) return `${changed.id} has forgotten ${forgotten}`
  }
  return undefined
})

export function isRecovering({ incarnation }: NodeView, state: RaftState): boolean {
  return incarnation !== 1 && state.commitIndex <= state.restoredIndex
}

/** Describes a vote or entry that `other` relies on in its current term but that this server has lost. */
function forgottenOf({ id }: NodeView, state: RaftState, by: string, other: RaftState): string | undefined {
  const earlier = state.term < other.term
  // A leader keeps the votes that elected it. A pre-candidate's votes are not binding.
  if (other.role !== 'pre-candidate' && other.votes.includes(id) && (earlier || state.votedFor !== by)) {
    return `its vote for ${by} in term ${other.term}`
  }
  if (other.leadership === null) return undefined
  for (const follower of other.leadership.followers) {
    if (follower.id !== id || follower.matchIndex === 0) continue
    if (earlier || lastIndex(state.log) < follower.matchIndex) {
      return `entry ${follower.matchIndex}, which ${by}, leader of term ${other.term}, counts on`
    }
  }
  return undefined
}

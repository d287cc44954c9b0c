import { type Log, termAt } from '../state/log.ts'
import { heldIndex } from '../state/quorum.ts'
import type { Raft } from '../state/raft.ts'
import type { Leadership } from '../state/state.ts'
import { setCommitIndex } from '../state/safety.ts'

/** Commits the entries that are durable on a majority, subject to `committedUpTo`. Returns whether any were. */
export function advanceCommitIndex(raft: Raft, leadership: Leadership): boolean {
  const { state } = raft
  const committed = raft.rules.committedUpTo(state.log, state.term, state.commitIndex, heldIndex(raft, leadership))
  if (committed <= state.commitIndex) return false
  setCommitIndex(raft, committed)
  return true
}

/**
 * Only an entry of the leader's own term is committed by counting replicas; earlier entries are committed with it. An
 * entry from an older term can be stored on a majority and still be overwritten (section 5.4.2, figure 8).
 */
export function committedUpTo(log: Log, term: number, commitIndex: number, heldByMajority: number): number {
  return heldByMajority > commitIndex && termAt(log, heldByMajority) === term ? heldByMajority : commitIndex
}

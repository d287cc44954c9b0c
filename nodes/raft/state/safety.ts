/** The changes of state that could break Raft's guarantees. A server stops rather than make an unsafe one. */
import { InvariantError, type NodeId } from '../../../sim/machine/machine.ts'
import { truncateFrom } from './log.ts'
import type { Raft } from './raft.ts'

export function onUnsafeChange(description: string): void {
  throw new InvariantError(description)
}

export function setCommitIndex({ state, rules }: Raft, index: number): void {
  if (index < state.commitIndex)
    rules.onUnsafeChange?.(`the commit index would fall from ${state.commitIndex} to ${index}`)
  state.commitIndex = index
}

export function truncateUncommitted({ state, rules }: Raft, index: number): void {
  if (index <= state.commitIndex) rules.onUnsafeChange?.(`the committed entry ${index} would be removed`)
  truncateFrom(state.log, index)
}

export function castVote({ state, rules }: Raft, candidate: NodeId): void {
  if (state.votedFor !== null && state.votedFor !== candidate)
    rules.onUnsafeChange?.(`the vote of term ${state.term} would go to both ${state.votedFor} and ${candidate}`)
  state.votedFor = candidate
}

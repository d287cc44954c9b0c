import type { NodeView } from '../../../checks/property.ts'
import type { RaftState, Snapshot } from '../state/state.ts'

/** The rarely changing part of a server's state, which normal replication does not affect. */
export interface Standing {
  readonly incarnation: number
  readonly role: RaftState['role']
  readonly term: number
  readonly votedFor: string | null
  readonly baseIndex: number
  readonly restoredIndex: number
  readonly snapshot: Snapshot | null
}

/** Whether the role, term and vote are unchanged. */
export function hasSameElectionState(standing: Standing, state: RaftState): boolean {
  return standing.term === state.term && standing.votedFor === state.votedFor && standing.role === state.role
}

/** Whether the incarnation, the snapshot and the start of the log are unchanged. */
export function hasSameLogBase(standing: Standing, { incarnation }: NodeView, state: RaftState): boolean {
  return (
    standing.incarnation === incarnation &&
    standing.baseIndex === state.log.baseIndex &&
    standing.restoredIndex === state.restoredIndex &&
    standing.snapshot === state.snapshot
  )
}

export function standingOf({ incarnation }: NodeView, state: RaftState): Standing {
  const { role, term, restoredIndex, snapshot } = state
  const { baseIndex } = state.log
  return {
    incarnation,
    role,
    term,
    votedFor: state.votedFor,
    baseIndex,
    restoredIndex,
    snapshot,
  }
}

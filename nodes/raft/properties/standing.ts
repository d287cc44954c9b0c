import type { NodeView } from '../../../checks/property.ts'
import type { RaftState, Snapshot } from '../state/state.ts'

/** What of a server stays as it is while entries come in, are committed and applied: it changes rarely. */
export interface Standing {
  readonly incarnation: number
  readonly role: RaftState['role']
  readonly term: number
  readonly votedFor: string | null
  readonly baseIndex: number
  readonly restoredIndex: number
  readonly snapshot: Snapshot | null
}

/** True where it has the same role, term and vote. */
export function hasOffice(standing: Standing, state: RaftState): boolean {
  return standing.term === state.term && standing.votedFor === state.votedFor && standing.role === state.role
}

/** True where it is the same incarnation, and its log goes on from the same snapshot. */
export function hasFooting(standing: Standing, { incarnation }: NodeView, state: RaftState): boolean {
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

import { always, type AlwaysProperty, type NodeView } from '../../../checks/property.ts'
import { serverState } from './server-state.ts'

/** Two leaders in one term mean that a server voted twice or a candidate miscounted. These properties show which. */

interface Vote {
  readonly incarnation: number
  readonly term: number
  readonly votedFor: string | null
}

/** A running server never changes or withdraws its vote within a term. `durability` covers crashes. */
export const voteKept: AlwaysProperty<Map<string, Vote>> = always(
  'a vote holds for its term',
  (_view, votes: Map<string, Vote>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    const { id, incarnation } = changed
    const { term, votedFor } = state
    const before = votes.get(id)
    if (before?.incarnation === incarnation && before.term === term) {
      if (before.votedFor === votedFor) return undefined
      if (before.votedFor !== null) return `${id} voted for ${before.votedFor} in term ${term}, and took that back`
    }
    votes.set(id, { incarnation, term, votedFor })
    return undefined
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

/** A request from an earlier term gets no vote, since the candidate's log may have changed since (figure 2). */
export const voteAskedFor: AlwaysProperty = always(
  'a vote goes to a candidate of its term',
  (view, _memory, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.votedFor === null) return undefined
    const { term, votedFor } = state
    const node = view.node(votedFor)
    const candidate = node === undefined || node.diskHarmed === true ? undefined : serverState(node)
    // Check only current candidates. Others may have lost their term in a crash, which is not the voter's fault.
    return candidate?.role === 'candidate' && candidate.term < term
      ? `${changed.id} voted in term ${term} for ${votedFor}, which stands in term ${candidate.term}`
      : undefined
  },
  undefined,
  { implementationRule: true },
)

/** A new leader counted only votes granted in this term, and each only once. */
export const votesCounted: AlwaysProperty<Map<string, number>> = always(
  'a candidate counts each vote once',
  (view, led: Map<string, number>, changed) => {
    const state = serverState(changed)
    if (state?.role !== 'leader' || led.get(changed.id) === state.term) return undefined
    const { id } = changed
    const { term, votes, configuration, leadership } = state
    led.set(id, term)
    const falseVoter = votes.find((voter) => hasNotVoted(view.node(voter), id, term))
    if (falseVoter !== undefined) return `${id} won term ${term} by a vote that ${falseVoter} has not given`
    // A leader resumed from a recording may have been elected under an earlier configuration.
    if (leadership !== null && configuration.index > leadership.noOpIndex) return undefined
    const voters = new Set(votes).size
    return voters < votes.length && 2 * voters <= configuration.servers.length
      ? `${id} won term ${term} by counting ${votes.length} votes of ${voters} servers`
      : undefined
  },
  () => new Map(),
  { implementationRule: true },
)

/** Skips restarted voters: they may have voted and forgotten it, which is not the candidate's fault. */
function hasNotVoted(voter: NodeView | undefined, candidate: string, term: number): boolean {
  const state = voter?.incarnation === 1 ? serverState(voter) : undefined
  return state !== undefined && (state.term < term || (state.term === term && state.votedFor !== candidate))
}

import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { majority } from '../state/quorum.ts'
import type { RaftState } from '../state/state.ts'
import { serverState } from './server-state.ts'

/** Two leaders in a term come from a voter that gave too much, or a candidate that counted too much: these say which. */

interface Vote {
  readonly incarnation: number
  readonly term: number
  readonly votedFor: string | null
}

/** A server neither changes nor takes back its vote. What a crash leaves of it is a matter of durability. */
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
  { nodeByNode: true },
)

interface Candidacy {
  readonly term: number
  /** Who has voted for it, or may have. */
  readonly voters: string[]
  /** How many replies with a vote it has taken. */
  replies: number
}

/** Null for a server that was seen, and is no candidate. */
type Candidacies = Map<string, Candidacy | null>

/** A candidate counts only votes that it was given in this term, and each of them once. */
export const votesCounted: AlwaysProperty<Candidacies> = always(
  'a candidate counts each vote once',
  (_view, candidacies: Candidacies, changed) => {
    if (changed.role !== 'server') return undefined
    const { id } = changed
    const state = serverState(changed)
    if (state === undefined) {
      // It crashed within a handler: nobody has seen for whom it voted there.
      for (const candidacy of candidacies.values()) if (candidacy !== null) addVoter(candidacy, id)
      return undefined
    }
    const chosen = state.votedFor === null ? undefined : candidacies.get(state.votedFor)
    if (chosen?.term === state.term) addVoter(chosen, id)
    const own = candidacies.get(id)
    const wrong = own?.term === state.term ? miscounted(own, state) : undefined
    if (state.role !== 'candidate') candidacies.set(id, null)
    else if (own?.term === state.term) own.replies = state.votes.length
    // One that goes on from a recording as a candidate has got votes that nobody saw.
    else if (own !== undefined) candidacies.set(id, { term: state.term, voters: [id], replies: state.votes.length })
    return wrong === undefined ? undefined : `${id}, candidate of term ${state.term}, ${wrong}`
  },
  () => new Map(),
)

/** Sorted, so that an exhaustive search takes the same voters for the same state. */
function addVoter({ voters }: Candidacy, id: string): void {
  if (voters.includes(id)) return
  voters.push(id)
  voters.sort()
}

function miscounted({ voters, replies }: Candidacy, { role, votes, configuration }: RaftState): string | undefined {
  const stranger = role === 'candidate' ? votes.find((id) => !voters.includes(id)) : undefined
  if (stranger !== undefined) return `counts a vote that ${stranger} has not given`
  const isShort = role === 'leader' && voters.length < majority(configuration.servers.length)
  return isShort && replies + 1 > voters.length
    ? `won by counting ${replies + 1} votes of ${voters.length} servers`
    : undefined
}

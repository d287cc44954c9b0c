import { type ClusterView, eventually, type EventuallyProperty } from '../../../checks/property.ts'
import { clientsServedIn } from '../../clients-served.ts'
import { isClusterChange } from '../messages/cluster-change.ts'
import type { Command, StateMachine } from '../messages/state-machine.ts'
import { serverState } from './server-state.ts'
import type { RaftState } from '../state/state.ts'
import { areConnected } from '../../failure-detection/ground-truth.ts'

/** There is a leader, and a majority of its configuration recognizes it. */
export const leaderKnown: EventuallyProperty = eventually('a leader is known to a majority', (view) => {
  let missing = 'no server leads'
  for (const node of view.nodes) {
    const leader = serverState(node)
    if (leader?.role !== 'leader') continue
    const { servers } = leader.configuration
    let followers = 0
    for (const id of servers) {
      const state = serverOf(view, id)
      if (state?.leaderId === node.id && state.term === leader.term) followers++
    }
    if (followers * 2 > servers.length) return undefined
    missing = `${node.id} leads and is known to ${followers} of ${servers.length} servers`
  }
  return missing
})

function serverOf(view: ClusterView, id: string): RaftState | undefined {
  const node = view.node(id)
  return node === undefined ? undefined : serverState(node)
}

/** A leader has committed an entry of its own term, and therefore all earlier entries (section 5.4.2). */
export const leaderCommits: EventuallyProperty = eventually('a leader commits in its term', (view) => {
  let missing = 'no server leads'
  for (const node of view.nodes) {
    const state = serverState(node)
    if (state === undefined || state.leadership === null) continue
    const { noOpIndex } = state.leadership
    if (state.commitIndex >= noOpIndex) return undefined
    missing = `${node.id} leads and has committed up to ${state.commitIndex}, its term begins at ${noOpIndex}`
  }
  return missing
})

/**
 * Each reachable follower reaches the commit index that the leader had when the follower was first checked. The goal
 * is fixed because, while clients keep writing, some follower is always an entry behind.
 */
export const followersCatchUp: EventuallyProperty<Map<string, number>> = eventually(
  'followers catch up',
  (view, _history, goals: Map<string, number>) => {
    let leader: RaftState | undefined
    for (const node of view.nodes) {
      const state = serverState(node)
      if (state?.role === 'leader' && state.term > (leader?.term ?? 0)) leader = state
    }
    if (leader === undefined) return 'no server leads'
    const { followers, round } = leader.leadership!
    let missing: string | undefined
    for (const { id, ackedRound } of followers) {
      const state = serverOf(view, id)
      // The simulator decides who is reachable, so that a leader cannot excuse a follower by ignoring it.
      const isReachable =
        view.truth === undefined ? round - ackedRound <= MAX_MISSED_ROUNDS : areConnected(view, leader.leaderId!, id)
      if (state === undefined || !isReachable) continue
      const goal = goals.get(id) ?? leader.commitIndex
      goals.set(id, goal)
      if (state.commitIndex < goal)
        missing ??= `${id} has come to entry ${state.commitIndex} of ${goal} that are committed`
    }
    return missing
  },
  { memory: () => new Map() },
)

/** A follower that is more than this many rounds behind counts as unresponsive. */
const MAX_MISSED_ROUNDS = 5

/**
 * The leader gives up on an unresponsive joining server, which blocks all other membership changes (dissertation,
 * section 4.2.1). A responsive one may take as long as it needs.
 */
export const joiningEnds: EventuallyProperty = eventually('a new server that does not answer is given up', (view) => {
  for (const node of view.nodes) {
    const { joining, round = 0 } = serverState(node)?.leadership ?? {}
    if (joining && round - joining.progress.ackedRound > MAX_MISSED_ROUNDS)
      return `${node.id} still waits for ${joining.progress.id} to catch up`
  }
  return undefined
})

/** The time allowed for an election after the faults end, and then for each request. */
const GRACE_MS = 1_500

/** Clients' reads and writes succeed once the faults have ended. */
export function clientsServed(calmAtMs: number, { readOnly }: Pick<StateMachine, 'readOnly'>): EventuallyProperty {
  return clientsServedIn({
    calmAtMs,
    settlesWithinMs: GRACE_MS,
    answersWithinMs: GRACE_MS,
    isAsked: (input) => !isClusterChange(input as object),
    kindOf: (input) => (readOnly(input as Command) ? 'reads' : 'writes'),
    word: 'operations',
  })
}

import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { termAt } from '../state/log.ts'
import type { Leadership, Progress, RaftState } from '../state/state.ts'
import { serverState } from './server-state.ts'

/** A leader's progress at the last check. */
interface LastSeen {
  term: number
  incarnation: number
  commitIndex: number
  /** The index of its latest configuration entry. */
  configurationIndex: number
}

/**
 * The leader's rules for commits and membership changes (section 5.4.2; dissertation, sections 4.1 and 4.2.2). Breaking
 * them causes visible harm only if several successive leaders are partitioned at just the right time, once in many
 * thousands of runs. Checking the rules directly finds the bug much sooner.
 */
export const leaderRules: AlwaysProperty<Map<string, LastSeen>> = always(
  'a leader keeps to its rules',
  (_view, memory: Map<string, LastSeen>, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.leadership === null) return undefined
    const { id, incarnation } = changed
    const { term, commitIndex } = state
    let seen = memory.get(id)
    if (seen === undefined) {
      seen = { term: 0, incarnation: 0, commitIndex: 0, configurationIndex: 0 }
      memory.set(id, seen)
    }
    const isSameLeadership = seen.term === term && seen.incarnation === incarnation
    const broken = isSameLeadership ? brokenRule(id, seen, state, state.leadership) : undefined
    seen.term = term
    seen.incarnation = incarnation
    seen.commitIndex = commitIndex
    seen.configurationIndex = state.configuration.index
    return broken === undefined ? undefined : `${id}, leader of term ${term}, ${broken}`
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

/** Finds a follower whose acknowledged round has not started yet, which means that a stale reply was accepted. */
export function answeredAhead({ followers, round }: Leadership): Progress | undefined {
  for (let i = 0; i < followers.length; i++) if (followers[i]!.ackedRound > round) return followers[i]
  return undefined
}

function brokenRule(
  id: string,
  before: LastSeen,
  { log, commitIndex, configuration }: RaftState,
  leadership: Leadership,
): string | undefined {
  const { noOpIndex } = leadership
  const ahead = answeredAhead(leadership)
  if (ahead !== undefined) return `took an answer of ${ahead.id} to something that it has not asked in this term`
  if (commitIndex > before.commitIndex && commitIndex < noOpIndex)
    return `counted who holds entry ${commitIndex} of term ${termAt(log, commitIndex)}, and committed it without one of its own`
  const hasCommittedMembers = before.commitIndex < configuration.index && configuration.index <= commitIndex
  if (hasCommittedMembers && !configuration.servers.includes(id)) return 'committed its own removal, and leads on'
  if (configuration.index === before.configurationIndex || configuration.index <= noOpIndex) return undefined
  if (commitIndex < noOpIndex) return 'changed the cluster before it had committed anything'
  return commitIndex < before.configurationIndex
    ? 'changed the cluster again before the last change was committed'
    : undefined
}

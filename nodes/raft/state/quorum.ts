import { lastIndex } from './log.ts'
import type { Raft } from './raft.ts'
import { becomeFollower } from './roles.ts'
import type { Leadership } from './state.ts'

/** More than half: any two majorities share a server. */
export function majority(servers: number): number {
  return Math.floor(servers / 2) + 1
}

/** The last index that a majority holds durably, whatever its term. */
export function heldIndex(raft: Raft, leadership: Leadership): number {
  const { state } = raft
  const { followers, durableIndex, isMember } = leadership
  const needed = raft.rules.majority(state.configuration.servers.length)
  let held = isMember && holders(leadership, durableIndex) >= needed ? durableIndex : 0
  for (let i = 0; i < followers.length; i++) {
    const { matchIndex } = followers[i]!
    if (matchIndex > held && holders(leadership, matchIndex) >= needed) held = matchIndex
  }
  return Math.min(held, lastIndex(state.log))
}

/** How many servers hold the log durably up to the index. */
function holders({ followers, durableIndex, isMember }: Leadership, index: number): number {
  let count = isMember && durableIndex >= index ? 1 : 0
  for (let other = 0; other < followers.length; other++) if (followers[other]!.matchIndex >= index) count++
  return count
}

/** The latest round that a majority has acknowledged. The leader counts itself if it is a member. */
export function confirmedRound(raft: Raft, leadership: Leadership): number {
  const { state } = raft
  const { followers, isMember, round } = leadership
  const own = isMember ? 1 : 0
  const needed = raft.rules.majority(state.configuration.servers.length)
  if (needed <= own) return round
  let latest = 0
  for (let i = 0; i < followers.length; i++) {
    const { ackedRound } = followers[i]!
    if (ackedRound <= latest) continue
    let count = own
    for (let other = 0; other < followers.length; other++) if (followers[other]!.ackedRound >= ackedRound) count++
    if (count >= needed) latest = ackedRound
  }
  return latest
}

/** Whether a majority has acknowledged the current round, or any round started since the last check. */
export function hasQuorum(raft: Raft, leadership: Leadership): boolean {
  const confirmed = confirmedRound(raft, leadership)
  return confirmed > leadership.checkedRound || confirmed === leadership.round
}

/**
 * Steps down if the leader has not reached a majority for an election timeout. Its clients then try other servers, and
 * its remaining followers stop blocking elections (dissertation, section 6.2).
 */
export function checkQuorum(raft: Raft, leadership: Leadership): void {
  const { state, ctx } = raft
  if (!raft.options.checkQuorum || raft.rules.hasQuorum(raft, leadership)) {
    leadership.checkedRound = leadership.round
    return
  }
  ctx.note('stepped down without a quorum', { term: state.term })
  state.stepDowns++
  becomeFollower(raft, state.term, null)
}

import type { NodeId } from '../../../sim/machine/machine.ts'
import { append, ownEntry, stampNow } from '../replication/append.ts'
import { followMembers } from '../state/configuration.ts'
import { lastIndex, lastStampMs } from '../state/log.ts'
import type { ClientRequest, OpenSession } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { answer, refuseAsBusy } from '../state/replies.ts'
import { armElection } from '../state/roles.ts'
import type { Leadership, RaftState, Waiter } from '../state/state.ts'
import type { Command } from '../messages/state-machine.ts'

/** With so many entries uncommitted, a leader looks whether a request is among them before it appends one more. */
const BACKLOG_ENTRIES = 10

/**
 * The winner of an election begins its term with an entry of its own, a no-op: only with it can it commit what its
 * predecessors left, and learn how far they had committed (section 8).
 */
export function becomeLeader(raft: Raft): void {
  const { state, ctx } = raft
  const last = lastIndex(state.log)
  state.role = 'leader'
  state.leaderId = ctx.self
  // Who elected it is kept for those who watch; in which order would only give an exhaustive search more states.
  state.votes.sort()
  // The log up to here was synced with the candidate's own vote, before the first vote could come in.
  const leadership: Leadership = {
    followers: [],
    isMember: false,
    joining: null,
    transfer: null,
    noOpIndex: last + 1,
    beganMs: ctx.now,
    beganStampMs: lastStampMs(state.log),
    durableIndex: last,
    round: 0,
    checkedRound: 0,
    reads: [],
  }
  state.leadership = leadership
  followMembers(raft, leadership)
  ctx.note('became leader', { term: state.term })
  armElection(raft)
  append(raft, leadership, ownEntry(state, leadership.beganStampMs, null))
}

/** A client's command, at the leader: into the log, unless it was executed before. */
export function propose(raft: Raft, leadership: Leadership, client: NodeId, request: ClientRequest): void {
  const { state, ctx } = raft
  const { session, serial, command } = request
  const waiter = { client, session, serial, term: state.term }
  const executed = state.sessions.get(session)
  if (executed !== undefined && serial <= executed.serial) {
    if (serial === executed.serial) answer(ctx, waiter, { status: 'ok', answer: executed.answer })
    return
  }
  appendFor(raft, leadership, waiter, command)
}

/** A client's wish for a session, at the leader. Each copy in the log opens one; those that nobody uses expire. */
export function proposeSession(
  raft: Raft,
  leadership: Leadership,
  client: NodeId,
  { session, serial }: OpenSession,
): void {
  const { state } = raft
  appendFor(raft, leadership, { client, session, serial, term: state.term }, null)
}

function appendFor(raft: Raft, leadership: Leadership, waiter: Waiter, command: Command | null): void {
  const { state, ctx } = raft
  const uncommitted = lastIndex(state.log) - state.commitIndex
  if (uncommitted >= BACKLOG_ENTRIES && isWaiting(state, waiter)) return
  if (uncommitted >= raft.options.maxUncommittedEntries || leadership.transfer !== null) {
    refuseAsBusy(ctx, waiter)
    return
  }
  const { term, session, serial } = waiter
  const stampMs = stampNow(ctx, leadership)
  state.waiting.set(lastIndex(state.log) + 1, waiter)
  append(raft, leadership, { term, session, serial, command, servers: null, stampMs })
}

/**
 * Clients of a slow cluster ask again, and were each copy appended, the backlog that made them wait would feed itself.
 * This only saves work: it is the sessions that keep a command from being executed twice.
 */
function isWaiting({ waiting }: RaftState, { client, session, serial, term }: Waiter): boolean {
  for (const other of waiting.values()) {
    const isSameRequest = other.serial === serial && other.session === session
    if (isSameRequest && other.client === client && other.term === term) return true
  }
  return false
}

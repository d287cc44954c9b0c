import type { NodeId } from '../../../sim/machine/machine.ts'
import { append, ownEntry, stampNow } from '../replication/append.ts'
import { syncFollowers } from '../state/configuration.ts'
import { lastIndex, lastStampMs } from '../state/log.ts'
import type { ClientRequest, OpenSession } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { answer, refuseAsBusy, refuseAsFull } from '../state/replies.ts'
import { armElection } from '../state/roles.ts'
import type { Leadership, RaftState, Waiter } from '../state/state.ts'
import type { Command } from '../messages/state-machine.ts'
import { admit } from './admission.ts'
import { countUnapplied } from '../quota/usage.ts'

/** With at least this many uncommitted entries, the leader checks for a pending duplicate before it appends. */
const BACKLOG_ENTRIES = 10

/**
 * Takes over as leader and appends a no-op. Only by committing an entry of its own term can a leader commit the entries
 * of earlier terms and learn which of them were already committed (section 8).
 */
export function becomeLeader(raft: Raft): void {
  const { state, ctx } = raft
  const last = lastIndex(state.log)
  state.role = 'leader'
  state.leaderId = ctx.self
  // Properties inspect the votes. Sort them so that arrival order does not add states to an exhaustive search.
  state.votes.sort()
  // The existing log is durable: it was synced with the candidate's own vote, before any vote could arrive.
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
  syncFollowers(raft, leadership)
  ctx.note('became leader', { term: state.term })
  armElection(raft)
  append(raft, leadership, ownEntry(state, leadership.beganStampMs, null))
}

/** Appends a client's command to the leader's log, unless it was already executed. */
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

/** Appends an entry that opens a session. Each duplicate opens another session, and the unused ones expire. */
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
  const admission = state.usage === undefined ? 'fits' : admit(raft, leadership, state.usage, command)
  if (admission === 'busy') return refuseAsBusy(ctx, waiter)
  if (admission !== 'fits') return refuseAsFull(ctx, waiter, admission.whyFull)
  const { term, session, serial } = waiter
  const stampMs = stampNow(ctx, leadership)
  state.waiting.set(lastIndex(state.log) + 1, waiter)
  const entry = { term, session, serial, command, servers: null, stampMs }
  if (state.usage !== undefined) countUnapplied(raft, entry, 1)
  append(raft, leadership, entry)
}

/**
 * Whether the same request is already pending. Clients of a slow cluster retry, and appending every retry would make
 * the backlog worse. This is only an optimization: sessions are what prevents double execution.
 */
function isWaiting({ waiting }: RaftState, { client, session, serial, term }: Waiter): boolean {
  for (const other of waiting.values()) {
    const isSameRequest = other.serial === serial && other.session === session
    if (isSameRequest && other.client === client && other.term === term) return true
  }
  return false
}

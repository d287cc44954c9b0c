import { lastIndex } from '../state/log.ts'
import type { Raft } from '../state/raft.ts'
import { refer, refuseAsBusy, type RequestName } from '../state/replies.ts'
import type { Leadership, Stopping } from '../state/state.ts'
import { broadcastAppendEntries } from '../replication/replication.ts'
import { beginTransfer } from './leadership-transfer.ts'

/**
 * Begins a graceful stop. A leader first hands over, so that the cluster need not wait for an election timeout. It
 * starts a round, because a follower that answered the last one may have died since.
 */
export function onStop(raft: Raft): void {
  const { state, ctx } = raft
  const { leadership } = state
  if (leadership === null || leadership.followers.length === 0) {
    ctx.exit('stopped')
    return
  }
  ctx.note('hands over before it stops', { term: state.term })
  // A joining server would add an entry, and a successor that lacks it could lose the election.
  const held = leadership.joining === null ? [] : [leadership.joining.waiter]
  leadership.joining = null
  broadcastAppendEntries(raft, leadership)
  state.stopping = { round: leadership.round, held }
  ctx.setTimer('stop', raft.options.electionTimeoutMs[0])
}

/** Keeps a request until the next leader is known. A client that was refused now would pause before its retry. */
export function holdRequest(raft: Raft, { held }: Stopping, request: RequestName): void {
  if (held.length < raft.options.maxUncommittedEntries) held.push(request)
  else refuseAsBusy(raft.ctx, request)
}

/** Call after each message that a stopping server has handled. */
export function continueStop(raft: Raft, stopping: Stopping): void {
  const { leadership, leaderId } = raft.state
  if (leadership !== null) chooseSuccessor(raft, leadership, stopping)
  else if (leaderId !== null) finishStop(raft, `handed over to ${leaderId}`)
}

/** Transfers leadership to the first follower that has the whole log and has answered since the stop began. */
function chooseSuccessor(raft: Raft, leadership: Leadership, { round }: Stopping): void {
  if (leadership.transfer !== null) return
  const last = lastIndex(raft.state.log)
  const successor = leadership.followers.find(({ ackedRound, matchIndex }) => ackedRound >= round && matchIndex >= last)
  if (successor !== undefined) beginTransfer(raft, leadership, successor, null)
}

/** Redirects the clients that still wait, and exits. Their sessions make it safe to repeat a command that is in the log. */
export function finishStop(raft: Raft, reason: string): void {
  const { state, ctx } = raft
  for (const request of [...state.waiting.values(), ...state.reads, ...state.stopping!.held]) refer(raft, request)
  delete state.stopping
  ctx.cancelTimer('stop')
  ctx.exit(reason)
}

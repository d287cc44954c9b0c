import type { NodeId } from '../../../sim/machine/machine.ts'
import { mayCampaign } from '../state/configuration.ts'
import { startElection } from './election.ts'
import { lastIndex } from '../state/log.ts'
import type { TimeoutNow } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { answer, refuseAsBusy, refusePermanently } from '../state/replies.ts'
import { resendUnacknowledged } from '../replication/replication.ts'
import type { Leadership, Progress, Waiter } from '../state/state.ts'

/**
 * Transfers leadership to `target`. The leader stops accepting commands, brings the target's log up to date, and tells
 * it to start an election immediately, which it will very likely win (dissertation, section 3.10).
 */
export function transferLeadership(raft: Raft, leadership: Leadership, target: NodeId, waiter: Waiter): void {
  const { ctx } = raft
  const follower = leadership.followers.find(({ id }) => id === target)
  if (target === ctx.self) answer(ctx, waiter, { status: 'ok', answer: null })
  else if (follower === undefined) refusePermanently(ctx, waiter, `${target} is not a member of the cluster`)
  else if (leadership.transfer?.target === target) leadership.transfer.waiter = waiter
  else if (leadership.transfer !== null || leadership.joining !== null) refuseAsBusy(ctx, waiter)
  else beginTransfer(raft, leadership, follower, waiter)
}

export function beginTransfer(raft: Raft, leadership: Leadership, follower: Progress, waiter: Waiter | null): void {
  const { ctx } = raft
  ctx.note('leadership transfer begins', { to: follower.id })
  leadership.transfer = { target: follower.id, waiter, beganMs: ctx.now }
  if (!sendTimeoutNowIfCaughtUp(raft, leadership, follower)) resendUnacknowledged(raft, leadership, follower)
}

/** Sends TimeoutNow if the follower is the transfer target and has the whole log. Returns whether it was sent. */
export function sendTimeoutNowIfCaughtUp(raft: Raft, { transfer }: Leadership, follower: Progress): boolean {
  const { state } = raft
  if (transfer?.target !== follower.id || follower.matchIndex < lastIndex(state.log)) return false
  sendTimeoutNow(raft, follower)
  return true
}

export function sendTimeoutNow({ state, ctx }: Raft, { id }: Progress): void {
  ctx.send(id, { type: 'TimeoutNow', term: state.term })
}

/** Aborts a transfer that has lasted an election timeout, since the target may be down. Commands then resume. */
export function checkTransfer(raft: Raft, leadership: Leadership): void {
  const { ctx } = raft
  const { transfer } = leadership
  if (transfer === null || ctx.now - transfer.beganMs < raft.options.electionTimeoutMs[0]) return
  ctx.note('leadership transfer given up', { to: transfer.target })
  leadership.transfer = null
  if (transfer.waiter !== null) refusePermanently(ctx, transfer.waiter, `${transfer.target} did not take over in time`)
}

/** Starts an election immediately. The pre-vote is skipped because the leader requested the election. */
export function onTimeoutNow(raft: Raft, message: TimeoutNow): void {
  const { state, ctx } = raft
  if (message.term !== state.term || state.role !== 'follower' || !mayCampaign(state, ctx.self)) return
  startElection(raft, true)
}

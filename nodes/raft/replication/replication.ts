import { entriesBetween, entryAt, lastIndex, lastIndexOfTerm, termAt } from '../state/log.ts'
import type { AppendEntries, AppendEntriesReply, Entry } from '../messages/messages.ts'
import { entryBytes, type Raft } from '../state/raft.ts'
import { needsSnapshot, sendSnapshot } from './snapshot-transfer.ts'
import type { Leadership, Progress, RaftContext, RaftState } from '../state/state.ts'

const NO_ENTRIES: readonly Entry[] = []

/**
 * Starts a new round: sends each follower its unsent entries, or a heartbeat so that it does not start an election
 * (section 5.2). Followers that need the same entries share one message object.
 */
export function broadcastAppendEntries(raft: Raft, leadership: Leadership): void {
  const { ctx } = raft
  leadership.round++
  ctx.setTimer('heartbeat', raft.options.heartbeatMs)
  let message: AppendEntries | undefined
  const { followers } = leadership
  for (let i = 0; i < followers.length; i++) message = replicateTo(raft, leadership, followers[i]!, true, message)
  if (leadership.joining !== null) replicateTo(raft, leadership, leadership.joining.progress, true, message)
}

/** Sends a follower its unsent entries, if there are any and the in-flight limit allows it. */
export function sendAppendEntries(raft: Raft, leadership: Leadership, follower: Progress): void {
  replicateTo(raft, leadership, follower, false, undefined)
}

/** Resends a follower's unacknowledged entries, including those in flight, or a heartbeat if there are none. */
export function resendUnacknowledged(raft: Raft, leadership: Leadership, follower: Progress): void {
  becomeProbe(follower)
  replicateTo(raft, leadership, follower, true, undefined)
}

/**
 * Pipelines entries without waiting for replies, since most messages arrive (dissertation, section 10.2.1). Up to
 * `maxInFlightMessages` may be in flight, but only one while probing. Returns the last message, for reuse with the next
 * follower.
 *
 * @param always Send a heartbeat if there are no entries to send, so that the follower acknowledges this round.
 */
function replicateTo(
  raft: Raft,
  leadership: Leadership,
  follower: Progress,
  always: boolean,
  last: AppendEntries | undefined,
): AppendEntries | undefined {
  const { state, ctx } = raft
  if (isLost(raft, follower)) becomeProbe(follower)
  if (needsSnapshot(state, follower)) {
    becomeSnapshot(follower)
    sendSnapshot(raft, leadership, follower)
    return last
  }
  const maxInFlight = follower.mode === 'replicate' ? raft.options.maxInFlightMessages : 1
  let message = last
  let needsHeartbeat = always
  while (follower.nextIndex <= lastIndex(state.log) && follower.inFlight.length < maxInFlight) {
    const first = firstToSend(raft, follower)
    const fits = message?.prevLogIndex === first - 1 && first + message.entries.length > follower.nextIndex
    if (!fits) message = entriesFor(raft, leadership, follower, first)
    sendEntries(ctx, leadership, follower, message!)
    needsHeartbeat = false
  }
  if (!needsHeartbeat) return message
  const prevLogIndex =
    follower.mode === 'replicate' ? Math.max(follower.matchIndex, state.log.baseIndex) : follower.nextIndex - 1
  if (message?.entries.length !== 0 || message.prevLogIndex !== prevLogIndex) {
    message = appendEntries(state, leadership, prevLogIndex + 1, NO_ENTRIES)
  }
  ctx.send(follower.id, message)
  return message
}

/**
 * Returns the first index to send. If only a few entries are in flight, they are repeated, so the follower can accept
 * this message even if earlier ones were lost or reordered.
 */
function firstToSend(raft: Raft, { nextIndex, matchIndex, mode }: Progress): number {
  const { log } = raft.state
  const repeated = nextIndex - 1 - matchIndex
  return mode !== 'replicate' || repeated > raft.options.maxRepeatedEntries || matchIndex < log.baseIndex
    ? nextIndex
    : matchIndex + 1
}

/** Builds a message that starts at `first`, or at `nextIndex` if no unsent entry would otherwise fit. */
function entriesFor(raft: Raft, leadership: Leadership, { nextIndex }: Progress, first: number): AppendEntries {
  const { state } = raft
  const last = lastToSend(raft, first)
  if (last >= nextIndex) return appendEntries(state, leadership, first, entriesBetween(state.log, first, last))
  const lastAlone = lastToSend(raft, nextIndex)
  return appendEntries(state, leadership, nextIndex, entriesBetween(state.log, nextIndex, lastAlone))
}

function sendEntries(ctx: RaftContext, { round }: Leadership, follower: Progress, message: AppendEntries): void {
  const last = message.prevLogIndex + message.entries.length
  if (follower.inFlight.length === 0) {
    follower.waitingSinceMs = ctx.now
    follower.waitingSinceRound = round
  }
  follower.inFlight.push(last)
  if (follower.mode === 'replicate') follower.nextIndex = last + 1
  ctx.send(follower.id, message)
}

/**
 * In-flight entries count as lost if the follower has acknowledged a later round and a heartbeat interval has passed,
 * which makes mere reordering unlikely. A silent follower is slow or down, so resending would not help.
 */
function isLost(raft: Raft, follower: Progress): boolean {
  const { ctx } = raft
  return (
    follower.inFlight.length > 0 &&
    follower.ackedRound > follower.waitingSinceRound &&
    ctx.now - follower.waitingSinceMs >= raft.options.heartbeatMs
  )
}

/** Forgets the in-flight messages and switches to sending one message at a time. */
export function becomeProbe(follower: Progress): void {
  if (follower.mode === 'replicate') follower.nextIndex = follower.matchIndex + 1
  follower.mode = 'probe'
  follower.inFlight.length = 0
}

function becomeSnapshot(follower: Progress): void {
  if (follower.mode === 'replicate') follower.nextIndex = follower.matchIndex + 1
  follower.mode = 'snapshot'
}

function appendEntries(
  state: RaftState,
  { round }: Leadership,
  first: number,
  entries: readonly Entry[],
): AppendEntries {
  return {
    type: 'AppendEntries',
    term: state.term,
    round,
    prevLogIndex: first - 1,
    prevLogTerm: termAt(state.log, first - 1),
    entries,
    leaderCommit: state.commitIndex,
  }
}

/** The last entry that still fits into one message. */
function lastToSend(raft: Raft, nextIndex: number): number {
  const { state, ctx } = raft
  const last = lastIndex(state.log)
  if (last <= nextIndex) return last
  if (ctx.buggify('raft: one entry a message')) return nextIndex
  const { maxEntriesPerMessage, maxBytesPerMessage } = raft.options
  let bytes = 0
  for (let index = nextIndex; index <= last; index++) {
    bytes += entryBytes(raft, entryAt(state.log, index)!)
    if (index > nextIndex && bytes > maxBytesPerMessage) return index - 1
    if (index - nextIndex + 1 === maxEntriesPerMessage) return index
  }
  return last
}

/**
 * Lowers `nextIndex` after a rejection, to just after the leader's last entry of the conflicting term, or else to the
 * follower's first entry of that term. Each rejection thus skips a whole term (end of section 5.3). `nextIndex` always
 * stays above `matchIndex`.
 */
export function backOff(raft: Raft, follower: Progress, reply: AppendEntriesReply): void {
  const { state } = raft
  const shared = reply.conflictTerm === 0 ? 0 : lastIndexOfTerm(state.log, reply.conflictTerm, reply.prevLogIndex)
  const hint = shared > 0 ? shared + 1 : reply.conflictIndex
  raft.rules.setNextIndex(follower, Math.max(follower.matchIndex + 1, Math.min(hint, reply.prevLogIndex)))
}

/** `nextIndex` is only a guess, so `matchIndex` must not change until the follower confirms it. */
export function setNextIndex(follower: Progress, nextIndex: number): void {
  follower.nextIndex = nextIndex
}

import { removeFirst } from '../../../sim/machine/lists.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { ReadIndex, ReadIndexReply } from '../messages/messages.ts'
import { confirmedRound } from '../state/quorum.ts'
import type { Raft } from '../state/raft.ts'
import { refer, refuseAsBusy, type RequestName } from '../state/replies.ts'
import { broadcastAppendEntries } from './replication.ts'
import { serveWhenApplied } from './reads.ts'
import type { Leadership, RaftState, Read } from '../state/state.ts'
import type { Command } from '../messages/state-machine.ts'

/**
 * Linearizable reads that bypass the log (section 8; dissertation, section 6.4). The leader records its commit index as
 * the read index and confirms with a round of heartbeats that it still leads. Any server can serve the read once it has
 * applied that index. Followers get the index from the leader.
 */

/**
 * A read must see everything that was committed when it arrived. A new leader does not know its predecessor's commit
 * index, only that it is below its own no-op, so the read also waits for the no-op.
 */
export function readIndex(state: RaftState, leadership: Leadership): number {
  return Math.max(state.commitIndex, leadership.noOpIndex)
}

/** A read needs a round that starts after it arrived. Earlier rounds do not prove that this server still leads. */
export function readRound(leadership: Leadership): number {
  return leadership.round + 1
}

/** Handles a client's read on any server. */
export function onRead(raft: Raft, request: RequestName, command: Command): void {
  const { state, ctx } = raft
  const waiting = state.reads.length + (state.leadership?.reads.length ?? 0)
  if (waiting >= raft.options.maxWaitingReads) {
    refuseAsBusy(ctx, request)
    return
  }
  const { client, session, serial } = request
  if (state.leadership !== null) {
    startRead(raft, state.leadership, { client, server: ctx.self, session, serial, command })
  } else if (raft.options.followerReads && state.leaderId !== null && state.role === 'follower') {
    forward(raft, state.leaderId, { client, server: ctx.self, session, serial, command })
  } else {
    refer(raft, request)
  }
}

/** Requests a read index from the leader. The reply may never come, so the oldest read is dropped at the limit. */
function forward(raft: Raft, leader: NodeId, read: Omit<Read, 'index' | 'round'>): void {
  const { state, ctx } = raft
  const { forwarded } = state
  const { session, serial } = read
  forwarded.delete(session)
  if (forwarded.size >= raft.options.maxWaitingReads) forwarded.delete(forwarded.keys().next().value!)
  forwarded.set(session, read)
  ctx.send(leader, { type: 'ReadIndex', session, serial })
}

/** Handles a follower's request for a read index. A non-leader ignores it, and the client retries elsewhere. */
export function onReadIndex(raft: Raft, from: NodeId, message: ReadIndex): void {
  const { state } = raft
  if (state.leadership === null || state.leadership.reads.length >= raft.options.maxWaitingReads) return
  const { session, serial } = message
  startRead(raft, state.leadership, { client: from, server: from, session, serial, command: null })
}

/**
 * Handles the leader's read index. The session and serial number must match, because the index for an earlier read may
 * be too low for this one. A reply to any retry of the same read is valid.
 */
export function onReadIndexReply(raft: Raft, message: ReadIndexReply): void {
  const { state } = raft
  const read = state.forwarded.get(message.session)
  if (read === undefined || read.serial !== message.serial) return
  state.forwarded.delete(message.session)
  const { client, server, session, serial, command } = read
  serveWhenApplied(raft, { client, server, session, serial, command, index: message.readIndex, round: 0 })
}

function startRead(raft: Raft, leadership: Leadership, read: Omit<Read, 'index' | 'round'>): void {
  const { state } = raft
  const { client, server, session, serial, command } = read
  const index = raft.rules.readIndex(state, leadership)
  leadership.reads.push({ client, server, session, serial, command, index, round: raft.rules.readRound(leadership) })
  confirmReads(raft, leadership)
}

/** Releases the waiting reads whose round a majority has acknowledged. Starts a round if needed and none is in flight. */
export function confirmReads(raft: Raft, leadership: Leadership): void {
  const { ctx } = raft
  const { reads } = leadership
  let confirmed = confirmedRound(raft, leadership)
  const lastRound = reads[reads.length - 1]!.round
  if (lastRound > leadership.round && confirmed === leadership.round) {
    broadcastAppendEntries(raft, leadership)
    confirmed = confirmedRound(raft, leadership)
  }
  let count = 0
  for (; count < reads.length && reads[count]!.round <= confirmed; count++) {
    const read = reads[count]!
    if (read.server === ctx.self) serveWhenApplied(raft, read)
    else
      ctx.send(read.server, {
        type: 'ReadIndexReply',
        session: read.session,
        serial: read.serial,
        readIndex: read.index,
      })
  }
  if (count > 0) removeFirst(reads, count)
}

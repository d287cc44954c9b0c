import { stampAt } from '../state/log.ts'
import type { Raft } from '../state/raft.ts'
import { answer } from '../state/replies.ts'
import type { Read } from '../state/state.ts'

/** Serves a confirmed read now, or queues it until its index has been applied. */
export function serveWhenApplied(raft: Raft, read: Read): void {
  const { state } = raft
  if (read.index <= state.lastApplied) serve(raft, read)
  else state.reads.push(read)
}

/** Serves the queued reads whose index has been applied. */
export function serveReads(raft: Raft): void {
  const { state } = raft
  let kept = 0
  for (const read of state.reads) {
    if (read.index <= state.lastApplied) serve(raft, read)
    else state.reads[kept++] = read
  }
  state.reads.length = kept
}

function serve(raft: Raft, read: Read): void {
  const { state, ctx } = raft
  if (state.role !== 'leader') state.followerReads++
  const logTimeMs = stampAt(state.log, state.lastApplied)
  answer(ctx, read, { status: 'ok', answer: raft.stateMachine.apply(state.data, read.command, logTimeMs) })
}

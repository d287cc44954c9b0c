import { takeSnapshotWhenDue } from '../storage/compaction.ts'
import { entryAt } from '../state/log.ts'
import type { Entry, Outcome } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import { answer } from '../state/replies.ts'
import { serveReads } from './reads.ts'
import { applyEntry } from '../clients/sessions.ts'
import { countUnapplied } from '../quota/usage.ts'

/** Applies newly committed entries in log order (section 5.3) and replies to the waiting clients. */
export function applyCommitted(raft: Raft): void {
  const { state } = raft
  while (state.lastApplied < state.commitIndex) {
    const index = state.lastApplied + 1
    const entry = entryAt(state.log, index)
    if (entry === undefined) break
    const outcome = applyEntry(raft, index, entry)
    state.lastApplied = index
    if (state.usage !== undefined) countUnapplied(raft, entry, -1)
    answerWaiter(raft, index, entry, outcome)
    takeSnapshotWhenDue(raft)
  }
  if (state.reads.length > 0) serveReads(raft)
}

function answerWaiter(raft: Raft, index: number, entry: Entry, outcome: Outcome | undefined): void {
  const { state, ctx } = raft
  const waiter = state.waiting.size === 0 ? undefined : state.waiting.get(index)
  if (waiter === undefined) return
  state.waiting.delete(index)
  if (outcome !== undefined && raft.rules.isAnswerFor(waiter, entry.term)) answer(ctx, waiter, outcome)
}

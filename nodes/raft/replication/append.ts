import type { Disk, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { syncJournal } from '../../storage/journal.ts'
import { appendAndAdopt } from '../state/configuration.ts'
import { lastIndex } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'
import { recordEntries } from '../storage/persistence.ts'
import type { Raft } from '../state/raft.ts'
import { broadcastAppendEntries } from './replication.ts'
import type { Configuration, Leadership, RaftContext, RaftState, Waiter } from '../state/state.ts'

/** Appends a configuration entry. It takes effect immediately, so the new majority is the one that commits it. */
export function appendConfiguration(
  raft: Raft,
  leadership: Leadership,
  { servers, addresses }: Omit<Configuration, 'index'>,
  waiter: Waiter,
): void {
  const { state, ctx } = raft
  state.waiting.set(lastIndex(state.log) + 1, waiter)
  const entry = ownEntry(state, stampNow(ctx, leadership), servers)
  append(raft, leadership, addresses === undefined ? entry : { ...entry, addresses })
}

/** Creates a no-op or a configuration entry. */
export function ownEntry({ term }: RaftState, stampMs: Millis, servers: readonly NodeId[] | null): Entry {
  return { term, session: '', serial: 0, command: null, servers, stampMs }
}

/**
 * Returns the current log time: the last timestamp in the log when this leader was elected, plus the time elapsed
 * since. It never decreases along the log, and clock offsets between servers cannot make it jump or stall.
 */
export function stampNow(ctx: RaftContext, { beganMs, beganStampMs }: Leadership): number {
  return beganStampMs + Math.floor(ctx.now - beganMs)
}

/**
 * Appends an entry and replicates it in parallel with the leader's own sync. The leader counts toward the majority only
 * once its write is durable (dissertation, section 10.2.1).
 */
export function append(raft: Raft, leadership: Leadership, entry: Entry): void {
  const { state, ctx } = raft
  appendAndAdopt(raft, entry)
  const index = lastIndex(state.log)
  raft.rules.writeOwnEntry(state, ctx.disk, index, entry, () => broadcastAppendEntries(raft, leadership))
  syncJournal(state.journal, ctx.disk)
  ctx.send(ctx.self, { type: 'Durable', term: state.term, index })
}

/** Writes before sending, so a write error crashes the process before any follower has seen the entry. */
export function writeOwnEntry(state: RaftState, disk: Disk, index: number, entry: Entry, replicate: () => void): void {
  recordEntries(state, disk, index, [entry])
  replicate()
}

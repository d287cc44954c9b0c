/**
 * Keeps track of the size of a server's data. Each snapshot measures it. In between, a command counts with its own size
 * while the data is far from the quota, and with its exact effect from half of the quota on, which costs a second execution.
 */
import type { Millis } from '../../../sim/machine/machine.ts'
import type { Command } from '../messages/state-machine.ts'
import type { Raft } from '../state/raft.ts'
import type { RaftState, Usage } from '../state/state.ts'
import { countKeys, encodedBytes, growthOf, KEY_OVERHEAD_BYTES } from './growth.ts'
import { clusterQuotaOf, isShortOfDisk } from './quota.ts'
import type { Entry } from '../messages/messages.ts'

const EXACT_FROM_SHARE = 1 / 2
/** From here on, a snapshot replaces the guesses, so that no command is refused because of one. */
const MEASURED_FROM_SHARE = 3 / 4
const MAX_JOURNAL_SHARE = 1 / 2

/** Starts the accounting when the server starts, or later if only a follower has a limit. */
export function beginUsage(state: RaftState): void {
  const guessedBytes = state.lastApplied > (state.snapshot?.lastIndex ?? 0) ? state.journal.length : 0
  state.usage ??= { dataBytes: sizeOfSnapshot(state) + guessedBytes, guessedBytes, nextSnapshotMs: 0 }
}

/** Call when the data is that of the server's snapshot. */
export function resetUsage(state: RaftState): void {
  if (state.usage === undefined) return
  state.usage.dataBytes = sizeOfSnapshot(state)
  state.usage.guessedBytes = 0
}

function sizeOfSnapshot(state: RaftState): number {
  return state.snapshot === null ? 0 : state.snapshot.bytes.length + bytesBesideSnapshot(state)
}

/** Sessions do not count as data, because no client can delete them. */
function bytesBesideSnapshot({ data, sessions }: RaftState): number {
  return KEY_OVERHEAD_BYTES * countKeys(data) - encodedBytes(sessions)
}

/** Call before the command is applied. */
export function countCommand(raft: Raft, usage: Usage, command: Command, logTimeMs: Millis): void {
  const { stateMachine, state } = raft
  const guessBytes = stateMachine.sizeBytes(command) + KEY_OVERHEAD_BYTES
  if (usage.dataBytes + guessBytes < EXACT_FROM_SHARE * applyingQuotaOf(raft) && !isShortOfDisk(raft)) {
    usage.dataBytes += guessBytes
    usage.guessedBytes += guessBytes
  } else usage.dataBytes += growthOf(stateMachine, state.data, command, logTimeMs).bytes
}

/** The quota by which this server judges commands if it leads, and otherwise its own. */
export function applyingQuotaOf(raft: Raft): number {
  const { leadership } = raft.state
  return leadership === null ? raft.rules.quotaOf(raft) : clusterQuotaOf(raft, leadership)
}

/** Whether a snapshot is needed to free the log's space, or to measure the data. */
export function needsSnapshotForRoom(raft: Raft, { dataBytes, guessedBytes }: Usage): boolean {
  if (raft.state.journal.length >= MAX_JOURNAL_SHARE * raft.rules.quotaOf(raft)) return true
  return guessedBytes > 0 && dataBytes >= MEASURED_FROM_SHARE * applyingQuotaOf(raft)
}

/** The least that a snapshot of the current data needs on the disk. */
export function minSnapshotBytes({ data }: RaftState, { dataBytes, guessedBytes }: Usage): number {
  return Math.max(0, dataBytes - guessedBytes - KEY_OVERHEAD_BYTES * countKeys(data))
}

export function beginMeasuring(state: RaftState, usage: Usage): void {
  usage.measuring = { offsetBytes: bytesBesideSnapshot(state) - usage.dataBytes, guessedBytes: usage.guessedBytes }
}

/** Replaces what was counted up to the beginning of a snapshot with its real size. */
export function finishMeasuring(usage: Usage, snapshotBytes: number): void {
  if (usage.measuring === undefined) return
  usage.dataBytes += snapshotBytes + usage.measuring.offsetBytes
  usage.guessedBytes -= usage.measuring.guessedBytes
  delete usage.measuring
}

/** On a leader, counts an entry when it is appended, with the sign 1, and when it is applied. */
export function countUnapplied({ state, stateMachine }: Raft, { term, command }: Entry, sign: 1 | -1): void {
  const { leadership } = state
  if (leadership === null || term !== state.term || command === null) return
  const bytes = stateMachine.sizeBytes(command) + KEY_OVERHEAD_BYTES
  leadership.unappliedBytes = Math.max(0, (leadership.unappliedBytes ?? 0) + sign * bytes)
}

import type { Millis, PlainData } from '../../../sim/machine/machine.ts'
import { dataOf } from '../../storage/atomic-file.ts'
import { beginImage } from '../../storage/sliced-image.ts'
import { configurationAt } from '../state/configuration.ts'
import { entryAt, lastIndex as lastIndexOf, termAt } from '../state/log.ts'
import type { Raft } from '../state/raft.ts'
import { sortByLastUse } from '../clients/sessions.ts'
import type { Configuration, Session, Snapshot, SnapshotInProgress } from '../state/state.ts'
import { setCommitIndex } from '../state/safety.ts'
import { resetUsage } from '../quota/usage.ts'

export const SNAPSHOT_PATH = 'raft/snapshot'

/** The decoded bytes of a {@link Snapshot}. */
export interface SnapshotContents {
  readonly lastIndex: number
  readonly lastTerm: number
  /** The log time at `lastIndex`. */
  readonly stampMs: Millis
  /** The configuration in effect at `lastIndex`. */
  readonly configuration: Configuration
  /** Without the sessions, a retried command would be executed again after a restore (section 8). */
  readonly sessions: Map<string, Session>
  readonly data: object
}

/** Decodes a snapshot. Throws `FileDamaged` or `DecodeError` if it is corrupt. */
export function contentsOf(bytes: Uint8Array): SnapshotContents {
  return dataOf(bytes, SNAPSHOT_PATH) as unknown as SnapshotContents
}

/**
 * Starts a snapshot at `lastIndex`, which must be the last applied entry. It captures the current keys and values, so
 * more entries can be applied while it is written.
 */
export function beginSnapshot(raft: Raft, lastIndex: number): SnapshotInProgress {
  const { state } = raft
  const { log } = state
  const lastTerm = termAt(log, lastIndex)
  const configuration = configurationAt(raft, log, state.snapshot?.configuration ?? null, lastIndex)
  const contents: SnapshotContents = {
    lastIndex,
    lastTerm,
    stampMs: entryAt(log, lastIndex)!.stampMs,
    configuration,
    sessions: raft.rules.sessionsInSnapshot(state.sessions),
    data: state.data,
  }
  const image = beginImage(contents as unknown as PlainData, raft.stateMachine.slicesFields === true ? 2 : 1)
  return { lastIndex, lastTerm, configuration, image, journal: null }
}

/** Resets the state machine to a snapshot, at startup or after InstallSnapshot. */
export function restore(raft: Raft, snapshot: Snapshot, { sessions, data }: SnapshotContents): void {
  const { state } = raft
  const { lastIndex } = snapshot
  state.snapshot = snapshot
  const { unopenedSessions, sessionTtlMs } = raft.options
  // Sessions that never expire stay in order of creation. Sorting them would make this server's snapshots differ.
  state.sessions = unopenedSessions && sessionTtlMs < Infinity ? sortByLastUse(sessions) : sessions
  state.data = raft.rules.restoredData(state.data, data)
  setCommitIndex(raft, lastIndex)
  state.lastApplied = lastIndex
  state.configuration = configurationAt(raft, state.log, snapshot.configuration, lastIndexOf(state.log))
  state.restoredIndex = lastIndex
  resetUsage(state)
}

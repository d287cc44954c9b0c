import type { Log } from './log.ts'
import type { AppendEntriesReply } from '../messages/messages.ts'
import type { RaftState } from './state.ts'

/** Hooks that exist only for planted bugs to override. Their defaults have no effect. */
export interface BugHooks {
  /** Whether a leader steps down on seeing a higher term in a reply, as it always should (section 5.1). */
  readonly heedsTerm: (reply: AppendEntriesReply, log: Log) => boolean
  /**
   * The index that a follower acknowledges. It must not exceed what the message verified, because later entries may be
   * from another leader.
   */
  readonly acknowledgedIndex: (log: Log, provenIndex: number) => number
  /** The sessions to include in a snapshot. */
  readonly sessionsInSnapshot: (sessions: RaftState['sessions']) => RaftState['sessions']
  /** The state machine's data after a restore, given its current data and the snapshot's. */
  readonly restoredData: (own: object, found: object) => object
  /** The server's term after it installs a snapshot. */
  readonly termAfterInstall: (term: number, snapshotTerm: number) => number
  /** Whether a server registers the addresses in a snapshot that it installs. */
  readonly introducesFromSnapshot: boolean
}

export const withoutBugs: BugHooks = {
  heedsTerm: () => true,
  acknowledgedIndex: (_log, provenIndex) => provenIndex,
  sessionsInSnapshot: (sessions) => sessions,
  restoredData: (_own, found) => found,
  termAfterInstall: (term) => term,
  introducesFromSnapshot: true,
}

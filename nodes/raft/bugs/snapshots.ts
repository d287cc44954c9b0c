import { lastIndex } from '../state/log.ts'
import type { RaftBug } from './bug.ts'

/** Planted bugs in snapshots and session expiry. */
export const snapshotBugs: readonly RaftBug[] = [
  {
    id: 'R17',
    about: 'Snapshots omit client sessions, so a retried command runs twice after a restore',
    violates: 'linearizability',
    rarity: 'rare',
    rules: { sessionsInSnapshot: () => new Map() },
  },
  {
    id: 'R18',
    about: "Sessions expire by each server's local clock",
    violates: 'state machine safety',
    rarity: 'very rare',
    rules: { sessionClockMs: (_entry, ctx) => ctx.wallClock },
  },
  {
    id: 'R26',
    about: 'Installing a snapshot keeps a conflicting log if that log is long enough',
    violates: 'a log goes on from its snapshot',
    rarity: 'very rare',
    rules: { goesOnBehind: (log, snapshotIndex) => lastIndex(log) >= snapshotIndex },
  },
  {
    id: 'R28',
    about: "Installing a snapshot resets the server's term to that of the snapshot",
    violates: 'election safety',
    rarity: 'very rare',
    rules: { termAfterInstall: (_term, snapshotTerm) => snapshotTerm },
  },
  {
    id: 'R30',
    about: 'A snapshot is merged into the existing data, so deleted keys reappear',
    violates: 'state machine safety',
    rarity: 'rare',
    rules: {
      restoredData: (own, found) => {
        for (const [key, value] of found as Map<unknown, unknown>) (own as Map<unknown, unknown>).set(key, value)
        return own
      },
    },
  },
  {
    id: 'R33',
    about: 'A server that learns of a new member from a snapshot does not register its address',
    violates: 'clients are served in the calm',
    rarity: 'rare',
    rules: { introducesFromSnapshot: false },
  },
]

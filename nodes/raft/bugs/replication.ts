import { syncJournal } from '../../storage/journal.ts'
import { lastIndex, termAt } from '../state/log.ts'
import { recordTerm } from '../storage/persistence.ts'
import type { RaftBug } from './bug.ts'

/** Planted bugs in log replication and commitment. */
export const replicationBugs: readonly RaftBug[] = [
  {
    id: 'R06',
    about: 'The leader commits entries from earlier terms by counting replicas',
    violates: 'a leader keeps to its rules',
    rarity: 'common',
    clientRarity: 'very rare',
    rules: { committedUpTo: (_log, _term, commitIndex, heldByMajority) => Math.max(commitIndex, heldByMajority) },
  },
  {
    id: 'R07',
    about: 'The leader never commits past an uncommitted entry from an earlier term',
    violates: 'clients are served in the calm',
    rarity: 'common',
    rules: {
      committedUpTo: (log, term, commitIndex, heldByMajority) => {
        let committed = commitIndex
        while (committed < heldByMajority && termAt(log, committed + 1) === term) committed++
        return committed
      },
    },
  },
  {
    id: 'R09',
    about: 'A follower acknowledges its entire log, including entries that the leader did not send',
    violates: 'state machine safety',
    rarity: 'very rare',
    rules: { acknowledgedIndex: (log) => lastIndex(log) },
  },
  {
    id: 'R10',
    about: "After a rejection, the leader treats its guess of the follower's match index as confirmed",
    violates: 'state machine safety',
    rarity: 'very rare',
    rules: {
      setNextIndex: (follower, nextIndex) => {
        follower.nextIndex = nextIndex
        follower.matchIndex = nextIndex - 1
      },
    },
  },
  {
    id: 'R12',
    about: 'The leader accepts a stale reply from one of its earlier terms',
    violates: 'a leader keeps to its rules',
    rarity: 'very rare',
    rules: { isReplyToTerm: () => true },
  },
  {
    id: 'R15',
    about: 'A follower acknowledges entries before they are synced to disk',
    violates: 'no acknowledged write is lost',
    rarity: 'rare',
    rules: {
      acknowledge: ({ state, ctx }, to, reply) => {
        recordTerm(state, ctx.disk)
        ctx.send(to, reply)
        syncJournal(state.journal, ctx.disk)
      },
    },
  },
  {
    id: 'R32',
    about: "A follower keeps an entry that conflicts with the leader's entry at the same index",
    violates: 'state machine safety',
    rarity: 'common',
    rules: { isInLog: () => true },
  },
]

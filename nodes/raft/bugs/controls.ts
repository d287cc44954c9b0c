import { syncJournal } from '../../storage/journal.ts'
import { lastIndex } from '../state/log.ts'
import { persistThenSend, recordEntries, recordTerm } from '../storage/persistence.ts'
import type { Rules } from '../state/raft.ts'
import { becomeProbe } from '../replication/replication.ts'
import { electionBugs } from './elections.ts'

/** A variant that looks like a bug but is safe. No property should fail on it. */
export interface RaftControl {
  readonly id: string
  readonly about: string
  /** The cluster size at which the variant is safe. Default: any size. */
  readonly nodes?: number
  readonly rules: Partial<Rules>
}

export const raftControls: readonly RaftControl[] = [
  {
    id: 'C1',
    about: 'Term and vote are written separately; harmless because the voter replies after both writes',
    rules: {
      answerVote: (raft, to, reply) => {
        const { state, ctx } = raft
        recordTerm(state, ctx.disk)
        syncJournal(state.journal, ctx.disk)
        state.votedFor = to
        persistThenSend(raft, to, reply)
      },
    },
  },
  {
    id: 'C2',
    about: "A late reply lowers a follower's match index; harmless because the commit index never decreases",
    rules: {
      matchIndexAfter: (knownIndex, reportedIndex, follower) => {
        // Without a resend, the follower would never learn that its remaining entries are committed.
        if (reportedIndex < knownIndex) {
          follower.nextIndex = reportedIndex + 1
          becomeProbe(follower)
        }
        return reportedIndex
      },
    },
  },
  {
    id: 'C3',
    about: 'The leader ignores a higher term in heartbeat replies; harmless because any other reply deposes it',
    rules: { heedsTerm: ({ prevLogIndex }, log) => prevLogIndex < lastIndex(log) },
  },
  {
    id: 'C4',
    about: 'The leader sends an entry before writing it; harmless because it counts itself only after the sync',
    rules: {
      writeOwnEntry: (state, disk, index, entry, replicate) => {
        replicate()
        recordEntries(state, disk, index, [entry])
      },
    },
  },
  {
    id: 'C5',
    about: 'A duplicated vote is counted twice; harmless with three servers, where one vote from a peer is enough',
    nodes: 3,
    rules: electionBugs.find(({ id }) => id === 'R04')!.rules,
  },
]

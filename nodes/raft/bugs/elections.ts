import { countVote, makeOwnVoteDurable, requestVotes } from '../election/election.ts'
import { lastIndex } from '../state/log.ts'
import { recordTerm } from '../storage/persistence.ts'
import type { RaftBug } from './bug.ts'

/** Planted bugs in leader election. */
export const electionBugs: readonly RaftBug[] = [
  {
    id: 'R01',
    about: 'A vote is sent before it is synced to disk, so a power loss erases it',
    violates: 'election safety',
    rarity: 'rare',
    rules: {
      answerVote: ({ state, ctx }, to, reply) => {
        state.votedFor = to
        recordTerm(state, ctx.disk)
        ctx.send(to, reply)
      },
    },
  },
  {
    id: 'R02',
    about: 'A candidate requests votes before its own vote is on disk, and can vote again after a crash',
    violates: 'a leader keeps its own vote',
    rarity: 'rare',
    rules: {
      campaign: (raft) => {
        requestVotes(raft)
        makeOwnVoteDurable(raft)
        countVote(raft, raft.ctx.self)
      },
    },
  },
  {
    id: 'R04',
    about: 'A duplicated vote is counted twice',
    violates: 'a candidate counts each vote once',
    rarity: 'rare',
    rules: { tally: (votes) => votes.length },
  },
  {
    id: 'R05',
    about: 'Voters compare logs by length and ignore the term of the last entry',
    violates: 'leader completeness',
    rarity: 'rare',
    rules: { isUpToDate: (_lastLogTerm, lastLogIndex, log) => lastLogIndex >= lastIndex(log) },
  },
  {
    id: 'R14',
    about: 'Half of the servers count as a majority',
    violates: 'election safety',
    rarity: 'common',
    rules: { majority: (servers) => Math.floor(servers / 2) },
  },
  {
    id: 'R24',
    about: 'A leader that has lost its quorum does not step down, and its heartbeats prevent an election',
    violates: 'clients are served in the calm',
    rarity: 'rare',
    rules: { hasQuorum: () => true },
  },
]

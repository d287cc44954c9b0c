import type { RaftMessage } from '../../nodes/raft/messages/messages.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import type { ReportedBug } from './reported-bug.ts'

export const reportedQuorumBugs: readonly ReportedBug<RaftState, RaftMessage>[] = [
  {
    id: 'etcd-8243',
    source: 'https://github.com/etcd-io/etcd/issues/8243',
    about:
      'A server ignores the pre-vote requests and replies of a server in an older term, which never learns the new one',
    violates: 'a leader is known to a majority',
    rarity: 'rare',
    intercept: ({ state, message, handle }) => {
      if (message?.type !== 'PreVote') return handle()
      const isRequestIgnored = message.term < state.term
      // The reported reply carries the voter's own term. The request carries the term after its sender's.
      const isReplyIgnored = state.term < message.term - 1
      if (!isRequestIgnored && !isReplyIgnored) handle()
    },
  },
  {
    id: 'redpanda-17675',
    source: 'https://github.com/redpanda-data/redpanda/pull/17675',
    about: 'A leader adds a voter before the previous configuration is committed, so two majorities can be disjoint',
    violates: 'linearizable',
    rarity: 'rare',
    intercept: ({ state, message, handle }) => {
      const { configuration, commitIndex } = state
      const isAddition =
        message?.type === 'ClusterRequest' &&
        message.change.action === 'add server' &&
        !configuration.servers.includes(message.change.server)
      if (!isAddition) return handle()
      const seeminglyCommitted = { ...configuration, index: Math.min(configuration.index, commitIndex) }
      state.configuration = seeminglyCommitted
      handle()
      if (state.configuration === seeminglyCommitted) state.configuration = configuration
    },
  },
]

import type { RaftMessage } from '../../nodes/raft/messages/messages.ts'
import { lastIndex } from '../../nodes/raft/state/log.ts'
import { refuseAsBusy } from '../../nodes/raft/state/replies.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { reportedQuorumBugs } from './raft-quorums.ts'
import { reportedReplicationBugs } from './raft-replication.ts'
import type { ReportedBug } from './reported-bug.ts'

interface BuggyState extends RaftState {
  isTransferring?: boolean
  isAwaitingLeader?: boolean
  isAwaitingSnapshot?: boolean
}

function isTransferTargetBehind({ leadership, log }: RaftState): boolean {
  const target = leadership?.followers.find(({ id }) => id === leadership.transfer?.target)
  return target !== undefined && target.matchIndex < lastIndex(log)
}

export const reportedRaftBugs: readonly ReportedBug<BuggyState, RaftMessage>[] = [
  {
    id: 'hashicorp-raft-696',
    source: 'https://github.com/hashicorp/raft/issues/696',
    about: 'A leader that steps down while its successor catches up refuses all writes when it leads again',
    violates: 'clients are served in the calm',
    rarity: 'very rare',
    intercept: ({ state, ctx, from, message, handle }) => {
      const isWrite =
        message?.type === 'OpenSession' || (message?.type === 'ClientRequest' && message.command['action'] !== 'get')
      if (isWrite && state.isTransferring === true && state.leadership !== null)
        return refuseAsBusy(ctx, { client: from!, session: message.session, serial: message.serial })
      const { leadership } = state
      const wasWaiting = isTransferTargetBehind(state)
      handle()
      // A transfer that was given up in the same event has ended properly.
      if (wasWaiting && state.leadership === null && leadership!.transfer !== null) state.isTransferring = true
    },
  },
  {
    id: 'openraft-1747',
    source: 'https://github.com/databendlabs/openraft/issues/1747',
    about: 'A transfer of leadership has no timeout, so writes stop if the successor never takes over',
    violates: 'clients are served in the calm',
    rarity: 'rare',
    intercept: ({ state: { leadership }, ctx, handle }) => {
      if (leadership?.transfer) leadership.transfer = { ...leadership.transfer, beganMs: ctx.now }
      handle()
    },
  },
  {
    id: 'dgraph-2707',
    source: 'https://github.com/dgraph-io/dgraph/pull/2707',
    about: 'The leader never restarts a snapshot for a follower that crashed while receiving it',
    violates: 'followers catch up',
    rarity: 'rare',
    intercept: ({ message, handle }) => {
      const hasLostChunks =
        message?.type === 'InstallSnapshotReply' && !message.installed && message.receivedBytes < message.offset
      if (!hasLostChunks) handle()
    },
  },
  {
    id: 'nebula-1769',
    source: 'https://github.com/vesoft-inc/nebula/pull/1769',
    about: 'A follower that times out while it receives a snapshot can neither campaign nor accept the rest',
    violates: 'followers catch up',
    rarity: 'rare',
    intercept: ({ state, message, timer, handle }) => {
      const isReceiving = state.role === 'follower' && (state.incoming?.lastIndex ?? 0) > state.commitIndex
      if (timer === 'election' && isReceiving) state.isAwaitingSnapshot = true
      if (!isReceiving) state.isAwaitingSnapshot = false
      const isRefused = timer === 'election' || message?.type === 'InstallSnapshot'
      if (state.isAwaitingSnapshot !== true || !isRefused) handle()
    },
  },
  {
    id: 'camunda-5356',
    source: 'https://github.com/camunda/camunda/issues/5356',
    about: 'A follower forgets its vote when it learns who leads, and can vote again in that term',
    violates: 'election safety',
    rarity: 'common',
    clientRarity: 'very rare',
    intercept: ({ state, message, handle }) => {
      handle()
      if (message?.type === 'AppendEntries' && message.term === state.term) state.votedFor = null
    },
  },
  {
    id: 'etcd-21399',
    source: 'https://github.com/etcd-io/etcd/pull/21399',
    about: 'Requests for a read index reuse their id, so a late reply confirms a newer read',
    violates: 'linearizable',
    rarity: 'rare',
    intercept: ({ state, message, handle }) => {
      if (message?.type !== 'ReadIndexReply') return handle()
      const serial = state.forwarded.get(message.session)?.serial ?? message.serial
      handle({ message: { ...message, serial } })
    },
  },
  {
    id: 'seaweedfs-6067',
    source: 'https://github.com/seaweedfs/seaweedfs/issues/6067',
    about: 'A server that restarts from a snapshot does not campaign until it has heard from a leader',
    violates: 'a leader is known to a majority',
    rarity: 'common',
    afterStart: (state) => {
      state.isAwaitingLeader = state.snapshot !== null
    },
    intercept: ({ state, timer, handle }) => {
      if (state.leaderId !== null) state.isAwaitingLeader = false
      if (timer !== 'election' || state.isAwaitingLeader !== true) handle()
    },
  },
  {
    id: 'stale-members',
    source: 'https://github.com/databendlabs/openraft/issues/1808',
    about: 'An uncommitted configuration outlives the snapshot that replaces its entry',
    violates: 'linearizable',
    rarity: 'rare',
    intercept: ({ state, message, handle }) => {
      const { configuration } = state
      handle()
      const isReplaced = message?.type === 'InstallSnapshot' && configuration.index > state.configuration.index
      if (isReplaced) state.configuration = configuration
    },
  },
  {
    id: 'silent-newcomer',
    source: 'https://github.com/tikv/raft-rs/issues/57',
    about: 'A server that does not know yet that it is a member gives no vote',
    violates: 'a leader is known to a majority',
    rarity: 'rare',
    intercept: ({ state, ctx, message, handle }) => {
      if (message?.type !== 'RequestVote' || state.configuration.servers.includes(ctx.self)) handle()
    },
  },
  ...reportedQuorumBugs,
  ...reportedReplicationBugs,
]

import type { AppendEntries } from '../../nodes/raft/messages/messages.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { addGauges } from '../../runtime/host/metrics.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Panel } from '../cluster/system/containers.ts'

const MAX_READY_LAG_ENTRIES = 100

/** Readiness and gauges of a Raft server. `knownCommit` is the highest commit index that other servers have reported. */
export function raftHealth(self: NodeId, knownCommit: () => number): PeerService {
  let host: ServiceHost
  let leaderCommit = 0
  const state = (): RaftState => host.state() as RaftState
  const lag = (): number => Math.max(leaderCommit, knownCommit(), state().commitIndex) - state().lastApplied
  const hasLeader = (): boolean =>
    state().role === 'leader' || (state().role === 'follower' && state().leaderId !== null)
  const followerLag = (): number => {
    const { leadership, commitIndex } = state()
    return Math.max(0, ...(leadership?.followers ?? []).map(({ matchIndex }) => commitIndex - matchIndex))
  }
  return {
    ...passiveService,
    attach: (attached) => {
      host = attached
    },
    intercept: (_from, message) => {
      if (message.type === 'AppendEntries')
        leaderCommit = Math.max(leaderCommit, (message as AppendEntries).leaderCommit)
      return false
    },
    whyNotReady: () => {
      const { configuration, leadership, commitIndex } = state()
      if (!configuration.servers.includes(self)) return 'the server is not a member'
      if (!hasLeader()) return 'there is no leader'
      if (commitIndex < (leadership?.noOpIndex ?? 1)) return 'the leader has not committed an entry yet'
      return lag() > MAX_READY_LAG_ENTRIES ? `the server is ${lag()} entries behind` : undefined
    },
    addMetrics: (registry) =>
      addGauges(registry, {
        petrel_raft_is_leader: ['1 if this server is the leader', () => Number(state().role === 'leader')],
        petrel_raft_has_leader: ['1 if this server knows a live leader', () => Number(hasLeader())],
        petrel_raft_term: ['Current term', () => state().term],
        petrel_raft_lag_entries: ['Committed entries that this server has not applied', lag],
        petrel_raft_follower_lag_entries: [
          'On the leader: committed entries that the slowest follower lacks',
          followerLag,
        ],
      }),
  }
}

/** The dashboard of those gauges. */
export const RAFT_PANELS: readonly Panel[] = [
  { title: 'Leader', query: 'petrel_raft_is_leader' },
  { title: 'Term', query: 'petrel_raft_term' },
  { title: 'Committed entries not yet applied', query: 'petrel_raft_lag_entries' },
  {
    title: 'Entries that the slowest follower lacks',
    query: 'max(petrel_raft_follower_lag_entries)',
    legend: 'entries',
  },
]

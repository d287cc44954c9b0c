import { ForwardingContext } from '../../nodes/forwarding-context.ts'
import type { AppendEntries, RaftMessage } from '../../nodes/raft/messages/messages.ts'
import { holds, lastIndex, lastTerm, truncateFrom } from '../../nodes/raft/state/log.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { recordTruncation } from '../../nodes/raft/storage/persistence.ts'
import type { Disk, NodeId } from '../../sim/machine/machine.ts'
import type { ReportedBug } from './reported-bug.ts'

class NotAcknowledging extends ForwardingContext<RaftMessage, never> {
  override send(to: NodeId, message: RaftMessage): void {
    if (message.type !== 'AppendEntriesReply') super.send(to, message)
  }
}

/** Exits where recovery would replace a journal that lacks the snapshot's last entry. It renames no other file. */
class RefusingOutdatedJournal extends ForwardingContext<RaftMessage, never> {
  override get disk(): Disk {
    const refuse = (): void => this.exit('the snapshot was not found in the journal')
    return Object.create(super.disk, { rename: { value: refuse } }) as Disk
  }
}

function isAccepted({ term, log }: RaftState, message: AppendEntries): boolean {
  return message.term >= term && holds(log, message.prevLogIndex, message.prevLogTerm)
}

/** Does not check that the entries are uncommitted, as the reported systems did not. */
function removeAfter(state: RaftState, disk: Disk, index: number): void {
  const first = Math.max(index, state.log.baseIndex, state.snapshot?.lastIndex ?? 0) + 1
  if (first > lastIndex(state.log)) return
  truncateFrom(state.log, first)
  recordTruncation(state, disk, first)
}

export const reportedReplicationBugs: readonly ReportedBug<RaftState, RaftMessage>[] = [
  {
    id: 'ra-508',
    source: 'https://github.com/rabbitmq/ra/pull/508',
    about: "A follower takes the leader's commit index for entries that it has not compared with the leader's log",
    violates: 'linearizable',
    rarity: 'rare',
    intercept: ({ state, ctx, message, handle }) => {
      if (message?.type !== 'AppendEntries' || !isAccepted(state, message)) return handle()
      handle()
      const { log, commitIndex } = state
      if (Math.min(message.leaderCommit, lastIndex(log)) <= commitIndex) return
      // A heartbeat that matches the whole log commits as far as the bug does. The leader must not see its reply.
      const heartbeat = { ...message, prevLogIndex: lastIndex(log), prevLogTerm: lastTerm(log), entries: [] }
      handle({ ctx: new NotAcknowledging(ctx), message: heartbeat })
    },
  },
  {
    id: 'akka-raft-66',
    source: 'https://github.com/ktoso/akka-raft/issues/66',
    about: 'A follower ends its log with the entries of a late message, and so removes later ones without a conflict',
    violates: 'linearizable',
    rarity: 'rare',
    intercept: ({ state, ctx, message, handle }) => {
      if (message?.type !== 'AppendEntries' || !isAccepted(state, message)) return handle()
      handle()
      if (message.entries.length > 0) removeAfter(state, ctx.disk, message.prevLogIndex + message.entries.length)
    },
  },
  {
    id: 'camunda-6092',
    source: 'https://github.com/camunda/camunda/issues/6092',
    about: 'A follower that installs a snapshot of a prefix of its log removes the entries after that prefix',
    violates: 'linearizable',
    rarity: 'very rare',
    intercept: ({ state, ctx, message, handle }) => {
      const { snapshot } = state
      handle()
      const hasInstalled = message?.type === 'InstallSnapshot' && state.snapshot !== snapshot
      if (hasInstalled) removeAfter(state, ctx.disk, message.lastIndex)
    },
  },
  {
    id: 'etcd-8082',
    source: 'https://github.com/etcd-io/etcd/issues/8082',
    about: 'A server cannot start after a crash between saving a snapshot and recording its position in the journal',
    violates: 'a leader is known to a majority',
    rarity: 'rare',
    startContext: (ctx) => new RefusingOutdatedJournal(ctx),
  },
]

import type { NodeId } from '../../sim/machine/machine.ts'
import { withAddresses } from './messages/addresses.ts'
import { lastIndex } from './state/log.ts'
import type { Status } from './messages/asking.ts'
import type { Raft } from './state/raft.ts'

/** Replies to a status query in any role, so that a cluster without a leader can be diagnosed. */
export function answerStatus({ state, ctx }: Raft, from: NodeId, { serial }: Status): void {
  const { role, term, leaderId, log, commitIndex, lastApplied, snapshot, configuration } = state
  ctx.send(from, {
    type: 'StatusReply',
    serial,
    role,
    term,
    leader: role === 'leader' ? ctx.self : leaderId,
    lastIndex: lastIndex(log),
    commitIndex,
    lastApplied,
    snapshotIndex: snapshot?.lastIndex ?? 0,
    servers: configuration.servers,
    ...withAddresses(configuration.addresses),
  })
}

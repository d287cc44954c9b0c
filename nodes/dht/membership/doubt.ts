import type { NodeId } from '../../../sim/machine/machine.ts'
import { isSuspected } from '../../failure-detection/heartbeats.ts'
import type { Dht } from '../state/dht.ts'
import type { Member } from '../messages/member.ts'
import { othersOf } from './membership.ts'
import type { DhtState } from '../state/state.ts'

/**
 * Whether a member is suspected: its heartbeat is overdue, a request to it timed out since its last heartbeat, or its
 * connection is down. Suspicion affects routing but never changes membership.
 */
export function isDoubtful(dht: Dht, { id, uri }: Pick<Member, 'id' | 'uri'>): boolean {
  const { ctx, options } = dht
  const { heartbeats, severed } = dht.state
  return severed.has(uri) || isSuspected(heartbeats, id, ctx.now, options.suspectAfterMs)
}

/** Tracks broken connections to members. Client connections are ignored. */
export function noticePeer(state: DhtState, peer: NodeId, status: 'up' | 'down'): void {
  if (status === 'up') state.severed.delete(peer)
  else if (othersOf(state).some(({ uri }) => uri === peer)) state.severed.add(peer)
}

import type { NodeId } from '../../../sim/machine/machine.ts'
import { push } from '../../dht/membership/gossip.ts'
import { author, othersOf, selfMember } from '../../dht/membership/membership.ts'
import { type WideKeys, wideReplicas } from '../../dht/messages/wide-keys.ts'
import { followUp } from '../../dht/node.ts'
import { ACCESS_NODE, fileKey } from '../files/version.ts'
import type { SearchNode } from '../state/search-node.ts'

/** Every request reads access records. Five members then tolerate any two failures, and seven or more any three. */
export const ACCESS_KEYS: WideKeys = { prefix: fileKey({ node: ACCESS_NODE, path: '' }), maxReplicas: 7 }

/**
 * Gives the access records more replicas once the ring is large enough. An older release cannot read the WIDEN event and
 * would drop out of the ring, so the oldest member waits until all others have said that they can.
 */
export function widenAccessRecords({ state, ctx, dht, rules }: SearchNode): void {
  const { history, quorums, standing, identity } = state.storage
  const { canWiden } = state
  if (canWiden === undefined || !rules.widensAccessRecords || history.wideKeys !== undefined) return
  if (standing !== 'member' && standing !== 'leaving') return
  if (wideReplicas(ACCESS_KEYS, history.members.size) <= quorums.replicas) return
  const [oldest] = history.members.values()
  if (oldest!.id !== identity.id) {
    ctx.send(oldest!.uri, { type: 'CanWiden' })
    return
  }
  const others = othersOf(state.storage).map(({ uri }) => uri)
  if (!others.every((uri) => canWiden.has(uri))) return
  ctx.note('widens the access records')
  author(dht, [['WIDEN', selfMember(dht), ACCESS_KEYS]])
  push(dht, others)
  followUp(dht, history.view)
}

export function onCanWiden(node: SearchNode, from: NodeId): void {
  const { canWiden, storage } = node.state
  canWiden?.add(from)
  const [oldest] = storage.history.members.keys()
  if (oldest === storage.identity.id) widenAccessRecords(node)
}

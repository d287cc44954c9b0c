import { leaveAuthors } from '../../dht/membership/eviction.ts'
import { push } from '../../dht/membership/gossip.ts'
import { beginJoin } from '../../dht/membership/join-and-leave.ts'
import { author, othersOf } from '../../dht/membership/membership.ts'
import type { Member } from '../../dht/messages/member.ts'
import { followUp } from '../../dht/node.ts'
import type { ServiceStatus } from '../control/registry.ts'
import { statusOf } from '../roster/status.ts'
import { sectionsOfAllKeys } from '../search/sections.ts'
import type { SearchNode } from '../state/search-node.ts'

/**
 * Takes a member that stays down out of the ring, so that the others copy its files. Only the coordinator does so, but
 * every node keeps the time, so that an election does not restart it.
 */
export function replaceDownMembers(node: SearchNode): void {
  const { state, ctx, options, rules } = node
  const { downSinceMs, storage, control } = state
  if (downSinceMs === undefined) return
  const down = othersOf(storage).filter(({ uri }) => statusOf(node, uri) === 'DOWN')
  // Gossip misses a live member now and then. That postpones an eviction, but must not start its long wait again.
  const tolerated: readonly ServiceStatus[] = ['HEALTHY', 'DEGRADED']
  const replaceable = down.length > 0 && rules.canSpareSilent(node, tolerated) ? down : []
  for (const id of downSinceMs.keys()) if (!replaceable.some((member) => member.id === id)) downSinceMs.delete(id)
  for (const { id } of replaceable) if (!downSinceMs.has(id)) downSinceMs.set(id, ctx.now)
  const overdue = replaceable.find(({ id }) => ctx.now - downSinceMs.get(id)! >= options.replaceAfterMs)
  if (overdue === undefined || control.server?.role !== 'leader' || !rules.canSpareSilent(node, ['HEALTHY'])) return
  const remaining = [...storage.history.members.keys()].filter((id) => !downSinceMs.has(id))
  // Without a node to take the copies, removing a member would only shrink the quorums.
  if (remaining.length >= storage.quorums.replicas) evict(node, overdue)
}

/**
 * Whether the silent members are short of a quorum for every key. Otherwise they may hold the only copies of an
 * acknowledged write, or still be serving clients behind a partition. A member is silent unless its status is listed.
 */
export function canSpareSilent(node: SearchNode, heardStatuses: readonly ServiceStatus[]): boolean {
  const { storage } = node.state
  const { identity, inForce } = storage
  // A new member does not know the earlier rings, whose quorums count too.
  if (inForce.length === 0) return false
  const heard = othersOf(storage).filter(({ uri }) => heardStatuses.includes(statusOf(node, uri)!))
  const healthy = new Set([identity.id, ...heard.map(({ id }) => id)])
  const homes = sectionsOfAllKeys(node.dht).flatMap((section) => section.homes)
  return homes.every(({ members, quorums = storage.quorums }) => {
    const silent = members.filter(({ id }) => !healthy.has(id))
    return silent.length < Math.min(quorums.writeQuorum, quorums.readQuorum, members.length)
  })
}

/** Records a LEAVE on the member's behalf before its REMOVE. That tells it apart from an operator's removal. */
function evict({ dht, ctx }: SearchNode, member: Member): void {
  const { view } = dht.state.history
  ctx.note('replaces the copies of a node', { node: member.uri })
  author(dht, [
    ['LEAVE', member],
    ['REMOVE', member],
  ])
  const others = othersOf(dht.state).map(({ uri }) => uri)
  push(dht, others)
  followUp(dht, view)
}

/**
 * A node that finds itself evicted joins again with its data, however old. That cannot bring a file back, because a
 * deletion is a version that is never collected. Chunks that it brings back have no file, and are cleaned up as such.
 */
export function rejoinIfEvicted({ state, ctx, dht, rules }: SearchNode): void {
  const { standing, history, identity } = state.storage
  if (standing !== 'removed' || !rules.rejoins) return
  const authors = leaveAuthors(history, identity.id)
  if (authors.length === 0 || authors.includes(identity.id)) return
  ctx.note('returns after its copies were replaced')
  beginJoin(dht)
}

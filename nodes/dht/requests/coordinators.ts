/** Which members can execute a request. */
import { ownersAt } from '../../ring/ring.ts'
import { isDoubtful } from '../membership/doubt.ts'
import type { Member } from '../messages/member.ts'
import type { KeyRequest } from '../messages/requests.ts'
import { wideQuorums } from '../messages/wide-keys.ts'
import { replicaCount } from '../state/item-index.ts'
import type { Dht } from '../state/dht.ts'
import { positionOf } from '../state/items.ts'

/** Picks the first untried replica, preferring those that are not suspected. */
export function coordinatorFor(
  dht: Dht,
  { type, key }: KeyRequest,
  hops: number,
  asked: readonly string[] = [],
): Member | undefined {
  const { state } = dht
  const { history, identity, inForce } = state
  const ids = candidatesFor(dht, key)
  // A new member stores keys but cannot coordinate until a ring that includes it has settled.
  const eligible = ids.filter((id) => (id !== identity.id || inForce.length > 0) && !asked.includes(id))
  // Coordinate a forwarded request here if possible, since the forwarder may suspect the owner.
  const isTaken = hops > 0 || (type === 'GET' && dht.options.readsAt === 'any replica')
  if (isTaken && eligible.includes(identity.id)) return history.members.get(identity.id)
  const members = eligible.map((id) => history.members.get(id)!)
  return members.find((member) => member.id === identity.id || !isDoubtful(dht, member)) ?? members[0]
}

/**
 * Returns a key's possible coordinators in order of preference. A new member cannot coordinate until the ring has settled,
 * which takes long with many keys. It therefore comes after the replicas of the last settled ring, which have the key.
 */
export function candidatesFor(dht: Dht, key: string): readonly string[] {
  const { state } = dht
  const { history, inForce, quorums } = state
  const position = positionOf(key)
  const owners = ownersAt(history.ring, position, replicaCount(state, key))
  const [settled] = inForce
  if (settled === undefined || settled.view === history.view) return owners
  const old = owners.filter((id) => settled.members.some((member) => member.id === id))
  if (old.length === owners.length) return owners
  const { replicas } = wideQuorums(quorums, settled.wideKeys, settled.members.length, key) ?? quorums
  const former = ownersAt(settled.ring, position, replicas).filter((id) => history.members.has(id))
  return [...new Set([...old, ...former, ...owners])]
}

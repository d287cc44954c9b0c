import type { ClusterView } from '../../../checks/property.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { isBetween, type Peer } from '../messages/identifiers.ts'
import { isMember } from '../state/neighbours.ts'
import { nodeState } from './node-state.ts'

/** A member's ring pointers. */
export interface Member {
  readonly self: Peer
  readonly predecessor: Peer | null
  readonly successors: readonly Peer[]
}

/** Returns the live members, sorted by identifier. */
export function membersOf(view: ClusterView): readonly Member[] {
  const members: Member[] = []
  for (const node of view.nodes) {
    const state = nodeState(node)
    if (state !== undefined && isMember(state)) members.push(state)
  }
  return inRingOrder(members)
}

export function inRingOrder(members: readonly Member[]): readonly Member[] {
  return [...members].sort((one, other) => one.self.id - other.self.id)
}

/**
 * Describes the first wrong predecessor or successor pointer, or returns undefined if the ring is ideal. `members` must
 * be sorted by identifier.
 */
export function flawOf(members: readonly Member[], redundancy: number): string | undefined {
  const count = members.length
  const kept = Math.min(redundancy, count - 1)
  for (let place = 0; place < count; place++) {
    const { self, predecessor, successors } = members[place]!
    for (let step = 0; step < kept; step++) {
      const { node } = members[(place + step + 1) % count]!.self
      const has = successors[step]?.node
      if (has !== node) return `${self.node} has ${has ?? 'nobody'} for successor ${step + 1}, which is ${node}`
    }
    if (successors.length > kept) return `${self.node} has ${successors.length} successors in a ring of ${count}`
    const before = members[(place + count - 1) % count]!.self.node
    if (count > 1 && predecessor?.node !== before) {
      return `${self.node} has ${predecessor?.node ?? 'nobody'} for predecessor, which is ${before}`
    }
  }
  return undefined
}

/** Returns the first successor that is a live member, if any. */
export function liveSuccessor(member: Member, members: ReadonlyMap<NodeId, Member>): Member | undefined {
  for (const { node } of member.successors) {
    const successor = members.get(node)
    if (successor !== undefined) return successor
  }
  return undefined
}

/** Whether no member's successor list skips this one, which makes it a principal (Zave 2017, section 4). */
export function isPrincipal({ id }: Peer, members: readonly Member[]): boolean {
  return members.every(({ self, successors }) => {
    let last = self.id
    for (const peer of successors) {
      if (isBetween(last, id, peer.id)) return false
      last = peer.id
    }
    return true
  })
}

import { always, type AlwaysProperty, behind } from '../../../checks/property.ts'
import { underAssumptions } from './assumptions.ts'
import { powerOfTwo, distance, MAX_BITS } from '../messages/identifiers.ts'
import { nodeState } from './node-state.ts'
import { isPrincipal, liveSuccessor, membersOf, type Member } from './ring-view.ts'

/**
 * The ring invariants of Zave 2017, section 4. Here a member's successor is the first live member in its list. All but
 * the first are checked only while the assumptions of the proof hold.
 */

/** A successor list is in clockwise order and does not contain the node itself. */
const orderedLists: AlwaysProperty<Map<string, unknown>> = always(
  'successor lists are in order',
  (_view, seen: Map<string, unknown>, changed) => {
    const state = nodeState(changed)
    if (state === undefined || seen.get(changed.id) === state.successors) return undefined
    seen.set(changed.id, state.successors)
    const size = powerOfTwo(MAX_BITS)
    let last = 0
    for (const { node, id } of state.successors) {
      const offset = distance(state.self.id, id, size)
      if (offset <= last) return `${changed.id} has ${node} for a successor in the wrong place`
      last = offset
    }
    return undefined
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

/** Each member can reach another one. */
const liveSuccessors: AlwaysProperty = always('every member has a live successor', (view) => {
  const members = membersOf(view)
  const byName = named(members)
  const lost = members.find((member) => liveSuccessor(member, byName) === undefined)
  return lost === undefined ? undefined : `none of ${lost.self.node}'s successors is a member`
})

/** Following successors from any member leads to the same cycle. */
const oneRing: AlwaysProperty = always('there is one ring', (view) => {
  const rings = ringsOf(membersOf(view))
  if (rings.length < 2) return undefined
  return `there are ${rings.length} rings: ${rings.map(formatRing).join(' and ')}`
})

/** The ring wraps around the identifier space exactly once. */
const orderedRing: AlwaysProperty = always('the ring is ordered', (view) => {
  for (const ring of ringsOf(membersOf(view))) {
    let descents = 0
    for (let i = 0; i < ring.length; i++) {
      if (ring[(i + 1) % ring.length]!.self.id <= ring[i]!.self.id) descents++
    }
    if (descents > 1) return `the ring leads round ${descents} times: ${formatRing(ring)}`
  }
  return undefined
})

/** There are at least r + 1 principals, which are members that no successor list skips. */
const principals: AlwaysProperty = always(
  'enough members are skipped by none',
  (view) => {
    const members = membersOf(view)
    const first = view.nodes.map(nodeState).find((state) => state !== undefined)
    const needed = (first?.redundancy ?? 0) + 1
    const count = members.filter(({ self }) => isPrincipal(self, members)).length
    return count >= needed ? undefined : `${count} members are skipped by no list of successors, and it takes ${needed}`
  },
  undefined,
  { implementationRule: true },
)

function named(members: readonly Member[]): ReadonlyMap<string, Member> {
  return new Map(members.map((member) => [member.self.node, member]))
}

/** Finds the cycles in the graph of live successors. */
function ringsOf(members: readonly Member[]): readonly (readonly Member[])[] {
  const byName = named(members)
  const seen = new Map<Member, Member>()
  const rings: Member[][] = []
  for (const start of members) {
    let member: Member | undefined = start
    while (member !== undefined && !seen.has(member)) {
      seen.set(member, start)
      member = liveSuccessor(member, byName)
    }
    // A new cycle exists only if this walk reached a member that it had visited itself.
    if (member === undefined || seen.get(member) !== start) continue
    const ring: Member[] = []
    for (let next: Member | undefined = member; next !== ring[0] && next !== undefined;) {
      ring.push(next)
      next = liveSuccessor(next, byName)
    }
    rings.push(ring)
  }
  return rings
}

function formatRing(ring: readonly Member[]): string {
  return ring.map(({ self }) => self.node).join(' → ')
}

export const chordInvariants: readonly AlwaysProperty[] = [
  orderedLists,
  ...behind<AlwaysProperty>(underAssumptions, [liveSuccessors, oneRing, orderedRing, principals]),
]

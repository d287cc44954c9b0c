import { ownersAt, type Position } from '../../ring/ring.ts'
import type { Dht } from '../state/dht.ts'
import type { Member } from '../messages/member.ts'
import type { Quorums } from '../messages/quorums.ts'
import { wideQuorums } from '../messages/wide-keys.ts'
import { presentRing } from '../membership/settle.ts'
import type { DhtState, Home, Homes, RingInForce } from '../state/state.ts'

/** The number of members after a key's replicas on the ring that can act as fallbacks. */
const STAND_INS = 2

/**
 * While a ring change spreads, nodes use different rings, so an operation needs a quorum in each ring that may be in
 * use: the last settled ring, every ring that this node has reported as synced (others may consider it settled), and
 * the newest ring. Any two quorums then overlap, as in joint consensus (Ongaro's dissertation, section 4.3). No leader
 * has to order the changes, because views are sets of events and replicas reply only within the same view.
 */
export function ringsToAsk(state: DhtState): readonly RingInForce[] {
  const { inForce, history } = state
  return inForce.some(({ view }) => view === history.view) ? inForce : [...inForce, presentRing(state)]
}

/** Returns a key's replicas and fallbacks for each ring that needs a quorum, without duplicates. */
export function homesOf(dht: Dht, position: Position, key: string): Homes {
  const { state } = dht
  const { replicas } = state.quorums
  const homes = dht.rules.ringsToAsk(state).map(({ ring, members, wideKeys }): Home => {
    const owners = (count: number): Member[] =>
      ownersAt(ring, position, count).map((id) => members.find((one) => one.id === id)!)
    const quorums = wideQuorums(state.quorums, wideKeys, members.length, key)
    if (quorums !== undefined) return { members: owners(quorums.replicas), standIns: [], quorums }
    const listed = owners(replicas + STAND_INS)
    return { members: listed.slice(0, replicas), standIns: listed.slice(replicas) }
  })
  return homes.filter((home, place) => homes.findIndex((other) => areSameHome(home, other)) === place)
}

function areSameHome(one: Home, other: Home): boolean {
  return areSameMembers(one.members, other.members) && areSameMembers(one.standIns, other.standIns)
}

function areSameMembers(some: readonly Member[], others: readonly Member[]): boolean {
  return some.length === others.length && some.every(({ id }, place) => id === others[place]!.id)
}

/** Returns the distinct replicas across all rings. */
export function everyHome(homes: Homes): readonly Member[] {
  return eachOnce(homes, ({ members }) => members)
}

/** Returns the distinct replicas and fallbacks across all rings. */
export function everyoneListed(homes: Homes): readonly Member[] {
  return eachOnce(homes, ({ members, standIns }) => [...members, ...standIns])
}

function eachOnce(homes: Homes, membersOf: (home: Home) => readonly Member[]): readonly Member[] {
  // Fast path: there are several rings only during a membership change.
  if (homes.length === 1) return membersOf(homes[0]!)
  return [...new Map(homes.flatMap(membersOf).map((member) => [member.id, member])).values()]
}

export function mayBeFallback({ ownWrites, writeQuorum }: Quorums): boolean {
  return ownWrites < writeQuorum
}

/**
 * Whether these members form a write quorum in one ring. That takes W primary replicas or, for a sloppy quorum, at
 * least W members and all but two of the replicas and fallbacks. With two members down, writes can then continue, and a
 * read can still prove that a key is absent.
 */
function isEnoughFor(ordinary: Quorums, { members, standIns, quorums = ordinary }: Home, keepers: Keepers): boolean {
  const { writeQuorum, ownWrites } = quorums
  const own = members.filter(({ id }) => keepers.has(id)).length
  if (own >= Math.min(writeQuorum, members.length)) return true
  const all = own + standIns.filter(({ id }) => keepers.has(id)).length
  const listed = members.length + standIns.length
  return ownWrites < writeQuorum && own >= ownWrites && all >= Math.max(writeQuorum, listed - STAND_INS)
}

type Keepers = Pick<ReadonlySet<string>, 'has'>

/** Whether a write has a quorum in every ring. */
export function isWritten(quorums: Quorums, homes: Homes, kept: Keepers): boolean {
  return homes.every((home) => isEnoughFor(quorums, home, kept))
}

/** Whether a read has a quorum in every ring. */
export function isRead(ordinary: Quorums, homes: Homes, answered: Keepers): boolean {
  return homes.every(({ members, standIns, quorums = ordinary }) => {
    const answers = [...members, ...standIns].filter(({ id }) => answered.has(id)).length
    return answers >= Math.min(quorums.readQuorum, members.length)
  })
}

/** Whether the replies must include every acknowledged write, because the silent members are not a write quorum. */
export function seesEverything(quorums: Quorums, homes: Homes, answered: Keepers): boolean {
  const silent: Keepers = { has: (id) => !answered.has(id) }
  return homes.every((home) => !isEnoughFor(quorums, home, silent))
}

import { ownersAt, type Position } from '../../ring/ring.ts'
import type { Dht } from '../state/dht.ts'
import type { Member } from '../messages/member.ts'
import type { Quorums } from '../messages/quorums.ts'
import { presentRing } from '../membership/settle.ts'
import type { DhtState, Home, Homes, RingInForce } from '../state/state.ts'

/** So many members behind those that keep a key, in the order of the ring, may stand in for them. */
const STAND_INS = 2

/**
 * While a change of the ring spreads, some write and read by the ring as it was and some by the ring as it will be. So a
 * quorum is needed in each ring that may be in use: in the last one that everyone is known to have come to, in each
 * that this node has told others it has come to, as they may have taken it for everyone's, and in the newest. Any two
 * quorums then meet, as in joint consensus (Ongaro's dissertation, section 4.3), without anyone to decide the order
 * of changes: views are sets of events, and a replica answers only who has the same view as it has.
 */
export function ringsToAsk(state: DhtState): readonly RingInForce[] {
  const { inForce, history } = state
  return inForce.some(({ view }) => view === history.view) ? inForce : [...inForce, presentRing(state)]
}

/** The members that keep a key, and those that may stand in for them, once for each ring to ask. */
export function homesOf(dht: Dht, position: Position): Homes {
  const { state } = dht
  const { replicas } = state.quorums
  const homes = dht.rules.ringsToAsk(state).map(({ ring, members }): Home => {
    const listed = ownersAt(ring, position, replicas + STAND_INS).map((id) => members.find((one) => one.id === id)!)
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

/** All that keep the key, each once. */
export function everyHome(homes: Homes): readonly Member[] {
  return eachOnce(homes, ({ members }) => members)
}

/** And those that may stand in for them. */
export function everyoneListed(homes: Homes): readonly Member[] {
  return eachOnce(homes, ({ members, standIns }) => [...members, ...standIns])
}

function eachOnce(homes: Homes, membersOf: (home: Home) => readonly Member[]): readonly Member[] {
  // Only while the ring changes are there several.
  if (homes.length === 1) return membersOf(homes[0]!)
  return [...new Map(homes.flatMap(membersOf).map((member) => [member.id, member])).values()]
}

export function mayStandIn({ ownWrites, writeQuorum }: Quorums): boolean {
  return ownWrites < writeQuorum
}

/**
 * True where these may be all that keep an acknowledged write, by one ring: W replicas; or fewer, with stand-ins, and
 * then all but two of those that may keep it. So two may be down and writes go on; and as a write is nowhere else, two may
 * be down and it can still be told that there was none.
 */
function isEnoughFor({ writeQuorum, ownWrites }: Quorums, { members, standIns }: Home, keepers: Keepers): boolean {
  const own = members.filter(({ id }) => keepers.has(id)).length
  if (own >= Math.min(writeQuorum, members.length)) return true
  const all = own + standIns.filter(({ id }) => keepers.has(id)).length
  const listed = members.length + standIns.length
  return ownWrites < writeQuorum && own >= ownWrites && all >= Math.max(writeQuorum, listed - STAND_INS)
}

type Keepers = Pick<ReadonlySet<string>, 'has'>

/** True where enough keep a write in each ring. */
export function isWritten(quorums: Quorums, homes: Homes, kept: Keepers): boolean {
  return homes.every((home) => isEnoughFor(quorums, home, kept))
}

/** True where so many as a read needs have answered in each ring. */
export function isRead({ readQuorum }: Quorums, homes: Homes, answered: Keepers): boolean {
  return homes.every(({ members, standIns }) => {
    const answers = [...members, ...standIns].filter(({ id }) => answered.has(id)).length
    return answers >= Math.min(readQuorum, members.length)
  })
}

/** True where every acknowledged write must be in one of the answers: those that are missing could not have taken it alone. */
export function seesEverything(quorums: Quorums, homes: Homes, answered: Keepers): boolean {
  const silent: Keepers = { has: (id) => !answered.has(id) }
  return homes.every((home) => !isEnoughFor(quorums, home, silent))
}

import type { Chord } from './state/chord.ts'
import { distance, type Identifier, isBetween, isWithin, type Peer } from './messages/identifiers.ts'
import type { Hop } from './messages/messages.ts'
import { drop, seeksPlace } from './state/neighbours.ts'
import { ask } from './state/requests.ts'
import type { ChordState, Lookup, LookupPurpose } from './state/state.ts'

/**
 * Iterative lookup of an identifier's successor (Stoica et al. 2003, section 4). Each queried node returns the closest
 * preceding nodes that it knows, until the identifier's predecessor is reached. With correct fingers, each hop at least
 * halves the remaining distance, so a lookup takes about ½ log₂ N hops.
 */

/** The number of candidates returned for the next hop, in case the best one is dead. */
const ALTERNATIVES = 3
/** The number of recently seen peers that a node returns after it has left the ring. */
const REFERRALS = 8
/** Only a badly broken ring needs this many hops. */
const MAX_HOPS = 64

/** Starts a lookup at the nodes in `at`, or at this node by default. */
export function beginLookup(chord: Chord, target: Identifier, purpose: LookupPurpose, at?: readonly Peer[]): void {
  const { state } = chord
  const lookup: Lookup = { target, purpose, asked: new Set([state.self.node]), candidates: at ?? [] }
  const id = state.nextRequest++
  state.lookups.set(id, lookup)
  if (at === undefined) {
    const { found, peers } = nextHop(chord, target)
    if (found) {
      finish(state, id, lookup, state.self, peers)
      return
    }
    lookup.candidates = peers
  }
  advance(chord, id, lookup)
}

/** Returns this node's successors if it directly precedes the target, or else candidates for the next hop. */
export function nextHop(
  chord: Chord,
  target: Identifier,
): { readonly found: boolean; readonly peers: readonly Peer[] } {
  const { state } = chord
  const { self, successors, fingers } = state
  const [successor] = successors
  if (state.phase === 'lost') return { found: false, peers: [] }
  if (state.phase === 'outside') return { found: false, peers: state.known.slice(0, REFERRALS) }
  if (successor === undefined || isWithin(self.id, target, successor.id)) return { found: true, peers: successors }
  const before = new Map<string, Peer>()
  for (const peer of successors) if (isBetween(self.id, peer.id, target)) before.set(peer.node, peer)
  for (const peer of fingers) {
    if (peer !== null && isBetween(self.id, peer.id, target)) before.set(peer.node, peer)
  }
  return { found: false, peers: nearest([...before.values()], target, chord.size).slice(0, ALTERNATIVES) }
}

function nearest(peers: Peer[], target: Identifier, size: number): Peer[] {
  return peers.sort((one, other) => distance(one.id, target, size) - distance(other.id, target, size))
}

function advance(chord: Chord, id: number, lookup: Lookup): void {
  const { state } = chord
  const next = lookup.candidates.find(({ node }) => !lookup.asked.has(node))
  if (next === undefined || lookup.asked.size > MAX_HOPS) {
    state.lookups.delete(id)
    state.outcomes.push({ type: 'lookup failed', purpose: lookup.purpose })
    return
  }
  lookup.asked.add(next.node)
  const { target } = lookup
  ask(chord, next, (request) => ({ type: 'AskHop', request, target }), {
    type: 'lookup',
    lookup: id,
  })
}

export function onHop(chord: Chord, id: number, from: Peer, answer: Hop): void {
  const { state, ctx } = chord
  const lookup = state.lookups.get(id)
  if (!answer.member) drop(chord, from)
  // A ring exists, so postpone founding a new one.
  else if (seeksPlace(state) && answer.peers.length > 0) state.sinceMs = ctx.now
  if (lookup === undefined) return
  if (answer.member && answer.found) {
    finish(state, id, lookup, from, answer.peers)
    return
  }
  if (answer.member || seeksRing(lookup)) lookup.candidates = merged(chord, lookup, answer.peers)
  advance(chord, id, lookup)
}

/** These lookups follow referrals from non-members too: a node that left may be the only link to the ring. */
function seeksRing({ purpose }: Lookup): boolean {
  return purpose.type === 'join' || purpose.type === 'reunite'
}

/** Returns the candidates not yet queried, closest to the target first. */
function merged(chord: Chord, { target, candidates, asked }: Lookup, more: readonly Peer[]): readonly Peer[] {
  const all = new Map([...candidates, ...more].map((peer) => [peer.node, peer]))
  return nearest(
    [...all.values()].filter(({ node, id }) => !asked.has(node) && id !== target),
    target,
    chord.size,
  )
}

/** Handles a hop that timed out. Only its fingers are cleared; stabilization decides whether a neighbour is dead. */
export function onHopSilent(chord: Chord, id: number, silent: Peer): void {
  const { state } = chord
  for (let index = 0; index < state.fingers.length; index++) {
    if (state.fingers[index]?.node === silent.node) state.fingers[index] = null
  }
  const lookup = state.lookups.get(id)
  if (lookup !== undefined) advance(chord, id, lookup)
}

function finish(state: ChordState, id: number, lookup: Lookup, behind: Peer, successors: readonly Peer[]): void {
  state.lookups.delete(id)
  if (lookup.purpose.type === 'get' || lookup.purpose.type === 'put') {
    state.counts.lookups++
    state.counts.lastHops = lookup.asked.size - 1
  }
  state.outcomes.push({ type: 'found', purpose: lookup.purpose, behind, successors })
}

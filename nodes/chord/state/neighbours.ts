import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Chord } from './chord.ts'
import { distance, type Peer } from '../messages/identifiers.ts'
import { persistMembership, persistNeighbours } from './persistence.ts'
import type { ChordState } from './state.ts'

/** Updates to a node's predecessor, successors and known peers. */

/** Truncates a successor list to r entries, or to the point where it wraps around past this node. */
export function inOrder(chord: Chord, peers: readonly Peer[]): readonly Peer[] {
  const { state } = chord
  const list: Peer[] = []
  let last = 0
  for (const peer of peers) {
    const offset = distance(state.self.id, peer.id, chord.size)
    if (offset <= last || list.length === state.redundancy) break
    list.push(peer)
    last = offset
  }
  return list
}

/** Sorts the other peers by clockwise distance from this node. */
export function following(chord: Chord, peers: readonly Peer[]): readonly Peer[] {
  const { size } = chord
  const { self } = chord.state
  return peers
    .filter(({ id }) => id !== self.id)
    .sort((one, other) => distance(self.id, one.id, size) - distance(self.id, other.id, size))
}

/**
 * Prepends the successor to its own list, which `setSuccessors` then truncates (Zave 2017, section 3). Copying the
 * whole list ensures that no node known to the successor is skipped.
 */
export function reconciled(_state: ChordState, successor: Peer, itsSuccessors: readonly Peer[]): readonly Peer[] {
  return [successor, ...itsSuccessors]
}

/** Replaces the successor list if it has changed. */
export function setSuccessors(chord: Chord, peers: readonly Peer[]): void {
  const { state, ctx } = chord
  const next = inOrder(chord, peers)
  const { successors } = state
  if (next.length === successors.length && next.every(({ node }, place) => node === successors[place]!.node)) return
  // A new successor may know a closer one, so stabilize again soon.
  if (next[0]?.node !== successors[0]?.node) ctx.setTimer('stabilize', chord.options.stabilizeMs / 5)
  state.successors = next
  for (const peer of next) meet(chord, peer)
  persistNeighbours(chord)
}

export function setPredecessor(chord: Chord, peer: Peer | null): void {
  const { state } = chord
  if (peer?.node === state.predecessor?.node) return
  state.predecessor = peer
  if (peer !== null) meet(chord, peer)
}

/** Moves a peer to the front of the known peers. */
export function meet(chord: Chord, peer: Peer): void {
  const { state } = chord
  if (peer.node === state.self.node || state.known[0]?.node === peer.node) return
  state.known = [peer, ...state.known.filter(({ node }) => node !== peer.node)].slice(0, chord.options.maxKnown)
}

/**
 * Removes a dead or departed node from the fingers and neighbours. After a graceful leave, `heirs` is its successor
 * list.
 */
export function drop(chord: Chord, { node }: Peer, heirs: readonly Peer[] = []): void {
  const { state, ctx } = chord
  for (let index = 0; index < state.fingers.length; index++) {
    if (state.fingers[index]?.node === node) state.fingers[index] = null
  }
  const wasNeighbour = state.predecessor?.node === node || state.successors.some((peer) => peer.node === node)
  if (!wasNeighbour) return
  state.counts.dropped++
  state.lastDropped = node
  ctx.note('peer dropped', { node })
  if (state.predecessor?.node === node) state.predecessor = null
  if (state.successors.length === 0) return
  setSuccessors(chord, without(state.successors, node, heirs))
  if (state.successors.length === 0 && isMember(state)) beginLost(chord)
}

function without(successors: readonly Peer[], gone: NodeId, heirs: readonly Peer[]): readonly Peer[] {
  const place = successors.findIndex(({ node }) => node === gone)
  if (place < 0) return successors
  return [...successors.slice(0, place), ...(heirs.length > 0 ? heirs : successors.slice(place + 1))]
}

export function isMember({ phase }: ChordState): boolean {
  return phase === 'member' || phase === 'lost' || phase === 'leaving'
}

/** Starts joining the ring. */
export function beginJoin(chord: Chord): void {
  const { state } = chord
  state.phase = 'joining'
  state.predecessor = null
  state.successors = []
  persistMembership(chord, true)
  seekPlace(chord)
}

/**
 * A member that has lost all its successors rejoins, but keeps reporting itself as a member. Otherwise a predecessor
 * with no other successor would drop it and be lost too, and so on around the ring.
 */
function beginLost(chord: Chord): void {
  const { state, ctx } = chord
  ctx.note('lost')
  state.phase = 'lost'
  state.asker = null
  seekPlace(chord)
}

function seekPlace(chord: Chord): void {
  const { state, ctx } = chord
  state.tried = 0
  state.sinceMs = ctx.now
  ctx.setTimer('join', [0, chord.options.joinMs])
}

export function seeksPlace({ phase }: ChordState): boolean {
  return phase === 'joining' || phase === 'lost'
}

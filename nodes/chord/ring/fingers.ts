import type { Chord } from '../state/chord.ts'
import { distance, type Peer, powerOfTwo } from '../messages/identifiers.ts'
import { beginLookup } from '../lookup.ts'
import { isMember } from '../state/neighbours.ts'

/** Looks up the next finger in turn (Stoica et al. 2003, figure 6). */
export function fixFingers(chord: Chord): void {
  const { state, ctx } = chord
  ctx.setTimer('fix fingers', [chord.options.fixFingersMs * 0.75, chord.options.fixFingersMs * 1.25])
  const [successor] = state.successors
  if (!isMember(state) || successor === undefined) return
  // Fingers that start at or before the successor point to it and need no lookup.
  const near = assignFingers(chord, 0, successor)
  const index = state.nextFinger < near ? near : state.nextFinger
  if (index >= chord.bits) {
    state.nextFinger = 0
    return
  }
  beginLookup(chord, startOf(chord, index), { type: 'finger', index })
}

/** The start of a finger: this node's identifier + 2^index. */
export function startOf(chord: Chord, index: number): number {
  const { size } = chord
  const { self } = chord.state
  return (self.id + powerOfTwo(index)) % size
}

export function onFingerFound(chord: Chord, index: number, peer: Peer | undefined): void {
  const { state } = chord
  const next = Math.max(index + 1, peer === undefined ? 0 : assignFingers(chord, index, peer))
  state.nextFinger = next >= chord.bits ? 0 : next
}

/** Assigns `peer` to each finger from `from` on that starts at or before it. Returns the next finger's index. */
function assignFingers(chord: Chord, from: number, peer: Peer): number {
  const { state } = chord
  const offset = distance(state.self.id, peer.id, chord.size)
  for (let index = from; index < chord.bits; index++) {
    // A distance of 0 means that the lookup wrapped around to this node, so the remaining fingers are empty.
    if (offset !== 0 && powerOfTwo(index) > offset) return index
    state.fingers[index] = offset === 0 ? null : peer
  }
  return chord.bits
}

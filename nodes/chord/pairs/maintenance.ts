import type { Chord } from '../state/chord.ts'
import { distance, type Identifier, isBetween, isWithin, type Peer } from '../messages/identifiers.ts'
import { beginLookup } from '../lookup.ts'
import type { Pair } from '../messages/messages.ts'
import { beginDropping, finishDropping, stopDropping, takesPairs } from './pairs.ts'
import { compact } from '../state/persistence.ts'
import { placePairs } from './placement.ts'
import type { Placement } from '../state/state.ts'

/**
 * Moves pairs as the ring changes (Cates, "Robust and efficient data management for a distributed hash table", 2003,
 * chapter 3). Each node makes sure that its pairs are stored on their owner and the owner's successors. It then drops
 * those for which it is not a replica itself.
 *
 * Nodes can have different views of the ring, so two might each drop a copy because the other has one. To prevent this,
 * a node stops reporting its copy before it queries the others. The last node to start dropping therefore counts only
 * copies that will stay.
 */

/** Checks the replication of the next batch of pairs, which all have the same owner. */
export function maintain(chord: Chord): void {
  const { state, ctx } = chord
  ctx.setTimer('maintain', [chord.options.maintainMs * 0.75, chord.options.maintainMs * 1.25])
  compact(chord)
  if (!takesPairs(state) || state.maintaining || state.pairs.size === 0) return
  const next = [...state.pairs.values()].reduce((one, other) =>
    distanceFromCursor(chord, one) <= distanceFromCursor(chord, other) ? one : other,
  )
  state.maintaining = true
  const { predecessor, self, successors } = state
  if (predecessor !== null && isWithin(predecessor.id, next.place, self.id)) {
    onOwnerFound(chord, predecessor, [self, ...successors])
  } else beginLookup(chord, next.place, { type: 'maintain' })
}

/** A pair's clockwise distance from the cursor. Visiting pairs in ring order groups them by owner and skips none. */
function distanceFromCursor(chord: Chord, { place }: Pair): number {
  const { size } = chord
  const { cursor } = chord.state
  return distance(cursor, place, size) || size
}

/** Replicates the current batch once its owner, the first of `successors`, is known. */
export function onOwnerFound(chord: Chord, behind: Peer, successors: readonly Peer[]): void {
  const { state } = chord
  const { copies } = chord.options
  const owner = successors[0] ?? behind
  const following = successors.length < copies ? wrapAround(behind, successors) : successors
  const responsible = chord.rules.holders(following, copies)
  const pairs = pairsBetween(chord, behind.id, owner.id)
  if (!takesPairs(state)) {
    state.maintaining = false
    return
  }
  const others = responsible.filter(({ node }) => node !== state.self.node)
  // If the ring has fewer members than `copies`, every member keeps a copy.
  const keep = others.length < responsible.length || following.length < copies
  if (!keep) beginDropping(state, pairs)
  placePairs(chord, pairs, others, { type: 'maintain', keep })
}

/** A successor list shorter than `copies` wraps around the ring, so the list's own node is a replica too. */
function wrapAround(behind: Peer, successors: readonly Peer[]): readonly Peer[] {
  return successors.some(({ node }) => node === behind.node) ? successors : [...successors, behind]
}

/**
 * Returns the next batch in (from, to] and advances the cursor. If the cursor is inside that range, the batch starts
 * there; otherwise the same pairs would be selected forever.
 */
function pairsBetween(chord: Chord, from: Identifier, to: Identifier): readonly Pair[] {
  const { state } = chord
  const start = isBetween(from, state.cursor, to) ? state.cursor : from
  const pairs = [...state.pairs.values()]
    .filter(({ place }) => isWithin(start, place, to))
    .sort((one, other) => distanceFromCursor(chord, one) - distanceFromCursor(chord, other))
    .slice(0, chord.options.pairsPerMessage)
  state.cursor = pairs.at(-1)?.place ?? to
  return pairs
}

export function onMaintained(chord: Chord, { pairs, purpose, moved }: Placement, placed: boolean): void {
  const { state, ctx } = chord
  state.maintaining = false
  // If these pairs were misplaced, others probably are too, so continue sooner.
  if (placed && (moved || (purpose.type === 'maintain' && !purpose.keep)))
    ctx.setTimer('maintain', chord.options.maintainMs / 10)
  if (purpose.type !== 'maintain' || purpose.keep) return
  if (placed && takesPairs(state)) finishDropping(chord, pairs)
  else stopDropping(state, pairs)
}

import type { Chord } from '../state/chord.ts'
import type { Peer } from '../messages/identifiers.ts'
import type { Compared, Pair, Stored } from '../messages/messages.ts'
import { ask } from '../state/requests.ts'
import type { ChordState, Placement, PlacementPurpose } from '../state/state.ts'

/** Replicates pairs to other nodes: on each write, during maintenance, and before leaving. */

/** Stores pairs on the targets. Except for a new write, it first asks which pairs each target lacks. */
export function placePairs(
  chord: Chord,
  pairs: readonly Pair[],
  targets: readonly Peer[],
  purpose: PlacementPurpose,
): void {
  const { state } = chord
  const id = state.nextRequest++
  const waiting = new Set(targets.map(({ node }) => node))
  const placement: Placement = { pairs, targets, waiting, moved: false, purpose }
  state.placements.set(id, placement)
  for (const target of targets) {
    if (purpose.type === 'put') store(chord, id, target, pairs)
    else compare(chord, id, target, pairs)
  }
  check(chord, id, placement)
}

function store(chord: Chord, placement: number, target: Peer, pairs: readonly Pair[]): void {
  ask(chord, target, (request) => ({ type: 'Store', request, pairs }), { type: 'place', placement })
}

function compare(chord: Chord, placement: number, target: Peer, pairs: readonly Pair[]): void {
  const keys = pairs.map(({ key }) => key)
  const versions = pairs.map(({ version }) => version)
  ask(chord, target, (request) => ({ type: 'Compare', request, keys, versions }), {
    type: 'place',
    placement,
  })
}

export function onCompared(chord: Chord, id: number, from: Peer, { accepted, lacks }: Compared): void {
  const { state } = chord
  const placement = state.placements.get(id)
  if (placement === undefined) return
  if (!accepted) fail(state, id, placement)
  else if (lacks.length === 0) onHeld(chord, id, placement, from)
  else {
    const lacking = new Set(lacks)
    const pairs = placement.pairs.filter(({ key }) => lacking.has(key))
    placement.moved = true
    store(chord, id, from, pairs)
  }
}

export function onStored(chord: Chord, id: number, from: Peer, { accepted }: Stored): void {
  const { state } = chord
  const placement = state.placements.get(id)
  if (placement === undefined) return
  if (accepted) onHeld(chord, id, placement, from)
  else fail(state, id, placement)
}

/** Fails a placement because one of its targets timed out. */
export function onTargetSilent(state: ChordState, id: number): void {
  const placement = state.placements.get(id)
  if (placement !== undefined) fail(state, id, placement)
}

function onHeld(chord: Chord, id: number, placement: Placement, { node }: Peer): void {
  placement.waiting.delete(node)
  check(chord, id, placement)
}

function check(chord: Chord, id: number, placement: Placement): void {
  const { state } = chord
  if (!chord.rules.isPlaced(state, placement)) return
  state.placements.delete(id)
  state.outcomes.push({ type: 'placed', placement })
}

export function isPlaced(_state: ChordState, { waiting }: Placement): boolean {
  return waiting.size === 0
}

function fail(state: ChordState, id: number, placement: Placement): void {
  state.placements.delete(id)
  state.outcomes.push({ type: 'not placed', placement })
}

/** Returns a key's replicas: its owner and the next `copies` − 1 nodes. */
export function holders(following: readonly Peer[], copies: number): readonly Peer[] {
  return following.slice(0, copies)
}

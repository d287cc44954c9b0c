import type { Chord } from '../state/chord.ts'
import type { Peer } from '../messages/identifiers.ts'
import { beginLookup } from '../lookup.ts'
import { beginJoin, inOrder, isMember, meet, seeksPlace } from '../state/neighbours.ts'
import { persistNeighbours } from '../state/persistence.ts'
import { answer } from '../state/answers.ts'
import { stabilize } from './stabilize.ts'
import type { ChordState } from '../state/state.ts'

/**
 * Looks up this node's identifier through a few contacts at a time. If it has tried them all and found no member for
 * `foundAfterMs`, it founds a new ring. Otherwise the ring could not recover after all nodes crashed at once.
 */
export function tryToJoin(chord: Chord): void {
  const { state, ctx } = chord
  if (!seeksPlace(state)) return
  const { joinMs, foundAfterMs, contactsPerTry } = chord.options
  ctx.setTimer('join', [joinMs / 2, joinMs])
  const contacts = contactsOf(chord)
  if (state.tried >= contacts.length && ctx.now - state.sinceMs > foundAfterMs) {
    foundRing(chord)
    return
  }
  for (let count = Math.min(contactsPerTry, contacts.length); count > 0; count--) {
    const contact = contacts[state.tried++ % contacts.length]!
    beginLookup(chord, state.self.id, { type: 'join' }, [contact])
  }
}

/** Returns the peers seen so far and the initial members. */
export function contactsOf(chord: Chord): readonly Peer[] {
  const { state } = chord
  const contacts = new Map(state.known.map((peer) => [peer.node, peer]))
  for (const node of chord.members) if (!contacts.has(node)) contacts.set(node, { node, id: chord.identify(node) })
  contacts.delete(state.self.node)
  return [...contacts.values()]
}

function foundRing(chord: Chord): void {
  const { state, ctx } = chord
  state.counts.founded++
  ctx.note('ring founded')
  state.predecessor = null
  state.successors = []
  becomeMember(chord)
}

/**
 * Joins the ring after the member `behind`, copying its whole successor list. With only the first successor, one
 * failure would disconnect the new node (Zave 2012, section 4).
 */
export function onPlaceFound(chord: Chord, behind: Peer, itsSuccessors: readonly Peer[]): void {
  const { state, ctx } = chord
  if (!seeksPlace(state)) return
  const others = itsSuccessors.filter(({ node }) => node !== state.self.node)
  if (behind.id === state.self.id || others.some(({ id }) => id === state.self.id)) {
    ctx.note('identifier taken', { id: state.self.id })
    return
  }
  chord.rules.takePlace(state, behind, inOrder(chord, others.length === 0 ? [behind] : others))
  for (const peer of [behind, ...state.successors]) meet(chord, peer)
  state.counts.joined++
  ctx.note('joined', { behind: behind.node })
  becomeMember(chord)
}

export function takePlace(state: ChordState, behind: Peer, successors: readonly Peer[]): void {
  state.predecessor = behind
  state.successors = successors
}

export function becomeMember(chord: Chord): void {
  const { state, ctx } = chord
  state.phase = 'member'
  ctx.cancelTimer('join')
  persistNeighbours(chord)
  const { asker } = state
  state.asker = null
  if (asker !== null) answer(ctx, asker, 'ok')
  stabilize(chord)
}

/** An administrator asks the node to join. */
export function onJoinRequest(chord: Chord, asker: NonNullable<ChordState['asker']>): void {
  const { state, ctx } = chord
  if (isMember(state)) {
    answer(ctx, asker, state.phase === 'member' ? 'ok' : 'busy')
    return
  }
  state.asker = asker
  if (state.phase === 'outside') beginJoin(chord)
}

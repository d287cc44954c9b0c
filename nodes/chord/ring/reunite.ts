import type { Chord } from '../state/chord.ts'
import { isBetween, type Peer } from '../messages/identifiers.ts'
import { contactsOf } from './joining.ts'
import { beginLookup } from '../lookup.ts'
import { isMember, meet } from '../state/neighbours.ts'

/**
 * A partition can leave two rings that are each consistent, so stabilization never merges them. Each node therefore
 * periodically looks up its own identifier through a random known node. See strong stabilization in Liben-Nowell,
 * Balakrishnan and Karger, "Analysis of the evolution of peer-to-peer systems" (2002), section 5, and its use across
 * rings in Shafaat, Ghodsi and Haridi, "Handling network partitions and mergers in structured overlay networks" (2007).
 */
export function reunite(chord: Chord): void {
  const { state, ctx } = chord
  // A small ring has probably split off from a larger one, so check more often.
  const periodMs = chord.options.reuniteMs / (state.successors.length < state.redundancy ? 5 : 1)
  ctx.setTimer('reunite', [periodMs * 0.75, periodMs * 1.25])
  if (!isMember(state) || state.phase === 'lost' || !chord.rules.reunites()) return
  const contacts = contactsOf(chord)
  if (contacts.length === 0) return
  beginLookup(chord, state.self.id, { type: 'reunite' }, [ctx.random.pick(contacts)])
}

/**
 * In an intact ring, a node's lookup of its own identifier finds itself. Any other result may be a closer successor.
 */
export function onSelfSought(chord: Chord, behind: Peer, successors: readonly Peer[]): void {
  const { state } = chord
  if (!isMember(state) || state.phase === 'lost') return
  meet(chord, behind)
  const { self } = state
  const candidate = successors[0] ?? behind
  if (candidate.node === self.node || candidate.id === self.id) return
  const [successor] = state.successors
  if (successor === undefined || isBetween(self.id, candidate.id, successor.id)) {
    chord.rules.consider(chord, candidate, true)
  }
}

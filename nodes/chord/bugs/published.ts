import { isBetween } from '../messages/identifiers.ts'
import { setPredecessor, setSuccessors } from '../state/neighbours.ts'
import { notifySuccessor } from '../ring/stabilize.ts'
import type { ChordBug } from './bug.ts'

/**
 * Flaws in the published protocol (Stoica et al. 2001 and 2003), found by Zave ("Using lightweight modeling to
 * understand Chord", 2012; "Reasoning about identifier spaces", 2017).
 */
export const publishedBugs: readonly ChordBug[] = [
  {
    id: 'CH01',
    about: 'A node joins with only one successor and is cut off if that successor fails (original protocol)',
    violates: 'every member has a live successor',
    rarity: 'common',
    rules: {
      takePlace: (state, _behind, successors) => {
        state.predecessor = null
        state.successors = successors.slice(0, 1)
      },
    },
  },
  {
    id: 'CH02',
    about: 'A node adopts a closer successor without checking that it is alive (original protocol)',
    violates: 'the ring becomes ideal',
    rarity: 'rare',
    rules: {
      consider: (chord, candidate) => {
        setSuccessors(chord, [candidate, ...chord.state.successors])
        notifySuccessor(chord)
      },
    },
  },
  {
    id: 'CH03',
    about: 'A node keeps a dead predecessor until a closer one appears (original protocol)',
    violates: 'the ring becomes ideal',
    rarity: 'rare',
    rules: {
      rectify: (chord, notifier) => {
        const { predecessor, self } = chord.state
        if (predecessor === null || isBetween(predecessor.id, notifier.id, self.id)) {
          setPredecessor(chord, notifier)
        }
      },
    },
  },
  {
    id: 'CH04',
    about: "A node does not copy its successor's successor list, so its own goes stale (original protocol)",
    violates: 'the ring becomes ideal',
    rarity: 'common',
    rules: {
      reconciled: ({ successors }, successor, itsSuccessors) => {
        const own = successors.filter(({ node }) => node !== successor.node)
        return [successor, ...(own.length === 0 ? itsSuccessors : own)]
      },
    },
  },
  {
    id: 'CH05',
    about: 'Rings that were split by a partition do not merge when it heals (original protocol)',
    violates: 'the ring becomes ideal',
    rarity: 'common',
    rules: { reunites: () => false },
  },
]

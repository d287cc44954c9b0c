import { following, inOrder } from '../state/neighbours.ts'
import type { ChordBug } from './bug.ts'

/** Planted bugs in ring membership. */
export const membershipBugs: readonly ChordBug[] = [
  {
    id: 'CH06',
    about: 'Any node that replies counts as a member, even if it has left or is still joining',
    violates: 'every member has a live successor',
    rarity: 'common',
    rules: { isMember: () => true },
  },
  {
    id: 'CH07',
    about: 'A restarted node reuses its old neighbours and skips nodes that joined while it was down',
    violates: 'enough members are skipped by none',
    rarity: 'rare',
    rules: {
      comeBack: (chord) => {
        const { state } = chord
        state.phase = 'member'
        state.successors = inOrder(chord, following(chord, state.known))
      },
    },
  },
]
